package heartwood.tools.client;

import heartwood.server.config.Directive;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.config.TlsMode;
import heartwood.server.net.tls.Authorities;
import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.UnusableTlsException;
import heartwood.tools.console.Failure;
import org.jspecify.annotations.Nullable;

/**
 * How to log in to a node of {@code heartwood cluster}. Its file supplies what the command line
 * does not say. Immutable.
 */
public record LocalLogin(ServerConfig config, ConnectOptions given) {
  public ClientOptions at(int port) {
    return ClientOptions.of("127.0.0.1", port)
        .withLogin(given.user(), password())
        .withTls(tls(TlsDirectives.CLIENTS));
  }

  /** The environment's password comes last, because it may be for another server. */
  private String password() {
    if (!given.givenPassword().isEmpty()) {
      return given.givenPassword();
    }
    // The configured password is the default user's.
    String configured = config.get(Directives.REQUIREPASS);
    return configured.isEmpty() || !given.user().isEmpty()
        ? ClientOptions.environmentPassword()
        : configured;
  }

  /**
   * Null for plaintext.
   *
   * @param port tls-clients or tls-admin
   */
  public @Nullable ClientTls tls(Directive<String> port) {
    if (given.hasTlsDetails() || TlsMode.of(config, port) != TlsMode.REQUIRE) {
      return given.tls();
    }
    try {
      return new ClientTls(
          Authorities.read(
              config.get(TlsDirectives.CA_CERT_FILE), config.get(TlsDirectives.CA_CERT_DIR)),
          config.get(TlsDirectives.AUTH_CLIENTS).equals("yes")
              ? Identity.read(
                  config.get(TlsDirectives.CERT_FILE),
                  config.get(TlsDirectives.KEY_FILE),
                  config.get(TlsDirectives.KEY_FILE_PASS))
              : null,
          "");
    } catch (UnusableTlsException e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }
}
