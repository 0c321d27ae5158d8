package heartwood.server.net.socket;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order in which a loop reads real sockets. It takes five bytes of a socket in each turn. */
class EpollWatchTest {
  private final Sockets sockets = Sockets.ofThisMachine();
  private final EventLoopGroup loop = sockets.group("watch", 1);
  private final BlockingQueue<String> reads = new LinkedBlockingQueue<>();
  private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
  private int port;

  /** Stops the loop at the word "stop". */
  private final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      String word = bytes.toString(US_ASCII);
      reads.add(word);
      if (word.equals("stop")) {
        resumed.join();
      }
    }
  }

  @BeforeEach
  void listen() throws InterruptedException {
    assumeTrue(Epoll.isAvailable());
    ServerBootstrap server =
        new ServerBootstrap()
            .group(loop)
            .childAttr(Sockets.OF_CLIENTS, true)
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new FixedRecvByteBufAllocator(5).maxMessagesPerRead(1))
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel accepted) {
                    accepted.pipeline().addLast(new Reader());
                  }
                });
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    port =
        ((InetSocketAddress) sockets.bind(server, any).sync().channel().localAddress()).getPort();
  }

  @AfterEach
  void close() {
    resumed.complete(true);
    loop.shutdownGracefully(0, 10, SECONDS).syncUninterruptibly();
  }

  @Test
  void aSocketThatWasReadJustBeforeAPauseDoesNotOvertakeOlderInput() throws Exception {
    try (Socket idle = connect();
        Socket active = connect()) {
      send(idle, "hi");
      assertThat(nextRead()).isEqualTo("hi");
      send(active, "stop");
      assertThat(nextRead()).isEqualTo("stop");

      send(idle, "old");
      send(active, "new");
      resumed.complete(true);

      assertThat(nextRead()).isEqualTo("old");
      assertThat(nextRead()).isEqualTo("new");
    }
  }

  @Test
  void inputBeyondTheLimitOfOneTurnIsReadWithoutFurtherInput() throws Exception {
    try (Socket client = connect()) {
      send(client, "firstagainend");

      assertThat(nextRead()).isEqualTo("first");
      assertThat(nextRead()).isEqualTo("again");
      assertThat(nextRead()).isEqualTo("end");
    }
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    return socket;
  }

  private static void send(Socket socket, String word) throws IOException {
    socket.getOutputStream().write(word.getBytes(US_ASCII));
  }

  private String nextRead() throws InterruptedException {
    return String.valueOf(reads.poll(60, SECONDS));
  }
}
