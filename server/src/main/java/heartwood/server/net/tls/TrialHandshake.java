package heartwood.server.net.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A whole handshake between two contexts, in memory. Providers differ in what they accept, so only
 * a handshake shows that a certificate works. Confined to one thread, which is no event loop.
 */
final class TrialHandshake {
  /** The first one is the cause. The other side only gets an alert. */
  private final List<Throwable> failures = new ArrayList<>();

  private TrialHandshake() {}

  /** Why the handshake fails; null if both sides complete it. */
  static @Nullable String failure(SslContext client, SslContext server) {
    return new TrialHandshake().run(client, server);
  }

  private @Nullable String run(SslContext clientContext, SslContext serverContext) {
    EmbeddedChannel client = new EmbeddedChannel(new IgnoreErrors());
    EmbeddedChannel server = new EmbeddedChannel(new IgnoreErrors());
    try {
      Future<?> accepted = begin(server, serverContext);
      Future<?> connected = begin(client, clientContext);
      while (!client.outboundMessages().isEmpty() && failures.isEmpty()) {
        deliver(client, server);
        deliver(server, client);
      }
      if (!failures.isEmpty()) {
        return TlsFailures.reasonOf(failures.get(0));
      }
      return accepted.isSuccess() && connected.isSuccess() ? null : "the handshake does not end";
    } finally {
      client.finishAndReleaseAll();
      server.finishAndReleaseAll();
    }
  }

  private Future<?> begin(EmbeddedChannel side, SslContext context) {
    SslHandler ssl = context.newHandler(side.alloc());
    ssl.setHandshakeTimeoutMillis(0);
    ssl.handshakeFuture()
        .addListener(
            done -> {
              if (!done.isSuccess()) {
                failures.add(done.cause());
              }
            });
    side.pipeline().addFirst(ssl);
    return ssl.handshakeFuture();
  }

  private void deliver(EmbeddedChannel from, EmbeddedChannel to) {
    while (!from.outboundMessages().isEmpty() && failures.isEmpty()) {
      to.writeInbound(from.<Object>readOutbound());
    }
  }

  /** The handshake's future reports the same errors. */
  private static final class IgnoreErrors extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {}
  }
}
