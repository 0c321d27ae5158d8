package heartwood.engine.history.plan;

import heartwood.engine.history.plan.Write.Effect;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.UndoScope.Policy;
import java.math.BigDecimal;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replays the writes of one key without the selected ones. Where history cannot prove the result, a
 * part keeps its real content and is <i>named</i>, with a {@link Reason}. Confined to the thread of
 * its keyspace, valid within one command.
 *
 * <pre>
 *   a write that            in the fold
 *   is selected             is skipped                                          skip, pick
 *   replaces the key        sets all parts, and the type                        replace
 *   sets or removes a part  gives it that content                               afterSet
 *   saves a wrong content   names the part                                      afterSet, replace
 *   adds to a number        adds its amount, under SUBTRACT                     afterAddition
 *   does anything else      stands if its input was right, or names the part    afterAmendment
 * </pre>
 */
final class Fold {
  private final Selection selection;
  private final FoldedValue value;
  private final Renewals renewals;
  private final Lifetime lifetime;

  /** A part stays named until a write sets it. */
  private final NavigableMap<PartId, Reason> named = new TreeMap<>();

  private long namedBytes;

  /** Why any part may be wrong; null if there is no doubt. Only a replacement ends it. */
  private @Nullable Reason doubt;

  /** Whether another write has followed the selected ones, since the last replacement. */
  private boolean isWrittenSince;

  private boolean hasSelected;

  /** Whether another write has met a wrong content. */
  private boolean isOverwritten;

  /**
   * @param first the first write that the fold will take
   */
  Fold(Selection selection, Write first) {
    this.selection = selection;
    value = new FoldedValue(first.older());
    renewals = new Renewals(selection.onExpired() == OnExpired.RENEW, value);
    lifetime = new Lifetime(value, renewals);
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
    boolean isPicked = !picks.contents.isEmpty() || !picks.named.isEmpty();
    hasSelected |= isPicked;
    if (!isPicked && isSettled() && !(hasSelected && write.isRewind())) {
      value.reset(write.newer);
      isWrittenSince = false;
    } else {
      keep(write, picks);
    }
    return isPicked ? Selection.Share.SOME : Selection.Share.NONE;
  }

  private void skip(Write write) {
    Set<PartId> parts =
        write.newer.exists() && hasTypeOf(write.newer) && !value.hasOldBase()
            ? write.parts(Write.MAX_PARTS)
            : null;
    if (parts == null) {
      value.stayBehind(write.newer);
      renewals.afterSkip(Set.of(PartId.EXPIRY), write);
    } else {
      parts.add(PartId.EXPIRY);
      renewals.beforeWrite(parts, write);
      value.follow(write.newer, foldedContents(parts));
      renewals.afterSkip(parts, write);
    }
  }

  /** Applies a write, except to the parts for which it is selected. */
  private void keep(Write write, Picks picks) {
    isWrittenSince |= selection.onExpired() != OnExpired.RENEW || !write.isOfExpiry();
    isOverwritten |= value.mayDiffer();
    lifetime.onKept(write);
    if (replacesKey(write)) {
      replace(write, picks.contents.keySet());
    } else {
      edit(write, picks.contents.keySet());
    }
    picks.contents.forEach(value::put);
    picks.named.forEach(this::name);
    value.settle(write.newer.exists() ? write.newer.type() : write.stored.type(), write::hasPassed);
  }

  // ---- Writes of the whole key ----

  /** A SET with a condition, or a JSON.SET of the root, depends only on whether the key exists. */
  private boolean replacesKey(Write write) {
    Version older = write.older();
    return !write.isRewind()
        && !write.editsText()
        && (write.mark().replacesKey()
            || (write.mark().writesAll()
                && !write.hasRecord()
                && write.hasVerb(Verb.SET_VALUE)
                && older.type() == value.type()));
  }

  private void replace(Write write, Set<PartId> skipped) {
    Version older = write.older();
    Version newer = write.newer;
    Set<PartId> wrong = new TreeSet<>(named.keySet());
    if (newer.exists() && newer.hasFormOf(older) && hasTypeOf(newer)) {
      wrong.addAll(value.differences(PartId.ROOT, Write.MAX_PARTS, write::hasPassed));
      wrong.removeIf(part -> skipped.contains(part) || !isSavedAgain(part, write));
    } else {
      wrong.clear();
    }
    boolean mayKeepExpiry =
        !write.mark().replacesKey() && older.event.expiry() == newer.event.expiry();
    Content expiry = value.get(PartId.EXPIRY);
    named.keySet().removeIf(part -> !wrong.contains(part) && !(part.isExpiry() && mayKeepExpiry));
    Map<PartId, @Nullable Content> resaved = new TreeMap<>();
    wrong.forEach(part -> resaved.put(part, afterResave(write, part)));
    value.reset(newer);
    resaved.forEach(value::put);
    lifetime.onReplaced();
    isWrittenSince = !skipped.isEmpty() || mayKeepExpiry;
    doubt = write.mark().replacesKey() ? null : doubt;
    if (mayKeepExpiry && (newer instanceof DocumentVersion || newer.get(PartId.EXPIRY) != null)) {
      value.put(PartId.EXPIRY, expiry);
    } else if (mayKeepExpiry && expiry != null) {
      named.put(PartId.EXPIRY, Reason.AMENDED); // History does not say if the SET had KEEPTTL.
    }
  }

  /** An object mapper saves what it has loaded. CHANGE says that this content is the mistake. */
  private @Nullable Content afterResave(Write write, PartId part) {
    if (selection.changes().isEmpty()) {
      name(part, Reason.RESAVED);
      return write.newer.get(part);
    }
    return value.get(part);
  }

  private boolean isSavedAgain(PartId part, Write write) {
    Content is = write.newer.get(part);
    return !part.isExpiry()
        && (is == null || !write.newer.isContainer(is))
        && value.isSame(part, write.stored.get(part), is);
  }

  // ---- Writes of parts ----

  private void edit(Write write, Set<PartId> skipped) {
    Version written = write.newer.exists() ? write.newer : write.older();
    Set<PartId> parts = write.parts(skipped.isEmpty() ? Write.MAX_PARTS : Write.ALL_PARTS);
    if (parts == null && !value.hasOldBase()) {
      parts = new TreeSet<>(value.differences(PartId.ROOT, Write.ALL_PARTS, expiry -> false));
      parts.addAll(named.keySet());
      parts.removeIf(part -> part.isExpiry() || !write.newer.hasWritten(part, write.older()));
    }
    boolean isRebuilt = write.mark().writesAll() && !write.isRewind() && !write.editsText();
    boolean keepsForm =
        !write.older().exists() || write.older().hasFormOf(written) || write.isRewind();
    if (parts == null || isRebuilt || !keepsForm || !hasTypeOf(written)) {
      takeReal(write);
      return;
    }
    if (mayHaveReadWrongPart(write, written, parts, skipped)) {
      doubt = Reason.DOUBT;
    }
    if (write.writesExpiry()) {
      parts.add(PartId.EXPIRY);
    }
    renewals.beforeWrite(parts, write);
    Map<PartId, @Nullable Content> next = foldedContents(Set.of(PartId.EXPIRY));
    for (PartId part : parts) {
      if (!skipped.contains(part)) {
        next.put(part, after(write, part));
        keepTreeWhole(write, written, part, parts, next);
      }
    }
    value.follow(write.newer, next);
    parts.forEach(part -> renewals.afterKeep(part, part.isExpiry() || write.isOfFieldExpiry()));
    if (write.newer instanceof DocumentVersion
        && removesMember(write, parts)
        && value.hasOnlyRoot()) {
      value.delete(); // JSON.DEL removes a document with its last member.
    }
  }

  private boolean removesMember(Write write, Set<PartId> parts) {
    return !named.containsKey(PartId.ROOT)
        && parts.stream().anyMatch(part -> part.names.size() == 1 && write.newer.get(part) == null);
  }

  /** For a write that history does not explain part by part. It stands if its input was right. */
  private void takeReal(Write write) {
    boolean isRight = isRight(write, true);
    if (write.isRewind()) {
      value.stayBehind(write.newer);
      isRight = isRight(write, true);
    }
    if (!isRight) {
      doubt = write.isRewind() ? Reason.REWOUND : Reason.AMENDED;
    }
    value.reset(write.newer);
  }

  private boolean mayHaveReadWrongPart(
      Write write, Version written, Set<PartId> parts, Set<PartId> skipped) {
    if (doubt != null || write.isRewind() || (!parts.isEmpty() && skipped.containsAll(parts))) {
      return false;
    }
    // A document's history does not show a member that was set to the value that it had.
    boolean isHidden = written instanceof DocumentVersion && parts.isEmpty() && !write.isOfExpiry();
    boolean reads =
        write.mark().readsKey()
            && ((written.hasSeveralParts() && !write.editsText()) || write.hasRecord());
    return (reads || isHidden) && !isRight(write, false);
  }

  private boolean isRight(Write write, boolean countsExpiry) {
    Predicate<PartId> counts = part -> countsExpiry || !part.isExpiry();
    return named.keySet().stream().noneMatch(counts)
        && value.differences(PartId.ROOT, 1, write::hasPassed).stream().noneMatch(counts);
  }

  /** A part's folded content after a write that is not selected for it. */
  private @Nullable Content after(Write write, PartId part) {
    Content folded = Content.alive(value.get(part), write::hasPassed);
    Content was = Content.alive(write.older().get(part), write::hasPassed);
    Content is = write.newer.get(part);
    boolean isInputRight = value.isSame(part, folded, was);
    if (write.isRewind()) {
      return value.isSame(part, folded, is) ? is : name(part, Reason.REWOUND, is);
    }
    Effect effect = write.newer.mayKeepSomeOf(was, is) ? Effect.AMENDS : write.effectOn(part);
    if (effect == Effect.SETS) {
      return afterSet(write, part, isInputRight && !named.containsKey(part));
    } else if (isInputRight) {
      return is;
    }
    return effect == Effect.ADDS
        ? afterAddition(write, part, folded)
        : afterAmendment(write, part, folded, was);
  }

  private @Nullable Content afterSet(Write write, PartId part, boolean isInputRight) {
    Content is = write.newer.get(part);
    if (!isInputRight && write.older().exists() && isSavedAgain(part, write)) {
      return afterResave(write, part);
    }
    named.remove(part);
    return is;
  }

  private @Nullable Content afterAddition(Write write, PartId part, @Nullable Content folded) {
    Content is = write.newer.get(part);
    Content sum = Decimals.add(write, part, folded, BigDecimal.ONE);
    if (sum == null) {
      return name(part, Reason.AMENDED, is);
    }
    return selection.policy() == Policy.SUBTRACT ? sum : name(part, Reason.INCREMENTED, is);
  }

  private @Nullable Content afterAmendment(
      Write write, PartId part, @Nullable Content folded, @Nullable Content was) {
    Content is = write.newer.get(part);
    if (folded != null
        && was != null
        && is != null
        && write.isOfFieldExpiry()
        && (folded.expiry() == was.expiry() || renewals.follows(part))) {
      return folded.withExpiry(is.expiry());
    }
    return write.newer.ignoresDifference(part, folded, was, write)
        ? is
        : name(part, Reason.AMENDED, is);
  }

  /** A written part needs its containers, and takes the parts within it along. */
  private void keepTreeWhole(
      Write write,
      Version written,
      PartId part,
      Set<PartId> parts,
      Map<PartId, @Nullable Content> next) {
    PartId outer = part.isExpiry() ? null : written.containerOf(part);
    for (; outer != null && !parts.contains(outer); outer = written.containerOf(outer)) {
      Content folded = value.get(outer);
      if (folded == null || (written instanceof TreeVersion && !written.isContainer(folded))) {
        next.put(outer, name(outer, Reason.AMENDED, write.newer.get(outer)));
      }
    }
    Content folded = value.get(part);
    if (folded != null && written.isContainer(folded)) {
      for (PartId inner : value.differences(part, Write.ALL_PARTS, write::hasPassed)) {
        if (inner.isWithin(part) && !parts.contains(inner)) {
          next.put(inner, write.newer.get(inner));
        }
      }
    }
  }

  /** Returns the real content, which a named part keeps. */
  private @Nullable Content name(PartId part, Reason reason, @Nullable Content real) {
    name(part, reason);
    return real;
  }

  private void name(PartId part, Reason reason) {
    if (named.putIfAbsent(part, reason) == null) {
      namedBytes += part.heapBytes();
      value.real().present.meter().requireFree(namedBytes);
    }
  }

  private boolean hasTypeOf(Version version) {
    return value.type() == null || value.type() == version.type();
  }

  private Map<PartId, @Nullable Content> foldedContents(Set<PartId> parts) {
    Map<PartId, @Nullable Content> contents = new TreeMap<>();
    parts.forEach(part -> contents.put(part, value.get(part)));
    return contents;
  }

  // ---- The result ----

  /** Whether only another selected write could change the result. */
  boolean isSettled() {
    return !value.mayDiffer() && named.isEmpty() && doubt == null && renewals.isEmpty();
  }

  /** Lets the time pass until now. The fold takes no further write. */
  Plan finish() {
    LongPredicate hasPassed = value.real().present.clock()::isDue;
    renewals.finish(hasPassed);
    lifetime.pass(hasPassed);
    Plan plan = new Plan(value, named, doubt, isOverwritten);
    OnExpired onExpired = selection.onExpired();
    if (lifetime.isOutlived() && onExpired != OnExpired.DELETE && plan.changesKey()) {
      plan.leaveKey(onExpired == OnExpired.RENEW ? Reason.NOT_RENEWED : Reason.EXPIRED);
    } else if (selection.policy() == Policy.KEEP && isWrittenSince && plan.changesKey()) {
      plan.leaveKey(Reason.KEPT);
    }
    return plan;
  }
}
