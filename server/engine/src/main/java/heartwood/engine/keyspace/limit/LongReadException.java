package heartwood.engine.keyspace.limit;

/**
 * Ends a read that would visit more rows than its {@link ReadBudget} allows. The read must run
 * again on another thread. Carries no stack trace.
 */
public final class LongReadException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LongReadException() {
    super("the read would visit too many rows", null, false, false);
  }
}
