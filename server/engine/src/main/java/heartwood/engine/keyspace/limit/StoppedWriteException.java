package heartwood.engine.keyspace.limit;

/**
 * Ends a write without a result and without a reply: its scripts have passed their cap, or its
 * trial must end. Carries no stack trace.
 */
public final class StoppedWriteException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StoppedWriteException() {
    super("the write was stopped", null, false, false);
  }
}
