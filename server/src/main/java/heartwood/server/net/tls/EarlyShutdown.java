package heartwood.server.net.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;

/**
 * Delays the end of the input until the handshake is done. In TLS 1.3 a client may send its
 * commands and close while another thread still verifies its certificate. At the end of the input,
 * the SslHandler behind this one would drop those commands. Confined to the channel's loop.
 */
final class EarlyShutdown extends ChannelInboundHandlerAdapter {
  private final Future<?> handshake;

  EarlyShutdown(Future<?> handshake) {
    this.handshake = handshake;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent && !handshake.isDone()) {
      // The listener runs while the SslHandler decodes. It must finish that first.
      handshake.addListener(
          done -> context.executor().execute(() -> context.fireUserEventTriggered(event)));
    } else {
      context.fireUserEventTriggered(event);
    }
  }
}
