package heartwood.engine.keyspace.limit;

/**
 * A command tried to change keys while an import is running. All nodes throw it at the same point.
 * The whole revision must be discarded. Carries no stack trace.
 */
public final class ImportRunningException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ImportRunningException() {
    super(null, null, false, false);
  }

  /** The reply to the client. */
  public String reply() {
    return "READONLY an import is running, nothing was written: let it finish, or run heartwood"
        + " import --abort";
  }
}
