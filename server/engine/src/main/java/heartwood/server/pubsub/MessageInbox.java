package heartwood.server.pubsub;

import heartwood.server.pubsub.PubSubRequest.Place;
import java.util.ArrayDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers published messages in the leader's order. Each message waits until this node reaches the
 * revision at which the leader published it. Confined to the apply thread.
 *
 * <p>A message that arrives out of order is dropped: it is from a leader that was deposed
 * meanwhile, and other nodes may have delivered the later one first.
 */
final class MessageInbox {
  private static final Logger logger = LoggerFactory.getLogger(MessageInbox.class);
  private static final Place NONE = new Place(0, 0, 0);

  private final SubscriberRegistry registry;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private Place last = NONE;
  private long reachedRevision;

  private record Waiting(Place place, Message message) {}

  MessageInbox(SubscriberRegistry registry) {
    this.registry = registry;
  }

  /**
   * Queues a message for delivery.
   *
   * @param maxBytes the message is dropped if the queue is larger than this
   */
  void receive(Place place, Message message, long maxBytes) {
    if (!place.isAfter(last) || waitingBytes > maxBytes) {
      return; // The next message shows the gap.
    }
    long missed = place.number() - (place.term() == last.term() ? last.number() + 1 : 1);
    if (missed > 0 && !last.equals(NONE)) {
      logger.warn("published messages lost in transit to this node count={}", missed);
    }
    last = place;
    waiting.addLast(new Waiting(place, message));
    waitingBytes += message.bytes();
    deliver();
  }

  /** This node has applied a revision, and all before it. */
  void advanceTo(long revision) {
    reachedRevision = revision;
    deliver();
  }

  private void deliver() {
    while (!waiting.isEmpty() && waiting.getFirst().place().revision() <= reachedRevision) {
      Message next = waiting.removeFirst().message();
      waitingBytes -= next.bytes();
      registry.deliver(next);
    }
  }
}
