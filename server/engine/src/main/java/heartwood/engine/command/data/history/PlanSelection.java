package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.history.plan.Change;
import heartwood.engine.history.plan.Decimals;
import heartwood.engine.history.plan.Planner;
import heartwood.engine.history.plan.Selection;
import heartwood.engine.history.plan.Verb;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.UnplannedUndos;
import heartwood.engine.keyspace.Keyspace;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Makes the planner's {@link Selection} from the options of a command. Stateless. */
final class PlanSelection {
  private static final String INVALID_CHANGE =
      "ERR CHANGE must be factor:N, difference:N, value:V, ttl:MILLISECONDS, added, removed,"
          + " increased, decreased, deleted, emptied or trimmed";
  private static final String INVALID_SCALE = "ERR SCALE must be a number, such as 0.5 or 1000";

  private PlanSelection() {}

  /**
   * @param keys the keys that the undo covers
   */
  static Selection of(UndoScope scope, UndoOptions options, Predicate<byte[]> keys) {
    List<Change> changes =
        options.changes.stream().map(each -> require(Change.parse(each), INVALID_CHANGE)).toList();
    byte[] scale = options.scale;
    return new Selection(
        scope.toRevision(),
        scope.untilRevision(),
        scope.selector(),
        scope.isOnlyRewound(),
        keys,
        scope.parts(),
        changes,
        scale == null ? null : require(Decimals.parse(ByteBuffer.wrap(scale)), INVALID_SCALE),
        scope.policy(),
        scope.onExpired(),
        scope.requeues());
  }

  /** A planner for the selected database, with the rights of a command's user. */
  static Planner plannerOf(
      Arguments args, Keyspace keyspace, Verb.Table verbs, UndoScope scope, Selection selection) {
    return new Planner(
        keyspace,
        selection,
        verbs,
        key -> keyspace.rights().mayRead(args, key),
        new UnplannedUndos(keyspace, scope, SlicedRewind::isRewind)::mayHaveTakenSilently);
  }

  private static <T> T require(@Nullable T value, String error) {
    if (value == null) {
      throw new CommandException(error);
    }
    return value;
  }
}
