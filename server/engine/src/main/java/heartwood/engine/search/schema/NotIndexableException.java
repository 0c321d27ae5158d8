package heartwood.engine.search.schema;

/** Ends the extraction of a document. The message says why, without any stored value. */
final class NotIndexableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NotIndexableException(String reason) {
    super(reason, null, false, false);
  }

  static void require(boolean condition, String reason) {
    if (!condition) {
      throw new NotIndexableException(reason);
    }
  }
}
