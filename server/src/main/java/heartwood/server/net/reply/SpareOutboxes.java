package heartwood.server.net.reply;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps empty outboxes for reuse. It keeps all small ones but only 8 MB of large ones, so that a
 * burst of large replies does not hold its memory for ever. Thread-safe.
 */
final class SpareOutboxes {
  private static final int SMALL_BYTES = 128 * 1024;

  /** A larger outbox is never used again. */
  static final int MAX_BYTES = 2 << 20;

  private static final int MAX_LARGE_BYTES = 4 * MAX_BYTES;

  private final ConcurrentLinkedQueue<Outboxes.Outbox> spare = new ConcurrentLinkedQueue<>();
  private final AtomicInteger largeBytes = new AtomicInteger();

  Outboxes.@Nullable Outbox poll() {
    Outboxes.Outbox outbox = spare.poll();
    if (outbox != null && outbox.capacity() > SMALL_BYTES) {
      largeBytes.addAndGet(-outbox.capacity());
    }
    return outbox;
  }

  /** Keeps an empty outbox, or drops it. */
  void offer(Outboxes.Outbox outbox) {
    int capacity = outbox.capacity();
    if (capacity > MAX_BYTES
        || (capacity > SMALL_BYTES && largeBytes.get() + capacity > MAX_LARGE_BYTES)) {
      return;
    }
    if (capacity > SMALL_BYTES) {
      largeBytes.addAndGet(capacity);
    }
    spare.offer(outbox);
  }
}
