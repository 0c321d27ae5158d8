package heartwood.server.net.peer;

import heartwood.engine.pubsub.MessageExchange;
import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.raft.message.NodeId;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Sends a request to all other nodes, and adds up their answers. Other threads broadcast; the rest
 * is confined to the raft loop.
 */
public final class PubSubRequestLinks implements MessageExchange.OtherNodes {
  private final EventLoop raftLoop;
  private final Executor apply;
  private volatile List<PubSubRequestLink> links = List.of();
  private final AtomicLong unsentCount = new AtomicLong();
  private long lastId;

  public PubSubRequestLinks(EventLoop raftLoop, Executor apply) {
    this.raftLoop = raftLoop;
    this.apply = apply;
  }

  /** Sets the links to the current members. */
  void follow(Collection<PubSubRequestLink> present) {
    links = List.copyOf(present);
  }

  @Override
  public void broadcast(PubSubRequest request, Consumer<SubscriberCounts> onAnswers) {
    broadcastWithoutApply(request, sum -> apply.execute(() -> onAnswers.accept(sum)));
  }

  @Override
  public boolean areNone() {
    return links.isEmpty();
  }

  /** The same from any thread, but the answers arrive on the raft loop. */
  void broadcastWithoutApply(PubSubRequest request, Consumer<SubscriberCounts> onAnswers) {
    raftLoop.execute(() -> sendToAll(request, onAnswers));
  }

  private void sendToAll(PubSubRequest request, Consumer<SubscriberCounts> onAnswers) {
    List<PubSubRequestLink> peers = links;
    long id = ++lastId;
    ByteBuffer body = PubSubRequestFormat.encode(id, request);
    Sum sum = new Sum(request.isMessage(), peers.size() + 1, onAnswers);
    peers.forEach(link -> link.send(id, body.duplicate(), sum));
    sum.answered(new SubscriberCounts()); // Completes the sum even if there are no peers to ask.
  }

  /** Sends a message of {@code SubscriberSync}, or drops it if the link is down or full. */
  public void send(NodeId to, ByteBuffer message) {
    for (PubSubRequestLink link : links) {
      if (link.peer().id().equals(to)) {
        link.tryPost(PeerFrames.SUBSCRIBERS, message);
      }
    }
  }

  /** How often a message was dropped because its peer was too slow or down. Any thread. */
  public long unsentCount() {
    return unsentCount.get();
  }

  public void tick() {
    long now = System.nanoTime();
    links.forEach(link -> link.tick(now));
  }

  private final class Sum implements PubSubRequestLink.Waiting {
    private final boolean isMessage;
    private final Consumer<SubscriberCounts> onAnswers;
    private final SubscriberCounts total = new SubscriberCounts();
    private int missing;

    Sum(boolean isMessage, int missing, Consumer<SubscriberCounts> onAnswers) {
      this.isMessage = isMessage;
      this.missing = missing;
      this.onAnswers = onAnswers;
    }

    @Override
    public void onDropped() {
      if (isMessage) {
        unsentCount.incrementAndGet();
      }
    }

    @Override
    public void answered(SubscriberCounts answer) {
      total.addAll(answer);
      if (--missing == 0) {
        onAnswers.accept(total);
      }
    }
  }
}
