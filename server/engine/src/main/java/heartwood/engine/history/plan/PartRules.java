package heartwood.engine.history.plan;

import heartwood.engine.history.plan.Write.Effect;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.UndoScope.Policy;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Says what each part of the folded value holds after a write that is not selected for it. Confined
 * to one thread.
 *
 * <p>Each rule has three contents of a part: {@code folded} and {@code was} are the folded and the
 * real one before the write, and {@code is} is the real one after it.
 */
final class PartRules {
  private final Selection selection;
  private final FoldedValue value;
  private final Unproven unproven;
  private final Renewals renewals;
  private final Affected affected;
  private final Decisions decisions;
  final Clashes clashes = new Clashes();

  PartRules(
      Selection selection,
      FoldedValue value,
      Unproven unproven,
      Renewals renewals,
      Affected affected,
      Decisions decisions) {
    this.selection = selection;
    this.value = value;
    this.unproven = unproven;
    this.renewals = renewals;
    this.affected = affected;
    this.decisions = decisions;
  }

  /** The folded contents of the written parts that are not picked, and always of the expiry. */
  Map<PartId, @Nullable Content> contentsAfter(Write write, Set<PartId> parts, Set<PartId> picked) {
    Map<PartId, @Nullable Content> next = value.contentsOf(Set.of(PartId.EXPIRY));
    for (PartId part : parts) {
      if (!picked.contains(part)) {
        next.put(part, after(write, part));
        if (next.get(part) != null) {
          keepContainers(write, part, parts, next);
        }
        dropInnerParts(write, part, parts, next);
      }
    }
    return next;
  }

  private @Nullable Content after(Write write, PartId part) {
    Content folded = Content.alive(value.get(part), write::hasPassed);
    Content was = Content.alive(write.older().get(part), write::hasPassed);
    Content is = write.newer.get(part);
    if (write.isRewind()) {
      return write.newer.isSame(part, folded, is) ? is : giveUp(write, part, Reason.REWOUND);
    }
    boolean isInputRight = write.newer.isSame(part, folded, was);
    return switch (write.newer.mayKeepSomeOf(was, is) ? Effect.AMENDS : write.effectOn(part)) {
      case SETS -> afterSet(write, part, isInputRight && !unproven.has(part));
      case ADDS -> isInputRight ? is : afterAddition(write, part, folded);
      case AMENDS -> isInputRight ? is : afterAmendment(write, part, folded, was);
    };
  }

  private @Nullable Content afterSet(Write write, PartId part, boolean isInputRight) {
    if (!isInputRight && write.savesAgain(part)) {
      return afterResave(write, part);
    }
    Content folded = Content.alive(value.get(part), write::hasPassed);
    Content is = write.newer.get(part);
    boolean isSliding = part.isExpiry() && selection.onExpired() == OnExpired.RENEW;
    if (!isInputRight
        && !isSliding
        && !unproven.has(part)
        && affected.hasSelectedWrite()
        && !write.newer.isSame(part, folded, is)) {
      clashes.add(part, folded, write.older().get(part));
    }
    unproven.remove(part);
    return is;
  }

  /** An object mapper saves what it has loaded. CHANGE says that this content is the mistake. */
  @Nullable Content afterResave(Write write, PartId part) {
    if (selection.changes().isEmpty() || !affected.has(part)) {
      return giveUp(write, part, Reason.RESAVED);
    }
    decisions.onResave(part);
    return value.get(part);
  }

  private @Nullable Content afterAddition(Write write, PartId part, @Nullable Content folded) {
    Content sum = Decimals.add(write, part, folded, BigDecimal.ONE);
    if (sum == null) {
      return giveUp(write, part, Reason.AMENDED);
    }
    // If only an earlier undo has made the number differ, that undo has subtracted.
    return selection.policy() == Policy.SUBTRACT || !affected.has(part)
        ? sum
        : giveUp(write, part, Reason.INCREMENTED);
  }

  private @Nullable Content afterAmendment(
      Write write, PartId part, @Nullable Content folded, @Nullable Content was) {
    Content is = write.newer.get(part);
    if (folded == null && write.isOfFieldExpiry() && !write.mark().readsKey()) {
      return null; // It would have found no field.
    } else if (folded != null
        && was != null
        && is != null
        && write.isOfFieldExpiry()
        && (folded.expiry() == was.expiry() || renewals.follows(part))) {
      return folded.withExpiry(is.expiry()); // Its only input was the field's expiry.
    } else if (part.isExpiry() && write.isOfExpiry() && renewals.follows(part)) {
      return is;
    }
    return write.newer.ignoresDifference(part, folded, was, write)
        ? is
        : giveUp(write, part, Reason.AMENDED);
  }

  /** A part that a write leaves needs the objects or the stream that it is in. */
  private void keepContainers(
      Write write, PartId part, Set<PartId> parts, Map<PartId, @Nullable Content> next) {
    Version written = write.written();
    PartId outer = part.isExpiry() ? null : written.containerOf(part);
    for (; outer != null && !parts.contains(outer); outer = written.containerOf(outer)) {
      Content folded = value.get(outer);
      if (folded == null || (written instanceof TreeVersion && !written.isContainer(folded))) {
        next.put(outer, giveUp(write, outer, Reason.AMENDED));
      }
    }
  }

  /**
   * A write of an object also writes the members that only the folded one has. A merge does not.
   */
  private void dropInnerParts(
      Write write, PartId part, Set<PartId> parts, Map<PartId, @Nullable Content> next) {
    Content folded = value.get(part);
    Content is = write.newer.get(part);
    if (folded == null
        || !write.written().isContainer(folded)
        || (is != null && write.newer.isContainer(is) && write.isMerge())) {
      return;
    }
    PartId outer = write.written().containerOf(part);
    if (outer == null || !parts.contains(outer)) {
      for (PartId inner : value.differences(part, Write.ALL_PARTS, write::hasPassed)) {
        if (inner.isWithin(part) && !parts.contains(inner)) {
          next.put(inner, write.newer.get(inner));
        }
      }
    }
  }

  /** Lists a part as unproven, and returns its real content. */
  private @Nullable Content giveUp(Write write, PartId part, Reason reason) {
    clashes.add(part, value.get(part), write.older().get(part));
    unproven.add(part, reason);
    return write.newer.get(part);
  }
}
