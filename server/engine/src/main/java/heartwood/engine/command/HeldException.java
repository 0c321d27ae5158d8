package heartwood.engine.command;

/**
 * Thrown by a command that cannot be answered yet. The client waits, and the node soon runs the
 * same command again. Carries no stack trace.
 */
public final class HeldException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public HeldException() {
    super(null, null, false, false);
  }
}
