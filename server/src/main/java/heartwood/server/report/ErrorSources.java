package heartwood.server.report;

import heartwood.engine.command.Caller;
import java.time.Clock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts errors by their first word, their command and their client, in a fixed memory. Connections
 * with the same host, name and user are one client, so an application that opens a connection for
 * each request is one too. A successful command never comes here. Thread-safe.
 *
 * <p>The rest of an error's text is not kept, because it may hold a value or a password. {@link
 * RoutineErrors} and {@link PageRequests} are not counted.
 *
 * <p>Sources rank by their errors of the last minute, and then by their totals, so that a fault of
 * last week does not hide today's. That is why this does not use {@link HeavyKeys}, whose weights
 * never age. A full table drops its lower half. A source that was dropped counts from 0 again.
 */
public final class ErrorSources {
  static final int MAX_SOURCES = 512;
  private static final int MAX_NAME_LENGTH = 128;

  private static final int SLOTS = 12;
  private static final long SLOT_MILLIS = 5000;

  private static final Comparator<Count> RANK =
      Comparator.comparingLong(Count::lastMinute)
          .thenComparingLong(Count::total)
          .thenComparingLong(Count::lastMillis)
          .reversed();

  /**
   * What failed, and for which client.
   *
   * @param command empty for an unknown word, which may be a password
   * @param isForwarded whether the error came from the leader, which has counted it too
   */
  public record Source(
      String error, String command, boolean isForwarded, String host, String name, String user) {
    Source withoutClient() {
      return new Source(error, command, isForwarded, "", "", "");
    }
  }

  /**
   * The errors of one source.
   *
   * @param lastMinute those of the last 55 to 60 seconds
   * @param lastMillis the time of the latest
   */
  public record Count(Source source, long total, long lastMinute, long lastMillis) {
    Count plus(Count other) {
      return new Count(
          source,
          total + other.total,
          lastMinute + other.lastMinute,
          Math.max(lastMillis, other.lastMillis));
    }
  }

  private static final class Tally {
    /** A ring with the errors of each five seconds, up to {@link #lastMillis}. */
    final int[] slots = new int[SLOTS];

    long total;
    long lastMillis;

    void add(long nowMillis) {
      long slot = nowMillis / SLOT_MILLIS;
      for (long i = 0; i < Math.min(SLOTS, slotsUntil(nowMillis)); i++) {
        slots[Math.floorMod(slot - i, SLOTS)] = 0;
      }
      slots[Math.floorMod(slot, SLOTS)]++;
      total++;
      lastMillis = nowMillis;
    }

    long lastMinute(long nowMillis) {
      long sum = 0;
      for (long i = 0; i < SLOTS - slotsUntil(nowMillis); i++) {
        sum += slots[Math.floorMod(lastMillis / SLOT_MILLIS - i, SLOTS)];
      }
      return sum;
    }

    /** A clock that was set back ages the counts too. */
    private long slotsUntil(long nowMillis) {
      return Math.abs(nowMillis / SLOT_MILLIS - lastMillis / SLOT_MILLIS);
    }
  }

  private final Clock clock;

  /** Invariant: at most {@link #MAX_SOURCES} entries. */
  private final Map<Source, Tally> tallies = new HashMap<>();

  ErrorSources(Clock clock) {
    this.clock = clock;
  }

  /**
   * @param word see {@link ErrorCounts#wordOf}
   */
  void add(String word, String command, Caller caller, boolean isForwarded) {
    if (RoutineErrors.WORDS.contains(word) || PageRequests.areSentBy(caller)) {
      return;
    }
    add(
        new Source(
            word,
            command,
            isForwarded,
            caller.host(),
            shortened(caller.name()),
            shortened(caller.user())));
  }

  private synchronized void add(Source source) {
    long nowMillis = clock.millis();
    if (tallies.size() == MAX_SOURCES && !tallies.containsKey(source)) {
      counts(nowMillis).stream()
          .sorted(RANK)
          .skip(MAX_SOURCES / 2)
          .forEach(dropped -> tallies.remove(dropped.source()));
    }
    tallies.computeIfAbsent(source, first -> new Tally()).add(nowMillis);
  }

  private static String shortened(String name) {
    return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
  }

  /**
   * The sources with the highest ranks, the highest first.
   *
   * @param showsClients if false, the clients of each error and command are added up
   */
  public List<Count> top(int limit, boolean showsClients) {
    Map<Source, Count> sums = new HashMap<>();
    for (Count each : counts(clock.millis())) {
      Source shown = showsClients ? each.source() : each.source().withoutClient();
      sums.merge(
          shown, new Count(shown, each.total(), each.lastMinute(), each.lastMillis()), Count::plus);
    }
    return sums.values().stream().sorted(RANK).limit(limit).toList();
  }

  private synchronized List<Count> counts(long nowMillis) {
    return tallies.entrySet().stream()
        .map(
            each -> {
              Tally tally = each.getValue();
              return new Count(
                  each.getKey(), tally.total, tally.lastMinute(nowMillis), tally.lastMillis);
            })
        .toList();
  }

  synchronized void reset() {
    tallies.clear();
  }
}
