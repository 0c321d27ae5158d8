package heartwood.server.config;

import org.jspecify.annotations.Nullable;

/** The defaults that {@code dashboard yes} gives to the admin port. Stateless. */
final class DashboardDefaults {
  static final int PORT = 7301;

  private DashboardDefaults() {}

  /** Null if the directive keeps its usual default. */
  static @Nullable Object of(Directive<?> directive, ServerConfig config) {
    boolean isAffected =
        directive == Directives.ADMIN_PORT
            || directive == Directives.ADMIN_BIND
            || directive == TlsDirectives.ADMIN;
    if (!isAffected || !config.get(Directives.DASHBOARD)) {
      return null;
    } else if (directive == Directives.ADMIN_BIND) {
      return config.get(Directives.BIND);
    } else if (directive == TlsDirectives.ADMIN) {
      return config.get(TlsDirectives.CLIENTS); // Both ports carry the same passwords and data.
    }
    MemberAddress own = ListenAddress.hasPeers(config) ? null : ListenAddress.own(config);
    return own == null || own.adminPort() == 0 ? PORT : own.adminPort();
  }
}
