package heartwood.engine.history.rewind;

/** A key cannot be merged unit by unit, for example because it has changed its type. */
final class NotMergeableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Why the key is a conflict. With {@link Cause#NONE}, another attempt or the whole key may do.
   */
  final Cause conflict;

  NotMergeableException() {
    this(Cause.NONE);
  }

  NotMergeableException(Cause conflict) {
    super(null, null, false, false);
    this.conflict = conflict;
  }
}
