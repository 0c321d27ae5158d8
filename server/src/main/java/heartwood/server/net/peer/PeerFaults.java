package heartwood.server.net.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Cuts this node off from its peers, or delays what it sends to them. Only a node with the
 * directive {@code dev} puts it on its peer connections. Thread-safe.
 */
public final class PeerFaults {
  /** A connection with more delayed writes than this is closed, as if its peer read too slowly. */
  private static final int MAX_DELAYED = 100_000;

  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  private volatile boolean isCut;
  private volatile int delayMillis;

  /**
   * Cuts the node off, or reconnects it. Either way, the connections break: the peers notice the
   * cut at once, and afterwards they do not wait for a connection on which bytes were lost.
   */
  public void setCut(boolean isCutNow) {
    isCut = isCutNow;
    connections.close();
  }

  public boolean isCut() {
    return isCut;
  }

  /** Delays all that the node sends to its peers from now on; 0: not at all. */
  public void setDelayMillis(int millis) {
    delayMillis = millis;
  }

  public int delayMillis() {
    return delayMillis;
  }

  /** Must be called before the other handlers are added. */
  void watch(Channel connection) {
    connections.add(connection);
    connection.pipeline().addLast(new Line());
  }

  /** One connection. Confined to its event loop. */
  private final class Line extends ChannelDuplexHandler {
    /**
     * The delayed writes, in order. A later write must not overtake an earlier one when the delay
     * is reduced.
     */
    private final ArrayDeque<Runnable> delayed = new ArrayDeque<>();

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      if (isCut) {
        ReferenceCountUtil.release(bytes);
      } else {
        context.fireChannelRead(bytes);
      }
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
      int millis = delayMillis;
      if (isCut) {
        ReferenceCountUtil.release(bytes);
        promise.setSuccess(); // As with a real cut, the sender does not notice the loss.
      } else if (millis == 0 && delayed.isEmpty()) {
        context.write(bytes, promise);
      } else {
        delayed.addLast(() -> context.writeAndFlush(bytes, promise));
        context.executor().schedule(this::writeFirst, millis, TimeUnit.MILLISECONDS);
        if (delayed.size() > MAX_DELAYED) {
          context.close();
        }
      }
    }

    private void writeFirst() {
      delayed.removeFirst().run();
    }
  }
}
