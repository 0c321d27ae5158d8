package heartwood.tools.trace;

import heartwood.server.report.BuildInfo;
import heartwood.server.threads.Daemons;
import heartwood.server.trace.Span;
import heartwood.server.trace.SpanSink;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends spans to one endpoint, by OTLP over HTTP. Thread-safe. A slow or absent collector delays no
 * write: spans wait in a bounded queue, and are dropped when it is full or their request fails.
 */
public final class OtlpExporter implements SpanSink, AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(OtlpExporter.class);

  private static final int MAX_QUEUED_SPANS = 16_384;
  private static final int MAX_REQUEST_SPANS = 1024;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long WARNING_GAP_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long MAX_DRIFT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final Duration REQUEST_TIME = Duration.ofSeconds(30);
  private static final int CLOSE_MILLIS = 2000;

  private final SpanExporter collector;
  private final Resource resource;
  private final Queue<Span> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queuedCount = new AtomicInteger();
  private final AtomicLong droppedCount = new AtomicLong();
  private final Thread sender = Daemons.of("traces", this::sendUntilClosed);
  private volatile boolean isClosed;

  // Confined to the sender.
  private long epochOffsetNanos;
  private long lastWarningNanos = System.nanoTime() - WARNING_GAP_NANOS;

  private OtlpExporter(SpanExporter collector, Resource resource) {
    this.collector = collector;
    this.resource = resource;
  }

  /**
   * @param endpoint the whole URL. There is no default, and no environment variable is read
   * @param cluster the name of the cluster; may be empty
   */
  public static OtlpExporter start(String endpoint, String cluster, String node) {
    SpanExporter collector =
        OtlpHttpSpanExporter.builder()
            .setEndpoint(endpoint)
            .setTimeout(REQUEST_TIME)
            .setRetryPolicy(null)
            .build();
    Resource resource =
        Resource.builder()
            .put("service.name", "heartwood")
            .put("service.namespace", cluster)
            .put("service.instance.id", node)
            .put("service.version", BuildInfo.CURRENT.version())
            .build();
    OtlpExporter exporter = new OtlpExporter(collector, resource);
    exporter.sender.start();
    return exporter;
  }

  @Override
  public void accept(Span span) {
    if (queuedCount.get() >= MAX_QUEUED_SPANS) {
      droppedCount.incrementAndGet();
    } else {
      queuedCount.incrementAndGet();
      queue.add(span);
    }
  }

  /** The number of spans that were lost so far. */
  private long droppedCount() {
    return droppedCount.get();
  }

  private void sendUntilClosed() {
    long reportedCount = 0;
    while (!isClosed || !queue.isEmpty()) {
      if (queuedCount.get() < MAX_REQUEST_SPANS && !isClosed) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      String problem = send(take());
      long now = System.nanoTime();
      if (droppedCount() > reportedCount && now - lastWarningNanos >= WARNING_GAP_NANOS) {
        lastWarningNanos = now;
        reportedCount = droppedCount();
        logger.warn("spans dropped totalCount={} reason=\"{}\"", reportedCount, problem);
      }
    }
  }

  private List<SpanData> take() {
    // The offset follows only a real change of the clock, so that a child stays inside its parent.
    long offset = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()) - System.nanoTime();
    if (Math.abs(offset - epochOffsetNanos) > MAX_DRIFT_NANOS) {
      epochOffsetNanos = offset;
    }
    List<SpanData> spans = new ArrayList<>();
    while (spans.size() < MAX_REQUEST_SPANS && !queue.isEmpty()) {
      spans.add(new OtlpSpan(queue.remove(), resource, epochOffsetNanos));
    }
    queuedCount.addAndGet(-spans.size());
    return spans;
  }

  /** Sends one request. Returns the reason to give if spans were dropped meanwhile. */
  private String send(List<SpanData> spans) {
    if (!spans.isEmpty()) {
      CompletableResultCode result =
          collector.export(spans).join(2 * REQUEST_TIME.toSeconds(), TimeUnit.SECONDS);
      if (!result.isSuccess()) {
        droppedCount.addAndGet(spans.size());
        return "a request to trace-otlp-endpoint failed";
      }
    }
    return "the collector is too slow";
  }

  /** Sends the remaining spans, but waits two seconds at most. */
  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(sender);
    try {
      sender.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    queue.clear();
    collector.shutdown();
  }
}
