package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.rdb.EntryId;
import heartwood.rdb.FileVisitor;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.server.config.MemoryBounds;
import heartwood.server.keyspace.Keyspace;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds what cannot be imported, without writing. Confined to one thread. */
final class SourceCheck implements FileVisitor {
  private static final int MAX_LISTED = 20;

  /** Room in a request for the other commands of a batch. */
  private static final int BATCH_RESERVE_BYTES = 1 << 20;

  private final Settings settings;
  private final RetryingClient cluster;
  private final long maxElementBytes;
  private final Set<String> listed = new HashSet<>();
  private long keyCount;
  private long commandCount;
  private long problemCount;
  private boolean areAllSkippable = true;
  private int streamDatabase;

  SourceCheck(Settings settings, RetryingClient cluster) {
    this.settings = settings;
    this.cluster = cluster;
    long budgetBytes = Long.parseLong(cluster.info("all").getOrDefault("raft_command_budget", "0"));
    long requestBytes = budgetBytes / MemoryBounds.BUDGET_PER_COMMAND;
    maxElementBytes = Math.max(BATCH_RESERVE_BYTES, requestBytes - BATCH_RESERVE_BYTES);
  }

  @Override
  public void aux(byte[] name, byte[] value) {
    String text = new String(value, UTF_8);
    if (new String(name, UTF_8).equals("repl-stream-db") && text.matches("\\d{1,9}")) {
      streamDatabase = Integer.parseInt(text);
    }
  }

  /** The database that is selected when the commands after the last snapshot begin. */
  int streamDatabase() {
    return streamDatabase;
  }

  @Override
  public ValueVisitor key(int database, byte[] key, long expiry) {
    keyCount++;
    checkDatabase(database);
    return new ValueVisitor() {
      @Override
      public void element(byte[] element) {
        check(element.length);
      }

      @Override
      public void member(byte[] member, double score) {
        check(member.length);
      }

      @Override
      public void field(byte[] field, byte[] value, long fieldExpiry) {
        check((long) field.length + value.length);
      }

      @Override
      public void entry(EntryId id, List<byte[]> parts) {
        check(byteCount(parts));
      }

      private void check(long bytes) {
        if (bytes > maxElementBytes) {
          onProblem(Unsupported.describe(tooLarge("an element", bytes), key), false);
        }
      }
    };
  }

  @Override
  public void unsupported(String what, byte @Nullable [] key, long offset) {
    onProblem(Unsupported.describe(what, key), true);
  }

  void command(int database, List<byte[]> command) {
    commandCount++;
    checkDatabase(database);
    if (!CommandReplay.isKnown(Words.name(command))) {
      onProblem(CommandReplay.describe(command), true);
    } else if (byteCount(command) > maxElementBytes) {
      onProblem(tooLarge(CommandReplay.describe(command), byteCount(command)), false);
    } else if (CommandReplay.isFlush(command) && hasOtherData()) {
      onProblem(CommandReplay.describeFlush(command), false);
    }
  }

  /** Whether the import will run, or is running, beside data that it has not written. */
  private boolean hasOtherData() {
    String stored = BatchWriter.storedPosition(cluster);
    if (stored != null) {
      return !Position.parse(stored).wasEmpty();
    }
    return settings.replaces()
        && (RemoteValues.keyCount(cluster) > 0
            || (cluster.call("FUNCTION", "LIST") instanceof Reply.Array libraries
                && !libraries.elements().isEmpty()));
  }

  private static long byteCount(List<byte[]> words) {
    return words.stream().mapToLong(word -> word.length).sum();
  }

  private String tooLarge(String what, long bytes) {
    return what
        + " of "
        + Progress.bytesText(bytes)
        + ", but the cluster's command-budget allows "
        + Progress.bytesText(maxElementBytes);
  }

  private void checkDatabase(int database) {
    if (database >= Keyspace.DEFAULT_DATABASES) {
      int last = Keyspace.DEFAULT_DATABASES - 1;
      onProblem("database " + database + ": Heartwood has the databases 0 to " + last, false);
    }
  }

  private void onProblem(String description, boolean isSkippable) {
    if ((isSkippable && settings.skipsUnsupported()) || listed.contains(description)) {
      return;
    }
    problemCount++;
    areAllSkippable &= isSkippable;
    if (listed.size() < MAX_LISTED) {
      listed.add(description);
    }
  }

  /** Fails if anything cannot be imported. */
  void requireImportable() {
    if (problemCount > 0) {
      StringBuilder message = new StringBuilder("cannot import ");
      message
          .append(RdbLoad.count(problemCount, "item", "items"))
          .append(", so nothing was imported:");
      new TreeSet<>(listed).forEach(each -> message.append("\n  ").append(each));
      message.append(listed.size() == MAX_LISTED ? "\n  …" : "");
      throw Failure.failed(message + (areAllSkippable ? "\n" + Unsupported.ADVICE : ""));
    }
  }

  /** Ends {@code --check}. */
  void report() {
    requireImportable();
    settings.report(
        "Checked %s%s. They can be imported. Nothing was written.",
        RdbLoad.count(keyCount, "key", "keys"),
        commandCount == 0 ? "" : " and " + RdbLoad.count(commandCount, "command", "commands"));
  }
}
