package heartwood.tools.client;

import java.io.IOException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A server is up, but the tool's credentials, TLS settings or protocol do not fit it. Trying again
 * with the same options does not help.
 */
public final class RejectedException extends IOException {
  private static final long serialVersionUID = 1L;

  public RejectedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Whether a failure is a rejection, or TLS has failed for another reason than the network. */
  public static boolean isCauseOf(Throwable failure) {
    boolean isTls = false;
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof RejectedException) {
        return true;
      }
      isTls = each instanceof SSLException || (isTls && !(each instanceof IOException));
    }
    return isTls;
  }

  /** Throws if the beginning of a server's answer shows that this is the wrong kind of port. */
  static void requireRespPort(String answer) throws RejectedException {
    if (answer.startsWith("HTTP/")) {
      throw new RejectedException(
          "this is an HTTP port, such as the admin port: name a port for Redis clients", null);
    }
    if (answer.startsWith("-ERR this port requires TLS")) {
      throw new RejectedException("this port requires TLS: use --tls", null);
    }
  }
}
