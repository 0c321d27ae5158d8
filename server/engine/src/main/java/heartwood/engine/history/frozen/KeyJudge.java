package heartwood.engine.history.frozen;

import heartwood.engine.history.QueueType;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.PassedGroups;
import heartwood.engine.history.rewind.Problem;
import heartwood.engine.history.rewind.ShownValue;
import heartwood.engine.history.rewind.UndoReport.Conflict;
import heartwood.engine.history.rewind.UndoReport.Finding;
import heartwood.engine.history.rewind.UndoReport.Form;
import heartwood.engine.history.rewind.UndoReport.Result;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.UndoScope.Policy;
import heartwood.engine.history.rewind.Units;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.engine.keyspace.Keyspace;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a key is possibly wrong after an undo, and why. The undo takes back the
 * <i>bad</i> writes, and keeps the <i>good</i> ones. The tool and the dashboard both show this
 * verdict. It only reads. Confined to the thread of its keyspace, for one command.
 *
 * <p>A key's result does not say which other choice would repair it. And {@code KEEP} judges a key
 * as a whole, so it cannot tell whether the good writes touched the damaged fields. This class
 * therefore tries a merge, a subtraction and a requeue.
 */
final class KeyJudge {
  /** At most this many conflicts of a key are read for each choice that is tried. */
  private static final int MAX_CONFLICTS = 100;

  private static boolean hasConflicts(Result result) {
    return result.conflictCount() > 0 || result.outcome() == Outcome.SKIPPED;
  }

  private static boolean staysInConflict(Result result, Policy policy) {
    return policy == Policy.RESTORE ? result.outcome() == Outcome.SKIPPED : hasConflicts(result);
  }

  /** The first rows that {@link ConflictPage} lists for one choice, and whether they are all. */
  private record Trial(List<Conflict> rows, boolean isLast) {
    static final Trial UNTRIED = new Trial(List.of(), false);

    boolean isEmpty() {
      return isLast && rows.isEmpty();
    }

    List<Conflict> damaged() {
      return rows.stream().filter(each -> each.cause() != Cause.OVERWRITTEN).toList();
    }

    boolean leavesNoDamage() {
      return isLast && damaged().isEmpty();
    }

    Problem worstProblem() {
      return Problem.of(
          rows.stream().map(Conflict::cause).max(Comparator.naturalOrder()).orElseThrow());
    }
  }

  private final Keyspace keyspace;
  private final UndoScope scope;
  private final UndoScope.Operations operations;
  private final byte[] key;
  private final Result result;
  private final boolean keeps;
  private Trial merged = Trial.UNTRIED;

  /** The parts that a merge would restore. Only tried if the policy is KEEP. */
  private Trial untouched = Trial.UNTRIED;

  private @Nullable Trial subtracted;
  private Trial requeued = Trial.UNTRIED;

  public KeyJudge(
      Keyspace keyspace,
      UndoScope scope,
      UndoScope.Operations operations,
      byte[] key,
      Result result) {
    this.keyspace = keyspace;
    this.scope = scope;
    this.operations = operations;
    this.key = key;
    this.result = result;
    keeps = scope.policy() == Policy.KEEP;
  }

  /** Judges a key by REWIND's reply alone, without its history. Null if the key is right. */
  public static @Nullable Problem guess(
      Policy policy, OnExpired onExpired, Result result, @Nullable Obstacle obstacle) {
    return withObstacle(
        obstacle, problemOf(policy, onExpired, result, guessOfConflict(policy, result)));
  }

  private static @Nullable Problem guessOfConflict(Policy policy, Result result) {
    if (result.cause() == Cause.OVERWRITTEN) {
      return null;
    } else if (result.cause() == Cause.INCREMENTED && policy != Policy.SUBTRACT) {
      return Problem.INCREMENTED;
    }
    boolean mayMerge = policy == Policy.KEEP && !List.of("list", "string").contains(result.type());
    return mayMerge ? Problem.KEPT : Problem.of(result.cause());
  }

  public Finding judge() {
    Problem ofConflict = null;
    if (staysInConflict(result, scope.policy())) {
      tryChoices();
      ofConflict = problemOfConflict();
    }
    Conflict example =
        Stream.concat(merged.damaged().stream(), untouched.rows.stream()).findFirst().orElse(null);
    Obstacle obstacle = findObstacle();
    Problem problem =
        withObstacle(obstacle, problemOf(scope.policy(), scope.onExpired(), result, ofConflict));
    if (problem == Problem.MOVE && example != null && isOfDeletedList(example)) {
      problem = Problem.IN_FLIGHT;
    }
    boolean isRepairable =
        problem == Problem.QUEUE
            || (problem == Problem.KEPT && merged.leavesNoDamage())
            || (problem == Problem.INCREMENTED
                && subtracted != null
                && subtracted.leavesNoDamage());
    // Only a merge can restore entries that a consumer group has already passed.
    List<PassedGroups.Group> groups =
        scope.policy().merges()
            ? new UndoneKey(keyspace, scope, operations, key).passedGroups()
            : List.of();
    return new Finding(problem, isRepairable, merged.damaged(), example, obstacle, groups);
  }

  private void tryChoices() {
    UndoScope merge = keeps ? scope.with(Policy.MERGE, scope.requeues()) : scope;
    merged = list(merge, Form.WITH_CAUSES);
    if (keeps) {
      untouched = list(merge, Form.PREVIEW);
    }
    if (merged.rows.stream().anyMatch(each -> each.cause() == Cause.INCREMENTED)) {
      subtracted = list(scope.with(Policy.SUBTRACT, scope.requeues()), Form.WITH_CAUSES);
    }
    boolean mayRequeue =
        scope.rules().selectsParts() && !scope.hasParts() && scope.policy() != Policy.RESTORE;
    if (mayRequeue && !scope.requeues() && result.type().equals("list")) {
      requeued = list(scope.with(scope.policy(), true), Form.WITH_CAUSES);
    }
  }

  private Trial list(UndoScope choice, Form form) {
    ConflictPage page = new ConflictPage(keyspace, choice, operations, key, form);
    boolean isLast = page.page(Units.FIRST, MAX_CONFLICTS).length == 0;
    return new Trial(page.found(), isLast);
  }

  private @Nullable Problem problemOfConflict() {
    if (requeued.isEmpty()) {
      return Problem.QUEUE;
    } else if (!requeued.damaged().isEmpty()) {
      return requeued.worstProblem();
    } else if (result.cause() == Cause.OVERWRITTEN) {
      return null;
    } else if (subtracted != null && subtracted.damaged().size() < merged.damaged().size()) {
      return Problem.INCREMENTED;
    } else if (keeps && !untouched.isEmpty()) {
      return Problem.KEPT;
    } else if (!merged.damaged().isEmpty()) {
      return merged.worstProblem();
    }
    // A merge reports AMENDED for a write that arrives while it runs. The trial reads that write
    // from the history, and may find that it has overwritten the bad value.
    boolean isUnexplained =
        result.cause() == Cause.NONE
            ? result.conflictCount() > 0
            : result.cause() == Cause.AMENDED && result.outcome().isWrite();
    boolean isOverwritten = isUnexplained && merged.rows.size() >= result.conflictCount();
    return (keeps || isOverwritten) && merged.isLast ? null : Problem.of(result.cause());
  }

  private @Nullable Obstacle findObstacle() {
    boolean mayBeInDoubt =
        result.cause() == Cause.NONE
            ? merged.rows.stream().anyMatch(each -> each.cause() == Cause.DOUBT)
            : result.cause() == Cause.DOUBT;
    return hasConflicts(result) && mayBeInDoubt && scope.policy() != Policy.RESTORE
        ? new ConflictPage(keyspace, scope, operations, key, Form.CONFLICTS).obstacle()
        : null;
  }

  private static @Nullable Problem problemOf(
      Policy policy, OnExpired onExpired, Result result, @Nullable Problem ofConflict) {
    Problem expired = onExpired == OnExpired.RENEW ? Problem.NOT_RENEWED : Problem.EXPIRED;
    return switch (result.outcome()) {
      case TRIMMED -> Problem.TRIMMED;
      case PURGED -> Problem.PURGED;
      case EXCLUDED -> Problem.EXCLUDED;
      case FORMER_CACHE -> Problem.FORMER_CACHE;
      case EXPIRED -> result.loss() > 0 ? expired : null;
      default -> staysInConflict(result, policy) ? ofConflict : null;
    };
  }

  private static @Nullable Problem withObstacle(
      @Nullable Obstacle obstacle, @Nullable Problem problem) {
    if (obstacle == null) {
      return problem;
    } else if (!obstacle.restoresKey()) {
      return Problem.BLOCKED;
    }
    return problem == null || problem.needsOtherPolicy() ? problem : Problem.ENTANGLED;
  }

  private static boolean isOfDeletedList(Conflict conflict) {
    ShownValue before = conflict.before();
    return before != null && before.type() instanceof QueueType && conflict.after() == null;
  }
}
