package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.rewind.Removal;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The parts for which a write is selected, if FIELD, PATH or COMMAND selects only some. Confined to
 * one thread.
 */
final class Picks {
  static final Picks NONE = new Picks();

  /** The fold skips the write for these parts. */
  final Set<PartId> skipped = new TreeSet<>();

  /** The write cannot be taken back in these parts alone. */
  final Map<PartId, Reason> named = new TreeMap<>();

  private Picks() {}

  Picks(Selection selection, Write write, FoldedValue value) {
    Version older = write.older();
    Version newer = write.newer;
    boolean hasParts = !selection.parts().isAll();
    boolean isEdit = older.type() == newer.type() && value.type() == newer.type();
    if (hasParts && !isEdit && !selection.hasSelector() && write.removal() != Removal.EMPTIED) {
      return; // Nothing says that it was wrong to create or delete the whole key.
    }
    Set<PartId> parts = requireNonNull(write.parts(Write.ALL_PARTS));
    if (write.mark().writesAll() && isEdit) {
      parts.addAll(value.differences(PartId.ROOT, Write.ALL_PARTS, write::hasPassed));
    }
    if (write.writesExpiry() || write.mark().writesAll()) {
      parts.add(PartId.EXPIRY);
    }
    Version written = newer.exists() ? newer : older;
    boolean isSeparable =
        isEdit
            || (!hasParts
                && !write.mark().writesAll()
                && (value.type() == null || value.type() == written.type()));
    for (PartId part : parts) { // A container comes before its parts.
      Selection.Share share = selection.shareOf(write, part);
      PartId outer = part.isExpiry() ? null : written.containerOf(part);
      boolean needsOuter =
          outer != null
              && written instanceof TreeVersion
              && (parts.contains(outer) ? !skipped.contains(outer) : value.get(outer) == null);
      if (share == Selection.Share.ALL && isSeparable && !needsOuter) {
        skipped.add(part);
      } else if (share != Selection.Share.NONE) {
        named.put(
            part, hasParts && share == Selection.Share.ALL ? Reason.EXISTENCE : Reason.COMMANDS);
      }
    }
  }
}
