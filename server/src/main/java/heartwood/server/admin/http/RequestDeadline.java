package heartwood.server.admin.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection that does not deliver a complete request in time, even if bytes keep
 * arriving. The deadline applies to the first request and restarts after each answer. Confined to
 * the admin loop.
 */
final class RequestDeadline extends ChannelDuplexHandler {
  private static final int FIRST_SECONDS = 10;

  /**
   * Long enough for monitoring tools, which poll every 15 s or every minute over one connection.
   */
  private static final int NEXT_SECONDS = 75;

  private @Nullable ScheduledFuture<?> deadline;

  @Override
  public void channelActive(ChannelHandlerContext context) {
    begin(context, FIRST_SECONDS);
    context.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof FullHttpRequest) {
      end();
    }
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof LastHttpContent) {
      begin(context, NEXT_SECONDS);
    }
    context.write(message, promise);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end();
    context.fireChannelInactive();
  }

  private void begin(ChannelHandlerContext context, int seconds) {
    end();
    Runnable cut = context::close;
    deadline = context.executor().schedule(cut, seconds, TimeUnit.SECONDS);
  }

  private void end() {
    if (deadline != null) {
      deadline.cancel(false);
      deadline = null;
    }
  }
}
