package heartwood.server.pubsub;

import heartwood.server.pubsub.PubSubRequest.Place;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers published messages in the leader's order. Each message waits until this node reaches the
 * revision at which the leader published it. Confined to the apply thread, except {@link #offer}.
 *
 * <p>A message that arrives out of order is dropped: it is from a leader that was deposed
 * meanwhile, and other nodes may have delivered the later one first.
 */
final class MessageInbox {
  private static final Logger logger = LoggerFactory.getLogger(MessageInbox.class);
  private static final Place NONE = new Place(0, 0, 0);

  private final SubscriberRegistry registry;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();

  /** Guarded by this. */
  private Place last = NONE;

  private long reachedRevision;

  /** What became of an offered message. */
  enum Receipt {
    QUEUED,
    OUT_OF_ORDER,
    FULL
  }

  private record Waiting(Place place, Message message, long number) {}

  MessageInbox(SubscriberRegistry registry) {
    this.registry = registry;
  }

  /**
   * Queues a message for {@link #deliver}. Any thread.
   *
   * @param maxBytes the message is dropped if the queue is larger than this
   */
  synchronized Receipt offer(Place place, Message message, long maxBytes) {
    if (!place.isAfter(last)) {
      return Receipt.OUT_OF_ORDER;
    }
    if (waitingBytes.get() > maxBytes) {
      return Receipt.FULL; // The next message shows the gap.
    }
    long missed = place.number() - (place.term() == last.term() ? last.number() + 1 : 1);
    if (missed > 0 && !last.equals(NONE)) {
      logger.warn("published messages lost in transit to this node count={}", missed);
    }
    last = place;
    waitingBytes.addAndGet(message.bytes());
    waiting.add(new Waiting(place, message, registry.nextMessageNumber()));
    return Receipt.QUEUED;
  }

  /** This node has applied a revision, and all before it. */
  void advanceTo(long revision) {
    reachedRevision = revision;
    deliver();
  }

  void deliver() {
    while (!waiting.isEmpty() && waiting.element().place().revision() <= reachedRevision) {
      Waiting next = waiting.remove();
      waitingBytes.addAndGet(-next.message().bytes());
      registry.deliver(next.message(), next.number());
    }
  }
}
