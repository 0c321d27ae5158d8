package heartwood.server.net.tls;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Follows the {@link SslHandler} in a pipeline, and makes the connection end like a plaintext one.
 * Confined to the channel's loop.
 */
final class TlsSession extends ChannelDuplexHandler {
  private final SslHandler ssl;

  TlsSession(SslHandler ssl) {
    this.ssl = ssl;
  }

  /** The certificates of the other side, after the handshake. Empty if it has sent none. */
  static List<X509Certificate> chainOf(SslHandler ssl) {
    try {
      return Arrays.stream(ssl.engine().getSession().getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of();
    }
  }

  /**
   * Closes at once. Netty would wait until the other side has read everything. A client that is
   * disconnected would keep its replies' memory meanwhile, and could send more commands.
   */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    ChannelHandlerContext below = context.pipeline().context(ssl);
    if (below == null) {
      context.close(promise); // The channel is closed, and its handlers are removed.
      return;
    }
    context.close(); // Sends close_notify, if the socket takes it.
    below.close(promise);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslCloseCompletionEvent closed && closed.isSuccess()) {
      context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  /** The listener of the handshake reports its failure. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (ssl.handshakeFuture().isSuccess()) {
      context.fireExceptionCaught(TlsFailures.isOfTls(cause) ? unwrapped(cause) : cause);
    } else {
      context.close();
    }
  }

  /**
   * The cause of a RuntimeException, or else the failure itself. Netty wraps an SSLException, which
   * the handlers would then not see as a failure of I/O.
   */
  private static Throwable unwrapped(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof RuntimeException && cause != null ? cause : failure;
  }
}
