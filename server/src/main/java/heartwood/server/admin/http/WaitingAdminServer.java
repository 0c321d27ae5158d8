package heartwood.server.admin.http;

import heartwood.server.config.BindAddress;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.socket.Sockets;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.net.tls.TlsPort;
import heartwood.server.report.HealthCheck;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The admin port of an empty node that waits for its peers. It passes {@code /livez}, because a
 * restart would not help. Every other request gets 503 and the reason for the wait. It has an event
 * loop of its own.
 */
public final class WaitingAdminServer implements AutoCloseable {
  private static final int MAX_CONNECTIONS = 64;

  private final AccessRules rules;
  private final Supplier<String> reason;
  private final EventLoopGroup loop;
  private final NodeTls tls;

  private WaitingAdminServer(ServerConfig config, Supplier<String> reason, EventLoopGroup loop) {
    this.rules = new AccessRules(() -> config, List::of);
    this.tls = new NodeTls("waiting", config);
    this.reason = reason;
    this.loop = loop;
  }

  /**
   * Listens if there is an admin port. It skips addresses that cannot be bound: {@link AdminServer}
   * reports them later.
   *
   * @param reason why the node waits; called on the event loop
   */
  public static WaitingAdminServer open(ServerConfig config, Supplier<String> reason) {
    Sockets sockets = Sockets.ofThisMachine();
    WaitingAdminServer server =
        new WaitingAdminServer(config, reason, sockets.group("waiting-admin", 1));
    int port = config.get(Directives.ADMIN_PORT);
    if (port != 0) {
      ServerBootstrap bootstrap = server.bootstrap();
      for (BindAddress address : sockets.toBind(config.get(Directives.ADMIN_BIND))) {
        sockets.bind(bootstrap, address.resolve(port)).awaitUninterruptibly();
      }
    }
    return server;
  }

  private ServerBootstrap bootstrap() {
    ChannelGroup connections = new DefaultChannelGroup(loop.next());
    return new ServerBootstrap()
        .group(loop)
        .option(ChannelOption.SO_REUSEADDR, true)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel accepted) {
                connections.add(accepted);
                tls.accept(accepted, TlsPort.ADMIN);
                accepted
                    .pipeline()
                    .addLast(new HttpServerCodec(), new RequestDeadline(), new Responder());
                if (connections.size() > MAX_CONNECTIONS) {
                  accepted.close();
                }
              }
            });
  }

  private FullHttpResponse answer(HttpRequest request) {
    if (!rules.isForThisNode(request.headers())) {
      return text(HttpResponseStatus.MISDIRECTED_REQUEST, "Add this host name to admin-hosts.\n");
    }
    if (request.uri().split("\\?", 2)[0].equals("/livez")) {
      return text(HttpResponseStatus.OK, "ok\n");
    }
    HealthCheck check =
        new HealthCheck("cluster", false, "waiting to found or join a cluster: " + reason.get());
    return text(
        HttpResponseStatus.SERVICE_UNAVAILABLE,
        ProbeAnswer.of("readyz", List.of(check), Set.of(), false).text());
  }

  private static FullHttpResponse text(HttpResponseStatus status, String text) {
    FullHttpResponse response = AdminHandler.text(status, text);
    HttpUtil.setContentLength(response, response.content().readableBytes());
    HttpUtil.setKeepAlive(response, false);
    return response;
  }

  /** The port is free on return. */
  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    tls.close();
  }

  /** Answers the first request of a connection, and closes it. */
  private final class Responder extends SimpleChannelInboundHandler<Object> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request) {
        context.channel().config().setAutoRead(false);
        context.writeAndFlush(answer(request)).addListener(ChannelFutureListener.CLOSE);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
