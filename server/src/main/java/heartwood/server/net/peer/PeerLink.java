package heartwood.server.net.peer;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.net.tls.TlsFailures;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to a peer, which reconnects whenever it breaks. Confined to its event loop.
 *
 * <p>It says hello first, and sends nothing else until the peer has said welcome and has proved to
 * be the expected node. Messages that cannot be sent at once, or no longer fit into the buffer, are
 * dropped, and the user of the link is informed.
 */
public abstract class PeerLink {
  private static final Logger logger = LoggerFactory.getLogger(PeerLink.class);

  /** A connection may be accepted and then ignored, for example by a node that is closing. */
  private static final int WELCOME_TIMEOUT_MILLIS = 1000;

  /** In TLS 1.3 the peer still has to verify this node's certificate. */
  private static final int TLS_WELCOME_TIMEOUT_MILLIS = 5000;

  /** A dying process closes its sockets one by one, so its port may listen a moment longer. */
  private static final int QUICK_RETRY_MILLIS = 2;

  private static final int FIRST_RETRY_MILLIS = 20;
  private static final int MAX_RETRY_MILLIS = 1000;

  /** A peer that is still starting may close so many handshakes without a warning. */
  private static final int MAX_CLOSED_HANDSHAKES = 5;

  private final PeerNetwork network;
  private final EventLoop loop;
  private final Member peer;
  private final PeerFrames.Purpose purpose;

  private @Nullable Channel channel;
  private boolean isReady;

  /** Set from the start of a drain until the new connection is welcomed or lost. */
  private @Nullable CompletableFuture<Void> renewal;

  /**
   * Whether this is the control link's first attempt after a break. It shows if the peer has died.
   */
  private boolean isQuickRetry;

  private boolean isClosed;
  private boolean isFlushDue;
  private boolean hasComplained;
  private int closedHandshakes;
  private int retryMillis = FIRST_RETRY_MILLIS;

  /** The attempts that have failed since the last welcome. */
  private int failures;

  /** The next attempt, while the link waits for it. */
  private @Nullable Future<?> retry;

  /** Whether nothing was flushed since the last look of {@link #keepAlive}. */
  private boolean isQuiet;

  public PeerLink(PeerNetwork network, EventLoop loop, Member peer, PeerFrames.Purpose purpose) {
    this.network = network;
    this.loop = loop;
    this.peer = peer;
    this.purpose = purpose;
  }

  public Member peer() {
    return peer;
  }

  boolean isReady() {
    return isReady;
  }

  /** Makes the next attempt now, because the peer has shown that it runs. */
  void retryNow() {
    if (retry != null && retry.cancel(false)) {
      open();
    }
  }

  public void open() {
    retry = null;
    if (!isClosed) {
      dialer().dial(this::adopt);
    }
  }

  private PeerDialer dialer() {
    return new PeerDialer(
        network, loop, peer, failures, this::renew, this::onTlsFailure, this::onRefused);
  }

  /** Makes a new connection the link's own, and says hello. Null if there is none to be had. */
  private void adopt(@Nullable Channel opened) {
    if (opened != null && isClosed) {
      opened.close();
    }
    if (isClosed) {
      endRenewal();
    } else if (opened == null || !opened.isActive()) {
      onLost();
    } else {
      channel = opened;
      NodeIdentity identity = network.identity();
      opened.pipeline().addLast(new FragmentWriter(identity), new Handler(identity));
      opened.writeAndFlush(
          PeerFrames.hello(opened.alloc(), identity, network.self(), purpose, stream(), peer.id()));
      int millis = NodeTls.isTls(opened) ? TLS_WELCOME_TIMEOUT_MILLIS : WELCOME_TIMEOUT_MILLIS;
      loop.schedule(() -> requireWelcome(opened), millis, TimeUnit.MILLISECONDS);
    }
  }

  private void requireWelcome(Channel opened) {
    if (!isReady && opened == channel) {
      opened.close();
    }
  }

  private void onLost() {
    isQuickRetry = isReady && purpose == PeerFrames.Purpose.CONTROL;
    failures = isReady ? 0 : failures + 1;
    isReady = false;
    endRenewal();
    onBroken();
    retryLater();
  }

  /**
   * Moves to a new connection, after a change of TLS. The old one works until the handshake is
   * done. Then the link drains it, and says hello on the new one. Any thread.
   */
  private CompletableFuture<Void> renew(Channel old) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    try {
      loop.execute(() -> dialer().dial(next -> beginDrain(old, next, ended)));
    } catch (RejectedExecutionException e) {
      ended.complete(null); // The node is stopping.
    }
    return ended;
  }

  private void beginDrain(Channel old, @Nullable Channel next, CompletableFuture<Void> ended) {
    if (next == null || old != ready() || awaitsLongWork()) {
      if (next != null) {
        next.close();
      }
      ended.complete(null);
      return;
    }
    renewal = ended;
    drain(old, next, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(network.patienceMillis()));
  }

  private void drain(Channel old, Channel next, long deadlineNanos) {
    if (!old.isActive()) {
      next.close(); // The link reconnects as after any other break.
    } else if (isDrained()) {
      channel = null;
      isReady = false;
      old.flush().close();
      onBroken();
      adopt(next);
    } else if (System.nanoTime() - deadlineNanos >= 0) {
      next.close(); // The held requests must not wait longer. The renewal is tried again later.
      endRenewal();
      onDrainGivenUp();
    } else {
      loop.schedule(() -> drain(old, next, deadlineNanos), 1, TimeUnit.MILLISECONDS);
    }
  }

  private void endRenewal() {
    CompletableFuture<Void> ended = renewal;
    renewal = null;
    if (ended != null) {
      ended.complete(null);
    }
  }

  /** Whether the link is moving to a new connection. New requests must wait until it has. */
  public boolean isRenewing() {
    return renewal != null;
  }

  /**
   * Sends a message with the next flush, or drops it.
   *
   * @return whether there is something to flush
   */
  boolean send(Message message) {
    Channel open = channel;
    if (!isReady || open == null || !open.isWritable()) {
      if (isReady) {
        onBroken();
      }
      return false;
    }
    PeerFrames.writeMessage(open, network.identity(), message);
    return true;
  }

  /** Sends a body soon. Returns false, and drops it, if the peer cannot take it now. */
  boolean tryPost(byte kind, ByteBuffer body) {
    Channel open = channel;
    if (!isReady || open == null || !open.isWritable()) {
      return false;
    }
    PeerFrames.writeBody(open, network.identity(), kind, body);
    flushSoon();
    return true;
  }

  void tell(PeerGossip gossip) {
    tryPost(PeerFrames.NEWS, gossip.encode());
  }

  /** Sends a frame whenever a connection has been quiet: see {@link PeerNetwork#watch}. */
  private void keepAlive(Channel connection) {
    if (connection != ready()) {
      return;
    }
    if (isQuiet && connection.isWritable()) {
      connection.writeAndFlush(
          PeerFrames.frame(
              connection.alloc(), network.identity(), PeerFrames.KEEPALIVE, ByteBuffer.allocate(0)),
          connection.voidPromise());
    }
    isQuiet = true;
    // All links fall due together, and share a wake-up.
    long periodNanos = TimeUnit.MILLISECONDS.toNanos(network.keepaliveMillis());
    long delayNanos = periodNanos - Math.floorMod(System.nanoTime(), periodNanos);
    loop.schedule(() -> keepAlive(connection), delayNanos, TimeUnit.NANOSECONDS);
  }

  void flush() {
    isQuiet = false;
    Channel open = channel;
    if (open != null) {
      open.flush();
    }
  }

  /** The open and welcomed channel, or null. */
  public @Nullable Channel ready() {
    return isReady ? channel : null;
  }

  /** Flushes at the end of this turn of the loop, when all messages are written. */
  public void flushSoon() {
    if (!isFlushDue) {
      isFlushDue = true;
      loop.execute(
          () -> {
            isFlushDue = false;
            flush();
          });
    }
  }

  public void close() {
    isClosed = true;
    Channel open = channel;
    if (open != null) {
      open.close();
    }
  }

  /** The connection broke, so sent messages may be lost. */
  protected abstract void onBroken();

  /** The peer's address has refused a connection. */
  protected void onRefused() {}

  /** Handles a frame from the peer. By default none is expected. */
  protected void onFrame(Frame frame) {
    throw new MalformedException("unexpected frame of kind " + frame.kind());
  }

  /** See {@link PeerFrameDecoder#tryReadPart}. */
  protected boolean tryReadPart(byte kind, ByteBuffer bytes) {
    return false;
  }

  /** Distinguishes links that have the same peer and purpose. */
  protected int stream() {
    return 0;
  }

  /** The peer has said welcome. */
  protected void onReady() {}

  /** The old connection stays, and takes requests again. */
  protected void onDrainGivenUp() {}

  /** Whether a drain would only hold up new requests, and then be given up. */
  protected boolean awaitsLongWork() {
    return false;
  }

  /** Whether closing the connection would lose nothing. Raft's messages are sent again anyway. */
  protected boolean isDrained() {
    return true;
  }

  private void retryLater() {
    if (isClosed) {
      return;
    }
    if (isQuickRetry) {
      loop.schedule(this::open, QUICK_RETRY_MILLIS, TimeUnit.MILLISECONDS);
      return;
    }
    retry = loop.schedule(this::open, retryMillis, TimeUnit.MILLISECONDS);
    retryMillis = Math.min(retryMillis * 2, MAX_RETRY_MILLIS);
  }

  private void onTlsFailure(String reason) {
    if (isQuickRetry) {
      return; // A dying peer may reset the handshake. Any other fault shows again.
    }
    if (!reason.endsWith(TlsFailures.CLOSED) || ++closedHandshakes > MAX_CLOSED_HANDSHAKES) {
      complain(reason);
    }
  }

  private void complain(String reason) {
    if (!hasComplained) {
      hasComplained = true;
      logger.warn(
          "peer link failed peer={} host={} port={} reason=\"{}\"",
          peer.id(),
          peer.host(),
          peer.peerPort(),
          reason);
    }
    retryMillis = MAX_RETRY_MILLIS;
  }

  private final class Handler extends PeerFrameDecoder {
    Handler(NodeIdentity identity) {
      super(identity.clusterId(), network.joiner());
    }

    @Override
    protected void onFrame(ChannelHandlerContext ctx, Frame frame) {
      if (frame.kind() == PeerFrames.WELCOME && !isReady) {
        onWelcome(ctx, frame);
      } else if (frame.kind() == PeerFrames.REFUSED) {
        complain(PeerFrames.readRefused(frame));
        ctx.close();
      } else if (isReady) {
        PeerLink.this.onFrame(frame);
      } else {
        throw new MalformedException("frame of kind " + frame.kind() + " before welcome");
      }
    }

    @Override
    protected boolean tryReadPart(byte kind, ByteBuffer bytes) {
      return isReady && PeerLink.this.tryReadPart(kind, bytes);
    }

    private void onWelcome(ChannelHandlerContext ctx, Frame frame) {
      int protocol = frame.protocol();
      if (frame.from().equals(peer.id())) {
        long incarnation = PeerFrames.readWelcome(frame);
        bind(ctx, network, peer.id(), incarnation, isKnown -> onBound(ctx, isKnown, protocol));
      } else {
        onBound(ctx, false, protocol);
      }
    }

    private void onBound(ChannelHandlerContext ctx, boolean isExpectedNode, int protocol) {
      if (!isExpectedNode) {
        complain("the node at this address has a different identity: its data was lost");
        ctx.close();
        return;
      }
      String refusal = network.refusalOf(peer.id(), protocol);
      if (refusal != null) {
        complain(refusal);
        ctx.close();
        return;
      }
      isReady = true;
      isQuickRetry = false;
      hasComplained = false;
      closedHandshakes = 0;
      failures = 0;
      retryMillis = FIRST_RETRY_MILLIS;
      if (ctx.channel().remoteAddress() instanceof InetSocketAddress address) {
        network.addresses().onWelcome(peer.id(), address.getAddress());
      }
      isQuiet = false;
      keepAlive(ctx.channel());
      logger.debug("peer connected peer={} purpose={}", peer.id(), purpose);
      endRenewal();
      onReady();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
      super.channelInactive(ctx);
      if (ctx.channel() == channel) { // A renewal has already left the old connection.
        onLost();
      }
    }
  }
}
