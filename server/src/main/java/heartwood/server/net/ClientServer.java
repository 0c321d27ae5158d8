package heartwood.server.net;

import heartwood.engine.command.PortKind;
import heartwood.engine.command.acl.Logins;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.TlsDirectives;
import heartwood.server.net.connection.Connections;
import heartwood.server.net.connection.LoopContext;
import heartwood.server.net.socket.OpenFiles;
import heartwood.server.net.socket.Sockets;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.net.tls.TlsPort;
import heartwood.server.report.Refusal;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Listens for the clients of one service, either data or Sentinel. Thread-safe. */
final class ClientServer {
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(512 * 1024, 1024 * 1024);

  /**
   * Few enough that Raft, which may share the loop, does not wait long. NIO accepts them all before
   * {@link OpenFiles} sees the first.
   */
  private static final int ACCEPTS_PER_TURN = Epoll.isAvailable() ? 256 : 16;

  private final Sockets sockets;
  private final NodeTls tls;
  private final EventLoopGroup loops;
  private final Function<Channel, LoopContext> contexts;
  private final LiveConfig config;
  private final Connections connections;

  /**
   * @param contexts finds the context of a channel's event loop
   */
  ClientServer(
      Sockets sockets,
      NodeTls tls,
      EventLoopGroup loops,
      Function<Channel, LoopContext> contexts,
      LiveConfig config,
      Connections connections) {
    this.sockets = sockets;
    this.tls = tls;
    this.loops = loops;
    this.contexts = contexts;
    this.config = config;
    this.connections = connections;
  }

  /** Binds and returns the listening channel, or throws what the socket throws. */
  Channel listen(InetSocketAddress address, PortKind portKind) throws InterruptedException {
    ServerBootstrap tcp =
        bootstrap(portKind)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true);
    return sockets.bind(tcp, address).sync().channel();
  }

  /** The same for a Unix socket. Its clients cannot follow a redirect, so it works as a proxy. */
  Channel listen(Path socket) throws InterruptedException {
    return sockets.bind(bootstrap(PortKind.PROXY), socket).sync().channel();
  }

  private ServerBootstrap bootstrap(PortKind portKind) {
    // With epoll, Netty takes each accept for a short read, and would stop after the first.
    RecvByteBufAllocator batches =
        new ServerChannelRecvByteBufAllocator()
            .respectMaybeMoreData(false)
            .maxMessagesPerRead(ACCEPTS_PER_TURN);
    return new ServerBootstrap()
        .group(loops)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel port) {
                port.pipeline()
                    .addLast(
                        new AcceptedAge(contexts.apply(port), ACCEPTS_PER_TURN),
                        OpenFiles.CLIENT_PORT);
              }
            })
        .attr(Sockets.OF_CLIENTS, true)
        .childAttr(Sockets.OF_CLIENTS, true)
        .option(ChannelOption.RECVBUF_ALLOCATOR, batches)
        .option(ChannelOption.SO_BACKLOG, config.get(Directives.TCP_BACKLOG))
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel accepted) {
                addTls(accepted);
                Refusal refusal = refusal(accepted);
                if (refusal == null) {
                  sockets.keepAlive(accepted, config.get(Directives.TCP_KEEPALIVE));
                  serve(accepted, presentKind(portKind));
                } else {
                  refuse(accepted, refusal);
                }
              }
            });
  }

  private void serve(Channel accepted, PortKind portKind) {
    LoopContext context = contexts.apply(accepted);
    long standstills = AcceptedAge.standstillsBefore(accepted);
    accepted
        .pipeline()
        .addLast(
            new ChannelSocket(
                accepted, socket -> connections.accept(socket, context, portKind, standstills)));
  }

  /** A new member learns its mode from the data, after it has opened its ports. */
  private PortKind presentKind(PortKind atStart) {
    return atStart.isCluster() && !config.get(Directives.CLUSTER_ENABLED)
        ? PortKind.PROXY
        : atStart;
  }

  /** A Unix socket has no TLS. */
  private void addTls(Channel accepted) {
    if (accepted.localAddress() instanceof InetSocketAddress local) {
      if (local.getPort() == TlsDirectives.extraPort(config.current())) {
        tls.acceptOnTlsPort(accepted);
      } else {
        tls.accept(accepted, TlsPort.CLIENTS);
      }
    }
  }

  private @Nullable Refusal refusal(Channel accepted) {
    if (accepted.remoteAddress() instanceof InetSocketAddress from
        && !NetworkRules.acceptsClient(
            config.current(), from.getAddress(), !logins(accepted).isOpen())) {
      return Refusal.PROTECTED_MODE;
    } else if (connections.count() >= config.get(Directives.MAXCLIENTS)) {
      return Refusal.MAXCLIENTS;
    }
    return OpenFiles.hasRoom(accepted) ? null : Refusal.OPEN_FILES;
  }

  private void refuse(Channel accepted, Refusal kind) {
    connections.statistics().rejectedConnections.increment();
    String address =
        accepted.remoteAddress() instanceof InetSocketAddress from
            ? NetUtil.toSocketAddressString(from)
            : null;
    connections.refusals().add(kind, address, null, "");
    boolean isDenied = kind == Refusal.PROTECTED_MODE;
    String refusal =
        isDenied
            ? "-" + NetworkRules.denial(config.current()) + "\r\n"
            : "-ERR max number of clients reached\r\n";
    // The node spends no handshake on a client that it has no room for.
    if (tls.isOn(TlsPort.CLIENTS) && isDenied) {
      accepted.pipeline().addLast(new DeferredRefusal(refusal));
      return;
    }
    accepted
        .writeAndFlush(
            ByteBufUtil.encodeString(
                accepted.alloc(), java.nio.CharBuffer.wrap(refusal), StandardCharsets.US_ASCII))
        .addListener(ChannelFutureListener.CLOSE);
  }

  private Logins logins(Channel channel) {
    return contexts.apply(channel).dispatcher().logins();
  }
}
