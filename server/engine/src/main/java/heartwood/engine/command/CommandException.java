package heartwood.engine.command;

/**
 * Ends a command because of the client's mistake, before anything was written. The message is the
 * error reply, in Redis' words. A caller of a command or parser catches it, so it carries no stack
 * trace.
 */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** What went wrong, for code that must not depend on the message. */
  public enum Kind {
    UNKNOWN_INDEX,
    UNKNOWN_ALIAS,
    DUPLICATE_FIELD,
    OTHER
  }

  private final Kind kind;

  /**
   * @param message the whole error reply without the leading minus, starting with the error code
   */
  public CommandException(String message) {
    this(Kind.OTHER, message);
  }

  public CommandException(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /** The message; never null. */
  public String reply() {
    return String.valueOf(getMessage());
  }
}
