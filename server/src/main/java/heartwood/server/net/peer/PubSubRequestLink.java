package heartwood.server.net.peer;

import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.Member;
import io.netty.channel.EventLoop;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection on which a leader asks a peer about its subscribers, and sends it published
 * messages. Any node may also ask about long scripts. The peer answers on it, in order. It is
 * separate from Raft's connections, so that no vote waits behind a message. Confined to the raft
 * loop.
 *
 * <p>A peer that is slow holds up a request only once: the requests after that do not wait for its
 * answers until it is quick again. When it stops reading, messages to it are lost.
 */
final class PubSubRequestLink extends PeerLink {
  private static final Logger logger = LoggerFactory.getLogger(PubSubRequestLink.class);

  /** Distinguishes this link from the connection for votes. A peer of any release accepts both. */
  private static final int STREAM = 1;

  private static final int MAX_DEFERRED_BYTES = 32 << 20;

  /** How long a request waits for the peer's answer. */
  private final long patienceNanos;

  private final ArrayDeque<Sent> unanswered = new ArrayDeque<>();

  /** Requests that wait while the link moves to a new connection, in order. */
  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();

  private long deferredBytes;

  /** Invariant: while it is true, all unanswered requests are given up. */
  private boolean isSlow;

  private boolean isLosing;

  /** A request that is still waiting for answers. */
  interface Waiting {
    /** The peer's answer, or an empty one if it gives none. Called once for each peer. */
    void answered(SubscriberCounts answer);

    /** The request cannot be sent. An empty answer follows. */
    void onDropped();
  }

  private static final class Sent {
    final long id;
    final long atNanos;
    final Waiting waiting;
    boolean isGivenUp;

    Sent(long id, long atNanos, Waiting waiting) {
      this.id = id;
      this.atNanos = atNanos;
      this.waiting = waiting;
    }

    void end(SubscriberCounts answer) {
      if (!isGivenUp) {
        isGivenUp = true;
        waiting.answered(answer);
      }
    }
  }

  PubSubRequestLink(PeerNetwork network, EventLoop loop, Member peer) {
    super(network, loop, peer, PeerFrames.Purpose.CONTROL);
    patienceNanos = TimeUnit.MILLISECONDS.toNanos(network.patienceMillis());
  }

  @Override
  protected int stream() {
    return STREAM;
  }

  /** Sends a request. If it cannot be sent, an empty answer is reported at once. */
  void send(long id, ByteBuffer request, Waiting waiting) {
    if (isRenewing() && deferredBytes < MAX_DEFERRED_BYTES) {
      deferredBytes += request.remaining();
      deferred.addLast(() -> send(id, request, waiting));
      return;
    }
    if (isRenewing() || !tryPost(PeerFrames.PUBSUB_REQUEST, request)) {
      waiting.onDropped();
      if (isReady() && !isLosing) {
        isLosing = true;
        logger.warn("peer is too slow, dropping published messages peer={}", peer().id());
      }
      waiting.answered(new SubscriberCounts());
      return;
    }
    isLosing = false;
    Sent sent = new Sent(id, System.nanoTime(), waiting);
    unanswered.addLast(sent);
    if (isSlow) {
      sent.end(new SubscriberCounts());
    }
  }

  @Override
  protected void onFrame(Frame frame) {
    if (frame.kind() != PeerFrames.PUBSUB_ANSWER) {
      super.onFrame(frame);
      return;
    }
    ByteBuffer body = frame.body();
    // After a malformed answer the request stays in the queue, so that onBroken ends it.
    Sent first = unanswered.peekFirst();
    try {
      if (first == null || body.getLong() != first.id) {
        throw new MalformedException("answer does not match a pending request");
      }
    } catch (BufferUnderflowException e) {
      throw new MalformedException("answer is too short");
    }
    SubscriberCounts answer = PubSubRequestFormat.decodeAnswer(body);
    unanswered.removeFirst().end(answer);
    setSlow(System.nanoTime() - first.atNanos > patienceNanos);
  }

  /** Stops waiting for answers that take too long. To be called regularly. */
  void tick(long nowNanos) {
    Sent oldest = unanswered.peekFirst();
    if (oldest != null && nowNanos - oldest.atNanos > patienceNanos) {
      setSlow(true);
    }
  }

  private void setSlow(boolean isNowSlow) {
    boolean wasSlow = isSlow;
    isSlow = isNowSlow;
    if (isNowSlow && !wasSlow) {
      unanswered.forEach(each -> each.end(new SubscriberCounts()));
    }
  }

  @Override
  protected void onBroken() {
    while (!unanswered.isEmpty()) {
      unanswered.removeFirst().end(new SubscriberCounts());
    }
    isSlow = false;
    maybeAskDeferred();
  }

  @Override
  protected void onReady() {
    maybeAskDeferred();
  }

  @Override
  protected void onDrainGivenUp() {
    maybeAskDeferred();
  }

  @Override
  protected boolean isDrained() {
    return unanswered.isEmpty();
  }

  private void maybeAskDeferred() {
    while (!isRenewing() && !deferred.isEmpty()) {
      deferredBytes = 0;
      deferred.removeFirst().run();
    }
  }
}
