package heartwood.server.command;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Connection;
import heartwood.engine.command.HeldException;

/**
 * The password that all nodes share. The reply to {@code CONFIG SET requirepass} waits until the
 * nodes have confirmed it. Thread-safe.
 */
public interface SharedPassword {
  /** Whether a connection has changed the password and still waits for the reply. */
  boolean isAwaited(Connection connection);

  /**
   * Returns normally if all members have the password that the connection has just set.
   *
   * @throws HeldException while some members may still confirm it. The command then runs again
   * @throws CommandException if some members have not confirmed it in time; the message names them
   */
  void requireEverywhere(Connection connection);
}
