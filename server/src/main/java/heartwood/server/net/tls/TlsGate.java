package heartwood.server.net.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells TLS from plaintext by the first byte of an accepted connection, and then leaves the
 * pipeline. Confined to the channel's loop.
 *
 * <p>The later handlers see the connection before that byte, so {@code maxclients} and their
 * timeouts apply to a connection that sends nothing. They must not write before they have read.
 */
final class TlsGate extends ChannelInboundHandlerAdapter {
  /** The type of a handshake record (RFC 8446 §5.1). No request or frame begins with it. */
  static final int HANDSHAKE_BYTE = 0x16;

  static final String PLAINTEXT_REFUSED = "it uses plaintext, but TLS is required";

  /** The peer port has no other limit on connections that send nothing. */
  private static final int MAX_SILENT_PEER_SECONDS = 10;

  /** The time that a refused client has to read the answer and to close the connection. */
  private static final int LINGER_SECONDS = 5;

  private final NodeTls tls;
  private final TlsPort port;
  private final boolean isTlsOnly;
  private @Nullable Future<?> deadline;
  private boolean isRefused;

  TlsGate(NodeTls tls, TlsPort port, boolean isTlsOnly) {
    this.tls = tls;
    this.port = port;
    this.isTlsOnly = isTlsOnly;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    if (port == TlsPort.PEERS && tls.isRequired(port)) {
      Runnable close = context::close;
      deadline = context.executor().schedule(close, MAX_SILENT_PEER_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (isRefused || !bytes.isReadable()) {
      bytes.release();
      return;
    }
    boolean isTls = bytes.getByte(bytes.readerIndex()) == HANDSHAKE_BYTE;
    SslHandler ssl = isTls ? tls.acceptTls(context.channel(), port, isTlsOnly) : null;
    if (ssl != null) {
      context.pipeline().addAfter(context.name(), null, new TlsSession(ssl));
      context.pipeline().addAfter(context.name(), null, ssl);
      context.pipeline().addAfter(context.name(), null, new EarlyShutdown(ssl.handshakeFuture()));
    } else if (isTls) {
      refuse(context, bytes, tlsRefused(port), "");
      return;
    } else if (!tls.acceptPlaintext(context.channel(), port, isTlsOnly)) {
      refuse(context, bytes, PLAINTEXT_REFUSED, port.plaintextRefusal());
      return;
    }
    context.pipeline().remove(this);
    context.fireChannelRead(bytes);
  }

  static String tlsRefused(TlsPort port) {
    return "it uses TLS, but " + port.directive() + " is off";
  }

  private void refuse(ChannelHandlerContext context, ByteBuf bytes, String reason, String answer) {
    isRefused = true;
    bytes.release();
    tls.failures(port).refused(context.channel().remoteAddress(), reason);
    if (answer.isEmpty() || !(context.channel() instanceof DuplexChannel channel)) {
      context.close();
      return;
    }
    // Closing a socket with unread input resets it, and the client may then lose the answer.
    Runnable close = context::close;
    deadline = context.executor().schedule(close, LINGER_SECONDS, TimeUnit.SECONDS);
    context
        .writeAndFlush(Unpooled.copiedBuffer(answer, StandardCharsets.US_ASCII))
        .addListener(written -> channel.shutdownOutput());
  }
}
