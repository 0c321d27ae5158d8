package heartwood.server.disk.directory;

import java.nio.file.Path;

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

  /** The message begins with the directory. */
  public UnusableDirectoryException(Path directory, String reason) {
    this("dir " + directory + ": " + reason);
  }

  public UnusableDirectoryException(Path directory, String reason, Throwable cause) {
    this(directory, reason);
    initCause(cause);
  }
}
