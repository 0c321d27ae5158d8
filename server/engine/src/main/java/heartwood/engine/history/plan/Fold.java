package heartwood.engine.history.plan;

import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.UndoScope.Policy;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Replays the writes of one key without the selected ones. It keeps the <i>folded</i> value beside
 * the real one. Where history cannot prove a part, that part gets its real content, and is listed
 * as {@link Unproven}. Confined to the thread of its keyspace, valid within one command.
 *
 * <pre>
 *   a write that             in the fold                                      see
 *   is selected              is skipped, or scaled                            skip, {@link Picks}
 *   replaces the key         sets all parts, and the type                     {@link Replacement}
 *   sets or removes a part   gives it that content                            {@link PartRules}
 *   saves a wrong content    is skipped under CHANGE, or is unproven          {@link PartRules}
 *   adds to a number         adds its amount, under SUBTRACT                  {@link PartRules}
 *   does anything else       stands if its input was right, or is unproven    {@link PartRules}
 * </pre>
 */
final class Fold {
  private final Selection selection;
  private final FoldedValue value;
  private final Unproven unproven;
  private final Renewals renewals;
  private final Lifetime lifetime;
  private final PartRules rules;

  private boolean hasSelected;

  /** Whether another write has followed the selected ones, since the key was last right. */
  private boolean isWrittenSince;

  /** Whether another write has met a wrong content. */
  private boolean isOverwritten;

  /**
   * @param first the first write that the fold will take
   */
  Fold(Selection selection, Write first) {
    this.selection = selection;
    value = new FoldedValue(first.older());
    unproven = new Unproven(value);
    renewals = new Renewals(selection.onExpired() == OnExpired.RENEW, value);
    lifetime = new Lifetime(value, renewals);
    rules = new PartRules(selection, value, unproven, renewals);
  }

  /**
   * Takes the next write, and returns for how many of its parts it was selected.
   *
   * @param isMatch whether the selection {@linkplain Selection#matches matches} it
   */
  Selection.Share take(Write write, boolean isMatch) {
    lifetime.pass(write::hasPassed);
    if (write.isSweep()) {
      value.follow(write.newer, Map.of());
      return Selection.Share.NONE;
    } else if (selection.policy() == Policy.RESTORE || (isMatch && selection.takesAllOf(write))) {
      skip(write);
      hasSelected = true;
      return Selection.Share.ALL;
    }
    Picks picks = isMatch ? new Picks(selection, write, value) : Picks.NONE;
    boolean isPicked = !picks.contents.isEmpty() || !picks.refused.isEmpty();
    hasSelected |= isPicked;
    // A REWIND may bring back what a selected write had left.
    if (!isPicked && isSettled() && !(hasSelected && write.isRewind())) {
      value.reset(write.newer);
      isWrittenSince = false;
    } else {
      apply(write, picks);
    }
    return isPicked ? Selection.Share.SOME : Selection.Share.NONE;
  }

  /** The real value moves on, and the folded one stays. */
  private void skip(Write write) {
    Set<PartId> parts =
        write.newer.exists() && value.mayBecome(write.newer) && !value.hasOldBase()
            ? write.parts(Write.MAX_PARTS)
            : null;
    if (parts == null) {
      value.stayBehind(write.newer);
      renewals.afterSkip(Set.of(PartId.EXPIRY), write);
    } else {
      parts.add(PartId.EXPIRY);
      renewals.beforeWrite(parts, write);
      value.follow(write.newer, value.contentsOf(parts));
      renewals.afterSkip(parts, write);
    }
  }

  /** Applies a write to the folded value, except to the parts for which it is selected. */
  private void apply(Write write, Picks picks) {
    Set<PartId> picked = picks.contents.keySet();
    isOverwritten |= value.mayDiffer();
    lifetime.onApplied(write);
    Replacement replacement = new Replacement(write, picked, value, unproven);
    if (replacement.isCertain()) {
      replacement.apply(rules);
      lifetime.onReplaced();
      isWrittenSince = value.mayDiffer();
    } else {
      edit(write, picked);
      isWrittenSince |= selection.onExpired() != OnExpired.RENEW || !write.isOfExpiry();
    }
    picks.contents.forEach(value::put);
    picks.refused.forEach(unproven::add);
    value.settle(write.newer.exists() ? write.newer.type() : write.stored.type(), write::hasPassed);
  }

  /** Applies a write part by part. */
  private void edit(Write write, Set<PartId> picked) {
    Set<PartId> parts = writtenParts(write, picked);
    if (parts == null) {
      becomeReal(write);
      return;
    }
    if (mayHaveReadWrongPart(write, parts, picked)) {
      unproven.addKey(Reason.DOUBT);
    }
    if (write.writesExpiry()) {
      parts.add(PartId.EXPIRY);
    }
    renewals.beforeWrite(parts, write);
    value.follow(write.newer, rules.contentsAfter(write, parts, picked));
    parts.forEach(part -> renewals.afterApply(part, part.isExpiry() || write.isOfFieldExpiry()));
    if (write.removesMemberOfRoot(parts) && !unproven.has(PartId.ROOT) && value.hasOnlyRoot()) {
      value.delete(); // JSON.DEL removes a document with its last member.
    }
  }

  /** The parts to judge; null if history does not explain the write part by part. */
  private @Nullable Set<PartId> writtenParts(Write write, Set<PartId> picked) {
    if (write.isOfExpiry()) {
      return new TreeSet<>(); // That works for any type.
    }
    boolean rebuilds =
        (write.mark().writesAll() && !write.editsText())
            || (write.older().exists() && !write.older().hasFormOf(write.written()));
    if ((rebuilds && !write.isRewind()) || !value.mayBecome(write.written())) {
      return null;
    }
    Set<PartId> parts = write.parts(picked.isEmpty() ? Write.MAX_PARTS : Write.ALL_PARTS);
    if (parts == null && !value.hasOldBase()) { // Of very many parts, only the wrong ones matter.
      parts = new TreeSet<>(value.differences(PartId.ROOT, Write.ALL_PARTS, expiry -> false));
      parts.addAll(unproven.parts().keySet());
      parts.removeIf(part -> part.isExpiry() || !write.newer.hasWritten(part, write.older()));
    }
    return parts;
  }

  /** The whole write stands. That is proven if its input was right, or a REWIND's result is. */
  private void becomeReal(Write write) {
    if (write.isRewind()) {
      value.stayBehind(write.newer);
    }
    if (!unproven.isValueRight(write) || !unproven.isExpiryRight()) {
      unproven.addKey(write.isRewind() ? Reason.REWOUND : Reason.AMENDED);
    }
    value.reset(write.newer);
  }

  private boolean mayHaveReadWrongPart(Write write, Set<PartId> parts, Set<PartId> picked) {
    boolean isWhollyPicked = !parts.isEmpty() && picked.containsAll(parts);
    if (unproven.ofKey() != null || write.isRewind() || isWhollyPicked) {
      return false;
    }
    Version written = write.written();
    // A document's history does not show a member that was set to the value that it had.
    boolean isHidden = written instanceof DocumentVersion && parts.isEmpty() && !write.isOfExpiry();
    boolean reads =
        write.mark().readsKey()
            && ((written.hasSeveralParts() && !write.editsText()) || write.hasRecord());
    return (reads || isHidden) && !unproven.isValueRight(write);
  }

  /** How often it has given up on a part or the key. */
  long unprovenCount() {
    return unproven.additionCount();
  }

  /** Whether the key is right, so that only another selected write could change the result. */
  boolean isSettled() {
    return !value.mayDiffer() && unproven.isEmpty() && renewals.isEmpty();
  }

  /** Lets the time pass until now. The fold takes no further write. */
  Plan finish() {
    LongPredicate hasPassed = value.real().present.clock()::isDue;
    renewals.finish(hasPassed);
    lifetime.pass(hasPassed);
    Plan plan = new Plan(value, unproven.parts(), unproven.ofKey(), isOverwritten);
    OnExpired onExpired = selection.onExpired();
    if (lifetime.isOutlived() && onExpired != OnExpired.DELETE && plan.changesKey()) {
      plan.leaveKey(onExpired == OnExpired.RENEW ? Reason.NOT_RENEWED : Reason.EXPIRED);
    } else if (selection.policy() == Policy.KEEP && isWrittenSince && plan.changesKey()) {
      plan.leaveKey(Reason.KEPT);
    }
    return plan;
  }
}
