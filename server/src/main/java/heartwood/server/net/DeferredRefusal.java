package heartwood.server.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Answers a client's first request with an error, and closes. A client that may use TLS could not
 * read the error before its handshake. Confined to the channel's loop.
 */
final class DeferredRefusal extends SimpleChannelInboundHandler<Object> {
  /** Such a client does not count toward maxclients, so it must not stay long. */
  private static final int MAX_SECONDS = 2;

  private final String reply;

  DeferredRefusal(String reply) {
    this.reply = reply;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Runnable close = context::close;
    context.executor().schedule(close, MAX_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Object request) {
    context
        .writeAndFlush(Unpooled.copiedBuffer(reply, StandardCharsets.US_ASCII))
        .addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
