package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A summary of the window's groups and writers, in bounded memory. Confined to one thread.
 *
 * <p>It tells apart about 2,000 groups of writes, and the busiest 1,000 to 2,000 connections.
 */
final class Survey {
  private static final int MAX_FLUSHES = 64;

  /** The size of a Bloom filter with one hash function. A false positive hides a new writer. */
  private static final int KNOWN_BITS = 1 << 22;

  record Flush(long revision, int database, Sender sender) {}

  final WriteLog log;
  final Window window;
  final KeyPatterns patterns;
  final Groups groups;
  final Slices slices;

  /** Only names that the baseline lacks. */
  final ActivityTable newNames;

  /** Only addresses that the baseline lacks. */
  final ActivityTable newAddresses;

  final ActivityTable connections;

  final List<ShortConnections.Chain> chains;

  /** The last flushes and swaps of the interval. */
  final Deque<Flush> flushes = new ArrayDeque<>();

  /** The baseline's flushes and swaps of each database. */
  final int[] earlierFlushCounts = new int[Keyspace.DEFAULT_DATABASES];

  /** The writes that the groups have counted. */
  final Run all;

  /** The writes that have an address. They begin later after an upgrade. */
  final Run withAddress;

  final Run withConnection;

  private final BitSet known = new BitSet();
  private boolean baselineHasWrites;

  /**
   * @param writeCount about the writes of the window that the user has asked about
   * @param deletions their writes have a row already, and are left out, as undone removals are
   */
  Survey(
      WriteLog log,
      Window window,
      KeyPatterns patterns,
      long writeCount,
      List<RowSelector> deletions) {
    this.patterns = patterns;
    this.log = log;
    this.window = window;
    groups = new Groups(log, patterns);
    slices = new Slices(log, writeCount);
    newNames = new ActivityTable(log::stampOf);
    newAddresses = new ActivityTable(log::stampOf);
    ShortConnections shortConnections = new ShortConnections();
    connections = new ActivityTable(log::stampOf, shortConnections::add);
    all = new Run(log::stampOf);
    withAddress = new Run(log::stampOf);
    withConnection = new Run(log::stampOf);
    try (WriteLog.Scan write = log.scan(window.baseline(), window.until())) {
      while (write.next()) {
        if (!write.isUndoneRemoval()
            && (deletions.isEmpty() || deletions.stream().noneMatch(each -> each.takes(write)))) {
          add(write);
        }
      }
    }
    slices.finish();
    List<Activity> remembered = connections.all();
    shortConnections.add(remembered, remembered);
    chains = shortConnections.finish();
    for (Group each : groups.undoable()) {
      each.isNew = each.run.firstRevision > window.from() && !mayBeOlder(each.run);
    }
  }

  private void add(WriteLog.Scan write) {
    Author author = write.author();
    Author name = author != null && isNamed(author) ? author : null;
    Sender sender = write.sender();
    long revision = write.revision();
    boolean isBaseline = revision <= window.from();
    if (isBaseline) {
      baselineHasWrites = true;
      remember(name);
      remember(sender.address());
    }
    if (sender.address() != null) {
      withAddress.add(revision, all.count);
    }
    if (sender.connection() != Sender.NO_CONNECTION) {
      withConnection.add(revision, all.count);
    }
    if (!write.isAskedFor() || !write.isUndoable()) {
      return;
    } else if (write.isFlush()) {
      addFlush(new Flush(revision, write.database(), sender), isBaseline);
      return;
    }
    long keyHash = write.keyHash();
    long position = all.count;
    all.add(revision, position);
    Group group = groups.of(write);
    group.run.add(revision, position);
    group.keys.add(keyHash);
    group.sliceCounts[slices.add(revision)]++;

    int database = write.database();
    if (name != null && !known.get(bitOf(name))) {
      newNames.of(database, name, author, sender).add(revision, position, group, keyHash);
    }
    String address = sender.address();
    if (address != null && !known.get(bitOf(address))) {
      newAddresses.of(database, address, author, sender).add(revision, position, group, keyHash);
    }
    if (sender.connection() != Sender.NO_CONNECTION) {
      connections
          .of(database, sender.connection(), author, sender)
          .add(revision, position, group, keyHash);
    }
  }

  private void addFlush(Flush flush, boolean isBaseline) {
    if (isBaseline) {
      earlierFlushCounts[flush.database]++;
      return;
    } else if (flushes.size() == MAX_FLUSHES) {
      flushes.removeFirst();
    }
    flushes.addLast(flush);
  }

  private static boolean isNamed(Author author) {
    return author.client() != null && !author.client().isEmpty();
  }

  private void remember(@Nullable Object writer) {
    if (writer != null) {
      known.set(bitOf(writer));
    }
  }

  private static int bitOf(Object writer) {
    return (int) KeyCounter.mix(writer.hashCode()) & (KNOWN_BITS - 1);
  }

  /**
   * Whether a run may have been going on before the window. Without a baseline, that is assumed of
   * what begins with the first writes, and of what lasts through most of the window.
   */
  boolean mayBeOlder(Run run) {
    return !window.hasBaseline() && beginsWith(run, all);
  }

  /**
   * The same for an address or a connection, which the baseline may not have recorded.
   *
   * @param recorded the writes that have one
   */
  boolean mayBeOlder(Run run, Run recorded) {
    boolean isComparable = recorded.firstRevision <= window.from() || !baselineHasWrites;
    return !(window.hasBaseline() && isComparable) && beginsWith(run, recorded);
  }

  private boolean beginsWith(Run run, Run whole) {
    double length = slices.partOf(whole);
    double before = slices.partBefore(run) - slices.partBefore(whole);
    return before <= 0.02 * length || (before <= 0.2 * length && slices.partAfter(run) <= 0.2);
  }

  /** Writers that begin so close together count as one event, however briefly each one writes. */
  long slackMillis() {
    return Math.min(10_000, slices.busyMillis() / 50);
  }
}
