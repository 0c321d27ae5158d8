package heartwood.server.net.tls;

/** A certificate, key or TLS setting cannot be used. The message names it, and says why. */
public final class UnusableTlsException extends Exception {
  private static final long serialVersionUID = 1;

  UnusableTlsException(String message) {
    super(message);
  }

  UnusableTlsException(String message, Throwable cause) {
    super(message, cause);
  }
}
