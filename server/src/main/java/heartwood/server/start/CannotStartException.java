package heartwood.server.start;

/**
 * A reason not to start, for the operator. {@code ServerNode} turns it into the API's exception.
 */
public final class CannotStartException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CannotStartException(String message) {
    super(message);
  }

  CannotStartException(String message, Throwable cause) {
    super(message, cause);
  }
}
