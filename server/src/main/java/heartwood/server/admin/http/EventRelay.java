package heartwood.server.admin.http;

import heartwood.server.net.peer.HostResolver;
import heartwood.server.net.socket.Sockets;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.report.NodeReport.Member;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;

/**
 * Relays the events of another member to a browser that reaches only this node, for example through
 * a reverse proxy. Confined to the admin loop.
 *
 * <p>The relay connects only to the admin port of a member, and asks only for its events. It sends
 * the browser's token or login, so the other member makes its own access decision. It uses TLS if
 * the browser does.
 */
final class EventRelay {
  private static final int MAX_RELAYS = 32;

  /** A member sends several frames a second. This also ends the relay of a stuck browser. */
  private static final int SILENT_SECONDS = 15;

  private static final int CONNECT_MILLIS = 5000;

  private final Sockets sockets;
  private final NodeTls tls;
  private final HostResolver resolver;
  private int relayCount;

  EventRelay(Sockets sockets, NodeTls tls, HostResolver resolver) {
    this.sockets = sockets;
    this.tls = tls;
    this.resolver = resolver;
  }

  boolean isFull() {
    return relayCount >= MAX_RELAYS;
  }

  /**
   * Starts a relay. It ends when either side closes its connection.
   *
   * @param asked the headers of the browser's request
   * @param onStatus is called once: with the member's status, or with 502 if the member does not
   *     answer. After 200 it must write the head of a response, and the events follow
   */
  void open(
      Member member, HttpHeaders asked, Channel browser, Consumer<HttpResponseStatus> onStatus) {
    relayCount++;
    Relay relay = new Relay(request(member, asked), browser, onStatus);
    resolver
        .resolve(member.host())
        .whenCompleteAsync(
            (address, failure) -> {
              if (failure == null) {
                connect(address, member.host(), member.adminPort(), relay);
              } else {
                relay.end();
              }
            },
            browser.eventLoop());
  }

  private static HttpRequest request(Member member, HttpHeaders asked) {
    HttpRequest request =
        new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, Route.EVENTS.path);
    request
        .headers()
        .set(
            HttpHeaderNames.HOST, NetUtil.toSocketAddressString(member.host(), member.adminPort()));
    for (String name : List.of("authorization", AdminHandler.LAST_EVENT_ID)) {
      request.headers().set(name, asked.getAll(name));
    }
    return request;
  }

  private void connect(InetAddress address, String host, int port, Relay relay) {
    Channel member =
        new Bootstrap()
            .group(relay.browser.eventLoop())
            .channelFactory(sockets.channels())
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel made) {
                    if (NodeTls.isTls(relay.browser)) {
                      tls.connectToAdmin(made, host, port);
                    }
                    made.pipeline()
                        .addLast(
                            new ReadTimeoutHandler(SILENT_SECONDS), new HttpClientCodec(), relay);
                  }
                })
            .connect(address, port)
            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
            .channel();
    ChannelFutureListener closeMember = closed -> member.close();
    relay.browser.closeFuture().addListener(closeMember);
    member
        .closeFuture()
        .addListener(
            closed -> {
              relay.browser.closeFuture().removeListener(closeMember);
              relay.end();
            });
  }

  /** Handles the connection to the member. */
  private final class Relay extends SimpleChannelInboundHandler<HttpObject> {
    private final HttpRequest request;
    private final Channel browser;
    private final Consumer<HttpResponseStatus> onStatus;
    private boolean isAnswered;
    private boolean isStreaming;

    Relay(HttpRequest request, Channel browser, Consumer<HttpResponseStatus> onStatus) {
      this.request = request;
      this.browser = browser;
      this.onStatus = onStatus;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.writeAndFlush(request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
      if (message instanceof HttpResponse response && !isAnswered) {
        isAnswered = true;
        isStreaming = response.status().equals(HttpResponseStatus.OK);
        onStatus.accept(response.status());
      }
      if (!isStreaming) {
        context.close();
      } else if (message instanceof HttpContent part) {
        // Backpressure: the member skips frames for a reader that is slow.
        context.channel().config().setAutoRead(false);
        browser
            .writeAndFlush(new DefaultHttpContent(part.content().retain()))
            .addListener(written -> context.channel().config().setAutoRead(true));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close(); // The browser gets 502, or the end of its stream, and connects again.
    }

    void end() {
      relayCount--;
      if (isStreaming) {
        browser.close();
      } else if (!isAnswered) {
        isAnswered = true;
        onStatus.accept(HttpResponseStatus.BAD_GATEWAY);
      }
    }
  }
}
