package heartwood.engine.pubsub;

import heartwood.engine.pubsub.PubSubRequest.Place;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers published messages in the leader's order. Each message waits until this node reaches the
 * revision at which the leader published it. Confined to the apply thread, except where noted.
 *
 * <p>A message that arrives out of order is dropped: it is from a leader that was deposed
 * meanwhile, and other nodes may have delivered the later one first.
 */
final class MessageInbox {
  private static final Logger logger = LoggerFactory.getLogger(MessageInbox.class);
  private static final Place NONE = new Place(0, 0, 0);

  /** Messages that wait for this node to apply the log may use a sixteenth of the heap. */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;

  /** Above this size, publishers wait. The rest is for the messages that are then in flight. */
  private static final long BEHIND_BYTES = MAX_BYTES / 8;

  /** Publishers do not wait for a node that lags further behind the log. */
  private static final long MAX_AWAITED_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The heap that a message takes here, without its channel and payload. */
  private static final int MESSAGE_BYTES = 160;

  private final SubscriberRegistry registry;
  private final LongSupplier clockNanos;
  private final AtomicLong missedCount = new AtomicLong();
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();

  /** Guarded by this. */
  private Place last = NONE;

  /** Whether the last message was dropped because the queue was full. Guarded by this. */
  private boolean isFull;

  private long reachedRevision;

  /** What became of an offered message. */
  enum Receipt {
    QUEUED,
    OUT_OF_ORDER,
    FULL
  }

  private record Waiting(Place place, Message message, long number, long sinceNanos) {}

  MessageInbox(SubscriberRegistry registry, LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
    this.registry = registry;
  }

  /** Queues a message for {@link #deliver}. Any thread. */
  synchronized Receipt offer(Place place, Message message) {
    if (!place.isAfter(last)) {
      missedCount.incrementAndGet();
      return Receipt.OUT_OF_ORDER;
    }
    long missed = place.number() - (place.term() == last.term() ? last.number() + 1 : 1);
    if (missed > 0 && !last.equals(NONE)) {
      missedCount.addAndGet(missed);
      logger.warn("published messages lost in transit to this node count={}", missed);
    }
    last = place;
    boolean wasFull = isFull;
    isFull = waitingBytes.get() > MAX_BYTES;
    if (isFull) {
      missedCount.incrementAndGet();
      if (!wasFull) {
        logger.warn("node lags, dropping published messages waitingBytes={}", waitingBytes.get());
      }
      return Receipt.FULL;
    }
    waitingBytes.addAndGet(MESSAGE_BYTES + message.bytes());
    waiting.add(new Waiting(place, message, registry.nextMessageNumber(), clockNanos.getAsLong()));
    return Receipt.QUEUED;
  }

  /** Whether publishers should wait until this node has applied more. Any thread. */
  boolean isBehind() {
    Waiting oldest = waitingBytes.get() > BEHIND_BYTES ? waiting.peek() : null;
    return oldest != null && clockNanos.getAsLong() - oldest.sinceNanos() < MAX_AWAITED_NANOS;
  }

  /** How many messages this node has dropped, or has never got. Any thread. */
  long missedCount() {
    return missedCount.get();
  }

  /** This node has applied a revision, and all before it. */
  void advanceTo(long revision) {
    reachedRevision = revision;
    deliver();
  }

  void deliver() {
    while (!waiting.isEmpty() && waiting.element().place().revision() <= reachedRevision) {
      Waiting next = waiting.remove();
      waitingBytes.addAndGet(-MESSAGE_BYTES - next.message().bytes());
      registry.deliver(next.message(), next.number());
    }
  }
}
