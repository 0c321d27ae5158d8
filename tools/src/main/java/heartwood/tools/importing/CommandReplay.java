package heartwood.tools.importing;

import heartwood.rdb.KeyText;
import heartwood.server.command.CommandTable;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Applies the commands that a source has run. A transaction goes into one batch, unless it is very
 * large. Confined to one thread.
 */
final class CommandReplay implements CommandStream.Visitor {
  private static final int MAX_TRANSACTION_BYTES = 4 << 20;

  /** Commands that change no data that Heartwood keeps. */
  private static final Set<String> IGNORED =
      Set.of("ping", "replconf", "publish", "spublish", "pfcount", "xidmprecord", "multi", "exec");

  /** A source also sends these when keys or fields expire. */
  private static final Set<String> DELETIONS = Set.of("del", "unlink", "hdel");

  private static final Set<String> ON_ALL_KEYS = Set.of("flushall", "flushdb", "swapdb");
  private static final Set<String> KNOWN = Set.copyOf(new CommandTable().describedNames());

  private record Held(int database, List<byte[]> command) {}

  private final BatchWriter writer;
  private final int shard;
  private final Unsupported unsupported;
  private final List<Held> transaction = new ArrayList<>();
  private long transactionBytes;
  private boolean isInTransaction;
  private long commandCount;
  private long clientWriteCount;

  CommandReplay(BatchWriter writer, int shard, Unsupported unsupported) {
    this.writer = writer;
    this.shard = shard;
    this.unsupported = unsupported;
  }

  static boolean isKnown(String name) {
    return KNOWN.contains(name) || isIgnored(name);
  }

  static boolean isIgnored(String name) {
    return IGNORED.contains(name);
  }

  static boolean changesAllKeys(String name) {
    return ON_ALL_KEYS.contains(name);
  }

  /** Whether a command deletes or moves keys or libraries that it does not name. */
  static boolean isFlush(List<byte[]> command) {
    String name = Words.name(command);
    if (!name.equals("function") || command.size() < 2) {
      return changesAllKeys(name);
    }
    // FUNCTION FLUSH [mode], or FUNCTION RESTORE payload FLUSH
    int option = command.size() == 4 ? 3 : 1;
    return Words.name(command.subList(option, command.size())).equals("flush");
  }

  static String describeFlush(List<byte[]> command) {
    return describe(command) + ": it would also flush data from other sources";
  }

  static String describe(List<byte[]> command) {
    return "the command " + KeyText.quote(command.get(0));
  }

  @Override
  public void command(int database, List<byte[]> command, long end) {
    String name = Words.name(command);
    if (name.equals("multi") || name.equals("exec")) {
      isInTransaction = name.equals("multi");
    } else if (!isKnown(name)) {
      unsupported.skip(describe(command));
    } else if (!isIgnored(name) && (shard == 0 || !name.equals("function"))) {
      hold(name, database, command);
    }
    if (!isInTransaction || transactionBytes > MAX_TRANSACTION_BYTES) {
      transaction.forEach(held -> writer.add(held.database(), held.command()));
      transaction.clear();
      transactionBytes = 0;
      writer.setMark(shard, writer.mark(shard).at(end, database));
      writer.boundary();
    }
  }

  private void hold(String name, int database, List<byte[]> command) {
    Position position = writer.confirmed();
    if ((isFlush(command) && !position.wasEmpty())
        || (changesAllKeys(name) && position.marks().size() > 1)) {
      throw Failure.failed("cannot import " + describeFlush(command) + ".");
    }
    transaction.add(new Held(database, command));
    for (byte[] word : command) {
      transactionBytes += BatchWriter.WORD_BYTES + (long) word.length;
    }
    commandCount++;
    clientWriteCount += DELETIONS.contains(name) ? 0 : 1;
  }

  long commandCount() {
    return commandCount;
  }

  /** The commands that no expiry can explain. */
  long clientWriteCount() {
    return clientWriteCount;
  }
}
