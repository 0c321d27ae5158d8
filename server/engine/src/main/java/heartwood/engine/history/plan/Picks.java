package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.plan.Write.Effect;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.keyspace.KeyEntry;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What happens to a write part by part: because of FIELD, PATH, COMMAND, CHANGE or SCALE, or
 * because an earlier undo has decided so. Confined to one thread.
 */
final class Picks {
  static final Picks NONE = new Picks();

  /** About 2,000 years. The expiry of a field has only 46 bits. */
  private static final long MAX_TTL_MILLIS = (1L << 46) - (1L << 42);

  /** The parts for which the write is selected, each with its folded content after the write. */
  final Map<PartId, @Nullable Content> contents = new TreeMap<>();

  /** The write is selected for these parts too, but must stand. */
  final Map<PartId, Reason> refused = new TreeMap<>();

  /** Those of the {@link #contents} that this undo has selected, and not only an earlier one. */
  final Set<PartId> selected = new TreeSet<>();

  private boolean isRefusedBySelection;

  private Picks() {}

  /**
   * @param isMatch whether the selection {@linkplain Selection#matches matches} the write
   */
  Picks(Selection selection, boolean isMatch, Obeyed obeyed, Write write, FoldedValue value) {
    Version written = write.written();
    // If an earlier undo has taken a deletion back, a write that has created the key only edits it.
    boolean createsKey = !write.older().exists() && !write.mark().writesAll();
    boolean isEdit =
        (createsKey || write.older().hasFormOf(write.newer)) && value.type() == write.newer.type();
    // Without a selector, nothing says that it was wrong to create or delete the whole key.
    boolean maySelect =
        isMatch
            && (selection.parts().isAll()
                || isEdit
                || selection.hasSelector()
                || write.removal() == Removal.EMPTIED);
    if (!maySelect && obeyed.isEmpty()) {
      return;
    }
    Set<PartId> parts = requireNonNull(write.parts(Write.ALL_PARTS));
    if (write.mark().writesAll()
        && !write.editsText()
        && (isEdit || (!obeyed.isEmpty() && value.mayBecome(written)))) {
      parts.addAll(value.differences(PartId.ROOT, Write.ALL_PARTS, write::hasPassed));
    }
    if (write.writesExpiry() || write.mark().writesAll()) {
      parts.add(PartId.EXPIRY);
    }
    boolean isSeparable =
        isEdit || (mayCreateOrEmpty(selection, write) && value.mayBecome(written));
    for (PartId part : parts) { // A container comes before its parts.
      Selection.Share share = maySelect ? selection.shareOf(write, part) : Selection.Share.NONE;
      boolean hasPlace = !lacksContainer(part, written, parts, value);
      if (share == Selection.Share.SOME) {
        refused.put(part, Reason.COMMANDS);
      } else if (share == Selection.Share.ALL && !(isSeparable && hasPlace)) {
        refused.put(part, reasonToRefuse(selection));
      } else if (share == Selection.Share.ALL && isMeant(selection, write, part)) {
        pick(write, part, value, Obeyed.Choice.of(selection));
      }
      isRefusedBySelection |= refused.containsKey(part);
      Obeyed.Choice earlier = obeyed.of(write, part);
      if (contents.containsKey(part)) {
        selected.add(part);
      } else if (earlier != null && hasPlace && value.mayBecome(written)) {
        pick(write, part, value, earlier);
      } else if (earlier != null) {
        refused.putIfAbsent(part, Reason.REWOUND);
      }
    }
  }

  /** Whether this undo selects the write for any part, even if it must stand. */
  boolean isSelected() {
    return !selected.isEmpty() || isRefusedBySelection;
  }

  boolean isEmpty() {
    return contents.isEmpty() && refused.isEmpty();
  }

  /** Whether a write can be selected for some parts although it has created or emptied the key. */
  private static boolean mayCreateOrEmpty(Selection selection, Write write) {
    if (selection.changes().isEmpty() && selection.scale() == null) {
      return selection.parts().isAll() && !write.mark().writesAll();
    }
    return write.removal() != Removal.DELETED
        && (!write.older().exists() || write.older().hasFormOf(write.written()));
  }

  private static Reason reasonToRefuse(Selection selection) {
    if (!selection.parts().isAll() || !selection.changes().isEmpty()) {
      return Reason.EXISTENCE;
    }
    return selection.scale() == null ? Reason.COMMANDS : Reason.UNSCALED;
  }

  /** Whether a member would come back into an object that is gone, or leave a new document. */
  private boolean lacksContainer(
      PartId part, Version written, Set<PartId> parts, FoldedValue value) {
    PartId outer =
        written instanceof TreeVersion && !part.isExpiry() ? written.containerOf(part) : null;
    return outer != null
        && value.get(part) != null
        && (parts.contains(outer) ? !contents.containsKey(outer) : value.get(outer) == null);
  }

  /** Beside a number, a TTL is scaled only if the selection says so. */
  private static boolean isMeant(Selection selection, Write write, PartId part) {
    return selection.scale() == null
        || !part.isExpiry()
        || write.isOfExpiry()
        || write.isOfFieldExpiry()
        || selection.has(Change.Kind.TTL)
        || (!selection.selector().commands().isEmpty() && write.hasVerb(Verb.EXPIRE));
  }

  private void pick(Write write, PartId part, FoldedValue value, Obeyed.Choice choice) {
    BigDecimal factor = choice.scale();
    if (factor == null) {
      contents.put(part, value.get(part));
    } else {
      scale(
          write,
          part,
          Content.alive(value.get(part), write::hasPassed),
          factor,
          choice.scalesTtl());
    }
  }

  /** Multiplies the amount of an addition, a number that was set, or a TTL. */
  private void scale(
      Write write, PartId part, @Nullable Content folded, BigDecimal factor, boolean scalesTtl) {
    Content is = write.newer.get(part);
    BigDecimal number = Decimals.in(is);
    Content scaled;
    if (part.isExpiry() || write.isOfFieldExpiry() || scalesTtl) {
      if (is == null || part.expiryIn(is) == KeyEntry.NO_EXPIRY) {
        return;
      }
      scaled = withScaledTtl(write, part, is, write.isOfFieldExpiry() ? folded : is, factor);
    } else if (is != null
        && (write.newer.isContainer(is) || part.equals(PartId.ROOT))
        && write.newer.hasSeveralParts()) {
      return;
    } else if (write.effectOn(part) == Effect.ADDS) {
      scaled = Decimals.add(write, part, folded, factor);
    } else {
      boolean isSet = write.effectOn(part) == Effect.SETS || write.hasOnly(Verb.SET_VALUE::equals);
      scaled =
          is != null && number != null && isSet ? Decimals.with(is, number.multiply(factor)) : null;
    }
    if (scaled == null) {
      refused.put(part, Reason.UNSCALED);
    } else {
      contents.put(part, scaled);
    }
  }

  private static @Nullable Content withScaledTtl(
      Write write, PartId part, Content is, @Nullable Content kept, BigDecimal factor) {
    BigDecimal ttl = BigDecimal.valueOf(part.expiryIn(is) - write.stampMillis()).multiply(factor);
    if (kept == null
        || ttl.signum() <= 0
        || ttl.compareTo(BigDecimal.valueOf(MAX_TTL_MILLIS)) > 0) {
      return null;
    }
    return part.withExpiry(kept, write.stampMillis() + Math.max(1, ttl.longValue()));
  }
}
