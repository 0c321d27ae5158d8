package heartwood.tools.bench;

import heartwood.resp.ProtocolException;
import heartwood.resp.Reply;
import heartwood.resp.netty.ReplyDecoder;
import heartwood.resp.netty.RequestEncoder;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ClientTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;

/** One connection that sends requests in Redis' protocol. Confined to its event loop. */
final class LoadClient extends SimpleChannelInboundHandler<ByteBuf> {
  private final Load load;
  private final RandomRequestParts draw;
  private final LoopMeasurements tally;
  private final RequestPacer pace;
  private final ClientOptions server;
  private final int pipeline;
  private final int awaitedReplicas;
  private final ReplyDecoder decoder = new ReplyDecoder();

  /** Not pooled, so it needs no release however the connection ends. */
  private final ByteBuf arrived = Unpooled.buffer();

  /** The error, or the empty string, of each reply that does not count before that of WAITAOF. */
  private final List<String> unconfirmed = new ArrayList<>();

  private int batchRequests;
  private boolean isLoggingIn;

  /**
   * @param pipeline how many turns of the load are sent together
   * @param awaitedReplicas if positive, each batch ends with a WAITAOF for that many replicas
   */
  LoadClient(
      Load load,
      RandomRequestParts draw,
      LoopMeasurements tally,
      RequestPacer pace,
      ClientOptions server,
      int pipeline,
      int awaitedReplicas) {
    this.load = load;
    this.draw = draw;
    this.tally = tally;
    this.pace = pace;
    this.server = server;
    this.pipeline = pipeline;
    this.awaitedReplicas = awaitedReplicas;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (server.password().isEmpty()) {
      pace.next(context, () -> send(context));
      return;
    }
    isLoggingIn = true;
    ByteBuf login = context.alloc().buffer();
    if (server.user().isEmpty()) {
      RequestEncoder.encode(login, "AUTH", server.password());
    } else {
      RequestEncoder.encode(login, "AUTH", server.user(), server.password());
    }
    context.writeAndFlush(login, context.voidPromise());
  }

  private int send(ChannelHandlerContext context) {
    ByteBuf requests = context.alloc().buffer();
    int count = 0;
    for (int i = 0; i < pipeline; i++) {
      count += load.requests().write(requests, draw);
    }
    if (awaitedReplicas > 0) {
      RequestEncoder.encode(requests, "WAITAOF", "1", Integer.toString(awaitedReplicas), "0");
    }
    batchRequests = count;
    context.writeAndFlush(requests, context.voidPromise());
    return count;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes)
      throws ProtocolException {
    arrived.discardSomeReadBytes();
    arrived.writeBytes(bytes);
    for (Reply reply = decoder.decode(arrived); reply != null; reply = decoder.decode(arrived)) {
      String error = reply instanceof Reply.SimpleError refusal ? refusal.message() : "";
      if (!isLoggingIn) {
        answered(context, error);
        continue;
      }
      isLoggingIn = false;
      if (!error.isEmpty()) {
        tally.refused(error);
      }
      pace.next(context, () -> send(context));
    }
  }

  private void answered(ChannelHandlerContext context, String error) {
    if (awaitedReplicas == 0) {
      pace.answered(context, () -> send(context), error);
    } else if (unconfirmed.size() < batchRequests) {
      unconfirmed.add(error);
    } else {
      for (String own : unconfirmed) {
        pace.answered(context, () -> send(context), own.isEmpty() ? error : own);
      }
      unconfirmed.clear();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    tally.closed();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    tally.refused(
        cause.getCause() instanceof SSLException handshake
            ? ClientTls.explain(handshake)
            : String.valueOf(cause.getMessage()));
    context.close();
  }
}
