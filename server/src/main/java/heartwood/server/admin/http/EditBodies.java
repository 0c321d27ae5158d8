package heartwood.server.admin.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.util.concurrent.Semaphore;

/**
 * Collects the large body of a request to {@code /v1/edit}, once its headers have passed the access
 * rules. All other requests go on to the aggregator with the usual limit. Confined to the admin
 * loop.
 */
final class EditBodies extends HttpObjectAggregator {
  static final String PATH = Route.EDIT.path;

  /** A value of 1 MB takes up to three times as much in a form. */
  static final int MAX_BYTES = (3 << 20) + (64 << 10);

  private final AdminHandler handler;
  private final Semaphore permits;
  private boolean isCollecting;
  private boolean hasPermit;

  /**
   * @param permits shared by all connections, so that they limit the node's memory
   */
  EditBodies(AdminHandler handler, Semaphore permits) {
    super(MAX_BYTES);
    this.handler = handler;
    this.permits = permits;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    if (message instanceof HttpRequest head) {
      isCollecting =
          !hasPermit
              && head.method().equals(HttpMethod.POST)
              && head.uri().equals(PATH)
              && handler.mayRunCommands(context, head)
              && permits.tryAcquire();
      if (isCollecting) {
        hasPermit = true;
        HttpUtil.setKeepAlive(head, false); // The permit goes back when the connection ends.
        context.channel().closeFuture().addListener(closed -> permits.release());
      }
    }
    if (isCollecting) {
      super.channelRead(context, message);
    } else {
      context.fireChannelRead(message);
    }
  }
}
