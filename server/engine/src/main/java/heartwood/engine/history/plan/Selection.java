package heartwood.engine.history.plan;

import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.history.rewind.UndoScope.Policy;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.limit.ReadBudget;
import java.util.List;
import java.util.function.Predicate;

/**
 * Which writes a plan leaves out, and how it treats the others. Immutable.
 *
 * @param toRevision the last revision before the interval
 * @param untilRevision the last revision of the interval
 * @param isOnlyRewound whether only the writes of REWIND are selected
 * @param keys the keys that the undo covers. A move is taken back only if it covers both sides
 * @param requeues whether a deleted list gets its elements back beside newer ones
 */
public record Selection(
    long toRevision,
    long untilRevision,
    WriteSelector selector,
    boolean isOnlyRewound,
    Predicate<byte[]> keys,
    Parts parts,
    Policy policy,
    OnExpired onExpired,
    boolean requeues) {

  /** How many of the commands that wrote something are selected. */
  enum Share {
    NONE,
    SOME,
    ALL
  }

  /** Whether a write is selected, at least for some parts. */
  boolean matches(Write write) {
    return write.revision <= untilRevision
        && (!isOnlyRewound || write.isRewind())
        && selector.matches(write);
  }

  /** Whether a write that {@link #matches} is selected for all parts. */
  boolean takesAllOf(Write write) {
    return parts.isAll()
        && (selector.commands().isEmpty() || shareOf(write, write.commands()) == Share.ALL);
  }

  /** Whether a write that {@link #matches} is selected for one part. */
  Share shareOf(Write write, PartId part) {
    if (!hasPart(write.newer.exists() ? write.newer : write.stored, part)) {
      return Share.NONE;
    }
    return selector.commands().isEmpty() ? Share.ALL : shareOf(write, write.commandsOn(part));
  }

  private Share shareOf(Write write, List<Integer> commands) {
    long count = commands.stream().filter(selector.commands()::contains).count();
    if (count == 0) {
      return Share.NONE;
    }
    return count < commands.size() || write.hidesCommands() ? Share.SOME : Share.ALL;
  }

  private boolean hasPart(Version version, PartId part) {
    ReadBudget budget = version.present.budget();
    if (parts.isAll() || part.names.isEmpty()) {
      return parts.isAll();
    }
    return version instanceof TreeVersion
        ? parts.hasPath(part.names, budget)
        : parts.hasField(part.names.get(0), budget);
  }

  Selection ofAllKeys() {
    return new Selection(
        toRevision,
        untilRevision,
        selector,
        isOnlyRewound,
        key -> true,
        parts,
        policy,
        onExpired,
        requeues);
  }

  /** Whether only some writers or commands of the interval are selected. */
  boolean hasSelector() {
    return !selector.isAll() || isOnlyRewound;
  }
}
