package heartwood.server.admin.http;

import heartwood.engine.command.acl.Logins;
import heartwood.server.admin.fault.Faults;
import heartwood.server.config.BindAddress;
import heartwood.server.config.Deployment;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.net.ProxyCaller;
import heartwood.server.net.peer.HostResolver;
import heartwood.server.net.socket.OpenFiles;
import heartwood.server.net.socket.Sockets;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.net.tls.TlsPort;
import heartwood.server.report.ClusterView;
import heartwood.server.report.NodeReporter;
import heartwood.server.report.NodeStatistics;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on the admin port. Opened and closed once, by one thread.
 *
 * <p>A node can serve clients without an admin port, so a failure to bind the port is not fatal.
 */
public final class AdminServer implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(AdminServer.class);

  private static final int MAX_CONNECTIONS = 128;
  private static final int MAX_BODY_BYTES = 8 * 1024;
  private static final int SAMPLE_MILLIS = 1000;

  /** A subscriber starts to miss frames when its unsent data exceeds the high water mark. */
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(64 * 1024, 256 * 1024);

  private final String node;
  private final ServerConfig config;
  private final Sockets sockets;
  private final NodeTls tls;
  private final NodeReporter reporter;
  private final AccessRules rules;
  private final UserAccess users;
  private final Supplier<String> metrics;
  private final Faults faults;
  private final ProxyCaller proxy;

  /** Runs what may block: faults, which wait for a process, and look-ups of host names. */
  private final ExecutorService blockingThreads =
      Executors.newCachedThreadPool(new DefaultThreadFactory("admin-tasks", true));

  private @Nullable EventLoopGroup loops;
  private volatile int port;

  public AdminServer(
      String node,
      LiveConfig config,
      Sockets sockets,
      NodeTls tls,
      NodeReporter reporter,
      ClusterView view,
      NodeStatistics statistics,
      Faults faults,
      ProxyCaller proxy,
      Logins logins) {
    this.node = node;
    this.config = config.current();
    this.sockets = sockets;
    this.tls = tls;
    this.reporter = reporter;
    this.rules = new AccessRules(config::current, reporter::members);
    this.users =
        new UserAccess(
            logins,
            () ->
                tls.isRequired(TlsPort.CLIENTS)
                    && config.current().get(TlsDirectives.AUTH_CLIENTS).equals("yes"));
    this.faults = faults;
    this.proxy = proxy;
    // Linking that class loads Prometheus' library, which a start does not need.
    this.metrics = () -> new Metrics(reporter, view, statistics).text();
  }

  /** Listens on the configured addresses. Without an admin port, it only says how to get one. */
  public void open() {
    int wanted = config.get(Directives.ADMIN_PORT);
    EventLoopGroup group = sockets.group(node + "-admin", 1);
    loops = group;
    if (wanted == 0) {
      logger.info(
          "no dashboard or metrics node={} remedy=\"{}\"",
          node,
          Deployment.CURRENT.dashboardAdvice());
      beginSampling(group); // INFO shows the warnings.
      return;
    }
    if (config.get(Directives.DASHBOARD)) {
      logger.info("dashboard admits only users with a password and the right +info node={}", node);
    } else if (Deployment.CURRENT == Deployment.IMAGE && !config.isGiven(Directives.ADMIN_BIND)) {
      logger.info(
          "admin port is reachable only inside the container node={} remedy=\"{}\"",
          node,
          "Set HEARTWOOD_DASHBOARD=yes and a password.");
    }
    ServerBootstrap bootstrap = bootstrap(group, new EventStream(group.next(), reporter));
    for (BindAddress address : sockets.toBind(config.get(Directives.ADMIN_BIND))) {
      String host = address.host();
      var bound = sockets.bind(bootstrap, address.resolve(wanted)).awaitUninterruptibly();
      if (bound.isSuccess()) {
        port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
        String scheme = tls.isRequired(TlsPort.ADMIN) ? "https://" : "http://";
        logger.info(
            "admin port open node={} url={}", node, scheme + shown(host) + ":" + port + "/");
      } else if (!address.isOptional()) {
        logger.warn(
            "cannot bind the admin port node={} host={} port={} error=\"{}\"",
            node,
            host,
            wanted,
            bound.cause().getMessage());
      }
    }
    beginSampling(group);
  }

  private void beginSampling(EventLoopGroup group) {
    group.scheduleAtFixedRate(this::sample, SAMPLE_MILLIS, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static String shown(String host) {
    return host.indexOf(':') < 0 ? host : "[" + host + "]";
  }

  /** Takes a sample. Catches failures so that later samples still run. */
  private void sample() {
    try {
      reporter.sample();
    } catch (RuntimeException e) {
      logger.warn("cannot sample the status for the dashboard node={}", node, e);
    }
  }

  private ServerBootstrap bootstrap(EventLoopGroup group, EventStream events) {
    EventRelay relay = new EventRelay(sockets, tls, new HostResolver(blockingThreads));
    ChannelGroup connections = new DefaultChannelGroup(group.next());
    Semaphore largeBodies = new Semaphore(1);
    return new ServerBootstrap()
        .group(group)
        .handler(OpenFiles.ADMIN_PORT)
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel accepted) {
                if (connections.size() >= MAX_CONNECTIONS) {
                  accepted.close();
                  return;
                }
                connections.add(accepted);
                tls.accept(accepted, TlsPort.ADMIN);
                AdminHandler handler =
                    new AdminHandler(
                        rules,
                        users,
                        reporter,
                        events,
                        relay,
                        metrics,
                        (wanted, reservation) ->
                            proxy.call(
                                group,
                                wanted.commands(),
                                wanted.clientName(),
                                wanted.loginCount(),
                                wanted.timeoutSeconds(),
                                reservation),
                        proxy.newHeapReservation(),
                        new FaultRequests(faults, blockingThreads));
                accepted
                    .pipeline()
                    .addLast(new HttpServerCodec())
                    .addLast(new EditBodies(handler, largeBodies))
                    .addLast(new HttpObjectAggregator(MAX_BODY_BYTES))
                    .addLast(new RequestDeadline())
                    .addLast(handler);
              }
            });
  }

  /** The pages that a bug report needs. They work without the port too. */
  public Map<String, Function<Boolean, String>> reportParts() {
    return Map.of(
        "status",
        showsClients -> JsonText.of(reporter.report(), showsClients),
        "days",
        showsClients -> JsonText.of(reporter.days(), showsClients),
        "metrics",
        showsClients -> metrics.get());
  }

  /** The port that the server listens on, or 0 if it is not listening. */
  public int port() {
    return port;
  }

  /** Closes every connection. */
  @Override
  public void close() {
    blockingThreads.shutdown();
    if (loops != null) {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }
}
