package heartwood.server.net;

import heartwood.server.net.connection.InputBursts;
import heartwood.server.net.connection.LoopContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;

/**
 * Notes which connections of a port have awaited acceptance during a standstill. The operating
 * system completes them and takes their commands while the process is stopped. Confined to the
 * port's event loop.
 */
final class AcceptedAge extends ChannelInboundHandlerAdapter {
  private static final AttributeKey<Long> STANDSTILLS = AttributeKey.valueOf("standstills");

  private final InputBursts bursts;
  private final int maxAcceptsPerTurn;
  private int acceptCount;

  AcceptedAge(LoopContext context, int maxAcceptsPerTurn) {
    this.bursts = new InputBursts(context);
    this.maxAcceptsPerTurn = maxAcceptsPerTurn;
  }

  /** How many standstills certainly came before a client connected. Any thread. */
  static long standstillsBefore(Channel accepted) {
    return accepted.attr(STANDSTILLS).get();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    bursts.onRead(false);
    acceptCount++;
    ((Channel) accepted).attr(STANDSTILLS).set(bursts.standstills());
    context.fireChannelRead(accepted);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    bursts.onReadComplete(acceptCount >= maxAcceptsPerTurn);
    acceptCount = 0;
    context.fireChannelReadComplete();
  }
}
