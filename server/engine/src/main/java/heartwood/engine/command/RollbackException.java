package heartwood.engine.command;

/**
 * Ends a failed script or transaction under {@link RollbackOnError}, so that its revision is
 * discarded. Unlike after a {@link DiscardException}, the command has reached its end within all
 * limits. Carries no stack trace.
 */
public final class RollbackException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * @param reply the error reply, starting with the error code
   */
  public RollbackException(String reply) {
    super(reply, null, false, false);
  }

  public String reply() {
    return String.valueOf(getMessage());
  }
}
