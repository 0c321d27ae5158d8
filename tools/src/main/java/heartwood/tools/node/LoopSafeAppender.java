package heartwood.tools.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import heartwood.server.threads.Daemons;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps a stalled log file, or a full pipe on standard output, from blocking the event loops. Their
 * lines are queued, and a writer thread writes them. If the queue is full, they are dropped and
 * counted. Thread-safe.
 *
 * <p>Any other thread writes the queue and then its own line before it goes on. So lines stay in
 * order, and the last words of a stopping node are not lost. Logback's AsyncAppender would lose
 * them, because a node ends with {@code Runtime.halt}.
 */
final class LoopSafeAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  static final int MAX_QUEUED_LINES = 4096;

  private final Appender<ILoggingEvent> target;
  private final Queue<ILoggingEvent> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queuedCount = new AtomicInteger();
  private final AtomicLong droppedCount = new AtomicLong();
  private final Thread writer = Daemons.of("log-lines", this::writeUntilStopped);

  /** Held while lines are written. An event loop never takes it. */
  private final Object writing = new Object();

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
  protected void append(ILoggingEvent line) {
    if (!(Thread.currentThread() instanceof FastThreadLocalThread)) { // Not a thread of Netty.
      synchronized (writing) {
        writeQueued();
        target.doAppend(line);
      }
    } else if (queuedCount.get() >= MAX_QUEUED_LINES) {
      droppedCount.incrementAndGet();
    } else {
      line.prepareForDeferredProcessing();
      queuedCount.incrementAndGet();
      queue.add(line);
      LockSupport.unpark(writer);
    }
  }

  private void writeUntilStopped() {
    while (isStarted()) {
      writeQueued();
      if (queue.isEmpty()) { // Writing may have used up the permit of an unpark.
        LockSupport.park(this);
      }
    }
  }

  private void writeQueued() {
    synchronized (writing) {
      for (ILoggingEvent line = queue.poll(); line != null; line = queue.poll()) {
        queuedCount.decrementAndGet();
        target.doAppend(line);
      }
      long dropped = droppedCount.getAndSet(0);
      if (dropped > 0) {
        String text = "log lines dropped because the output was too slow count={}";
        Object[] values = {dropped};
        target.doAppend(new LoggingEvent(null, LogSettings.root(), Level.WARN, text, null, values));
      }
    }
  }

  @Override
  public void stop() {
    super.stop();
    LockSupport.unpark(writer);
    writeQueued();
    target.stop();
  }
}
