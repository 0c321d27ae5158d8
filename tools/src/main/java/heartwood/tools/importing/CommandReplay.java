package heartwood.tools.importing;

import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.importing.ReplicatedForms.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Applies the commands that a source has run. A transaction goes into one batch, unless it is very
 * large. Confined to one thread.
 */
final class CommandReplay implements CommandStream.Visitor {
  private static final int MAX_TRANSACTION_BYTES = 4 << 20;

  /** A source also sends these when keys or fields expire. */
  private static final Set<String> DELETIONS = Set.of("del", "unlink", "hdel");

  private static final Set<String> ON_ALL_KEYS = Set.of("flushall", "flushdb", "swapdb");

  private final BatchWriter writer;
  private final int shard;
  private final Unsupported unsupported;
  private final IndexCheck indexes = new IndexCheck();
  private final boolean keepsEmptyRoot;
  private final List<Step> transaction = new ArrayList<>();
  private long transactionBytes;
  private boolean isInTransaction;
  private long commandCount;
  private long clientWriteCount;

  CommandReplay(BatchWriter writer, int shard, Unsupported unsupported, boolean keepsEmptyRoot) {
    this.writer = writer;
    this.shard = shard;
    this.unsupported = unsupported;
    this.keepsEmptyRoot = keepsEmptyRoot;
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
    return ReplicatedForms.describe(command) + ": it would also flush data from other sources";
  }

  @Override
  public void command(int database, List<byte[]> command, long end) {
    String name = Words.name(command);
    if (name.equals("multi") || name.equals("exec")) {
      isInTransaction = name.equals("multi");
    } else if (!ReplicatedForms.isIgnored(name)) {
      hold(name, database, command);
    }
    if (!isInTransaction || transactionBytes > MAX_TRANSACTION_BYTES) {
      transaction.forEach(step -> writer.add(step.database(), step.command()));
      transaction.clear();
      transactionBytes = 0;
      writer.setMark(shard, writer.mark(shard).at(end, database));
      writer.boundary();
    }
  }

  private void hold(String name, int database, List<byte[]> command) {
    String skipped = ReplicatedForms.unsupported(command, indexes);
    if (skipped != null) {
      unsupported.skip(skipped);
    }
    commandCount++;
    clientWriteCount += DELETIONS.contains(name) ? 0 : 1;
    if (skipped != null && ReplicatedSearch.isSearch(name)) {
      return;
    }
    Position position = writer.confirmed();
    boolean hasShards = position.marks().size() > 1;
    if (hasShards && name.equals("function")) {
      return; // It concerns one shard. Libraries.settle joins the libraries of all.
    }
    if ((isFlush(command) && !position.wasEmpty()) || (changesAllKeys(name) && hasShards)) {
      throw Failure.failed("cannot import " + describeFlush(command) + ".");
    }
    transaction.addAll(
        ReplicatedForms.steps(database, command, writer.skipped().count() > 0, keepsEmptyRoot));
    for (byte[] word : command) {
      transactionBytes += BatchWriter.WORD_BYTES + (long) word.length;
    }
  }

  long commandCount() {
    return commandCount;
  }

  /** The commands that no expiry can explain. */
  long clientWriteCount() {
    return clientWriteCount;
  }
}
