package heartwood.engine.command;

import org.jspecify.annotations.Nullable;

/**
 * Finds the moment that a connection command names. The node then resolves it to a revision and
 * stores the result in {@link ClientState}, before it runs the command. Stateless.
 */
@FunctionalInterface
public interface MomentFinder {
  /**
   * The moment, or null if the request names none.
   *
   * @throws CommandException when the argument is not a moment
   */
  @Nullable Moment find(Arguments args, Connection connection);
}
