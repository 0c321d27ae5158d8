package heartwood.server.net.forward;

import heartwood.server.trace.Span;
import heartwood.server.trace.SpanIds;
import java.util.Map;

/** The time from when a follower takes a traced write until it has the answer. Immutable. */
record ForwardSpan(SpanIds ids, long beginNanos) {
  Span end() {
    return new Span("forward", Span.Kind.CLIENT, ids, beginNanos, System.nanoTime(), Map.of());
  }
}
