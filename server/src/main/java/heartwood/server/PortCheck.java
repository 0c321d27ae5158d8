package heartwood.server;

import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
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
    for (String address : config.get(Directives.BIND)) {
      if (!address.startsWith(
          "-")) { // A minus before an address means that the machine may lack it.
        requireFree("port", address, config.get(Directives.PORT));
        requireFree("proxy-port", address, config.get(Directives.PROXY_PORT));
        requireFree("sentinel-port", address, config.get(Directives.SENTINEL_PORT));
      }
    }
    if (config.isGiven(Directives.ADMIN_PORT)) {
      for (String address : config.get(Directives.ADMIN_BIND)) {
        if (!address.startsWith("-")) {
          requireFree("admin-port", address, config.get(Directives.ADMIN_PORT));
        }
      }
    }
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
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
      return null;
    } catch (IOException e) {
      return e;
    }
  }
}
