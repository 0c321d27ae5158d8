package heartwood.server;

import heartwood.server.config.BindAddress;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.socket.UnixSocketFile;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Checks that a node's ports are free, before the node writes anything. Stateless. */
final class PortCheck {
  /**
   * How long to retry. A process that has just exited, or a child that it was starting, may still
   * hold the port.
   */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private PortCheck() {}

  static void requireFree(ServerConfig config) {
    for (BindAddress address : BindAddress.parse(config.get(Directives.BIND))) {
      if (!address.isOptional()) {
        requireFree("port", address.host(), config.get(Directives.PORT));
        requireFree("proxy-port", address.host(), config.get(Directives.PROXY_PORT));
        requireFree("sentinel-port", address.host(), config.get(Directives.SENTINEL_PORT));
        requireFree(
            "sentinel-replica-port", address.host(), config.get(Directives.SENTINEL_REPLICA_PORT));
      }
    }
    if (config.isGiven(Directives.ADMIN_PORT)) {
      for (BindAddress address : BindAddress.parse(config.get(Directives.ADMIN_BIND))) {
        if (!address.isOptional()) {
          requireFree("admin-port", address.host(), config.get(Directives.ADMIN_PORT));
        }
      }
    }
    requireFreeUnixSocket(config);
    int given = config.get(Directives.CLUSTER_PORT);
    for (MemberAddress member : config.get(Directives.CLUSTER_MEMBERS)) {
      if (member.id() == config.get(Directives.NODE_ID)) {
        requireFree(
            given == 0 ? "cluster-members: peer port" : "cluster-port",
            member.host(),
            given == 0 ? member.peerPort() : given);
      }
    }
  }

  private static void requireFreeUnixSocket(ServerConfig config) {
    String path = config.get(Directives.UNIXSOCKET);
    try {
      if (!path.isEmpty()) {
        new UnixSocketFile(path).requireFree(Path.of(config.get(Directives.DIR)));
      }
    } catch (IOException | InvalidPathException e) {
      throw new StartException("unixsocket " + path + " cannot be bound: " + FileFault.told(e), e);
    }
  }

  static void requireFree(String directive, String host, int port) {
    if (port == 0) {
      return;
    }
    long begin = System.nanoTime();
    IOException failure = tryToBind(host, port);
    while (failure instanceof BindException && System.nanoTime() - begin < PATIENCE_NANOS) {
      LockSupport.parkNanos(PAUSE_NANOS);
      failure = tryToBind(host, port);
    }
    if (failure != null) {
      throw new StartException(
          directive + " " + port + " on " + host + " cannot be bound: " + FileFault.told(failure),
          failure);
    }
  }

  private static @Nullable IOException tryToBind(String host, int port) {
    try {
      InetAddress address = InetAddress.getByName(host);
      boolean isIpv6 = address instanceof Inet6Address;
      try (ServerSocketChannel socket =
          ServerSocketChannel.open(
              isIpv6 ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET)) {
        socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
        socket.bind(new InetSocketAddress(address, port));
      }
      return null;
    } catch (UnsupportedOperationException e) {
      return new IOException("this machine has no IPv6", e);
    } catch (IOException e) {
      return e;
    }
  }
}
