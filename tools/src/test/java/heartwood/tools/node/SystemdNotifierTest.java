package heartwood.tools.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class SystemdNotifierTest {
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
  private final String socket;

  SystemdNotifierTest(@TempDir Path directory) {
    socket = directory.resolve("notify").toString();
    new Bootstrap()
        .group(loop)
        .channel(EpollDomainDatagramChannel.class)
        .handler(
            new SimpleChannelInboundHandler<DomainDatagramPacket>() {
              @Override
              protected void channelRead0(
                  ChannelHandlerContext context, DomainDatagramPacket packet) {
                received.add(packet.content().toString(UTF_8));
              }
            })
        .bind(new DomainSocketAddress(socket))
        .syncUninterruptibly();
  }

  @AfterEach
  void stop() {
    loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).syncUninterruptibly();
  }

  @Test
  void systemdLearnsThatTheNodeIsReadyAndThenThatItStops() throws InterruptedException {
    SystemdNotifier systemd = SystemdNotifier.of("systemd", socket);

    systemd.ready();
    systemd.stopping();

    assertThat(received.poll(2, TimeUnit.MINUTES)).startsWith("READY=1\n");
    assertThat(received.poll(2, TimeUnit.MINUTES)).startsWith("STOPPING=1\n");
  }

  @Test
  void nothingIsSentUnlessTheDirectiveAsksAndTheSocketExists() throws InterruptedException {
    SystemdNotifier.of("no", socket).ready();
    SystemdNotifier.of("systemd", null).ready();
    SystemdNotifier.of("systemd", socket + "-missing").ready();

    SystemdNotifier.of("auto", socket).stopping();

    assertThat(received.poll(2, TimeUnit.MINUTES)).startsWith("STOPPING=1\n");
  }
}
