package heartwood.engine.command.data.importing;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandCall;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandException.Kind;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DiscardException;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.SilentSink;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.Keyspace;
import heartwood.rdb.KeyText;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one IMPORT APPLY. They succeeded at the source, so an error means that the
 * copy would differ: it discards the whole batch. Confined to one command.
 */
final class ImportBatch {
  /** Each shard of a source repeats a command on an index, and the index may have been skipped. */
  private static final Set<Kind> HARMLESS_FOR_INDEXES =
      Set.of(Kind.UNKNOWN_INDEX, Kind.UNKNOWN_ALIAS, Kind.DUPLICATE_FIELD);

  private final CommandTable table;
  private final Keyspace keyspace;
  private final ErrorSink replies = new ErrorSink();
  private int database;

  ImportBatch(CommandTable table, Keyspace keyspace) {
    this.table = table;
    this.keyspace = keyspace;
  }

  /** Runs the commands from an argument on. Each is a count, and that many words. */
  void run(Arguments batch, int first) {
    for (int next = first; next < batch.count(); ) {
      long count = integerOr(batch, next++, 0);
      if (count < 1 || count > batch.count() - next) {
        throw new DiscardException("ERR argument " + (next - 1) + " is not a count of words");
      }
      Arguments command = batch.part(next, (int) count);
      next += (int) count;
      String error = command.is(0, "select") ? select(command) : call(command);
      if (error != null) {
        throw new DiscardException("ERR cannot import " + describe(command) + ": " + error);
      }
    }
  }

  private @Nullable String select(Arguments command) {
    long number = command.count() == 2 ? integerOr(command, 1, -1) : -1;
    if (number < 0 || number >= keyspace.databases().count()) {
      return "the databases are 0 to " + (keyspace.databases().count() - 1);
    }
    database = (int) number;
    return null;
  }

  /** Returns the error, or null. */
  private @Nullable String call(Arguments command) {
    CommandSpec spec =
        command.is(0, "xrestore")
            ? table.get(InternalCommand.RESTORE_STREAM_PART)
            : table.lookup(command);
    if (spec == null || spec.facts().clusterVersion() > keyspace.command().clusterVersion()) {
      return "unknown command";
    }
    if (!spec.accepts(command.count())) {
      return spec.wrongArgumentCount();
    }
    if (!(spec.action() instanceof CommandAction.OnKeyspace)
        || spec.has(CommandFlag.ADMIN)
        || spec.has(CommandFlag.NO_MULTI)
        || spec.has(CommandTrait.SLICED)) {
      return "it is not a command on data";
    }
    replies.kind = Kind.OTHER;
    if (spec.isWrite()) { // Redis also replicates PFCOUNT and PUBLISH, which change no data here.
      CommandCall.inner(spec, command, database, keyspace, replies);
    }
    if (HARMLESS_FOR_INDEXES.contains(replies.kind)
        && spec.name().matches("ft\\.(alter|dropindex|alias.*)")) {
      replies.error = null;
    }
    return replies.error;
  }

  private static long integerOr(Arguments args, int argument, long otherwise) {
    try {
      return Numbers.requireLong(args, argument);
    } catch (CommandException e) {
      return otherwise;
    }
  }

  /** The name and the first argument, which is the key of most commands. */
  private static String describe(Arguments command) {
    String name = KeyText.quote(command.bytes(0));
    return command.count() == 1 ? name : name + " " + KeyText.quote(command.bytes(1));
  }

  /** Keeps only an error. All nodes need it, also those that do not reply. */
  private static final class ErrorSink extends SilentSink {
    @Nullable String error;
    Kind kind = Kind.OTHER;

    @Override
    protected void onRefused(Kind refusal) {
      kind = refusal;
    }

    @Override
    public void error(String message) {
      error = message;
    }
  }
}
