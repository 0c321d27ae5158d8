package heartwood.server.directory;

/**
 * Thrown when a node cannot start from its directory. The message is a sentence for the operator.
 */
public final class UnusableDirectoryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UnusableDirectoryException(String message) {
    super(message);
  }

  public UnusableDirectoryException(String message, Throwable cause) {
    super(message, cause);
  }
}
