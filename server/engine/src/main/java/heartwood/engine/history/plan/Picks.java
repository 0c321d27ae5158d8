package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.plan.Write.Effect;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.keyspace.KeyEntry;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a selection does with a write part by part, because of FIELD, PATH, COMMAND, CHANGE or
 * SCALE. Confined to one thread.
 */
final class Picks {
  static final Picks NONE = new Picks();

  /** About 2,000 years. The expiry of a field has only 46 bits. */
  private static final long MAX_TTL_MILLIS = (1L << 46) - (1L << 42);

  /** The parts for which the write is selected, each with its folded content after the write. */
  final Map<PartId, @Nullable Content> contents = new TreeMap<>();

  /** The write is selected for these parts too, but must stand. */
  final Map<PartId, Reason> refused = new TreeMap<>();

  private Picks() {}

  Picks(Selection selection, Write write, FoldedValue value) {
    Version older = write.older();
    Version newer = write.newer;
    boolean hasParts = !selection.parts().isAll();
    boolean isEdit = older.hasFormOf(newer) && value.type() == newer.type();
    if (hasParts && !isEdit && !selection.hasSelector() && write.removal() != Removal.EMPTIED) {
      return; // Nothing says that it was wrong to create or delete the whole key.
    }
    Set<PartId> parts = requireNonNull(write.parts(Write.ALL_PARTS));
    if (write.mark().writesAll() && isEdit && !write.editsText()) {
      parts.addAll(value.differences(PartId.ROOT, Write.ALL_PARTS, write::hasPassed));
    }
    if (write.writesExpiry() || write.mark().writesAll()) {
      parts.add(PartId.EXPIRY);
    }
    Version written = write.written();
    boolean isSeparable =
        isEdit || (mayCreateOrEmpty(selection, write) && value.mayBecome(written));
    for (PartId part : parts) { // A container comes before its parts.
      Selection.Share share = selection.shareOf(write, part);
      if (share == Selection.Share.SOME) {
        refused.put(part, Reason.COMMANDS);
      } else if (share == Selection.Share.ALL) {
        if (!isSeparable || lacksContainer(part, written, parts, value)) {
          refused.put(part, reasonToRefuse(selection));
        } else if (selection.scale() == null) {
          contents.put(part, value.get(part));
        } else {
          scale(selection, write, part, Content.alive(value.get(part), write::hasPassed));
        }
      }
    }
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

  /** Multiplies the amount of an addition, a number that was set, or a TTL. */
  private void scale(Selection selection, Write write, PartId part, @Nullable Content folded) {
    BigDecimal factor = requireNonNull(selection.scale());
    Content is = write.newer.get(part);
    BigDecimal number = Decimals.in(is);
    Content scaled;
    if (part.isExpiry() || write.isOfFieldExpiry() || selection.has(Change.Kind.TTL)) {
      // Beside a number, a TTL is meant only if the selection says so.
      boolean isMeant =
          write.isOfExpiry()
              || write.isOfFieldExpiry()
              || selection.has(Change.Kind.TTL)
              || (!selection.selector().commands().isEmpty() && write.hasVerb(Verb.EXPIRE));
      if (!isMeant || is == null || part.expiryIn(is) == KeyEntry.NO_EXPIRY) {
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
