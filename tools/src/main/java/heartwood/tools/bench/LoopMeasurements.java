package heartwood.tools.bench;

import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * What the clients of one event loop have measured. Confined to that loop; read when all clients
 * have stopped.
 */
final class LoopMeasurements {
  /** The histogram records latencies of up to a minute, with a precision of 0.1%. */
  private static final int DIGITS = 3;

  private static final long MAX_NANOS = 60_000_000_000L;

  private final BooleanSupplier isAllSent;
  private final Histogram latencies = new Histogram(MAX_NANOS, DIGITS);
  private long fromNanos = Long.MAX_VALUE;
  private long untilNanos = Long.MAX_VALUE;
  private long replies;
  private long executed;
  private long errors;
  private long lostConnections;
  private @Nullable String firstError;

  LoopMeasurements() {
    this(() -> false);
  }

  /**
   * @param isAllSent whether clients have nothing more to send, regardless of the time
   */
  LoopMeasurements(BooleanSupplier isAllSent) {
    this.isAllSent = isAllSent;
  }

  /** Counts only replies that arrive between these times, by {@link System#nanoTime}. */
  void measure(long newFromNanos, long newUntilNanos) {
    fromNanos = newFromNanos;
    untilNanos = newUntilNanos;
  }

  boolean isOver(long nowNanos) {
    return nowNanos - untilNanos >= 0 || isAllSent.getAsBoolean();
  }

  /**
   * Counts a reply. A reply that arrives after the measurement ends still adds its latency, so that
   * no stall is hidden.
   */
  void answered(long nowNanos, long latencyNanos) {
    if (nowNanos - fromNanos >= 0) {
      replies += nowNanos - untilNanos < 0 ? 1 : 0;
      latencies.recordValue(Math.min(MAX_NANOS, latencyNanos));
    }
  }

  /** Counts a request that the server has executed, at any time. */
  void countExecuted() {
    executed++;
  }

  /** Counts an error. Errors do not count towards throughput. */
  void refused(String error) {
    errors++;
    if (firstError == null) {
      firstError = error;
    }
  }

  /** Called when a connection closes, possibly before the measurement ends. */
  void closed() {
    if (!isOver(System.nanoTime())) {
      lostConnections++;
    }
  }

  Histogram latencies() {
    return latencies;
  }

  /** The replies that came in time. */
  long replies() {
    return replies;
  }

  long executed() {
    return executed;
  }

  long errors() {
    return errors;
  }

  long lostConnections() {
    return lostConnections;
  }

  /** The first error that a client got. */
  @Nullable String firstError() {
    return firstError;
  }
}
