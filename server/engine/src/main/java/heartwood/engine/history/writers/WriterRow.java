package heartwood.engine.history.writers;

import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.history.writers.MissingKeyCheck.Outcome;
import heartwood.engine.keyspace.FlushedDatabase;
import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One row of TIMELINE WRITERS: some writes in one database, with their time, writers and keys.
 * Confined to one thread.
 */
public final class WriterRow {
  /** Why the writes have a row. */
  public enum Kind {
    /** The writes' client name did not write in the baseline, the time before the interval. */
    CLIENT,
    /** The writes come from addresses that began together, and did not write in the baseline. */
    ADDRESSES,
    /** The writes apply a command to a key pattern, and that pair did not occur in the baseline. */
    GROUP,
    /** The writes' connection added many keys to the usual traffic. */
    CONNECTION,
    /** The writes removed much of a database. */
    DELETION,
    /** A flush or a swap. */
    FLUSH,
    /** The writes removed keys that an undo has restored. */
    UNDONE,
    /** The writes of undos. */
    REWIND,
    /** Everything else. */
    STEADY
  }

  /** The most keys or transactions that a row reads to choose the options of its undo. */
  static final int MAX_LOOKUPS = 100_000;

  private static final int MAX_LISTED = 8;
  private static final int MAX_PATTERNS = 16;

  /** With this many slots, a row with an undo counts up to 24,576 keys exactly. */
  private static final int KEY_SLOTS = 1 << 15;

  private static final int STEADY_KEY_SLOTS = 1 << 12;
  private static final int CONNECTION_SLOTS = 1 << 10;

  private final Kind kind;
  private final int database;
  private final @Nullable RowSelector selector;
  private final KeyCounter keys;
  private final KeyCounter connectionCounter = new KeyCounter(CONNECTION_SLOTS);
  private final Set<Author> authors = new LinkedHashSet<>();
  private final Set<String> addresses = new LinkedHashSet<>();
  private final Set<Long> connections = new LinkedHashSet<>();
  private final Map<Group, long[]> writesByGroup = new LinkedHashMap<>();
  private long firstRevision = Long.MAX_VALUE;
  private long lastRevision;
  private long writeCount;

  /** The keys of its largest flush. They are not added to the other keys, which may be the same. */
  private long flushedKeyCount;

  private boolean isFlushEstimated;
  private boolean hasList;
  private boolean hasIncrement;
  private int lookupCount;

  /**
   * Whether an undo has work left: a write did not remove its key, or a removed key is still
   * missing.
   */
  private boolean needsUndo;

  private boolean hasRewoundKey;

  WriterRow(RowSelector selector) {
    this(selector.kind, selector.database, selector, KEY_SLOTS);
  }

  /** A row without an undo. */
  WriterRow(Kind kind, int database) {
    this(kind, database, null, STEADY_KEY_SLOTS);
  }

  private WriterRow(Kind kind, int database, @Nullable RowSelector selector, int keySlots) {
    this.kind = kind;
    this.database = database;
    this.selector = selector;
    keys = new KeyCounter(keySlots);
  }

  void add(WriteLog.Scan write, Group group) {
    Sender sender = write.sender();
    firstRevision = Math.min(firstRevision, write.revision());
    lastRevision = write.revision();
    writeCount++;
    if (!write.isFlush()) {
      keys.add(write.keyHash());
    }
    writesByGroup.computeIfAbsent(group, each -> new long[1])[0]++;
    list(authors, write.author(), MAX_LISTED);
    list(addresses, sender.address(), WriteSelector.MAX_VALUES);
    if (sender.connection() != Sender.NO_CONNECTION) {
      list(connections, sender.connection(), MAX_LISTED);
      connectionCounter.add(KeyCounter.mix(sender.connection()));
    }
  }

  /**
   * Notes whether a write has been undone already, and whether its undo needs REQUEUE or SUBTRACT.
   */
  void inspect(WriteLog.Scan write, WriteLog log) {
    if (!needsUndo) {
      Outcome outcome = write.isRemoval() ? write.outcome() : Outcome.MISSING;
      needsUndo = outcome == Outcome.MISSING;
      hasRewoundKey |= outcome == Outcome.REWOUND;
    }
    int command = write.command();
    if (write.isFlush()
        || log.operations.alwaysRemoves(command)
        || log.operations.isOfWholeKeys(command)) {
      // REQUEUE does no harm without a list, so a very large row gets it without a check.
      hasList =
          hasList
              || (log.hasNewOptions && (lookupCount++ >= MAX_LOOKUPS || write.isDeletionOfList()));
    } else if (!hasIncrement) {
      hasIncrement =
          log.operations.isIncrement(command)
              || (writeCount <= MAX_LOOKUPS
                  && write.commands().stream().anyMatch(log.operations::isIncrement));
    }
  }

  /** Whether it only removed keys, an undo has restored some, and none is missing any more. */
  boolean isUndone() {
    return !needsUndo && hasRewoundKey;
  }

  /** Whether its writes may have deleted a list, so that its undo needs REQUEUE. */
  public boolean hasDeletedList() {
    return hasList;
  }

  /** Whether its writes have added to a number, so that its undo needs ONCONFLICT SUBTRACT. */
  public boolean hasIncrement() {
    return hasIncrement;
  }

  void addFlushedKeys(FlushedDatabase.Count count) {
    flushedKeyCount = Math.max(flushedKeyCount, count.keys());
    isFlushEstimated |= count.isEstimate();
  }

  void addAll(WriterRow other) {
    firstRevision = Math.min(firstRevision, other.firstRevision);
    lastRevision = Math.max(lastRevision, other.lastRevision);
    writeCount += other.writeCount;
    keys.addAll(other.keys);
    connectionCounter.addAll(other.connectionCounter);
    other.writesByGroup.forEach(
        (group, count) -> writesByGroup.computeIfAbsent(group, each -> new long[1])[0] += count[0]);
    other.authors.forEach(each -> list(authors, each, MAX_LISTED));
    other.addresses.forEach(each -> list(addresses, each, WriteSelector.MAX_VALUES));
    other.connections.forEach(each -> list(connections, each, MAX_LISTED));
  }

  private static <T> void list(Collection<T> listed, @Nullable T value, int maxCount) {
    if (value != null && listed.size() < maxCount) {
      listed.add(value);
    }
  }

  public Kind kind() {
    return kind;
  }

  public int database() {
    return database;
  }

  /** What its undo selects between its first and its last write; null if it has no undo. */
  public @Nullable RowSelector selector() {
    return selector;
  }

  public long firstRevision() {
    return firstRevision;
  }

  public long lastRevision() {
    return lastRevision;
  }

  public long writeCount() {
    return writeCount;
  }

  public long keyCount() {
    return Math.max(flushedKeyCount, Math.min(writeCount, keys.count()));
  }

  public boolean isEstimate() {
    return keys.isEstimate() || isFlushEstimated;
  }

  /** The first eight authors. */
  public List<Author> authors() {
    return List.copyOf(authors);
  }

  public List<String> addresses() {
    return addresses.stream().sorted().toList();
  }

  /** The ids of the first eight connections. */
  public List<Long> connections() {
    return List.copyOf(connections);
  }

  /** The number of its connections. Above 768, it is an estimate. */
  public long connectionCount() {
    return Math.min(writeCount, connectionCounter.count());
  }

  /** The ids of its commands, the one with the most writes first. */
  public List<Integer> commands() {
    return busiest(group -> group.command);
  }

  /** Its 16 busiest key patterns as globs, the one with the most writes first. */
  public List<byte[]> patterns() {
    return busiest(group -> group.pattern).stream()
        .limit(MAX_PATTERNS)
        .map(each -> each.glob().clone())
        .toList();
  }

  private <T> List<T> busiest(Function<Group, T> property) {
    Map<T, Long> counts = new LinkedHashMap<>();
    writesByGroup.forEach(
        (group, count) -> counts.merge(property.apply(group), count[0], Long::sum));
    return counts.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
