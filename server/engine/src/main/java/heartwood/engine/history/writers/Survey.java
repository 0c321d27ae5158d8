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
 * Counts the writes of an interval and of its baseline, the time before it, in bounded memory. It
 * counts them by writer, and by group: a database, a command and a key pattern. Confined to one
 * thread.
 *
 * <p>It tells apart about 2,000 groups, and the busiest 1,000 to 2,000 connections.
 */
final class Survey {
  private static final int MAX_FLUSHES = 64;

  /**
   * The size of the Bloom filter of the baseline's client names and addresses, which has one hash
   * function. A false positive hides a new writer.
   */
  private static final int KNOWN_BITS = 1 << 22;

  record Flush(long revision, int database, Sender sender) {}

  final WriteLog log;
  final Window window;
  final KeyPatterns patterns;
  final Groups groups;
  final Slices slices;

  /** The client names that did not write in the baseline. */
  final ActivityTable newNames;

  /** The addresses that did not write in the baseline. */
  final ActivityTable newAddresses;

  final ActivityTable connections;

  final List<ShortConnections.Chain> chains;

  /** The interval's last 64 flushes and swaps of databases. */
  final Deque<Flush> flushes = new ArrayDeque<>();

  /** The number of flushes and swaps in the baseline, indexed by database. */
  final int[] earlierFlushCounts = new int[Keyspace.DEFAULT_DATABASES];

  /** All writes that match the request and that an undo could take back, except flushes. */
  final WriteSeries all;

  /** The writes whose address was recorded. After an upgrade, the older writes have none. */
  final WriteSeries withAddress;

  final WriteSeries withConnection;

  private final BitSet known = new BitSet();
  private boolean baselineHasWrites;

  /**
   * Reads the whole window.
   *
   * @param writeCount the expected number of writes that match the request's pattern
   * @param deletions the mass deletions. Their writes have a row already, so they are left out,
   *     like the removals that an undo has taken back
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
    all = new WriteSeries(log::stampOf);
    withAddress = new WriteSeries(log::stampOf);
    withConnection = new WriteSeries(log::stampOf);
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
      each.isNew = each.writes.firstRevision > window.from() && !mayBeOlder(each.writes);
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
    if (!write.matchesRequest() || !write.isUndoable()) {
      return;
    } else if (write.isFlush()) {
      addFlush(new Flush(revision, write.database(), sender), isBaseline);
      return;
    }
    long keyHash = write.keyHash();
    long position = all.count;
    all.add(revision, position);
    Group group = groups.of(write);
    group.writes.add(revision, position);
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
   * Whether these writes may have been going on before the history that was read. With a baseline,
   * they have not. Without one, that is assumed if they begin with the very first writes, or begin
   * in the first fifth of the time and end in the last.
   */
  boolean mayBeOlder(WriteSeries writes) {
    return !window.hasBaseline() && beginsWith(writes, all);
  }

  /**
   * Like {@link #mayBeOlder(WriteSeries)}, for the writes of an address or a connection. A baseline
   * that recorded no addresses or connections counts as missing.
   *
   * @param recorded {@link #withAddress} or {@link #withConnection}
   */
  boolean mayBeOlder(WriteSeries writes, WriteSeries recorded) {
    boolean isComparable = recorded.firstRevision <= window.from() || !baselineHasWrites;
    return !(window.hasBaseline() && isComparable) && beginsWith(writes, recorded);
  }

  private boolean beginsWith(WriteSeries writes, WriteSeries whole) {
    double length = slices.fractionOf(whole);
    double before = slices.fractionBefore(writes) - slices.fractionBefore(whole);
    return before <= 0.02 * length
        || (before <= 0.2 * length && slices.fractionAfter(writes) <= 0.2);
  }

  /**
   * Writers that begin and end within this time of each other count as one event, however briefly
   * each one writes.
   */
  long slackMillis() {
    return Math.min(10_000, slices.busyMillis() / 50);
  }
}
