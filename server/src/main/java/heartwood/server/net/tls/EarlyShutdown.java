package heartwood.server.net.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;

/**
 * Delays the end of the input until the handshake is done. In TLS 1.3 a client may send its
 * commands and close while another thread still verifies its certificate. At the end of the input,
 * the SslHandler behind this one would drop those commands. Confined to the channel's loop.
 *
 * <p>A client that closes before it has answered the node cannot finish its handshake. It is
 * disconnected at once, so that it uses neither CPU time nor a place of {@code maxclients}.
 */
final class EarlyShutdown extends ChannelDuplexHandler {
  private final Future<?> handshake;
  private boolean hasWritten;
  private boolean isAnswered;

  EarlyShutdown(Future<?> handshake) {
    this.handshake = handshake;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    hasWritten |= ((ByteBuf) message).isReadable();
    context.write(message, promise);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    isAnswered = hasWritten;
    context.fireChannelRead(message);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent && !isAnswered) {
      context.close();
    } else if (event instanceof ChannelInputShutdownEvent && !handshake.isDone()) {
      // The listener runs while the SslHandler decodes. It must finish that first.
      handshake.addListener(
          done -> context.executor().execute(() -> context.fireUserEventTriggered(event)));
    } else {
      context.fireUserEventTriggered(event);
    }
  }
}
