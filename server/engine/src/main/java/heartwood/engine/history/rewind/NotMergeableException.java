package heartwood.engine.history.rewind;

/** A key cannot be merged part by part, for example because it has changed its type. */
public final class NotMergeableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * The conflict to report for the key. With {@link Cause#NONE}, the caller may try again, or
   * restore the whole key.
   */
  public final Cause conflict;

  public NotMergeableException() {
    this(Cause.NONE);
  }

  public NotMergeableException(Cause conflict) {
    super(null, null, false, false);
    this.conflict = conflict;
  }
}
