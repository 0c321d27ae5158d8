package heartwood.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;

/** Chooses the kind of sockets for this machine: epoll if it has that, otherwise NIO. Immutable. */
public record Sockets(
    IoHandlerFactory handlers,
    ChannelFactory<? extends Channel> channels,
    ChannelFactory<? extends ServerChannel> serverChannels) {
  /**
   * How many keep-alive probes may go unanswered. As in Redis, they are sent at a third of the
   * keep-alive interval.
   */
  private static final int KEEPALIVE_PROBES = 3;

  /** The greatest value that Linux accepts. */
  private static final int MAX_KEEPALIVE_SECONDS = 32_767;

  public static Sockets ofThisMachine() {
    return ofThisMachine(Duration.ZERO);
  }

  /**
   * @param pollTime how long a busy loop looks for events before it sleeps; only with epoll
   */
  public static Sockets ofThisMachine(Duration pollTime) {
    return Epoll.isAvailable()
        ? new Sockets(
            EpollWatch.newFactory(pollTime), EpollSocketChannel::new, EpollServerSocketChannel::new)
        : new Sockets(
            NioIoHandler.newFactory(), NioSocketChannel::new, NioServerSocketChannel::new);
  }

  /**
   * Sends TCP keep-alive probes when a connection has been silent for this number of seconds; 0:
   * never.
   */
  void keepAlive(Channel channel, int seconds) {
    channel.config().setOption(ChannelOption.SO_KEEPALIVE, seconds > 0);
    if (seconds > 0
        && channel instanceof EpollSocketChannel) { // With NIO, the system's own times apply.
      int idleSeconds = Math.min(seconds, MAX_KEEPALIVE_SECONDS);
      channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, idleSeconds);
      channel
          .config()
          .setOption(EpollChannelOption.TCP_KEEPINTVL, Math.max(1, idleSeconds / KEEPALIVE_PROBES));
      channel.config().setOption(EpollChannelOption.TCP_KEEPCNT, KEEPALIVE_PROBES);
    }
  }

  /** Makes a connection fail if sent bytes stay unacknowledged for this long. */
  void giveUpAfter(Channel channel, int silenceMillis) {
    if (channel instanceof EpollSocketChannel) {
      channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, silenceMillis);
    }
  }

  public EventLoopGroup group(String name, int threadCount) {
    return new MultiThreadIoEventLoopGroup(
        threadCount, new DefaultThreadFactory(name, true), handlers);
  }
}
