package heartwood.tools.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import heartwood.server.report.AuditLog;
import heartwood.server.report.LogOutput;
import heartwood.server.threads.Daemons;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps a stalled log file, or a full pipe on standard output, from blocking a node. All lines are
 * queued, and a writer thread writes them. If the queue is full, they are dropped and counted,
 * which Logback's AsyncAppender would not do. Thread-safe.
 */
final class LoopSafeAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  /** Warnings and errors may use twice as much, so a flood of audit lines cannot displace them. */
  static final int MAX_QUEUED_BYTES = 8 << 20;

  /** The approximate memory of a line without its text. */
  private static final int LINE_BYTES = 256;

  private static final long MAX_FLUSH_MILLIS = 5000;

  private record Line(ILoggingEvent event, long bytes, long queuedNanos) {}

  private final Appender<ILoggingEvent> target;

  /** A line stays here until it is written. */
  private final Queue<Line> queue = new ConcurrentLinkedQueue<>();

  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicLong droppedCount = new AtomicLong();
  private final AtomicLong droppedAuditCount = new AtomicLong();
  private final Thread writer = Daemons.of("log-lines", this::writeUntilStopped);

  /** The counts at the last warning. Confined to the writer. */
  private LogOutput reported = new LogOutput(0, 0, 0);

  /**
   * @param target a started appender, which this one stops
   */
  LoopSafeAppender(Appender<ILoggingEvent> target) {
    this.target = target;
    setContext(target.getContext());
  }

  @Override
  public void start() {
    super.start();
    writer.start();
  }

  @Override
  protected void append(ILoggingEvent event) {
    int shares = event.getLevel().isGreaterOrEqual(Level.WARN) ? 2 : 1;
    if (queuedBytes.get() >= (long) shares * MAX_QUEUED_BYTES) {
      droppedAuditCount.addAndGet(AuditLog.LOGGER_NAME.equals(event.getLoggerName()) ? 1 : 0);
      droppedCount.incrementAndGet();
      return;
    }
    event.prepareForDeferredProcessing();
    long bytes = LINE_BYTES + 2L * String.valueOf(event.getFormattedMessage()).length();
    queuedBytes.addAndGet(bytes);
    queue.add(new Line(event, bytes, System.nanoTime()));
    LockSupport.unpark(writer);
  }

  LogOutput output() {
    Line oldest = queue.peek();
    long waitMillis = oldest == null ? 0 : millisSince(oldest.queuedNanos());
    return new LogOutput(waitMillis, droppedCount.get(), droppedAuditCount.get());
  }

  /** Waits for the queued lines, but not for an output that has stalled. */
  void flush() {
    long began = System.nanoTime();
    while (!queue.isEmpty()
        && Math.max(millisSince(began), output().waitMillis()) < MAX_FLUSH_MILLIS) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  private void writeUntilStopped() {
    long unreportedBytes = 0;
    while (isStarted() || !queue.isEmpty()) {
      Line line = queue.peek();
      if (line == null) {
        LockSupport.park(this);
        continue;
      }
      target.doAppend(line.event());
      unreportedBytes += line.bytes();
      if (queuedBytes.addAndGet(-line.bytes()) == 0 || unreportedBytes > 2L * MAX_QUEUED_BYTES) {
        unreportedBytes = 0;
        maybeReportDropped();
      }
      queue.remove();
    }
    target.stop();
  }

  private void maybeReportDropped() {
    LogOutput now = output();
    long count = now.droppedLines() - reported.droppedLines();
    if (count > 0) {
      String text = "log lines dropped because the output was too slow count={} auditCount={}";
      Object[] values = {count, now.droppedAuditLines() - reported.droppedAuditLines()};
      target.doAppend(new LoggingEvent(null, LogSettings.root(), Level.WARN, text, null, values));
      reported = now;
    }
  }

  @Override
  public void stop() {
    flush();
    super.stop();
    LockSupport.unpark(writer);
  }
}
