package heartwood.server.trace;

import java.util.Map;

/**
 * A finished stage of a write. Immutable.
 *
 * @param beginNanos by {@link System#nanoTime}, like {@code endNanos}
 * @param attributes strings and longs; never a key or a value of the data
 */
public record Span(
    String name,
    Kind kind,
    SpanIds ids,
    long beginNanos,
    long endNanos,
    Map<String, Object> attributes) {
  /** As in OpenTelemetry. */
  public enum Kind {
    /** Waits for another node. */
    CLIENT,
    /** Covers a request on the node that executes it. */
    SERVER,
    INTERNAL
  }
}
