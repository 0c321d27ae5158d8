package heartwood.tools.bench;

import heartwood.storage.history.Varint;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;

/**
 * One connection that sends puts and gets to etcd over gRPC. Each request is a Protocol Buffers
 * message on its own HTTP/2 stream. Confined to its event loop.
 */
final class EtcdClient extends ChannelInboundHandlerAdapter {
  private static final int KEY = 0x0a;
  private static final int VALUE = 0x12;

  private final boolean isPut;
  private final RandomRequestParts draw;
  private final LoopMeasurements tally;
  private final RequestPacer pace;
  private final int pipeline;

  EtcdClient(
      boolean isPut,
      RandomRequestParts draw,
      LoopMeasurements tally,
      RequestPacer pace,
      int pipeline) {
    this.isPut = isPut;
    this.draw = draw;
    this.tally = tally;
    this.pace = pace;
    this.pipeline = pipeline;
  }

  /** Returns the initializer that sets up HTTP/2 on a connection. */
  ChannelInitializer<Channel> withProtocol() {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        channel
            .pipeline()
            .addLast(
                Http2FrameCodecBuilder.forClient().build(),
                new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()),
                EtcdClient.this);
      }
    };
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    pace.next(context, () -> send(context));
  }

  private int send(ChannelHandlerContext context) {
    Http2StreamChannelBootstrap streams =
        new Http2StreamChannelBootstrap(context.channel())
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel stream) {
                    stream.pipeline().addLast(new Answer(context));
                  }
                });
    for (int i = 0; i < pipeline; i++) {
      streams
          .open()
          .addListener(
              opened -> {
                if (opened.isSuccess()) {
                  write((Http2StreamChannel) opened.getNow());
                } else {
                  answered(context, "no stream: " + opened.cause().getMessage());
                }
              });
    }
    return pipeline;
  }

  private void write(Http2StreamChannel stream) {
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .authority("etcd")
            .path(isPut ? "/etcdserverpb.KV/Put" : "/etcdserverpb.KV/Range")
            .set("content-type", "application/grpc")
            .set("te", "trailers");
    stream.write(new DefaultHttp2HeadersFrame(headers));
    ByteBuf message = stream.alloc().buffer();
    message.writeByte(0).writeInt(0); // Not compressed; the length is filled in later.
    field(message, KEY, Loads.key(draw));
    if (isPut) {
      field(message, VALUE, draw.value());
    }
    message.setInt(1, message.readableBytes() - 5);
    stream.writeAndFlush(new DefaultHttp2DataFrame(message, true));
  }

  private static void field(ByteBuf message, int tag, byte[] bytes) {
    byte[] length = new byte[Varint.MAX_BYTES];
    message.writeByte(tag).writeBytes(length, 0, Varint.put(length, 0, bytes.length));
    message.writeBytes(bytes);
  }

  private void answered(ChannelHandlerContext context, String error) {
    pace.answered(context, () -> send(context), error);
  }

  /** Waits for the end of a response, which carries its status. */
  private final class Answer extends SimpleChannelInboundHandler<Http2StreamFrame> {
    private final ChannelHandlerContext connection;

    Answer(ChannelHandlerContext connection) {
      this.connection = connection;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Http2StreamFrame frame) {
      if (frame instanceof Http2HeadersFrame headers && headers.isEndStream()) {
        CharSequence status = headers.headers().get("grpc-status");
        boolean isGood = status != null && "0".contentEquals(status);
        answered(connection, isGood ? "" : "grpc-status " + status);
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    tally.closed();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    tally.refused(String.valueOf(cause.getMessage()));
    context.close();
  }
}
