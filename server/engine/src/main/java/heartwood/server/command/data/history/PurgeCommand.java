package heartwood.server.command.data.history;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.command.RevisionCauses;
import heartwood.server.command.Timeline;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.history.HistoryPurge;
import heartwood.server.keyspace.history.KeyHistory;
import java.util.Set;

/**
 * TIMELINE PURGE: removes the history of a key, for example when a person's data must be deleted.
 */
public final class PurgeCommand {
  private static final Set<String> RENAMES = Set.of("rename", "renamenx", "move");

  private final CommandTable table;

  private PurgeCommand(CommandTable table) {
    this.table = table;
  }

  public static void register(CommandTable table) {
    table.write("timeline|purge", new PurgeCommand(table)::purge);
  }

  /**
   * TIMELINE PURGE key [BEFORE time]: replies in the format of RESOLVE, with the first moment of
   * the key that can still be read. Without a time, this is the revision of the command itself.
   */
  private void purge(Arguments args, Keyspace keyspace, ReplySink reply) {
    boolean hasTime = args.count() == 5 && args.is(3, "before");
    if (!hasTime && args.count() != 3) {
      throw Errors.syntax();
    }
    byte[] key = args.bytes(2);
    Moments moments = new Moments(keyspace);
    long revision = hasTime ? moments.find(args, 4).revision() : keyspace.context().revision();
    if (!new HistoryPurge(keyspace).purge(key, revision, this::isRename)) {
      throw new CommandException(
          "ERR more than "
              + HistoryPurge.MAX_VERSIONS
              + " versions or "
              + HistoryPurge.MAX_OBJECTS
              + " values: purge the oldest ones first, with BEFORE");
    }
    long first = new KeyHistory(keyspace, key).horizon();
    reply.array(3);
    reply.integer(first);
    reply.integer(keyspace.stampOf(first));
    reply.bulk(Timeline.iso(keyspace.stampOf(first)));
  }

  private boolean isRename(int operation) {
    return RENAMES.contains(RevisionCauses.name(operation, table));
  }
}
