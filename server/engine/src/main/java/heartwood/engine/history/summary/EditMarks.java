package heartwood.engine.history.summary;

import heartwood.engine.history.diff.DiffType;
import heartwood.engine.keyspace.Footprints;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Joins the {@link Footprints} of several writes, so that a few changes in a large value do not
 * cost a comparison of all its members. A footprint is a list of marks, which are the key prefixes
 * of the rows that a revision wrote. Stateless.
 */
final class EditMarks {
  private static final int MAX_MARKS = 100_000;

  private EditMarks() {}

  /**
   * The marks of all writes between two versions. Null if a write has no footprint, or if comparing
   * all members is as quick.
   */
  static @Nullable List<byte[]> between(Keyspace present, KeyVersion older, KeyVersion newer) {
    KeyEntry was = older.entry();
    KeyEntry is = newer.entry();
    if (!was.hasElementRows() || !is.hasElementRows() || was.objectId() != is.objectId()) {
      return null;
    }
    long first = Math.min(older.revision, newer.revision);
    long last = Math.max(older.revision, newer.revision);
    byte[] rawKey = newer.view().rowKey(present.databases().selected(), is.key);
    List<byte[]> marks = new ArrayList<>();
    long youngerBorn = Past.Versions.ALIVE;
    long left = Math.min(MAX_MARKS, is.size());
    try (Past.Versions versions = present.history().past().versions(rawKey, first, last)) {
      while (versions.next() && left-- > 0) {
        if (versions.died() <= last && versions.died() != youngerBorn) {
          // The key was absent for a while, so its value may have been edited under another name.
          return null;
        } else if (versions.born() <= first) {
          return marks;
        }
        youngerBorn = versions.born();
        Row row = new Row(youngerBorn, versions.value());
        KeyEntry entry = present.types().decode(is.key, rawKey, row, 0);
        boolean isEdit =
            entry.objectId() == is.objectId()
                && !((DiffType) entry.requireType()).isRewrittenIn(entry, youngerBorn);
        List<byte[]> more = isEdit ? Footprints.read(present, row) : null;
        if (more == null) {
          return null;
        }
        marks.addAll(more);
        left -= more.size();
      }
    }
    return null;
  }
}
