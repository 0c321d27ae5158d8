package heartwood.engine.history.plan;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The parts on which this undo's own selection has had an effect so far. Any other difference in
 * the fold stems from an earlier undo, which has dealt with it. Confined to one thread.
 */
final class Affected {
  /** Null stands for all parts. */
  private @Nullable Set<PartId> parts;

  private boolean hasSelectedWrite;

  /**
   * @param isTracked false if no earlier undo matters, which saves the work
   */
  Affected(boolean isTracked) {
    parts = isTracked ? new TreeSet<>() : null;
  }

  /**
   * Takes a write that this undo selects. It has no effect on a part for which an earlier undo has
   * made the same choice.
   *
   * @param selected null if it is selected for all its parts
   */
  void add(Write write, @Nullable Set<PartId> selected, Obeyed obeyed, Obeyed.Choice choice) {
    hasSelectedWrite = true;
    if (parts == null
        || (obeyed.isFinished() && obeyed.skipsAll() && choice.equals(Obeyed.Choice.SKIP))) {
      return;
    }
    Set<PartId> written = selected != null ? new TreeSet<>(selected) : write.parts(Write.MAX_PARTS);
    if (written != null && selected == null && (write.mark().writesAll() || write.writesExpiry())) {
      written.add(PartId.EXPIRY);
    }
    if (written != null && obeyed.isFinished()) {
      written.removeIf(part -> choice.equals(obeyed.of(write, part)));
    }
    boolean keepsForm = write.older().exists() && write.older().hasFormOf(write.newer);
    if (written == null
        || written.contains(PartId.EXPIRY)
        || (!keepsForm && !written.isEmpty())
        || parts.size() + written.size() > Write.MAX_PARTS) {
      addAll();
    } else {
      parts.addAll(written);
    }
  }

  void addAll() {
    parts = null;
  }

  /** Whether this undo has selected a write, even if an earlier one has taken it back already. */
  boolean hasSelectedWrite() {
    return hasSelectedWrite;
  }

  boolean has(PartId part) {
    return parts == null || parts.contains(part);
  }

  /** Null stands for all parts. */
  @Nullable Set<PartId> parts() {
    return parts;
  }
}
