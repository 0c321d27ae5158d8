package heartwood.server.net.peer;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import java.net.InetAddress;
import java.nio.ByteBuffer;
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

  private static final int CONNECT_TIMEOUT_MILLIS = 1000;

  /** A connection may be accepted and then ignored, for example by a node that is closing. */
  private static final int WELCOME_TIMEOUT_MILLIS = 1000;

  private static final int FIRST_RETRY_MILLIS = 20;
  private static final int MAX_RETRY_MILLIS = 1000;
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(16 << 20, 32 << 20);

  private final PeerNetwork network;
  private final EventLoop loop;
  private final Member peer;
  private final PeerFrames.Purpose purpose;

  private @Nullable Channel channel;
  private boolean isReady;

  /** The protocol of the peer's version, from its welcome: see {@link Frame#PROTOCOL}. */
  private int peerProtocol;

  private boolean isClosed;
  private boolean isFlushDue;
  private boolean hasComplained;
  private int retryMillis = FIRST_RETRY_MILLIS;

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

  public void open() {
    if (!isClosed) {
      network.resolver().resolve(peer.host()).whenCompleteAsync(this::onResolved, loop);
    }
  }

  private void onResolved(@Nullable InetAddress address, @Nullable Throwable failure) {
    if (isClosed) {
      return;
    }
    if (address == null) { // The resolver has logged the failure.
      onBroken();
      retryLater();
      return;
    }
    ChannelFuture connected =
        new Bootstrap()
            .group(loop)
            .channelFactory(network.sockets().channels())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel opened) {
                    network.watch(opened);
                    opened.pipeline().addLast(new FragmentWriter(network.identity()));
                    opened.pipeline().addLast(new Handler(network.identity()));
                  }
                })
            .connect(address, peer.peerPort());
    channel = connected.channel();
    connected.addListener(
        done -> {
          if (!done.isSuccess()) {
            onBroken();
            retryLater();
          }
        });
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

  /**
   * Sends a body soon. Returns false, and drops it, if the peer cannot take it now or does not know
   * its kind.
   */
  boolean tryPost(byte kind, int sinceProtocol, ByteBuffer body) {
    Channel open = channel;
    if (!isReady || open == null || !open.isWritable() || peerProtocol < sinceProtocol) {
      return false;
    }
    PeerFrames.writeBody(open, network.identity(), kind, body);
    flushSoon();
    return true;
  }

  /** Whether the peer is connected, and its protocol is this one or a later one. */
  public boolean speaks(int protocol) {
    return isReady && peerProtocol >= protocol;
  }

  /** Sends news, if the peer's protocol supports it. */
  void tell(PeerGossip gossip) {
    tryPost(PeerFrames.NEWS, PeerFrames.NEWS_PROTOCOL, gossip.encode());
  }

  void flush() {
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

  /** Handles a frame from the peer. By default none is expected. */
  protected void onFrame(Frame frame) {
    throw new MalformedException("unexpected frame of kind " + frame.kind());
  }

  /** Distinguishes links that have the same peer and purpose. */
  protected int stream() {
    return 0;
  }

  /** The peer has said welcome. */
  protected void onReady() {}

  private void retryLater() {
    if (isClosed) {
      return;
    }
    loop.schedule(this::open, retryMillis, TimeUnit.MILLISECONDS);
    retryMillis = Math.min(retryMillis * 2, MAX_RETRY_MILLIS);
  }

  private final class Handler extends PeerFrameDecoder {
    private final NodeIdentity identity;

    Handler(NodeIdentity identity) {
      super(identity.clusterId(), network.joiner());
      this.identity = identity;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      ctx.writeAndFlush(
          PeerFrames.hello(ctx.alloc(), identity, network.self(), purpose, stream(), peer.id()));
      loop.schedule(() -> requireWelcome(ctx), WELCOME_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void requireWelcome(ChannelHandlerContext ctx) {
      if (!isReady && ctx.channel() == channel) {
        ctx.close();
      }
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
      peerProtocol = protocol;
      hasComplained = false;
      retryMillis = FIRST_RETRY_MILLIS;
      logger.debug("peer connected peer={} purpose={}", peer.id(), purpose);
      onReady();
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

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
      super.channelInactive(ctx);
      isReady = false;
      onBroken();
      retryLater();
    }
  }
}
