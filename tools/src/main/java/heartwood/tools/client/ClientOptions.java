package heartwood.tools.client;

import heartwood.tools.console.Failure;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The address of a server, and how to connect. Immutable.
 *
 * @param host the path of a Unix socket, if the port is 0 and this begins with a slash
 * @param user empty for the default user
 * @param password empty for none
 * @param isFollowing whether to follow MOVED and ASK
 * @param tls null for plaintext
 * @param name the connection's name, which history shows for its writes; empty for none
 */
public record ClientOptions(
    String host,
    int port,
    String user,
    String password,
    int database,
    boolean isResp3,
    boolean isFollowing,
    Limits limits,
    @Nullable ClientTls tls,
    String name) {
  public static final int MAX_PORT = 65_535;

  /**
   * How long a client waits.
   *
   * @param reply zero for no limit
   */
  public record Limits(Duration connect, Duration reply) {
    public static Limits ofReply(Duration reply) {
      return new Limits(Duration.ofSeconds(5), reply);
    }
  }

  /** No password, database 0, RESP2, and no time limit for replies. */
  public static ClientOptions of(String host, int port) {
    return new ClientOptions(
        host, port, "", "", 0, false, false, Limits.ofReply(Duration.ZERO), null, "");
  }

  public ClientOptions at(String host, int port) {
    return new ClientOptions(
        host, port, user, password, database, isResp3, isFollowing, limits, tls, name);
  }

  public ClientOptions following() {
    return new ClientOptions(
        host, port, user, password, database, isResp3, true, limits, tls, name);
  }

  public ClientOptions withTimeout(Duration timeout) {
    return new ClientOptions(
        host,
        port,
        user,
        password,
        database,
        isResp3,
        isFollowing,
        new Limits(timeout, timeout),
        tls,
        name);
  }

  public ClientOptions withLogin(String user, String password) {
    return new ClientOptions(
        host, port, user, password, database, isResp3, isFollowing, limits, tls, name);
  }

  public ClientOptions withDatabase(int database) {
    return new ClientOptions(
        host, port, user, password, database, isResp3, isFollowing, limits, tls, name);
  }

  public ClientOptions withTls(@Nullable ClientTls tls) {
    return new ClientOptions(
        host, port, user, password, database, isResp3, isFollowing, limits, tls, name);
  }

  public ClientOptions withName(String name) {
    return new ClientOptions(
        host, port, user, password, database, isResp3, isFollowing, limits, tls, name);
  }

  /** Checks a port of the command line. */
  public static int requirePort(int port) {
    if (port < 1 || port > MAX_PORT) {
      throw Failure.usage("port " + port + " (expected: 1.." + MAX_PORT + ")");
    }
    return port;
  }

  public boolean isUnixSocket() {
    return port == 0 && host.startsWith("/");
  }

  /** Host and port, with brackets around an IPv6 address. Or the path of a Unix socket. */
  public String address() {
    if (isUnixSocket()) {
      return host;
    }
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }

  /** The password from the environment variable that redis-cli uses; empty if there is none. */
  public static String environmentPassword() {
    return Objects.requireNonNullElse(System.getenv("REDISCLI_AUTH"), "");
  }
}
