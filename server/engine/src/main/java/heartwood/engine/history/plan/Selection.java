package heartwood.engine.history.plan;

import heartwood.engine.history.patch.PatchRecord;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.history.rewind.UndoScope.Policy;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.limit.ReadBudget;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which writes a plan leaves out, and how it treats the others. Immutable.
 *
 * @param toRevision the last revision before the interval
 * @param untilRevision the last revision of the interval
 * @param isOnlyRewound whether only the writes of REWIND are selected
 * @param keys the keys that the undo covers. A move is taken back only if it covers both sides
 * @param changes a write must match one of them; empty: any write
 * @param scale what the selected writes are multiplied by; null if they are left out
 * @param requeues whether a deleted list gets its elements back beside newer ones
 */
public record Selection(
    long toRevision,
    long untilRevision,
    WriteSelector selector,
    boolean isOnlyRewound,
    Predicate<byte[]> keys,
    Parts parts,
    List<Change> changes,
    @Nullable BigDecimal scale,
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
    return write.revision > toRevision
        && write.revision <= untilRevision
        && (!isOnlyRewound || write.isRewind())
        && selector.matches(write);
  }

  /**
   * Whether it takes an earlier patch back. That holds even for the keys which the patch has not
   * changed.
   */
  boolean takes(PatchRecord patch) {
    return patch.revision > toRevision
        && patch.revision <= untilRevision
        && (parts.isAll() || isOnlyRewound)
        && changes.isEmpty()
        && scale == null
        && selector.matchesRewindOf(patch.author);
  }

  /** The same selection, with another treatment of conflicts. */
  public Selection with(Policy otherPolicy, boolean withRequeue) {
    return new Selection(
        toRevision,
        untilRevision,
        selector,
        isOnlyRewound,
        keys,
        parts,
        changes,
        scale,
        otherPolicy,
        onExpired,
        withRequeue);
  }

  /** Whether a write that {@link #matches} is selected for all parts. */
  boolean takesAllOf(Write write) {
    return (parts.isAll() || write.isWithdrawn)
        && scale == null
        && (changes.isEmpty() || changes.stream().anyMatch(change -> change.matchesKey(write)))
        && (selector.commands().isEmpty() || shareOf(write, write.commands()) == Share.ALL);
  }

  /** Whether a write that {@link #matches} is selected for one part. */
  Share shareOf(Write write, PartId part) {
    if (!hasPart(write.newer.exists() ? write.newer : write.stored, part)
        || !(changes.isEmpty()
            || changes.stream()
                .anyMatch(each -> each.matchesKey(write) || each.matchesPart(write, part)))) {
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

  boolean hasPart(Version version, PartId part) {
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
        changes,
        scale,
        policy,
        onExpired,
        requeues);
  }

  /** Whether only some writers, commands or changes of the interval are selected. */
  boolean hasSelector() {
    return !selector.isAll() || isOnlyRewound || !changes.isEmpty();
  }

  boolean has(Change.Kind kind) {
    return changes.stream().anyMatch(change -> change.kind() == kind);
  }
}
