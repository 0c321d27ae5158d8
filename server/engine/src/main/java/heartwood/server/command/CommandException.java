package heartwood.server.command;

/**
 * Ends a command because of the client's mistake, before anything was written. The message is the
 * error reply, in Redis' words. Carries no stack trace; only {@code CommandExecutor} catches it.
 */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * @param message the whole error reply without the leading minus, starting with the error code
   */
  public CommandException(String message) {
    super(message, null, false, false);
  }

  /** The message; never null. */
  public String reply() {
    return String.valueOf(getMessage());
  }
}
