package heartwood.server.trace;

import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which writes of a node are traced, and passes their spans on. Thread-safe. It is off
 * until it has a sink. Until then, callers only read {@link #isOn} and allocate nothing.
 */
public final class Tracer {
  private final LiveConfig config;
  private volatile @Nullable SpanSink sink;

  public Tracer(LiveConfig config) {
    this.config = config;
  }

  public void sendTo(SpanSink newSink) {
    sink = newSink;
  }

  public boolean isOn() {
    return sink != null;
  }

  /** The first span of a new trace if a write is sampled; otherwise null. */
  public @Nullable SpanIds sample() {
    int oneIn = config.get(Directives.TRACE_SAMPLE_ONE_IN);
    return oneIn > 0 && ThreadLocalRandom.current().nextInt(oneIn) == 0 ? SpanIds.root() : null;
  }

  /** Whether a write that took this long is traced even if it was not sampled. */
  public boolean isSlow(long nanos) {
    int millis = config.get(Directives.TRACE_SLOWER_THAN_MS);
    return millis >= 0 && nanos >= TimeUnit.MILLISECONDS.toNanos(millis);
  }

  public void finish(Span span) {
    SpanSink present = sink;
    if (present != null) {
      present.accept(span);
    }
  }
}
