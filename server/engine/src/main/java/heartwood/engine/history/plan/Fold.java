package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import heartwood.engine.history.QueueType;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.UndoScope.Policy;
import heartwood.engine.keyspace.KeyType;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

  private final Affected affected;
  private final Decisions decisions;

  /** Whether this undo has selected a write. Until then, the fold only repeats earlier undos. */
  private boolean hasSelected;

  /**
   * The version that the folded value still equals, because all writes since were left out; or
   * null.
   */
  private @Nullable Version lastRight;

  /** Whether another write has followed the selected ones, since the key was last right. */
  private boolean isWrittenSince;

  private boolean withdrawsInPart;

  /** RESTORE drops every write after the first selected one that is not repaired yet. */
  private boolean dropsAllWrites;

  private final PastVersions versions = new PastVersions();

  /**
   * @param first the first write that the fold will take
   */
  Fold(Selection selection, EarlierPatches earlier, Write first) {
    this.selection = selection;
    value = new FoldedValue(first.older());
    unproven = new Unproven(value);
    renewals = new Renewals(selection.onExpired() == OnExpired.RENEW, value);
    lifetime = new Lifetime(value, renewals);
    hasSelected = earlier.withdrawsBeforeLivePatch();
    affected = new Affected(earlier.hasLivePatch() && !hasSelected);
    decisions = new Decisions(selection);
    rules = new PartRules(selection, value, unproven, renewals, affected, decisions);
  }

  /**
   * Takes the next write, and returns for how many of its parts this undo has selected it.
   *
   * @param isMatch whether the selection {@linkplain Selection#matches matches} it
   */
  Selection.Share take(Write write, boolean isMatch, Obeyed obeyed) {
    lifetime.pass(write::hasPassed);
    if (dropsAllWrites && !isMatch && !rules.clashes.isOfKey && isBackAtLastRight(value.real())) {
      value.reset(value.real()); // The selected writes have done no damage.
      dropsAllWrites = false;
    }
    if (write.isSweep()) {
      value.follow(write.newer, Map.of());
      return Selection.Share.NONE;
    } else if (dropsAllWrites
        && write.isRewind()
        && !rules.clashes.isOfKey
        && isBackAtLastRight(write.newer)) {
      startAfresh(write.newer);
      return Selection.Share.NONE;
    } else if (dropsAllWrites
        || (isMatch && (selection.policy() == Policy.RESTORE || selection.takesAllOf(write)))) {
      if (isMatch) {
        onSelected(write);
      } else {
        rules.clashes.isOfKey = true;
      }
      boolean isIdle =
          !write.older().exists() && !write.newer.exists(); // A flush has found no key.
      dropsAllWrites |= selection.policy() == Policy.RESTORE && !obeyed.isRepaired() && !isIdle;
      affected.add(write, null, obeyed, Obeyed.Choice.SKIP);
      if (dropsAllWrites) {
        affected.addAll();
      }
      decisions.onSkipped(write);
      skip(write);
      if (write.isWithdrawn && !selection.parts().isAll()) {
        keepUnselectedParts(write);
      }
      return Selection.Share.ALL;
    }
    boolean mayPick = isMatch || !(obeyed.isEmpty() || obeyed.skipsAll());
    Picks picks = mayPick ? new Picks(selection, isMatch, obeyed, write, value) : Picks.NONE;
    if (picks.isSelected()) {
      onSelected(write);
      affected.add(write, picks.selected, obeyed, Obeyed.Choice.of(selection));
      affected.add(write, picks.refused.keySet(), obeyed, Obeyed.Choice.of(selection));
    }
    if (obeyed.skipsAll() && (picks.selected.isEmpty() || selection.scale() == null)) {
      skip(write);
    } else if (picks.isEmpty() && isSettled() && !(hasSelected && write.isRewind())) {
      // Not for a REWIND, which may bring back what a selected write had left.
      value.reset(write.newer);
      isWrittenSince = false;
      if (write.mark().replacesKey()) {
        versions.addRight(write.older());
      }
    } else if (picks.isEmpty() && versions.restoresRightOne(write)) {
      startAfresh(write.newer);
    } else {
      apply(write, picks);
    }
    decisions.onOther(write, picks.selected);
    return picks.isSelected() ? Selection.Share.SOME : Selection.Share.NONE;
  }

  /**
   * FIELD and PATH may take back only some of a patch. No record can say that, so this undo's patch
   * is an ordinary one.
   */
  private void keepUnselectedParts(Write patch) {
    Set<PartId> parts = requireNonNull(patch.parts(Write.ALL_PARTS));
    parts.removeIf(part -> selection.hasPart(patch.written(), part));
    if (!patch.older().hasFormOf(patch.newer)) {
      value.reset(patch.newer);
      unproven.addKey(Reason.EXISTENCE);
    } else {
      parts.forEach(part -> value.put(part, patch.newer.get(part)));
    }
    value.put(PartId.EXPIRY, patch.newer.get(PartId.EXPIRY));
    withdrawsInPart |= !parts.isEmpty();
    lastRight = null;
  }

  private boolean isBackAtLastRight(Version real) {
    return lastRight != null && real.hasValueOf(lastRight);
  }

  private void onSelected(Write write) {
    hasSelected = true;
    rules.clashes.onSelected(write, isSettled());
    if (isSettled()) {
      versions.addRight(write.older());
    }
  }

  /** Takes a version that is known to be right. */
  private void startAfresh(Version version) {
    unproven.clear();
    rules.clashes.clear();
    decisions.clear();
    lifetime.onReplaced();
    value.reset(version);
    isWrittenSince = false;
    dropsAllWrites = false;
  }

  /**
   * A {@link ListFold} has found the elements right after a patch. Returns whether the expiry is
   * too.
   */
  boolean tryAcceptList(Write patch) {
    boolean isRight = value.type() == null || value.expiry() == patch.newer.event.expiry();
    if (isRight) {
      startAfresh(patch.newer);
    }
    return isRight;
  }

  /**
   * Takes the write of a live patch. The fold has its effect already, from its record.
   *
   * @param isComplete false if the real value still has a write that a later patch takes back
   */
  void takePatch(Write write, boolean isComplete) {
    lifetime.pass(write::hasPassed);
    decisions.onOther(write, Set.of());
    if (!isComplete || (hasSelected && affected.parts() == null)) {
      skip(write);
    }
    if (dropsAllWrites) {
      rules.clashes.isOfKey |=
          value.mayDiffer() && lastRight != null && !write.newer.hasValueOf(lastRight);
    } else if (isComplete) {
      rejoin(write.newer, write::hasPassed);
    }
  }

  /** Passes a live patch that has changed nothing in the key. */
  void passPatch() {
    if (!dropsAllWrites) {
      rejoin(value.real(), expiry -> false);
    }
  }

  /**
   * After a live patch, the real value is right as far as its undo is concerned. So only the parts
   * that this undo affects, and can prove, keep their folded contents.
   */
  private void rejoin(Version real, LongPredicate hasPassed) {
    KeyType type = value.type();
    Set<PartId> parts = affected.parts();
    Set<PartId> unaffected =
        unproven.parts().keySet().stream()
            .filter(part -> !affected.has(part))
            .collect(Collectors.toSet());
    unaffected.forEach(unproven::remove);
    boolean hasOwnParts = parts != null || !unproven.parts().isEmpty();
    if (!hasSelected) {
      unproven.removeKey();
      lifetime.onReplaced();
      rules.clashes.clear();
      value.reset(real);
    } else if (unproven.hasGivenUpOnKey()
        || (hasOwnParts && real.exists() && !value.mayBecome(real))) {
      unproven.addKey(requireNonNullElse(unproven.ofKey(), Reason.REWOUND));
      decisions.clear();
      value.reset(real);
    } else if (hasOwnParts) {
      if (parts != null) {
        value.keepOnly(parts, real);
      }
      unproven.parts().keySet().forEach(part -> value.put(part, real.get(part)));
      if (value.hasOrphan()) {
        unproven.addKey(Reason.REWOUND);
        decisions.clear();
        value.reset(real);
      }
      value.settle(type == null ? real.type() : type, hasPassed);
    } else if (value.differences(PartId.ROOT, 1, hasPassed).isEmpty()) {
      value.reset(real);
    } else {
      return;
    }
    rules.clashes.parts.keySet().removeIf(unaffected::contains);
    isWrittenSince &= value.mayDiffer();
    lastRight = null;
  }

  /** The real value moves on, and the folded one stays. */
  private void skip(Write write) {
    lastRight = value.mayDiffer() ? lastRight : value.real();
    Set<PartId> parts =
        write.newer.exists()
                && value.mayBecome(write.newer)
                && !value.hasOldBase()
                && !value.isCrowded()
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
      forgetOverwritten(parts.stream().filter(part -> !part.isExpiry()));
    }
  }

  /**
   * A part that is damaged again goes back to the content that has overwritten the earlier damage.
   */
  private void forgetOverwritten(Stream<PartId> parts) {
    if (!rules.clashes.parts.isEmpty()) {
      parts.filter(part -> !unproven.has(part)).forEach(rules.clashes.parts::remove);
    }
  }

  /** Applies a write to the folded value, except to the parts for which it is selected. */
  private void apply(Write write, Picks picks) {
    Set<PartId> picked = picks.contents.keySet();

    lastRight = null;
    lifetime.onApplied(
        write, picks.isEmpty(), unproven.ofKey() == null && !unproven.has(PartId.EXPIRY));
    boolean mayBeByChance =
        write.isRewind()
            && write.mark().replacesKey()
            && hasSelected
            && !unproven.isValueRight(write);
    Replacement replacement = new Replacement(write, picked, value, unproven);
    if (replacement.isCertain()) {
      if (hasSelected && replacement.overwritesDamage()) {
        rules.clashes.clear();
        // The elements of a deleted list are simply gone.
        boolean isOfList =
            write.stored.type() instanceof QueueType || value.type() instanceof QueueType;
        rules.clashes.isOfKey =
            write.newer.exists()
                || !(isOfList || (value.type() == null && !write.older().exists()));
      }
      replacement.apply(rules);
      lifetime.onReplaced();
      isWrittenSince = hasSelected && value.mayDiffer();
    } else {
      edit(write, picked);
      isWrittenSince |=
          hasSelected && (selection.onExpired() != OnExpired.RENEW || !write.isOfExpiry());
    }
    if (mayBeByChance && unproven.isEmpty()) {
      unproven.addKey(Reason.REWOUND); // It has copied a version that had the damage.
    }
    picks.contents.forEach(value::put);
    forgetOverwritten(picked.stream());
    picks.refused.forEach(unproven::add);
    picks
        .refused
        .keySet()
        .forEach(part -> rules.clashes.add(part, write.older().get(part), write.newer.get(part)));
    value.settle(write.newer.exists() ? write.newer.type() : write.stored.type(), write::hasPassed);
    if (!isSettled()) {
      versions.addDamaged(write.newer);
    }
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
      decisions.clear();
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

  boolean hasSelected() {
    return hasSelected;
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
    if (lifetime.hasCertainlyEnded(hasPassed)) {
      unproven.clear();
    }
    boolean isGoneAnyway =
        lifetime.hasCertainlyEnded(hasPassed)
            || (lifetime.hasOldValueExpired() && !value.real().exists() && value.type() == null);
    if (isGoneAnyway && unproven.isEmpty()) {
      rules.clashes.clear();
    }
    Plan plan = new Plan(value, unproven.parts(), unproven.ofKey(), rules.clashes);
    plan.trace =
        new Plan.Trace(
            decisions,
            lastRight,
            renewals.hasRenewed() || withdrawsInPart,
            lifetime.hasOldValueExpired());

    OnExpired onExpired = selection.onExpired();
    if (lifetime.isOutlived() && onExpired != OnExpired.DELETE && plan.changesKey()) {
      plan.leaveKey(onExpired == OnExpired.RENEW ? Reason.NOT_RENEWED : Reason.EXPIRED);
    } else if (selection.policy() == Policy.KEEP && isWrittenSince && plan.changesKey()) {
      plan.leaveKey(Reason.KEPT);
    } else if (selection.policy() == Policy.KEEP && plan.hasConflict() && !plan.changesKey()) {
      decisions.clear(); // The key is kept with all its writes.
    }
    return plan;
  }
}
