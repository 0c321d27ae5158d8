package heartwood.engine.history.summary;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The net change of one part of a key. Immutable.
 *
 * @param type the name of the key's type
 * @param before the old value, or null if the part was absent. A whole collection shows only its
 *     size
 * @param address the address of the last writer; null if it is unknown, or the user may not see it
 * @param command the id of the command that removed the key; otherwise 0
 * @param writes the part's last write. If a number has changed at least fivefold, the span begins
 *     with the write that did so
 * @param startRevision an undo of the change must go back to this revision
 */
public record PartChange(
    String type,
    Part part,
    Kind kind,
    byte @Nullable [] before,
    byte @Nullable [] after,
    @Nullable String address,
    int command,
    WriteSpan writes,
    long startRevision) {
  /** What has happened to a part. The first three concern the parts of a key that stays. */
  public enum Kind {
    CHANGED,
    ADDED,
    REMOVED,
    CREATED,
    /** A command for whole keys has removed it, such as DEL or FLUSHALL. */
    DELETED,
    /** A list was deleted, and has grown again. */
    RECREATED,
    /** Another command has removed it, such as the last pop. */
    EMPTIED,
    /** It was written, and then it expired or was evicted. */
    EXPIRED;

    static Kind of(Part part, byte @Nullable [] before, byte @Nullable [] after) {
      boolean isKey = part.kind() == Part.Kind.KEY;
      if (before == null) {
        return isKey ? CREATED : ADDED;
      } else if (after == null) {
        return isKey ? DELETED : REMOVED;
      }
      return CHANGED;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The length of its names and values. */
  long textBytes() {
    return (long) part.nameBytes() + Listing.lengthOf(before) + Listing.lengthOf(after);
  }

  /** A copy whose values and names are cut to this length. */
  public PartChange cut(int maxBytes) {
    Part shown =
        new Part(
            part.kind(),
            part.names().stream()
                .map(name -> name.substring(0, Math.min(name.length(), maxBytes)))
                .toList());
    return new PartChange(
        type,
        shown,
        kind,
        cut(before, maxBytes),
        cut(after, maxBytes),
        address,
        command,
        writes,
        startRevision);
  }

  private static byte @Nullable [] cut(byte @Nullable [] value, int maxBytes) {
    return value == null || value.length <= maxBytes ? value : Arrays.copyOf(value, maxBytes);
  }
}
