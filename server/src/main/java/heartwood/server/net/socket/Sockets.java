package heartwood.server.net.socket;

import heartwood.server.config.BindAddress;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.management.ManagementFactory;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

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

  /** Marks the sockets and ports of clients, which must not delay peers and timers for long. */
  public static final AttributeKey<Boolean> OF_CLIENTS = AttributeKey.valueOf("ofClients");

  /** The greatest value that Linux accepts. */
  private static final int MAX_KEEPALIVE_SECONDS = 32_767;

  /** IPV6_V6ONLY at the level IPPROTO_IPV6, with Linux' numbers. */
  private static final ChannelOption<Integer> IPV6_ONLY =
      new IntegerUnixChannelOption("IPV6_V6ONLY", 41, 26);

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
   * The addresses to bind for the words of a bind directive. NIO cannot restrict a socket to IPv6.
   * Its socket for the IPv6 wildcard also takes IPv4, so IPv4 addresses are left out beside it.
   */
  public List<BindAddress> toBind(List<String> words) {
    List<BindAddress> all = BindAddress.supported(words);
    if (Epoll.isAvailable()
        || all.stream().noneMatch(Sockets::isIpv6Wildcard)
        || !BindAddress.hasIpv6()) {
      return all;
    }
    return all.stream()
        .filter(each -> !(each.resolve(0).getAddress() instanceof Inet4Address))
        .map(each -> isIpv6Wildcard(each) ? new BindAddress(each.host(), false) : each)
        .toList();
  }

  private static boolean isIpv6Wildcard(BindAddress address) {
    return address.resolve(0).getAddress() instanceof Inet6Address ip && ip.isAnyLocalAddress();
  }

  /**
   * Listens with a socket of the address's own family, as Redis does. The default socket takes both
   * families, so {@code 0.0.0.0} would also open the port for IPv6.
   *
   * @param server has no channel factory; it is not changed
   */
  public ChannelFuture bind(ServerBootstrap server, InetSocketAddress address) {
    boolean isIpv6 = address.getAddress() instanceof Inet6Address;
    SocketProtocolFamily family = isIpv6 ? SocketProtocolFamily.INET6 : SocketProtocolFamily.INET;
    ChannelFactory<ServerChannel> factory =
        Epoll.isAvailable()
            ? () -> new EpollServerSocketChannel(family)
            : () -> new NioServerSocketChannel(SelectorProvider.provider(), family);
    ServerBootstrap bound = server.clone().channelFactory(factory);
    if (isIpv6 && Epoll.isAvailable()) {
      bound.option(IPV6_ONLY, 1);
    }
    return bound.bind(address);
  }

  /**
   * Listens on a Unix socket. Closing the channel deletes the file.
   *
   * @param server has no channel factory; it is not changed
   */
  public ChannelFuture bind(ServerBootstrap server, Path path) {
    return Epoll.isAvailable()
        ? server
            .clone()
            .channel(EpollServerDomainSocketChannel.class)
            .bind(new DomainSocketAddress(path.toString()))
        : server
            .clone()
            .channel(NioServerDomainSocketChannel.class)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, null) // Netty would warn: NIO lacks it.
            .bind(UnixDomainSocketAddress.of(path));
  }

  /**
   * Sends TCP keep-alive probes when a connection has been silent for this number of seconds; 0:
   * never.
   */
  public void keepAlive(Channel channel, int seconds) {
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
  public void giveUpAfter(Channel channel, int silenceMillis) {
    if (channel instanceof EpollSocketChannel) {
      channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, silenceMillis);
    }
  }

  public EventLoopGroup group(String name, int threadCount) {
    return new MultiThreadIoEventLoopGroup(
        threadCount, new DefaultThreadFactory(name, true), handlers) {
      @Override
      protected IoEventLoop newChild(Executor executor, IoHandlerFactory factory, Object... args) {
        return new ClosingLoop(this, executor, factory);
      }
    };
  }

  /** Lets the only loop of a {@link #group} run a task after each turn. Call it on that loop. */
  public static void afterEachTurn(EventLoopGroup group, Runnable task) {
    ((ClosingLoop) group.next()).beforeWaiting = task;
  }

  /** The CPU time of a {@link #group}'s only loop, without its polling. Call it on that loop. */
  public static long workNanos(EventLoopGroup group) {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime()
        - ((ClosingLoop) group.next()).pollingNanos();
  }

  /**
   * An event loop that always closes its sockets when it stops. Netty closes them only if the
   * shutdown began before the loop's last tasks ran. Otherwise a port would stay bound.
   */
  private static final class ClosingLoop extends SingleThreadIoEventLoop {
    private Runnable beforeWaiting = () -> {};

    ClosingLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory factory) {
      super(group, executor, factory);
    }

    long pollingNanos() {
      return ioHandler() instanceof EpollWatch watch ? watch.pollingNanos() : 0;
    }

    @Override
    protected int runIo() {
      beforeWaiting.run();
      return super.runIo();
    }

    @Override
    protected boolean confirmShutdown() {
      if (!isShuttingDown()) {
        return false;
      }
      ioHandler().prepareToDestroy();
      return super.confirmShutdown();
    }
  }

  /**
   * Threads for work that would block an event loop. They end when idle, and start again when
   * needed.
   */
  public static ThreadPoolExecutor idleThreads(
      String name, int count, int idleSeconds, int maxWaitingTasks) {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            count,
            count,
            idleSeconds,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(maxWaitingTasks),
            new DefaultThreadFactory(name, true));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }
}
