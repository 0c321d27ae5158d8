package heartwood.engine.history.frozen;

import heartwood.engine.history.rewind.Units;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.version.Feature;
import heartwood.storage.Past;
import java.util.Arrays;

/**
 * Finds the revisions that have <i>unlinked</i> elements of one object: removed all below some id
 * without writing their rows, as a stream's trim does. The history of an element's row does not
 * show that removal. Confined to one command.
 */
final class UnlinkSearch {
  private final UndoneKey past;
  private final UnitType type;
  private final long last;
  private final byte[] linkedAtLast;

  /** The last result of {@link #revisionOf}, or at first the start of the range. */
  private long revision;

  /** The lowest id that was still linked at that revision. */
  private byte[] linked;

  /** Searches in {@code first < r <= last}. */
  UnlinkSearch(UndoneKey past, UnitType type, long first, long last) {
    this.past = past;
    this.type = type;
    this.last = last;
    linkedAtLast = past.keyspace.has(Feature.UNLINKED_RANGES) ? linkedAt(last) : Units.FIRST;
    revision = first;
    linked = linkedAtLast.length == 0 ? Units.FIRST : linkedAt(first);
  }

  /**
   * The lowest id that was linked at the start of the range. Call it before {@link #revisionOf}.
   * Rows below it must not be read, because a sweep may have deleted them on some nodes only.
   */
  byte[] firstId() {
    return linked;
  }

  /**
   * The revision that has unlinked an element, or {@link Past.Versions#ALIVE} if none has. Calls
   * must have ascending ids.
   */
  long revisionOf(byte[] id) {
    if (Arrays.compareUnsigned(id, linkedAtLast) >= 0) {
      return Past.Versions.ALIVE;
    }
    if (Arrays.compareUnsigned(id, linked) >= 0) {
      long low = revision + 1;
      revision = last;
      linked = linkedAtLast;
      while (low < revision) {
        long tried = low + (revision - low) / 2;
        byte[] found = linkedAt(tried);
        if (Arrays.compareUnsigned(id, found) < 0) {
          revision = tried;
          linked = found;
        } else {
          low = tried + 1;
        }
      }
    }
    return revision;
  }

  private byte[] linkedAt(long moment) {
    return type.firstLinkedId(past.at(moment, 0).entry());
  }
}
