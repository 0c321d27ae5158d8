package heartwood.engine.command;

/**
 * A command that changes the users. The client's node turns it into an internal command, so no
 * password is forwarded or logged. Called on the client's event loop.
 */
@FunctionalInterface
public interface UserChange {
  /**
   * Checks a request, and returns the request of the internal command.
   *
   * @throws CommandException if the request is invalid
   * @throws HeldException to be called again later
   */
  Arguments prepare(Arguments args, Connection connection);
}
