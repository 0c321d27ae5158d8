package heartwood.engine.history.patch;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The ids of the commands that may write a key between its plan and its patch. Immutable.
 *
 * @param adding they add to a number
 * @param expiring they change only the expiry of the key
 * @param atLeft they push or pop at the left end of a list
 * @param atEitherEnd they pop at an end that their arguments choose
 */
public record CommandKinds(
    int rewind,
    Set<Integer> adding,
    Set<Integer> expiring,
    Set<Integer> atLeft,
    Set<Integer> atRight,
    Set<Integer> atEitherEnd) {

  /** Whether each command is of a kind, or changes only the expiry. */
  boolean areAll(List<Integer> commands, Predicate<Integer> kind) {
    return commands.stream().allMatch(kind.or(expiring::contains));
  }

  boolean isAtAnEnd(int command) {
    return atLeft.contains(command) || atRight.contains(command) || atEitherEnd.contains(command);
  }
}
