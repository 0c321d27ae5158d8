package heartwood.server.trace;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.MDC;

/**
 * The place of a span in a trace, with the ids of W3C Trace Context. Immutable.
 *
 * @param parentId 0 if the span has no parent, or if another process knows it
 */
public record SpanIds(long traceHigh, long traceLow, long spanId, long parentId) {
  private static final String LOG_FIELD = "traceId";

  /** The first span of a new trace. */
  public static SpanIds root() {
    return new SpanIds(randomId(), randomId(), randomId(), 0);
  }

  public SpanIds child() {
    return new SpanIds(traceHigh, traceLow, randomId(), spanId);
  }

  /** The trace's id in 32 hex digits. */
  public String traceId() {
    return HexFormat.of().toHexDigits(traceHigh) + HexFormat.of().toHexDigits(traceLow);
  }

  /** Adds the trace's id to this thread's log lines, until {@link #removeFromLogLines}. */
  public void addToLogLines() {
    MDC.put(LOG_FIELD, traceId());
  }

  public static void removeFromLogLines() {
    MDC.remove(LOG_FIELD);
  }

  /** Never 0, which is no valid id. */
  private static long randomId() {
    long id = ThreadLocalRandom.current().nextLong();
    return id == 0 ? 1 : id;
  }
}
