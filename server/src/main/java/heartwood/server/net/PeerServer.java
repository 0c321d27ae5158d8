package heartwood.server.net;

import heartwood.engine.command.CommandTable;
import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.MessageCodec;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.cluster.founding.ProbeFormat;
import heartwood.server.cluster.founding.ProbeResponder;
import heartwood.server.config.BindAddress;
import heartwood.server.net.connection.ForwardServer;
import heartwood.server.net.connection.LoopContext;
import heartwood.server.net.peer.FragmentWriter;
import heartwood.server.net.peer.PeerFrameDecoder;
import heartwood.server.net.peer.PeerFrames;
import heartwood.server.net.peer.PeerGossip;
import heartwood.server.net.peer.PeerNetwork;
import heartwood.server.net.peer.PubSubRequestFormat;
import heartwood.server.net.probe.ProbeFrames;
import heartwood.server.net.socket.OpenFiles;
import heartwood.server.net.tls.TlsPort;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections of peers, checks which node each one is, and takes its messages and the
 * commands that it forwards. Confined to the raft loop, where all these connections are.
 */
final class PeerServer {
  private static final Logger logger = LoggerFactory.getLogger(PeerServer.class);

  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(16 << 20, 32 << 20);

  private final PeerNetwork network;
  private final EventLoop loop;
  private final LoopContext context;
  private final Consumer<NodeId> onPart;
  private final CommandTable table;
  private final Predicate<NodeId> isMember;
  private final Consumer<Member> onMet;
  private final BiConsumer<NodeId, Message> onMessage;
  private final BiConsumer<NodeId, PeerGossip> onGossip;
  private final Function<PubSubRequest, SubscriberCounts> onPubSubRequest;
  private final BiConsumer<NodeId, ByteBuffer> onSubscribers;
  private final ProbeResponder responder;
  private final Set<String> refusals = new TreeSet<>();

  /**
   * The newest connection of each stream of each peer. A peer has given up the older one before it
   * opens another, so the rest of the older one must not be read.
   */
  private final Map<String, Long> newestEpoch = new HashMap<>();

  /** The newest forwarding connection of each stream of each peer. */
  private final Map<String, ForwardServer> newestForwards = new HashMap<>();

  private long lastEpoch;
  private String lastStrangerReason = "";
  private long lastStrangerNanos;
  private final ChannelGroup accepted = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  /**
   * @param onPart gets the sender of each fragment
   * @param isMember whether this node runs commands that a peer forwards
   * @param onMet gets each peer that connects for Raft's messages
   * @param onPubSubRequest answers the leader's requests about subscribers, and takes its messages
   */
  PeerServer(
      PeerNetwork network,
      EventLoop loop,
      LoopContext context,
      Consumer<NodeId> onPart,
      CommandTable table,
      Predicate<NodeId> isMember,
      Consumer<Member> onMet,
      BiConsumer<NodeId, Message> onMessage,
      BiConsumer<NodeId, PeerGossip> onGossip,
      Function<PubSubRequest, SubscriberCounts> onPubSubRequest,
      BiConsumer<NodeId, ByteBuffer> onSubscribers,
      ProbeResponder responder) {
    this.network = network;
    this.loop = loop;
    this.context = context;
    this.onPart = onPart;
    this.table = table;
    this.isMember = isMember;
    this.onMet = onMet;
    this.onMessage = onMessage;
    this.onGossip = onGossip;
    this.onPubSubRequest = onPubSubRequest;
    this.onSubscribers = onSubscribers;
    this.responder = responder;
  }

  /**
   * Binds and returns the listening channel, or throws what the socket throws. Also listens on the
   * name's address of the other family, if it can, until that channel is closed.
   */
  Channel listen(String host, int port) throws InterruptedException {
    List<BindAddress> addresses = new BindAddress(host, false).inBothFamilies();
    Channel first = bind(addresses.get(0), port).sync().channel();
    for (BindAddress optional : addresses.subList(1, addresses.size())) {
      Channel other = bind(optional, port).await().channel();
      first.closeFuture().addListener(closed -> other.close());
    }
    return first;
  }

  private ChannelFuture bind(BindAddress address, int port) {
    return new ServerBootstrap()
        .group(loop)
        .handler(OpenFiles.PEER_PORT)
        .channelFactory(network.sockets().serverChannels())
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel accepted) {
                network.watch(accepted);
                network.tls().accept(accepted, TlsPort.PEERS);
                accepted.pipeline().addLast(new FragmentWriter(network.identity()));
                accepted.pipeline().addLast(new Handler());
              }
            })
        .bind(address.resolve(port));
  }

  /**
   * Closes all connections, including those accepted from now on. A stopping loop does not close a
   * connection that it has just accepted, and the peer would keep writing to it. Any thread.
   */
  void close() {
    accepted.close().syncUninterruptibly();
  }

  /** Whether a peer has a link on which it may forward commands. */
  boolean hasForwardLinks() {
    return !newestForwards.isEmpty();
  }

  private final class Handler extends PeerFrameDecoder {
    private PeerFrames.@Nullable Hello hello;
    private @Nullable ForwardServer forwards;
    private long epoch;

    /** The same for connections that replace each other; empty before the hello. */
    private String key = "";

    private boolean isAnswerDue;

    Handler() {
      super(network.identity().clusterId(), network.joiner());
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      accepted.add(ctx.channel());
    }

    @Override
    protected void onFrame(ChannelHandlerContext ctx, Frame frame) {
      PeerFrames.Hello known = hello;
      if (known == null && frame.kind() == PeerFrames.PROBE) {
        onProbe(ctx, ProbeFormat.decodeProbe(ProbeFrames.bodyOf(frame)));
        return;
      }
      if (known == null) {
        onHello(ctx, frame);
        return;
      }
      if (!isCurrent(ctx, known, frame) || frame.kind() == PeerFrames.KEEPALIVE) {
        return;
      }
      ForwardServer forwarding = forwards;
      if (frame.kind() == PeerFrames.MESSAGE && forwarding == null) {
        onMessage.accept(frame.from(), MessageCodec.decode(frame.body()));
      } else if (frame.kind() == PeerFrames.NEWS && forwarding == null) {
        onGossip.accept(frame.from(), PeerGossip.decode(frame.body(), frame.protocol()));
      } else if (frame.kind() == PeerFrames.PUBSUB_REQUEST && forwarding == null) {
        onPubSubRequest(ctx, PubSubRequestFormat.decode(frame.body()));
      } else if (frame.kind() == PeerFrames.SUBSCRIBERS && forwarding == null) {
        onSubscribers.accept(frame.from(), frame.body());
      } else if (frame.kind() == PeerFrames.FORWARD && forwarding != null) {
        forwarding.onCommands(frame.body());
      } else {
        throw new MalformedException("unexpected frame of kind " + frame.kind());
      }
    }

    /**
     * Whether to log a reason. A stranger's repeated reason is logged once a minute: another
     * cluster's nodes connect several times a second, and would bury all other lines.
     */
    @Override
    protected boolean isWorthLogging(String reason) {
      if (hello != null) {
        return true;
      }
      long nowNanos = System.nanoTime();
      if (reason.equals(lastStrangerReason)
          && nowNanos - lastStrangerNanos < TimeUnit.MINUTES.toNanos(1)) {
        return false;
      }
      lastStrangerReason = reason;
      lastStrangerNanos = nowNanos;
      return true;
    }

    private void onProbe(ChannelHandlerContext ctx, Probe probe) {
      responder.onProbe(
          probe,
          answer ->
              ctx.writeAndFlush(
                      Unpooled.wrappedBuffer(ProbeFrames.seal(ProbeFormat.encode(answer))))
                  .addListener(ChannelFutureListener.CLOSE));
    }

    /** Answers at once. The message itself is delivered by the apply thread. */
    private void onPubSubRequest(ChannelHandlerContext ctx, PubSubRequestFormat.Numbered numbered) {
      PeerFrames.writeBody(
          ctx.channel(),
          network.identity(),
          PeerFrames.PUBSUB_ANSWER,
          PubSubRequestFormat.encode(numbered.id(), onPubSubRequest.apply(numbered.request())));
      if (!isAnswerDue) {
        isAnswerDue = true;
        loop.execute(
            () -> {
              isAnswerDue = false;
              ctx.flush();
            });
      }
    }

    private boolean isCurrent(ChannelHandlerContext ctx, PeerFrames.Hello known, Frame frame) {
      if (!frame.from().equals(known.from())) {
        throw new MalformedException(
            "frame from " + frame.from() + " on a link of " + known.from());
      }
      if (newestEpoch.getOrDefault(key, 0L) != epoch) {
        ctx.close(); // A newer connection has replaced this one, and its sender has given up the
        // rest.
        return false;
      }
      return true;
    }

    @Override
    protected void onFragment(ChannelHandlerContext ctx, Frame fragment) {
      PeerFrames.Hello known = hello;
      if (known == null) {
        throw new MalformedException("fragment before hello");
      }
      if (isCurrent(ctx, known, fragment) && forwards == null) {
        onPart.accept(known.from());
      }
    }

    @Override
    protected Runnable open(ChannelHandlerContext ctx, Frame whole) {
      if (whole.kind() != PeerFrames.MESSAGE) {
        return super.open(ctx, whole);
      }
      Message message = MessageCodec.decode(whole.body());
      return () -> {
        PeerFrames.Hello known = hello;
        if (known != null && isCurrent(ctx, known, whole)) {
          requireRaft(whole);
          onMessage.accept(known.from(), message);
        }
      };
    }

    private void requireRaft(Frame frame) {
      if (forwards != null) {
        throw new MalformedException("unexpected frame of kind " + frame.kind());
      }
    }

    private void onHello(ChannelHandlerContext ctx, Frame frame) {
      if (frame.kind() != PeerFrames.HELLO) {
        throw new MalformedException("frame of kind " + frame.kind() + " before hello");
      }
      PeerFrames.Hello said = PeerFrames.readHello(frame);
      String refusal = refusal(said);
      if (refusal != null) {
        refuse(ctx, refusal);
        return;
      }
      int protocol = frame.protocol();
      bind(
          ctx,
          network,
          said.from(),
          said.incarnation(),
          isSame -> onBound(ctx, said, isSame, protocol));
    }

    private void onBound(
        ChannelHandlerContext ctx, PeerFrames.Hello said, boolean isSameNode, int protocol) {
      String refusal =
          isSameNode
              ? network.refusalOf(said.from(), protocol)
              : said.from()
                  + " is not the one that was met before: its data directory was lost or replaced";
      if (refusal != null) {
        refuse(ctx, refusal);
        return;
      }
      hello = said;
      if (ctx.channel().remoteAddress() instanceof InetSocketAddress source) {
        network.addresses().onHello(said.sender(), source.getAddress());
      }
      epoch = ++lastEpoch;
      key = said.from() + " " + said.purpose() + " " + said.stream();
      newestEpoch.put(key, epoch);
      if (said.purpose() == PeerFrames.Purpose.FORWARD) {
        forwards =
            new ForwardServer(said.from(), new ChannelLink(network, ctx.channel()), context, table);
        ForwardServer older = newestForwards.put(key, forwards);
        if (older != null) {
          older.close();
        }
        ForwardServer newest = forwards;
        ctx.channel()
            .closeFuture()
            .addListener(
                closed -> {
                  newestForwards.remove(key, newest);
                  newest.onClosed();
                });
      } else {
        onMet.accept(said.sender());
      }
      ctx.writeAndFlush(PeerFrames.welcome(ctx.alloc(), network.identity()));
    }

    private void refuse(ChannelHandlerContext ctx, String refusal) {
      if (refusals.add(refusal)) {
        logger.warn(
            "peer refused address={} reason=\"{}\"", ctx.channel().remoteAddress(), refusal);
      }
      ctx.writeAndFlush(PeerFrames.refused(ctx.alloc(), network.identity(), refusal))
          .addListener(ChannelFutureListener.CLOSE);
    }

    private @Nullable String refusal(PeerFrames.Hello said) {
      if (said.to() != network.identity().nodeId().number()) {
        return "this is " + network.identity().nodeId() + ", not n" + said.to();
      }
      // Any node of this cluster may send Raft's messages: this node may not know its leader yet.
      boolean isForward = said.purpose() == PeerFrames.Purpose.FORWARD;
      if (isForward && !isMember.test(said.from())) {
        return said.from() + " is not a member of this cluster";
      }
      return null;
    }
  }
}
