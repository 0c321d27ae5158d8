package heartwood.engine.history.rewind;

import heartwood.engine.history.ChangeScan;
import heartwood.engine.keyspace.author.WriteMark;
import org.jspecify.annotations.Nullable;

/** Whether and how a write removed its key. The ordinals are stored. */
public enum Removal {
  NONE,
  /** The write took the last element, as a pop does, or moved the key away. */
  EMPTIED,
  /** The write removed the key whatever it held, as DEL and a flush do. */
  DELETED;

  /** How a write removed its key, given that the key is absent after it. */
  public static Removal by(@Nullable WriteMark mark) {
    return mark != null && mark.writesAll() && !mark.isSource() ? DELETED : EMPTIED;
  }

  /** How the current change of a scan removed its key, if it did. It costs a lookup. */
  public static Removal in(ChangeScan scan) {
    if (scan.isReset()) {
      return DELETED;
    }
    return scan.isRemoval() ? by(WriteMark.in(scan.markedOperation())) : NONE;
  }

  boolean isAtLeast(Removal other) {
    return compareTo(other) >= 0;
  }
}
