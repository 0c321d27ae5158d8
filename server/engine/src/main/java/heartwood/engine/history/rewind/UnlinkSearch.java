package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.version.Feature;
import heartwood.storage.Past;
import java.util.Arrays;

/**
 * Finds the revisions that have unlinked units, while a key keeps one object. The history of a
 * unit's row does not show that write. Confined to one command.
 */
final class UnlinkSearch {
  private final UndoneKey past;
  private final UnitType type;
  private final long last;
  private final byte[] linkedAtLast;

  /** The last answer, or else the first revision. */
  private long revision;

  /** The first linked id at that revision. */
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
   * Before the first search: the units below this id were unlinked earlier. A sweep may have
   * deleted their rows with their history, so nodes differ there.
   */
  byte[] firstId() {
    return linked;
  }

  /** The revision that has unlinked a unit, or {@link Past.Versions#ALIVE}. The ids must ascend. */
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
