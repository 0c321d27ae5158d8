package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns.Pattern;
import heartwood.engine.history.writers.Deletion.Kind;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.engine.keyspace.name.GlobPattern;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Separates bursts of removals in a database from the application's usual removals, such as
 * logouts. A connection is called shared if it also makes writes that remove no key, as one from a
 * pool does. Confined to one thread, and used once.
 */
final class DeletionSearch {
  /*
   * The removals are sorted into tracks, by command, key pattern and address, and by whether their
   * connection is shared. Each track is searched in three steps:
   *
   * 1. Drop the bystanders: connections that remove far fewer keys than the others, or single keys
   * between batches. Tracks of shared connections skip this step.
   *
   * 2. Cut the rest into stretches wherever the rate collapses.
   *
   * 3. Join the large stretches that are at most a minute apart into a burst.
   *
   * A burst then adopts the rarer patterns that its own command has removed too.
   */
  static final int MIN_STRETCH_KEYS = 10;

  static final int MIN_KEYS = BusyConnections.MIN_KEYS;

  /** A connection is a bystander if it removes at most one in this many keys while it is active. */
  private static final int BYSTANDER_SHARE = 20;

  /**
   * Above this rate, connections that are not shared have not paused, however fast they were
   * before.
   */
  private static final double SLOW_KEYS_PER_MILLI = 0.025;

  /** Timestamps are whole milliseconds, so a gap of this length is not a pause. */
  private static final long JITTER_MILLIS = 2;

  /** A few keys that are removed this long before or after a burst still belong to it. */
  private static final long STRAGGLER_MILLIS = 1000;

  /**
   * If this many newer connections came before its first removal, a connection was not opened just
   * for that removal.
   */
  private static final int OLD_CONNECTION_IDS = 100;

  /**
   * The removals of one burst, oldest first.
   *
   * @param hasLookalikes whether each of its connections removed one key, and similar connections
   *     did so before or after it
   */
  record Found(List<Removals> parts, boolean isShared, boolean hasLookalikes) {}

  private record Track(
      int command, @Nullable Pattern pattern, @Nullable String address, boolean isShared) {}

  private static final class Connection {
    long count;
    boolean isShared;
    boolean isOld;
  }

  private final List<Removals> all;
  private final Map<Long, Connection> connections = new HashMap<>();
  private final Set<Removals> taken = new HashSet<>();
  private final List<Found> found = new ArrayList<>();

  private DeletionSearch(List<Removals> all, LongPredicate hasOtherWrites) {
    this.all = all;
    Map<Long, Long> newestByRun = new HashMap<>();
    for (Removals each : all) {
      long newest =
          newestByRun.merge(SenderText.runOf(each.connection), each.connection, Math::max);
      Connection connection = connectionOf(each);
      if (connection.count == 0) {
        connection.isOld = newest - each.connection > OLD_CONNECTION_IDS;
        connection.isShared = hasOtherWrites.test(each.connection);
      }
      connection.count += each.count;
      connection.isShared |= each.otherWriteCount > 0;
    }
  }

  /**
   * Returns the bursts.
   *
   * @param all the removals, in the order of their first revisions
   * @param hasOtherWrites whether the connection with this id is shared
   */
  static List<Found> find(List<Removals> all, LongPredicate hasOtherWrites) {
    DeletionSearch search = new DeletionSearch(all, hasOtherWrites);
    search.searchTracks(true);
    // The second search ignores patterns: a job may remove a few keys each of very many.
    search.searchTracks(false);
    return search.found;
  }

  private Connection connectionOf(Removals removals) {
    return connections.computeIfAbsent(removals.connection, each -> new Connection());
  }

  private void searchTracks(boolean byPattern) {
    Map<Track, List<Removals>> tracks = new LinkedHashMap<>();
    for (Removals each : all) {
      boolean isShared = connectionOf(each).isShared;
      if (byPattern || !(isShared || taken.contains(each))) {
        Track track =
            new Track(each.command, byPattern ? each.pattern : null, each.address, isShared);
        tracks.computeIfAbsent(track, any -> new ArrayList<>()).add(each);
      }
    }
    int knownCount = found.size();
    tracks.forEach(
        (track, parts) -> {
          if (count(parts) >= MIN_KEYS) {
            search(track.isShared ? parts : withoutBystanders(parts), track.isShared);
          }
        });
    if (byPattern) {
      found.subList(knownCount, found.size()).forEach(this::adoptRarePatterns);
    }
  }

  /** Step 1: returns the track without the removals of bystanders. */
  private List<Removals> withoutBystanders(List<Removals> track) {
    // For each connection: its own keys, and the track's keys before its first and after its last.
    Map<Long, long[]> spans = new HashMap<>();
    long total = 0;
    for (Removals each : track) {
      long[] span =
          spans.putIfAbsent(each.connection, new long[] {each.count, total, total + each.count});
      total += each.count;
      if (span != null) {
        span[0] += each.count;
        span[2] = total;
      }
    }
    List<Removals> kept = new ArrayList<>();
    for (Removals each : track) {
      long[] span = Objects.requireNonNull(spans.get(each.connection));
      Connection connection = connectionOf(each);
      if (span[2] - span[1] < BYSTANDER_SHARE * span[0]
          && !(connection.isOld && connection.count < MIN_STRETCH_KEYS)) {
        kept.add(each);
      }
    }
    // If that dropped most keys, the connections are the job's own parallel workers, so keep them.
    kept = 2 * count(kept) < total ? track : kept;
    List<Removals> batches = kept.stream().filter(each -> connectionOf(each).count > 1).toList();
    boolean endsWithRest =
        batches.size() == kept.size() - 1 && connectionOf(kept.get(kept.size() - 1)).count == 1;
    return 5 * count(batches) >= 4 * count(kept) && !endsWithRest ? batches : kept;
  }

  private void search(List<Removals> track, boolean isShared) {
    double peakRate = peakRate(track);
    double slowRate = isShared ? peakRate / 8 : Math.min(peakRate / 20, SLOW_KEYS_PER_MILLI);
    List<List<Removals>> stretches = stretches(track, slowRate);
    long largest = stretches.stream().mapToLong(DeletionSearch::count).max().orElse(0);
    long minKeys = Math.max(MIN_STRETCH_KEYS, isShared ? Math.min(MIN_KEYS, largest / 100) : 0);
    int first = -1;
    int last = -1;
    for (int i = 0; i < stretches.size(); i++) {
      if (count(stretches.get(i)) < minKeys) {
        continue;
      } else if (first >= 0 && gapMillis(stretches, last, i) > Deletion.WINDOW_MILLIS) {
        take(stretches, first, last, minKeys, isShared);
        first = -1;
      }
      first = first < 0 ? i : first;
      last = i;
    }
    if (first >= 0) {
      take(stretches, first, last, minKeys, isShared);
    }
  }

  /** The highest rate over at least {@link #MIN_KEYS} keys, in keys per millisecond. */
  private static double peakRate(List<Removals> track) {
    double peak = 0;
    long sum = 0;
    int first = 0;
    for (Removals last : track) {
      sum += last.count;
      while (sum - track.get(first).count >= MIN_KEYS) {
        sum -= track.get(first++).count;
      }
      if (sum >= MIN_KEYS) {
        peak = Math.max(peak, sum / (last.lastMillis - track.get(first).firstMillis + 1.0));
      }
    }
    return peak;
  }

  /**
   * Step 2: cuts a track wherever its rate falls below the given one. This is Kadane's algorithm:
   * each key adds 1 to the score, and each idle millisecond subtracts the rate. A stretch ends at
   * its highest score.
   */
  private static List<List<Removals>> stretches(List<Removals> track, double keysPerMilli) {
    List<List<Removals>> stretches = new ArrayList<>();
    for (int first = 0, last; first < track.size(); first = last + 1) {
      last = first;
      double score = track.get(first).count;
      double best = score;
      long millis = track.get(first).lastMillis;
      for (int i = first + 1; i < track.size(); i++) {
        Removals next = track.get(i);
        score -= keysPerMilli * Math.max(0, next.firstMillis - millis - JITTER_MILLIS);
        if (score <= Math.max(0, best - MIN_STRETCH_KEYS) || isApart(track.get(i - 1), next)) {
          break;
        }
        score += next.count;
        millis = Math.max(millis, next.lastMillis);
        if (score > best) {
          best = score;
          last = i;
        }
      }
      stretches.add(track.subList(first, last + 1));
    }
    return stretches;
  }

  /** Whether one connection removed a single key and a large batch, with other work in between. */
  private static boolean isApart(Removals one, Removals next) {
    return one.connection == next.connection
        && one.otherWriteCount != next.otherWriteCount
        && Math.min(one.count, next.count) == 1
        && Math.max(one.count, next.count) >= MIN_KEYS;
  }

  private static long gapMillis(List<List<Removals>> stretches, int earlier, int later) {
    return stretches.get(later).get(0).firstMillis - lastOf(stretches.get(earlier)).lastMillis;
  }

  /**
   * Records the stretches from {@code first} to {@code last} as a burst, without the connections
   * that had little part in them. Both ends are large stretches, with at least {@code minKeys}
   * keys.
   */
  private void take(
      List<List<Removals>> stretches, int first, int last, long minKeys, boolean isShared) {
    // A single small stretch just before or after a burst belongs to it. Several are the usual
    // traffic.
    int from = first == 1 && isStraggler(stretches, 0) ? 0 : first;
    int to = last == stretches.size() - 2 && isStraggler(stretches, last) ? last + 1 : last;
    Set<Long> outside = new HashSet<>();
    Map<Long, Long> counts = new HashMap<>();
    boolean hasSingles = false;
    for (int i = 0; i < stretches.size(); i++) {
      boolean isLarge = count(stretches.get(i)) >= minKeys;
      for (Removals each : stretches.get(i)) {
        if (i < from || i > to) {
          outside.add(each.connection);
          hasSingles |= connectionOf(each).count == 1;
        } else if (isLarge || i < first || i > last) {
          counts.merge(each.connection, each.count, Long::sum);
        }
      }
    }
    long most = counts.values().stream().max(Long::compare).orElse(0L);
    boolean isOnlyOne =
        counts.values().stream().filter(each -> BYSTANDER_SHARE * each >= most).count() == 1;
    boolean takesAll = outside.isEmpty() && !(isShared && isOnlyOne);
    List<Removals> parts = new ArrayList<>();
    for (List<Removals> stretch : stretches.subList(from, to + 1)) {
      for (Removals each : stretch) {
        long count = counts.getOrDefault(each.connection, 0L);
        int share = outside.contains(each.connection) ? 4 : BYSTANDER_SHARE;
        if (takesAll || (isShared ? share * count >= most : count > 0)) {
          parts.add(each);
        }
      }
    }
    if (count(parts) >= MIN_KEYS) {
      taken.addAll(parts);
      found.add(new Found(parts, isShared, !isShared && most == 1 && hasSingles));
    }
  }

  private static boolean isStraggler(List<List<Removals>> stretches, int earlier) {
    return gapMillis(stretches, earlier, earlier + 1) <= STRAGGLER_MILLIS
        && !isApart(lastOf(stretches.get(earlier)), stretches.get(earlier + 1).get(0));
  }

  private void adoptRarePatterns(Found burst) {
    Removals first = burst.parts.get(0);
    long lastRevision = burst.parts.stream().mapToLong(each -> each.lastRevision).max().orElse(0);
    long lastMillis = lastOf(burst.parts).lastMillis;
    Set<Removals> own = new HashSet<>(burst.parts);
    Set<Long> members = own.stream().map(each -> each.connection).collect(Collectors.toSet());
    List<Removals> candidates = new ArrayList<>();
    Set<Kind> usual = new HashSet<>();
    for (Removals each : all) {
      if (each.command == first.command
          && each.pattern != first.pattern
          && Objects.equals(each.address, first.address)
          && each.lastMillis >= first.firstMillis - Deletion.WINDOW_MILLIS
          && !taken.contains(each)) {
        candidates.add(each);
        if (each.firstRevision < first.firstRevision || each.lastRevision > lastRevision) {
          usual.add(new Kind(each.command, each.pattern));
        }
      }
    }
    GlobPattern glob = new GlobPattern(first.pattern.glob());
    for (Removals each : candidates) {
      boolean isOfJob = !burst.isShared && !connectionOf(each).isShared;
      boolean isNear =
          each.lastMillis >= first.firstMillis - STRAGGLER_MILLIS
              && each.firstMillis <= lastMillis + STRAGGLER_MILLIS;
      // Ids that contain separators divide one kind of key into several patterns.
      boolean isRare =
          !usual.contains(new Kind(each.command, each.pattern))
              && (members.contains(each.connection) || glob.matches(each.pattern.example()));
      if (own.contains(each.batch) || (isOfJob && (isRare || (each.batch != null && isNear)))) {
        burst.parts.add(each);
        taken.add(each);
      }
    }
    burst.parts.sort(Comparator.comparingLong(each -> each.firstRevision));
  }

  private static Removals lastOf(List<Removals> parts) {
    return parts.get(parts.size() - 1);
  }

  static long count(List<Removals> parts) {
    long count = 0;
    for (int i = 0; i < parts.size(); i++) {
      count += parts.get(i).count;
    }
    return count;
  }
}
