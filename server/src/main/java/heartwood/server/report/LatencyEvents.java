package heartwood.server.report;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Redis' latency monitor: for each kind of event, the last durations that reached {@code
 * latency-monitor-threshold}. Thread-safe. A shorter duration costs one volatile read.
 */
public final class LatencyEvents {
  /** Like Redis, a series has at most one sample a second. */
  private static final int MAX_SAMPLES = 160;

  /** What was slow. */
  public enum Event {
    /** A command without the flag {@code fast}. */
    COMMAND,
    FAST_COMMAND,
    /** A write to the log, with its fsync. */
    LOG_FSYNC,
    /** At the leader, from proposing an entry until applying begins. */
    COMMIT,
    /** Applying one entry, including a wait for a checkpoint. */
    APPLY,
    /** The time by which a tick of the raft loop was late. */
    RAFT_LOOP_STALL;

    /** The name in LATENCY. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The longest duration of one second. */
  public record Sample(long unixSeconds, long millis) {}

  /**
   * @param samples at least one, the oldest first
   * @param maxMillis the longest duration since the start or the last reset
   */
  public record Series(Event event, List<Sample> samples, long maxMillis) {
    public Sample latest() {
      return samples.get(samples.size() - 1);
    }
  }

  private final Clock clock;
  private final Stalls stalls;
  private final Map<Event, ArrayDeque<Sample>> samples = new EnumMap<>(Event.class);
  private final Map<Event, Long> maxMillis = new EnumMap<>(Event.class);
  private volatile long thresholdNanos = Long.MAX_VALUE;

  LatencyEvents(Clock clock, Stalls stalls) {
    this.stalls = stalls;
    this.clock = clock;
  }

  /** Takes the threshold from a configuration, now and after each change. */
  public void follow(LiveConfig config) {
    config.onChange(this::configure);
    configure(config.current());
  }

  private void configure(ServerConfig config) {
    long millis = Long.parseLong(config.get(Directives.LATENCY_MONITOR_THRESHOLD));
    thresholdNanos = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
  }

  public boolean isOn() {
    return thresholdNanos != Long.MAX_VALUE;
  }

  /** Stores a duration if it reaches the threshold. */
  public void record(Event event, long nanos) {
    stalls.onDuration(event, nanos);
    if (nanos >= thresholdNanos) {
      add(event, TimeUnit.NANOSECONDS.toMillis(nanos));
    }
  }

  void ran(CommandSpec command, long nanos) {
    if (nanos >= thresholdNanos) {
      record(command.has(CommandFlag.FAST) ? Event.FAST_COMMAND : Event.COMMAND, nanos);
    }
  }

  private synchronized void add(Event event, long millis) {
    long seconds = TimeUnit.MILLISECONDS.toSeconds(clock.millis());
    maxMillis.merge(event, millis, Math::max);
    ArrayDeque<Sample> kept = samples.computeIfAbsent(event, first -> new ArrayDeque<>());
    boolean isSameSecond = !kept.isEmpty() && kept.getLast().unixSeconds() == seconds;
    long longest = isSameSecond ? Math.max(millis, kept.removeLast().millis()) : millis;
    kept.addLast(new Sample(seconds, longest));
    if (kept.size() > MAX_SAMPLES) {
      kept.removeFirst();
    }
  }

  /** The events that have samples. */
  public synchronized List<Series> all() {
    List<Series> all = new ArrayList<>();
    samples.forEach(
        (event, kept) ->
            all.add(new Series(event, List.copyOf(kept), maxMillis.getOrDefault(event, 0L))));
    return all;
  }

  /** Removes the samples of the chosen events, and returns how many of these events had some. */
  public synchronized int reset(Predicate<Event> isChosen) {
    int before = samples.size();
    samples.keySet().removeIf(isChosen);
    maxMillis.keySet().removeIf(isChosen);
    return before - samples.size();
  }
}
