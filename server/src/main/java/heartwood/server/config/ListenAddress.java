package heartwood.server.config;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The addresses on which a node listens. If {@code bind}, {@code port}, {@code proxy-port} or
 * {@code admin-port} is not set, its value comes from the node's own address in {@code
 * cluster-members}. So these directives are needed only if the network maps the announced address
 * to another one. Stateless.
 */
public final class ListenAddress {
  private ListenAddress() {}

  /** The value of a directive that is not set. */
  static Object valueOf(Directive<?> directive, ServerConfig config) {
    if (directive == Directives.CLUSTER_ALLOW_CROSS_SLOT) {
      return isAlone(config); // A single node serves plain clients on its only port.
    }
    boolean isAnnounced =
        directive == Directives.BIND
            || directive == Directives.PORT
            || directive == Directives.PROXY_PORT
            || directive == Directives.ADMIN_PORT;
    MemberAddress own = isAnnounced ? own(config) : null;
    return own == null
        ? directive.defaultValue()
        : complete(ServerConfig.defaults(), own).get(directive);
  }

  /** The configuration, completed with the node's announced address. */
  public static ServerConfig complete(ServerConfig config, MemberAddress announced) {
    ServerConfig complete = config;
    if (!config.isGiven(Directives.PORT) && announced.redirectPort() != 0) {
      complete = complete.with(Directives.PORT, announced.redirectPort());
    }
    if (!config.isGiven(Directives.PROXY_PORT)) {
      complete = complete.with(Directives.PROXY_PORT, announced.proxyPort());
    }
    if (!config.isGiven(Directives.ADMIN_PORT)) {
      complete = complete.with(Directives.ADMIN_PORT, announced.adminPort());
    }
    List<String> addresses = new ArrayList<>(Directives.BIND.defaultValue());
    if (!config.isGiven(Directives.BIND) && !addresses.contains(announced.host())) {
      addresses.add(
          "-"
              + announced
                  .host()); // Optional, because it may be another name for an address in the list.
      complete = complete.with(Directives.BIND, List.copyOf(addresses));
    }
    return complete;
  }

  /** Whether the node is configured as a single server, without {@code cluster-members}. */
  public static boolean isAlone(ServerConfig config) {
    return config.get(Directives.CLUSTER_MEMBERS).isEmpty();
  }

  /** The node's own address in {@code cluster-members}, or null. */
  public static @Nullable MemberAddress own(ServerConfig config) {
    for (MemberAddress member : config.get(Directives.CLUSTER_MEMBERS)) {
      if (member.id() == config.get(Directives.NODE_ID)) {
        return member;
      }
    }
    return null;
  }
}
