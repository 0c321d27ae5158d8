package heartwood.server.start;

import heartwood.server.config.BindAddress;
import heartwood.server.config.Directive;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.net.socket.UnixSocketFile;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks that a node's ports are free, before the node writes anything. Stateless. */
final class PortCheck {
  /**
   * How long to retry. A process that has just exited, or a child that it was starting, may still
   * hold the port.
   */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final String ALL_ADDRESSES = "0.0.0.0";

  private record Listener(String directive, String host, int port, boolean isOptional) {}

  private PortCheck() {}

  /**
   * The ports that cannot be bound, each as a sentence.
   *
   * @param isChecked whether to check the ports on a host
   */
  static List<String> problems(ServerConfig config, Predicate<String> isChecked) {
    List<String> problems = new ArrayList<>();
    Set<String> reported = new HashSet<>();
    List<Listener> earlier = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + PATIENCE_NANOS;
    for (Listener listener : listeners(config)) {
      if (listener.port() != 0 && isChecked.test(listener.host())) {
        String problem = problemOf(listener, earlier, deadlineNanos);
        if (problem != null && reported.add(listener.directive())) {
          problems.add(
              String.format(
                  "%s %d on %s cannot be bound: %s",
                  listener.directive(), listener.port(), listener.host(), problem));
        }
        earlier.add(listener);
      }
    }
    String path = config.get(Directives.UNIXSOCKET);
    try {
      if (!path.isEmpty()) {
        new UnixSocketFile(path).requireFree(Path.of(config.get(Directives.DIR)));
      }
    } catch (IOException | InvalidPathException e) {
      problems.add("unixsocket " + path + " cannot be bound: " + FileFault.describe(e));
    }
    return problems;
  }

  private static List<Listener> listeners(ServerConfig config) {
    List<Listener> listeners = new ArrayList<>();
    for (Directive<Integer> port :
        List.of(
            Directives.PORT,
            Directives.PROXY_PORT,
            Directives.SENTINEL_PORT,
            Directives.SENTINEL_REPLICA_PORT)) {
      listeners.addAll(listeners(config, port, Directives.BIND));
    }
    if (TlsDirectives.extraPort(config) != 0) {
      listeners.addAll(listeners(config, TlsDirectives.PORT, Directives.BIND));
    }
    // The dashboard must not keep the database from starting.
    if (config.isGiven(Directives.ADMIN_PORT) && !config.get(Directives.DASHBOARD)) {
      listeners.addAll(listeners(config, Directives.ADMIN_PORT, Directives.ADMIN_BIND));
    }
    MemberAddress own = ListenAddress.own(config);
    int mapped = config.get(Directives.CLUSTER_PORT);
    if (own != null && mapped != 0) {
      listeners.add(new Listener("cluster-port", own.host(), mapped, false));
    } else if (own != null) {
      String list = ListenAddress.hasPeers(config) ? "cluster-peers" : "cluster-members";
      listeners.add(new Listener(list + ": peer port", own.host(), own.peerPort(), false));
    }
    return listeners;
  }

  private static List<Listener> listeners(
      ServerConfig config, Directive<Integer> port, Directive<List<String>> bind) {
    return BindAddress.supported(config.get(bind)).stream()
        .map(
            address ->
                new Listener(port.name(), address.host(), config.get(port), address.isOptional()))
        .toList();
  }

  private static @Nullable String problemOf(
      Listener listener, List<Listener> earlier, long deadlineNanos) {
    for (Listener other : earlier) {
      if (other.port() == listener.port()
          && !other.directive().equals(listener.directive())
          && mayOverlap(other.host(), listener.host())) {
        return other.directive() + " is the same port. Give each its own.";
      }
    }
    if (listener.isOptional()) {
      return null;
    }
    IOException failure = tryToBind(listener.host(), listener.port());
    while (failure instanceof BindException && System.nanoTime() - deadlineNanos < 0) {
      LockSupport.parkNanos(PAUSE_NANOS);
      failure = tryToBind(listener.host(), listener.port());
    }
    return failure == null
        ? null
        : FileFault.describe(failure) + ". Choose a free port, and an address of this machine.";
  }

  private static boolean mayOverlap(String host, String other) {
    return host.equals(other) || host.equals(ALL_ADDRESSES) || other.equals(ALL_ADDRESSES);
  }

  /**
   * Binds a port, and returns the failure or null. It does not listen: a child that this JVM is
   * starting would hold the port for a moment.
   */
  private static @Nullable IOException tryToBind(String host, int port) {
    try {
      InetAddress address = InetAddress.getByName(host);
      boolean isIpv6 = address instanceof Inet6Address;
      try (SocketChannel socket =
          SocketChannel.open(isIpv6 ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET)) {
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
