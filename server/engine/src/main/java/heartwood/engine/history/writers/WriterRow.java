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

/** Some writes of one database: when, by whom, and to which keys. Confined to one thread. */
public final class WriterRow {
  /** Why the writes have a row. */
  public enum Kind {
    /** Their client name is new. */
    CLIENT,
    /** Their addresses are new, and began together. */
    ADDRESSES,
    /** Their command is new for their pattern. */
    GROUP,
    /** Their connection added many keys to the usual traffic. */
    CONNECTION,
    /** They removed much of a database. */
    DELETION,
    /** A flush or a swap. */
    FLUSH,
    /** They removed keys that an undo has restored. */
    UNDONE,
    /** The writes of undos. */
    REWIND,
    /** Everything else. */
    STEADY
  }

  /** A row reads so many keys or transactions to choose the options of its undo. */
  static final int MAX_LOOKUPS = 100_000;

  private static final int MAX_LISTED = 8;
  private static final int MAX_PATTERNS = 16;

  /** A row with an undo counts 24,576 keys exactly. */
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

  /** The keys of its largest flush. Its other writes may be to the same keys. */
  private long flushedKeyCount;

  private boolean isFlushEstimated;
  private boolean hasList;
  private boolean hasIncrement;
  private int lookupCount;

  /** Whether it has a write that is not the removal of a key, or a key that is still missing. */
  private boolean isOpen;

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

  /** Learns what the undo of a write needs, and whether it has run. */
  void inspect(WriteLog.Scan write, WriteLog log) {
    if (!isOpen) {
      Outcome outcome = write.isRemoval() ? write.outcome() : Outcome.MISSING;
      isOpen = outcome == Outcome.MISSING;
      hasRewoundKey |= outcome == Outcome.REWOUND;
    }
    int command = write.command();
    if (write.isFlush()
        || log.operations.alwaysRemoves(command)
        || log.operations.isOfWholeKeys(command)) {
      // The option does no harm without a list, so a large row gets it unread.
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

  /** Whether it only removed keys, and an undo has left none of them missing. */
  boolean isUndone() {
    return !isOpen && hasRewoundKey;
  }

  /** Whether its undo needs REQUEUE. */
  public boolean hasDeletedList() {
    return hasList;
  }

  /** Whether its undo should subtract. */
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

  /** The first few. */
  public List<Author> authors() {
    return List.copyOf(authors);
  }

  public List<String> addresses() {
    return addresses.stream().sorted().toList();
  }

  /** The first few. */
  public List<Long> connections() {
    return List.copyOf(connections);
  }

  /** An estimate if there are many. */
  public long connectionCount() {
    return Math.min(writeCount, connectionCounter.count());
  }

  /** The one with the most writes comes first. */
  public List<Integer> commands() {
    return busiest(group -> group.command);
  }

  /** The globs with the most writes, in that order. */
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
