package heartwood.engine.keyspace;

/**
 * A command found a value of the wrong type under its key. Carries no stack trace; {@code
 * CommandExecutor} turns it into Redis' WRONGTYPE reply.
 */
public final class WrongTypeException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final String REPLY =
      "WRONGTYPE Operation against a key holding the wrong kind of value";

  WrongTypeException() {
    super(REPLY, null, false, false);
  }

  /** The whole error reply without the leading minus. */
  public String reply() {
    return REPLY;
  }
}
