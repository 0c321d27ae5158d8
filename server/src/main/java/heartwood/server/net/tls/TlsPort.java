package heartwood.server.net.tls;

import heartwood.server.config.Directive;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.config.TlsMode;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kinds of ports, each with a TLS mode of its own. */
public enum TlsPort {
  CLIENTS,
  ADMIN,
  PEERS;

  /** Makes a value for each kind of port. */
  static <T> Map<TlsPort, T> each(Function<TlsPort, T> maker) {
    return Stream.of(values()).collect(Collectors.toUnmodifiableMap(port -> port, maker));
  }

  Directive<String> directive() {
    return switch (this) {
      case CLIENTS -> TlsDirectives.CLIENTS;
      case ADMIN -> TlsDirectives.ADMIN;
      case PEERS -> TlsDirectives.PEERS;
    };
  }

  TlsMode mode(ServerConfig config) {
    return TlsMode.of(config, directive());
  }

  /**
   * The answer to plaintext when TLS is required. Peers get none: their frames need an identity.
   */
  String plaintextRefusal() {
    return switch (this) {
      case CLIENTS -> "-ERR this port requires TLS\r\n";
      case ADMIN ->
          "HTTP/1.1 400 Bad Request\r\ncontent-type: text/plain\r\nconnection: close\r\n\r\nThis port requires HTTPS.\n";
      case PEERS -> "";
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
