package heartwood.tests.history;

import java.io.IOException;

/**
 * Thrown when a file is not a valid history, or has an unsupported version. The message names the
 * line. Immutable.
 */
public final class MalformedHistoryException extends IOException {
  private static final long serialVersionUID = 1L;

  MalformedHistoryException(String message) {
    super(message);
  }
}
