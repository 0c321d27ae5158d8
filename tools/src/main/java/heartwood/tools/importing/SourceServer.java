package heartwood.tools.importing;

import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Map;
import javax.net.ssl.SSLException;

/** Connects to a server of the source, and says what to change if that fails. Stateless. */
final class SourceServer {
  private static final String CERTIFICATE_ADVICE =
      ". It may demand a client certificate from a CA that it trusts: see --source-cert and"
          + " --source-key.";

  private SourceServer() {}

  static RetryingClient connect(ClientOptions options) {
    requireAnswer(options);
    return RetryingClient.connectToSource(options);
  }

  /** False for Kvrocks and Heartwood. They keep no access times, and have no redis.conf. */
  static boolean isRedis(RetryingClient server) {
    Map<String, String> info = Words.infoFields(server.call("INFO", "server"));
    return !info.containsKey("kvrocks_version") && !info.containsKey("heartwood_version");
  }

  /** Asks once, and briefly: the importer has other work. */
  static Map<String, String> askInfo(ClientOptions options, String section) {
    try (RedisClient client = RedisClient.logIn(options.withTimeout(options.limits().connect()))) {
      return Words.infoFields(client.call("INFO", section));
    } catch (IOException e) {
      throw Failure.failed("no answer from " + options.address() + ": " + FileFault.describe(e));
    }
  }

  /**
   * Fails unless the server answers one PING. A wrong TLS setting shows only at the first command,
   * which a retrying client would keep repeating.
   */
  static void requireAnswer(ClientOptions options) {
    boolean isConnected = false;
    try (RespConnection probe = RespConnection.open(options.withTimeout(RetryingClient.TIMEOUT))) {
      isConnected = true;
      probe.send(Words.of("PING"));
      probe.read();
    } catch (IOException e) {
      String advice = "";
      if (options.tls() == null && isConnected) {
        advice = options.isUnixSocket() ? "" : ". If it uses TLS, write rediss://.";
      } else if (isConnected ? !(e instanceof SocketTimeoutException) : isAlert(e)) {
        advice = CERTIFICATE_ADVICE;
      }
      throw Failure.failed(
          "cannot connect to " + options.address() + ": " + FileFault.describe(e) + advice);
    }
  }

  /** Before TLS 1.3, a server refuses a client during the handshake. */
  private static boolean isAlert(IOException failure) {
    return failure.getCause() instanceof SSLException cause
        && String.valueOf(cause.getMessage()).contains("Received fatal alert");
  }
}
