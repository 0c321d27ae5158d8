package heartwood.tests.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three processes of etcd, and the gRPC calls Put and Watch, for {@link FeedLatencyBenchmark}. Keys
 * and values have at most 120 bytes. Confined to one thread.
 */
final class EtcdCluster implements AutoCloseable {
  private static final int SIZE = 3;

  private final Path directory;
  private final List<Integer> ports = FreePorts.find(2 * SIZE);
  private final List<Process> processes = new ArrayList<>();
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Map<Integer, Channel> writers = new HashMap<>();

  EtcdCluster(Path directory) {
    this.directory = directory;
  }

  /** Starts the members, and returns the leader's number, from 0. */
  int start() throws IOException {
    String members =
        IntStream.range(0, SIZE)
            .mapToObj(i -> "e" + i + "=" + url(SIZE + i))
            .collect(Collectors.joining(","));
    for (int i = 0; i < SIZE; i++) {
      String flags =
          "etcd --name=e%1$d --data-dir=e%1$d --listen-client-urls=%2$s --advertise-client-urls=%2$s"
              + " --listen-peer-urls=%3$s --initial-advertise-peer-urls=%3$s --initial-cluster=%4$s";
      processes.add(
          new ProcessBuilder(flags.formatted(i, url(i), url(SIZE + i), members).split(" ", -1))
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log(i).toFile())
              .start());
    }
    Await.until(
        "etcd serves",
        Duration.ofMinutes(1),
        () -> IntStream.range(0, SIZE).allMatch(i -> hasLogged(i, "serving insecure client")));
    return IntStream.range(0, SIZE)
        .filter(i -> hasLogged(i, "became leader"))
        .findFirst()
        .orElseThrow();
  }

  private String url(int port) {
    return "http://127.0.0.1:" + ports.get(port);
  }

  private Path log(int member) {
    return directory.resolve("e" + member + ".log");
  }

  private boolean hasLogged(int member, String text) {
    try {
      return Files.readString(log(member)).contains(text);
    } catch (IOException e) {
      return false;
    }
  }

  void put(int member, String key, String value) throws IOException, InterruptedException {
    Channel writer = writers.computeIfAbsent(member, this::connect);
    take(call(writer, "KV/Put", field(1, key) + field(2, value), true));
  }

  /** Returns the queue that gets the arrival time of each change of a key. */
  BlockingQueue<Long> watch(int member, String key) throws IOException, InterruptedException {
    BlockingQueue<Long> arrivals =
        call(connect(member), "Watch/Watch", field(1, field(1, key)), false);
    take(arrivals); // The first message confirms the watch.
    return arrivals;
  }

  static long take(BlockingQueue<Long> arrivals) throws IOException, InterruptedException {
    Long nanos = arrivals.poll(1, TimeUnit.MINUTES);
    if (nanos == null) {
      throw new IOException("no message within a minute");
    }
    return nanos;
  }

  /** A short field of Protocol Buffers. */
  private static String field(int number, String bytes) {
    return "" + (char) (number << 3 | 2) + (char) bytes.length() + bytes;
  }

  private Channel connect(int member) {
    return new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                channel.pipeline().addLast(Http2FrameCodecBuilder.forClient().build());
                channel
                    .pipeline()
                    .addLast(new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
              }
            })
        .connect("127.0.0.1", ports.get(member))
        .syncUninterruptibly()
        .channel();
  }

  /** Sends one message. Each short message of the reply arrives in a data frame of its own. */
  private BlockingQueue<Long> call(Channel channel, String method, String message, boolean ends) {
    BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();
    SimpleChannelInboundHandler<Http2DataFrame> reader =
        new SimpleChannelInboundHandler<>() {
          @Override
          protected void channelRead0(ChannelHandlerContext context, Http2DataFrame frame) {
            arrivals.add(System.nanoTime());
          }
        };
    // All in one task, so that the request costs one hand-over to the event loop.
    loop.execute(
        () -> {
          Channel stream = new Http2StreamChannelBootstrap(channel).handler(reader).open().getNow();
          DefaultHttp2Headers headers = new DefaultHttp2Headers();
          headers.method("POST").scheme("http").authority("etcd").path("/etcdserverpb." + method);
          headers.set("content-type", "application/grpc").set("te", "trailers");
          ByteBuf data = stream.alloc().buffer().writeByte(0).writeInt(message.length());
          data.writeCharSequence(message, UTF_8);
          var unused = stream.write(new DefaultHttp2HeadersFrame(headers));
          unused = stream.writeAndFlush(new DefaultHttp2DataFrame(data, ends));
        });
    return arrivals;
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
