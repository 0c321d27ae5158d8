package heartwood.server.net.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Explains failures of TLS, and logs the connections that one kind of port refuses. A refused peer
 * or client tries again and again, so each host and reason is logged once a minute. Thread-safe.
 */
public final class TlsFailures {
  /** A peer that is starting or stopping causes this reason too. */
  public static final String CLOSED = "the other side closed the connection. Is TLS on there?";

  private static final Logger logger = LoggerFactory.getLogger(TlsFailures.class);

  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_LINES_PER_PERIOD = 50;
  private static final int MAX_REASON_CHARS = 400;
  private static final String NO_CERTIFICATE = "the other side has no certificate";

  /** How BoringSSL and the JDK word an alert of the other side. */
  private static final Pattern ALERT = Pattern.compile("(?:_ALERT_|fatal alert: )(\\w+)");

  private final TlsPort port;
  private final Set<String> logged = new HashSet<>();
  private long periodStartNanos = System.nanoTime();
  private long count;
  private Consumer<String> listener = host -> {};

  TlsFailures(TlsPort port) {
    this.port = port;
  }

  /** The listener gets the host of each refused connection. */
  synchronized void onRefused(Consumer<String> newListener) {
    listener = newListener;
  }

  synchronized void refused(@Nullable SocketAddress from, String reason) {
    count++;
    if (System.nanoTime() - periodStartNanos >= PERIOD_NANOS) {
      periodStartNanos = System.nanoTime();
      logged.clear();
    }
    String host = from instanceof InetSocketAddress socket ? socket.getHostString() : "?";
    listener.accept(host);
    if (logged.size() < MAX_LINES_PER_PERIOD && logged.add(host + " " + reason)) {
      logger.warn("connection refused port={} host={} reason=\"{}\"", port, host, reason);
    }
  }

  synchronized long count() {
    return count;
  }

  /** Whether TLS has caused a failure, and not the socket. */
  public static boolean isOfTls(Throwable failure) {
    return failure instanceof SSLException || failure.getCause() instanceof SSLException;
  }

  /** The reason for a failed handshake, safe for a log line. */
  public static String explain(Throwable failure) {
    // The other side chooses the names in its certificate.
    String reason = reasonOf(failure).replaceAll("[\\p{Cntrl}\"]", "?");
    return "TLS handshake failed: "
        + reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
  }

  static String reasonOf(Throwable failure) {
    String message = "";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateCheck.RefusedException) {
        return String.valueOf(cause.getMessage());
      }
      if (cause instanceof NotSslRecordException) {
        return "the other side sent plaintext"; // Netty's message would show those bytes.
      }
      if (cause instanceof ClosedChannelException) {
        return CLOSED;
      }
      message = cause.getMessage() == null ? message : cause.getMessage();
    }
    Matcher alert = ALERT.matcher(message);
    if (alert.find()) {
      return "the other side sent the alert " + alert.group(1).toLowerCase(Locale.ROOT);
    }
    // A client sends no certificate if the server cannot verify its kind of key.
    if (message.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
      return NO_CERTIFICATE
          + ", or one with a key that needs tls-provider jdk (P-521, EdDSA, RSA-PSS)";
    }
    return message.contains("Empty client certificate chain") ? NO_CERTIFICATE : message;
  }
}
