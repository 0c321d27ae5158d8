package heartwood.engine.command;

/**
 * Aborts a command and all enclosing commands because its whole revision must be discarded: a
 * script has used up its budget. It must be thrown at the same point on every node. Carries no
 * stack trace.
 */
public final class DiscardException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * @param reply the error reply, starting with the error code
   */
  public DiscardException(String reply) {
    super(reply, null, false, false);
  }

  String reply() {
    return String.valueOf(getMessage());
  }
}
