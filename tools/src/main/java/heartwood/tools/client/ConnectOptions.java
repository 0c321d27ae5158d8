package heartwood.tools.client;

import heartwood.tools.console.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options with which a subcommand logs in and uses TLS, named as in redis-cli. Every subcommand
 * that connects to a node has them, as a picocli mixin.
 */
public final class ConnectOptions {
  @Option(
      names = {"-a", "--pass"},
      paramLabel = "PASSWORD",
      description = "Password. Default: the environment variable REDISCLI_AUTH.")
  private String password = "";

  @Option(names = "--user", paramLabel = "NAME", description = "User name; requires a password.")
  private String user = "";

  @Mixin private TlsOptions tls = new TlsOptions();

  /** The options for a server. Reads the TLS files. */
  public ClientOptions to(String host, int port) {
    return ClientOptions.of(host, port)
        .withLogin(user, password.isEmpty() ? ClientOptions.environmentPassword() : password)
        .withTls(tls());
  }

  /** The options for an address of {@code -p}: a port of this machine, or {@code HOST:PORT}. */
  public ClientOptions to(String address) {
    int colon = address.lastIndexOf(':');
    String host = colon < 0 ? "127.0.0.1" : address.substring(0, colon);
    String port = address.substring(colon + 1);
    if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > ClientOptions.MAX_PORT) {
      throw Failure.usage("-p '" + address + "' (expected: PORT or HOST:PORT)");
    }
    return to(host.replaceFirst("^\\[(.*)]$", "$1"), Integer.parseInt(port));
  }

  /** Empty for the default user. */
  public String user() {
    return user;
  }

  /** The password on the command line; empty if there is none. */
  public String givenPassword() {
    return password;
  }

  public boolean isTls() {
    return tls.isOn();
  }

  /** Whether an option says more about TLS than {@code --tls} does. */
  public boolean hasTlsDetails() {
    return tls.hasDetails();
  }

  /** Reads the TLS files. Null if no option asks for TLS. */
  public @Nullable ClientTls tls() {
    return tls.read();
  }
}
