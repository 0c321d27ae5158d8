package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.keyspace.event.DeletedKeys;
import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Feeds the history to a {@link DeletionFinder}, and proposes a row of TIMELINE WRITERS for each
 * mass deletion. Confined to one thread, and used once.
 */
final class DeletionRows {
  /**
   * The finder needs the writes around a burst to judge it. This limits the revisions that it gets
   * on each side of the interval.
   */
  private static final long MAX_CONTEXT_REVISIONS = 500_000;

  private static final long CONTEXT_MILLIS = 2 * Deletion.WINDOW_MILLIS;

  /** Only one in eight writes is tested for a removal, unless the writes are a sample already. */
  private static final int PROBE_MASK = 7;

  /** If no command has removed about this many keys, the search is skipped. */
  private static final int MIN_REMOVALS = 200;

  /**
   * Counting a database's keys is slow, so it is repeated only after this many changes that may
   * have created keys.
   */
  private static final int MAX_UNCOUNTED_CHANGES = 200;

  /** A database's number of keys at the last count, minus the removals since. */
  private static final class KeyCount {
    long keys;

    /**
     * The changes that {@code keys} accounts for: all up to the last count, and the removals since.
     * It starts negative, which forces the first count.
     */
    long knownChanges = -5L * MAX_UNCOUNTED_CHANGES;

    long stampMillis;
  }

  private final WriteLog log;
  private final DeletionFinder finder;
  private final Map<Integer, KeyCount> keyCounts = new HashMap<>();
  private final List<Deletion> found = new ArrayList<>();

  /** The estimated number of removed keys, for each command's id. */
  private final Map<Integer, Long> removalCounts = new HashMap<>();

  private long probeCount;

  DeletionRows(WriteLog log) {
    this.log = log;
    finder = new DeletionFinder(log.operations::isOfWholeKeys);
  }

  /**
   * Estimates which commands remove keys, and how many. Most intervals then need no search, and
   * most writes no lookup.
   *
   * @param weight the number of writes that this one represents in a sample; 1 without sampling
   */
  void probe(WriteLog.Scan write, int weight) {
    if (log.operations.alwaysRemoves(write.command())) {
      removalCounts.merge(write.command(), (long) weight, Long::sum);
    } else if (log.operations.mayRemove(write.command())
        && (weight > 1 || (KeyCounter.mix(++probeCount) & PROBE_MASK) == 0)
        && write.isRemoval()) {
      removalCounts.merge(write.command(), weight > 1 ? weight : PROBE_MASK + 1L, Long::sum);
    }
  }

  /** The revision two minutes before the given one, as far as history and the limit allow. */
  static long contextBefore(long revision, WriteLog log) {
    long byTime = log.revisionAt(log.stampOf(revision) - CONTEXT_MILLIS);
    return Math.min(
        revision, Math.max(log.horizon(), Math.max(byTime, revision - MAX_CONTEXT_REVISIONS)));
  }

  static long contextAfter(long revision, WriteLog log) {
    long byTime = log.revisionAt(log.stampOf(revision) + CONTEXT_MILLIS);
    return Math.max(
        revision, Math.min(log.lastRevision(), Math.min(byTime, revision + MAX_CONTEXT_REVISIONS)));
  }

  /**
   * Reads the revisions {@code after < r <= to}, and returns the selectors of the deletions that
   * reach into the window's interval. The largest comes first.
   */
  List<RowSelector> find(long after, long to, Window window) {
    if (removalCounts.values().stream().allMatch(each -> each < MIN_REMOVALS)) {
      return List.of();
    }
    feed(after, to);
    keyCounts.keySet().forEach(database -> found.addAll(finder.end(database)));
    finder.patterns().freeze();
    return found.stream()
        .filter(
            each -> each.lastRevision() > window.from() && each.firstRevision() <= window.until())
        .filter(each -> each.commands().stream().allMatch(log.operations::isSelectable))
        .sorted(Comparator.comparingLong(each -> -each.keyCount()))
        .limit(WriterSearch.MAX_ROWS)
        .map(this::selectorOf)
        .toList();
  }

  /**
   * Whether the selector of a command and a pattern also selects a mass deletion that was found.
   * Its undo would then bring back the application's usual removals together with the deletion.
   */
  boolean isWidenedBy(RowSelector group) {
    return found.stream()
        .filter(each -> each.database == group.database)
        .filter(
            each ->
                each.firstRevision() <= group.highestRevision
                    && group.lowestRevision <= each.lastRevision())
        .flatMap(each -> each.kinds.stream())
        .anyMatch(
            each ->
                group.commands.contains(each.command())
                    && group.match.matches(each.pattern().example()));
  }

  private void feed(long after, long to) {
    DeletedKeys deleted = new DeletedKeys();
    long revision = 0;
    Sender sender = Sender.UNKNOWN;
    try (WriteLog.Scan write = log.scan(after, to)) {
      while (write.next()) {
        if (write.revision() != revision) {
          endRevision(deleted, revision, sender, write.changeCount() - 1);
          revision = write.revision();
          sender = Sender.UNKNOWN;
        }
        if (write.isFlush()) {
          found.addAll(finder.end(write.database()));
          keyCounts.remove(write.database());
        } else if (!write.isRewind() && write.sender().isKnown()) {
          sender = write.sender();
          if (!removalCounts.containsKey(write.command()) || !write.isRemoval()) {
            deleted.onOtherWrite(write.database());
          } else if (write.matchesRequest() && write.isUndoable()) {
            deleted.onDeleted(write.database(), write.key(), write.command(), 0);
          }
        }
      }
      endRevision(deleted, revision, sender, write.changeCount());
    }
  }

  private void endRevision(DeletedKeys deleted, long revision, Sender sender, long changeCount) {
    for (int i = 0; i < deleted.counts().size(); i++) {
      DeletedKeys.Counts counts = deleted.counts().get(i);
      long stampMillis = 0;
      if (counts.deletedCount() > 0) {
        stampMillis = log.stampOf(revision);
        counts.keysLeft = keysAfter(counts, revision, stampMillis, changeCount);
      }
      finder.add(counts, sender, revision, stampMillis);
    }
    deleted.clear();
    found.addAll(finder.takeEnded());
  }

  private long keysAfter(
      DeletedKeys.Counts counts, long revision, long stampMillis, long changeCount) {
    KeyCount count = keyCounts.computeIfAbsent(counts.database, each -> new KeyCount());
    count.keys -= counts.deletedCount();
    count.knownChanges += counts.deletedCount();
    // A count must read the changes of its whole log entry, so count less often within one entry.
    // The revisions of an entry share a timestamp.
    int allowed = (stampMillis == count.stampMillis ? 5 : 1) * MAX_UNCOUNTED_CHANGES;
    if (changeCount - count.knownChanges >= allowed || count.keys < 0) {
      count.keys = log.keyCountAt(revision, counts.database);
      count.knownChanges = changeCount;
      count.stampMillis = stampMillis;
    }
    return count.keys;
  }

  private RowSelector selectorOf(Deletion deletion) {
    KeyPatterns patterns = finder.patterns();
    deletion.refresh(patterns);
    RowSelector selector =
        new RowSelector(
            WriterRow.Kind.DELETION,
            deletion.database,
            deletion.keyCount(),
            log,
            deletion.firstRevision());
    selector.highestRevision = deletion.lastRevision();
    selector.isOnlyDeleted = log.hasNewOptions;
    selector.hasLookalikes = deletion.hasLookalikes;
    selector.commands.addAll(deletion.commands());
    selector.addConnections(deletion.connections, log);
    if (!deletion.addresses.contains("")) {
      selector.addresses.addAll(deletion.addresses);
    }
    new Narrowing(
            log,
            selector,
            write ->
                deletion.kinds.contains(
                        new Deletion.Kind(write.command(), patterns.of(write.key())))
                    && deletion.connections.includes(write.sender().connection())
                    && write.isRemoval())
        .toPatterns(deletion.patterns(), patterns)
        .completeCommands();
    return selector;
  }
}
