package heartwood.engine.history.plan;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies a write that replaces a whole key to its folded value. Confined to one thread. */
final class Replacement {
  private final Write write;
  private final Set<PartId> picked;
  private final FoldedValue value;
  private final Unproven unproven;

  /**
   * @param picked the parts for which the write is selected. The caller sets those
   */
  Replacement(Write write, Set<PartId> picked, FoldedValue value, Unproven unproven) {
    this.write = write;
    this.picked = picked;
    this.value = value;
    this.unproven = unproven;
  }

  /** Whether the write would have replaced the folded value too, and by the same value. */
  boolean isCertain() {
    if (write.isRewind() || write.editsText()) {
      return false;
    } else if (write.mark().replacesKey()) {
      return true;
    }
    // A JSON.SET of the root may depend on whether the key exists. A SET with any option may have
    // compared the value, because history does not tell KEEPTTL from IFEQ.
    return write.mark().writesAll()
        && !write.hasRecord()
        && write.hasVerb(Verb.SET_VALUE)
        && write.older().type() == value.type()
        && !unproven.has(PartId.ROOT)
        && (write.newer instanceof DocumentVersion
            || picked.contains(PartId.ROOT)
            || unproven.isValueRight(write));
  }

  /**
   * Whether it meets a wrong content that is not picked, and does not simply set the right one
   * again.
   */
  boolean overwritesDamage() {
    boolean isRightAgain =
        write.newer instanceof WholeVersion
            && !unproven.has(PartId.ROOT)
            && write.newer.type() == value.type()
            && write.newer.isSame(
                PartId.ROOT, value.get(PartId.ROOT), write.newer.get(PartId.ROOT));
    return !isRightAgain
        && picked.isEmpty()
        && !(unproven.isValueRight(write) && unproven.isExpiryRight());
  }

  void apply(PartRules rules) {
    boolean mayKeepExpiry =
        !write.mark().replacesKey() && write.older().event.expiry() == write.newer.event.expiry();
    Content expiry = value.get(PartId.EXPIRY);
    judgeKey();
    Set<PartId> resaved = resavedParts();
    for (PartId part : List.copyOf(unproven.parts().keySet())) {
      if (!resaved.contains(part) && !(part.isExpiry() && mayKeepExpiry)) {
        unproven.remove(part);
      }
    }
    Map<PartId, @Nullable Content> contents = new TreeMap<>();
    resaved.forEach(part -> contents.put(part, rules.afterResave(write, part)));
    value.reset(write.newer);
    contents.forEach(value::put);
    if (mayKeepExpiry) {
      keepExpiry(expiry);
    }
  }

  /** A wrong value that a move or a swap takes away lives on elsewhere, and may come back. */
  private void judgeKey() {
    boolean takesAway = write.hasVerb(Verb.SWAP) || write.mark().isSource();
    if (takesAway && !(unproven.isValueRight(write) && unproven.isExpiryRight())) {
      unproven.addKey(Reason.AMENDED);
    } else if (!write.hasVerb(Verb.SWAP)
        && write.mark().replacesKey()
        && !write.mark().isTarget()) {
      unproven.removeKey();
    }
  }

  /** The wrong parts that have the same content after the write. */
  private Set<PartId> resavedParts() {
    Version newer = write.newer;
    Set<PartId> resaved = new TreeSet<>();
    if (!newer.exists() || !newer.hasFormOf(write.older()) || !value.mayBecome(newer)) {
      return resaved;
    }
    Set<PartId> wrong =
        new TreeSet<>(value.differences(PartId.ROOT, Write.MAX_PARTS, write::hasPassed));
    if (wrong.size() == Write.MAX_PARTS) {
      unproven.addKey(Reason.RESAVED); // The further ones may be.
    }
    wrong.addAll(unproven.parts().keySet());
    for (PartId part : wrong) { // A container comes before its parts.
      PartId outer = newer instanceof TreeVersion ? newer.containerOf(part) : null;
      Content container = outer == null ? null : newer.get(outer);
      boolean hasPlace =
          outer == null
              || resaved.contains(outer)
              || (container != null && newer.isContainer(container));
      if (hasPlace && !picked.contains(part) && write.savesAgain(part)) {
        resaved.add(part);
      }
    }
    return resaved;
  }

  /** JSON.SET keeps the expiry, and so does a SET after which the old one is still there. */
  private void keepExpiry(@Nullable Content folded) {
    if (write.newer instanceof DocumentVersion || write.newer.get(PartId.EXPIRY) != null) {
      value.put(PartId.EXPIRY, folded);
    } else if (folded != null) {
      unproven.add(PartId.EXPIRY, Reason.AMENDED); // History does not say if the SET had KEEPTTL.
    }
  }
}
