package heartwood.server.config;

import java.util.Locale;

/** How a kind of port uses TLS. A running cluster moves through these values one at a time. */
public enum TlsMode {
  /** Plaintext only. */
  OFF,
  /** Accepts both, and connects to peers in plaintext. */
  ALLOW,
  /** Accepts both, and connects to peers with TLS. Only peers have this mode. */
  PREFER,
  /** TLS only. */
  REQUIRE;

  /** The mode that one of the directives tls-clients, tls-admin and tls-peers has. */
  public static TlsMode of(ServerConfig config, Directive<String> directive) {
    return valueOf(config.get(directive).toUpperCase(Locale.ROOT));
  }

  public boolean connectsWithTls() {
    return this == PREFER || this == REQUIRE;
  }

  /** The value as a directive has it. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
