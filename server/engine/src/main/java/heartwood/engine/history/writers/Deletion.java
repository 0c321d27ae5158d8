package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.KeyPatterns.Pattern;
import heartwood.engine.history.rewind.WriteSelector;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * A burst of removed keys in one database, by any number of connections. It is a mass deletion if
 * {@link #isMass} holds. Confined to one thread.
 */
public final class Deletion {
  /**
   * The longest pause within a burst. It is also the time in which a mass deletion must remove
   * {@link #MIN_MASS_KEYS} keys.
   */
  static final long WINDOW_MILLIS = 60_000;

  static final long MIN_MASS_KEYS = 1000;

  /** A mass deletion removes at least one in this many keys of its database. */
  static final int DATABASE_SHARE = 10;

  /** Two bursts above this rate count as equally fast. */
  private static final double FAST_KEYS_PER_MILLI = 0.5;

  /** A command, and the pattern of the keys that it removes, such as DEL and {@code user:*}. */
  record Kind(int command, Pattern pattern) {}

  final int database;
  final ConnectionSet connections = new ConnectionSet();

  /**
   * The clients' addresses. An empty string stands for unknown ones, and for those beyond the
   * limit.
   */
  final Set<String> addresses = new TreeSet<>();

  Set<Kind> kinds = new HashSet<>();

  /**
   * Whether each of its connections removed one key, and similar connections did so before or after
   * it. An undo may then also select the application's own removals.
   */
  boolean hasLookalikes;

  private long count;
  private long partCount;
  private boolean hasOtherWrites;
  private Removals first;
  private long lastRevision;
  private long lastMillis;
  private long keysAfter;

  /** The number of removed keys for each Unix second, at least for the last minute. */
  private final NavigableMap<Long, Long> recentCounts = new TreeMap<>();

  /** The {@link #peakCount} at the time when old seconds were last dropped. */
  private long earlierPeak;

  /**
   * @param parts not empty
   */
  Deletion(int database, List<Removals> parts, boolean hasOtherWrites) {
    this.database = database;
    this.hasOtherWrites = hasOtherWrites;
    first = parts.get(0);
    for (Removals each : parts) {
      count += each.count;
      partCount++;
      connections.add(each.connection);
      addAddress(each.address == null ? "" : each.address);
      kinds.add(new Kind(each.command, each.pattern));
      recentCounts.merge(each.lastMillis / 1000, each.count, Long::sum);
      extend(each, each.lastRevision, each.lastMillis, each.keysAfter);
    }
  }

  private Deletion(Deletion other) {
    database = other.database;
    first = other.first;
    addAll(other);
  }

  Deletion copy() {
    return new Deletion(this);
  }

  void addAll(Deletion other) {
    count += other.count;
    partCount += other.partCount;
    hasOtherWrites |= other.hasOtherWrites;
    hasLookalikes |= other.hasLookalikes;
    connections.addAll(other.connections);
    other.addresses.forEach(this::addAddress);
    kinds.addAll(other.kinds);
    other.recentCounts.forEach((second, keys) -> recentCounts.merge(second, keys, Long::sum));
    earlierPeak = Math.max(earlierPeak, other.earlierPeak);
    extend(other.first, other.lastRevision, other.lastMillis, other.keysAfter);
  }

  private void addAddress(String address) {
    addresses.add(addresses.size() < WriteSelector.MAX_VALUES ? address : "");
  }

  private void extend(Removals otherFirst, long revision, long millis, long keys) {
    first = otherFirst.firstRevision < first.firstRevision ? otherFirst : first;
    if (revision > lastRevision) {
      lastRevision = revision;
      lastMillis = millis;
      keysAfter = keys;
    }
  }

  /**
   * Drops the counts of the seconds before the last minute, to bound the memory of a long burst.
   */
  void forgetEarlySeconds() {
    earlierPeak = peakCount();
    recentCounts.headMap((lastMillis - WINDOW_MILLIS) / 1000).clear();
  }

  /** Looks its patterns up again, because they get more stars as more keys are seen. */
  void refresh(KeyPatterns patterns) {
    kinds =
        kinds.stream()
            .map(each -> new Kind(each.command, patterns.of(each.pattern.example())))
            .collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Whether another burst is the same job: on other keys, on other hosts, or after a pause.
   *
   * @param isOfWholeKeys whether a command acts on whole keys, as DEL does. Different commands on
   *     one pattern are joined only then, so that a worker's last pops do not join a cleanup
   */
  boolean belongsWith(Deletion other, IntPredicate isOfWholeKeys) {
    boolean hasSameKind = kinds.stream().anyMatch(other.kinds::contains);
    boolean isRelated =
        hasSameKind
            || commands().stream().anyMatch(other.commands()::contains)
            || (patterns().stream().anyMatch(other.patterns()::contains)
                && commands().stream().allMatch(isOfWholeKeys::test)
                && other.commands().stream().allMatch(isOfWholeKeys::test));
    boolean hasSameSenders = connections.overlaps(other.connections);
    long gapMillis =
        Math.max(firstMillis(), other.firstMillis()) - Math.min(lastMillis, other.lastMillis);
    if (!isRelated || gapMillis > WINDOW_MILLIS) {
      return false;
    }
    long slackMillis = Math.max(1000, Math.min(durationMillis(), other.durationMillis()) / 4);
    boolean isSameSort = hasOtherWrites == other.hasOtherWrites;
    if (-gapMillis <= Math.min(20, Math.min(durationMillis(), other.durationMillis()))) {
      boolean isSameJob = hasSameKind && !hasOtherWrites && isSameSort;
      return (hasSameSenders || (hasSameKind && isSameSort))
          && addresses.stream().anyMatch(other.addresses::contains)
          && (isSameJob || hasRateOf(other));
    }
    return (hasSameSenders || hasSameKind)
        && isSameSort
        && Math.abs(firstMillis() - other.firstMillis()) <= slackMillis
        && Math.abs(lastMillis - other.lastMillis) <= slackMillis
        && (!hasOtherWrites || hasRateOf(other));
  }

  private boolean hasRateOf(Deletion other) {
    return (isFast() && other.isFast())
        || (rate() <= 4 * other.rate() && other.rate() <= 4 * rate());
  }

  private boolean isFast() {
    return rate() >= FAST_KEYS_PER_MILLI || count >= DeletionSearch.MIN_STRETCH_KEYS * partCount;
  }

  double rate() {
    return count / (double) durationMillis();
  }

  private long durationMillis() {
    return lastMillis - firstMillis() + 1;
  }

  /**
   * Whether this is a mass deletion: within a minute it removed at least 1,000 keys and a tenth of
   * the database, and the database shrank by at least half of all that it removed. A queue's
   * consumer removes keys as fast as others create them, so its database does not shrink.
   *
   * @param others mass deletions that were found already. Their part of the shrinking does not
   *     count
   */
  boolean isMass(List<Deletion> others) {
    double shrinking = first.keysBefore - keysAfter;
    for (Deletion each : others) {
      long shared =
          Math.min(lastRevision, each.lastRevision)
              - Math.max(firstRevision(), each.firstRevision())
              + 1;
      shrinking -=
          each.count * (Math.max(0, shared) / (each.lastRevision - each.firstRevision() + 1.0));
    }
    long peak = peakCount();
    return peak >= MIN_MASS_KEYS
        && peak * DATABASE_SHARE >= first.keysBefore
        && 2 * shrinking >= count;
  }

  /** The most keys that it has removed within a minute. */
  private long peakCount() {
    long peak = earlierPeak;
    long sum = 0;
    Iterator<Map.Entry<Long, Long>> leaving = recentCounts.entrySet().iterator();
    Map.Entry<Long, Long> oldest = leaving.next();
    for (Map.Entry<Long, Long> each : recentCounts.entrySet()) {
      sum += each.getValue();
      for (; each.getKey() - oldest.getKey() > WINDOW_MILLIS / 1000; oldest = leaving.next()) {
        sum -= oldest.getValue();
      }
      peak = Math.max(peak, sum);
    }
    return peak;
  }

  /** Whether both are reports of one deletion, perhaps at different stages. */
  public boolean isSameAs(Deletion other) {
    return database == other.database
        && firstRevision() <= other.lastRevision
        && other.firstRevision() <= lastRevision
        && connections.overlaps(other.connections)
        && commands().stream().anyMatch(other.commands()::contains);
  }

  Set<Pattern> patterns() {
    return kinds.stream().map(Kind::pattern).collect(Collectors.toSet());
  }

  public List<Integer> commands() {
    return kinds.stream().map(Kind::command).distinct().sorted().toList();
  }

  public int database() {
    return database;
  }

  public long keyCount() {
    return count;
  }

  /** Whether its connections have also made other writes. */
  public boolean hasOtherWrites() {
    return hasOtherWrites;
  }

  public long firstConnection() {
    return first.connection;
  }

  public long firstRevision() {
    return first.firstRevision;
  }

  public long firstMillis() {
    return first.firstMillis;
  }

  public long lastRevision() {
    return lastRevision;
  }

  long lastMillis() {
    return lastMillis;
  }

  long keysBefore() {
    return first.keysBefore;
  }
}
