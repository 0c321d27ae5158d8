package heartwood.server.net.reply;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps empty outboxes for reuse. It keeps only 8 MB of them, so that a burst of replies does not
 * hold its memory for ever. Thread-safe.
 */
final class SpareOutboxes {
  /** A larger outbox is never used again. */
  static final int MAX_BYTES = 2 << 20;

  private static final int MAX_KEPT_BYTES = 4 * MAX_BYTES;

  private final ConcurrentLinkedQueue<Outboxes.Outbox> spare = new ConcurrentLinkedQueue<>();
  private final AtomicInteger keptBytes = new AtomicInteger();

  Outboxes.@Nullable Outbox poll() {
    Outboxes.Outbox outbox = spare.poll();
    if (outbox != null) {
      keptBytes.addAndGet(-outbox.capacity());
    }
    return outbox;
  }

  /** Keeps an empty outbox, or drops it. */
  void offer(Outboxes.Outbox outbox) {
    int capacity = outbox.capacity();
    if (capacity <= MAX_BYTES && keptBytes.get() + capacity <= MAX_KEPT_BYTES) {
      keptBytes.addAndGet(capacity);
      spare.offer(outbox);
    }
  }
}
