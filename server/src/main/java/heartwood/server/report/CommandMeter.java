package heartwood.server.report;

import heartwood.engine.command.CommandSpec;
import heartwood.server.report.NodeStatistics.CommandStatistics;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Measures each command on this node: the number of calls, their duration and their errors.
 * Thread-safe. A measurement takes some tens of nanoseconds.
 */
public final class CommandMeter {
  private static final int MAX_ID = 1 << 16;

  /** Bucket b counts the calls that took up to {@code 2^b} microseconds. */
  private static final int BUCKETS = 32;

  private static final double[] PERCENTILES = {0.5, 0.99, 0.999};

  /**
   * The meters, indexed by command id. Internal commands share the meter of the client's command.
   */
  private final @Nullable Meter[] meters = new Meter[MAX_ID];

  private final Map<String, Meter> byName = new ConcurrentHashMap<>();
  private final ErrorCounts errors = new ErrorCounts();

  private static final class Meter {
    final String name;
    final LongAdder calls = new LongAdder();
    final LongAdder nanos = new LongAdder();
    final LongAdder rejected = new LongAdder();
    final LongAdder failed = new LongAdder();
    final AtomicLongArray buckets = new AtomicLongArray(BUCKETS);

    Meter(String name) {
      this.name = name;
    }

    /** Only for a sum that no other thread has. */
    void add(Meter other) {
      calls.add(other.calls.sum());
      nanos.add(other.nanos.sum());
      rejected.add(other.rejected.sum());
      failed.add(other.failed.sum());
      for (int i = 0; i < BUCKETS; i++) {
        buckets.setPlain(i, buckets.getPlain(i) + other.buckets.get(i));
      }
    }
  }

  CommandMeter() {}

  void count(CommandSpec command, long nanos, boolean hasFailed) {
    Meter meter = meter(command);
    meter.calls.increment();
    meter.nanos.add(nanos);
    meter.buckets.incrementAndGet(bucket(nanos / 1000));
    if (hasFailed) {
      meter.failed.increment();
    }
  }

  /** The word under which {@link ErrorCounts} counts an error reply; null for any other reply. */
  public static @Nullable String errorWord(byte[] bytes, int offset, int end) {
    if (offset == end || bytes[offset] != '-') {
      return null;
    }
    int start = offset + 1;
    int limit = Math.min(end, start + ErrorCounts.MAX_WORD_LENGTH + 1);
    int headEnd = start;
    while (headEnd < limit && bytes[headEnd] != '\r') {
      headEnd++;
    }
    return ErrorCounts.wordOf(
        new String(bytes, start, headEnd - start, StandardCharsets.ISO_8859_1));
  }

  /** Called when a command was refused before it ran. */
  void rejected(CommandSpec command) {
    meter(command).rejected.increment();
  }

  /** Counts an error reply by its first word. */
  void error(String word) {
    errors.count(word);
  }

  public List<CommandStatistics> statistics() {
    return statisticsOf(List.of(this));
  }

  /** The sums of several meters, by the name of the command. */
  static List<CommandStatistics> statisticsOf(List<CommandMeter> parts) {
    Map<String, Meter> sums = new TreeMap<>();
    for (CommandMeter part : parts) {
      part.byName
          .values()
          .forEach(meter -> sums.computeIfAbsent(meter.name, Meter::new).add(meter));
    }
    return sums.values().stream()
        .filter(meter -> meter.calls.sum() + meter.rejected.sum() > 0)
        .map(CommandMeter::statistics)
        .toList();
  }

  public Map<String, Long> errors() {
    return errors.byWord();
  }

  synchronized void reset() {
    Arrays.fill(meters, null);
    byName.clear();
    errors.reset();
  }

  private static CommandStatistics statistics(Meter meter) {
    long[] upTo = new long[BUCKETS];
    long sum = 0;
    Map<Long, Long> callsUpToMicros = new TreeMap<>();
    for (int i = 0; i < BUCKETS; i++) {
      sum += meter.buckets.get(i);
      upTo[i] = sum;
      if (sum > 0 && (i == 0 || upTo[i - 1] < sum)) {
        callsUpToMicros.put(1L << i, sum);
      }
    }
    double[] percentiles = new double[PERCENTILES.length];
    for (int i = 0; i < PERCENTILES.length; i++) {
      int bucket = 0;
      while (bucket < BUCKETS - 1 && upTo[bucket] < sum * PERCENTILES[i]) {
        bucket++;
      }
      percentiles[i] = 1L << bucket;
    }
    return new CommandStatistics(
        meter.name,
        meter.calls.sum(),
        meter.nanos.sum() / 1000,
        meter.rejected.sum(),
        meter.failed.sum(),
        percentiles,
        callsUpToMicros);
  }

  private static int bucket(long micros) {
    return micros <= 1 ? 0 : Math.min(BUCKETS - 1, 64 - Long.numberOfLeadingZeros(micros - 1));
  }

  private Meter meter(CommandSpec command) {
    Meter meter = meters[command.id()];
    return meter != null ? meter : addMeter(command);
  }

  /** Without the lock, a reset could leave a meter that has no name, and so is never reported. */
  private synchronized Meter addMeter(CommandSpec command) {
    Meter meter = byName.computeIfAbsent(command.name(), Meter::new);
    meters[command.id()] = meter;
    return meter;
  }
}
