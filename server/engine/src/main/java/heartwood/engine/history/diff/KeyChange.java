package heartwood.engine.history.diff;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.ChangeScan;
import heartwood.engine.keyspace.ExpirySweep;
import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.Footprints;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one revision changed in one key.
 *
 * <p>It compares what was stored. So an expired key or field is removed by the revision that
 * deletes or overwrites it, and the changes of successive revisions fit together.
 */
public final class KeyChange {
  /**
   * Where to read one side of the comparison: a key's metadata row, in a view of the past in which
   * nothing counts as expired.
   */
  static final class Place {
    private final Keyspace view;
    private final byte[] rawKey;

    /** Valid only if {@link #hasReadRow}. */
    private @Nullable Row row;

    private boolean hasReadRow;

    Place(Keyspace view, byte[] rawKey) {
      this.view = view;
      this.rawKey = rawKey;
    }

    /** Takes over the row that the caller has read already. */
    Place with(@Nullable Row known) {
      row = known;
      hasReadRow = true;
      return this;
    }

    @Nullable Row row() {
      return hasReadRow ? row : with(view.reads().get(rawKey)).row;
    }

    @Nullable FloorReason reasonToHide(byte[] key) {
      MomentGuard guard = view.history().guard();
      FloorReason reason = guard == null ? null : guard.reasonToHide(view.reads(), rawKey, key);
      if (reason != null) {
        return reason;
      } else if (isTruncated(key)) {
        // Without the whole name, the patterns of keys without history cannot be tested.
        return FloorReason.EXCLUDED;
      }
      return guard != null && guard.hasPurgedRemains(open(key)) ? FloorReason.PURGED : null;
    }

    private boolean isTruncated(byte[] key) {
      return KeyLayout.isHashed(rawKey.length, KeyLayout.DIRECTORY_HEAD)
          && Arrays.equals(key, KeyLayout.keyPrefix(rawKey));
    }

    KeyEntry open(byte[] key) {
      Row found = row();
      return found == null ? KeyEntry.absent(key) : view.types().decode(key, rawKey, found, 0);
    }
  }

  private static final int LONG_SCAN_ROWS = 2000;

  private final Place before;
  private final Place after;
  private final long revision;
  private final @Nullable FloorReason unknown;
  private final boolean isNewKnown;
  private final KeyEntry absent;
  private final KeyEntry was;
  private final KeyEntry is;
  private final boolean isEdit;
  private final @Nullable List<byte[]> marks;

  /**
   * @param revision must be above the horizon, so that the state before it can be read
   */
  public KeyChange(Keyspace present, long revision, byte[] key, byte[] rawKey) {
    this(
        new Place(viewAt(present, revision - 1), rawKey),
        new Place(viewAt(present, revision), rawKey),
        revision,
        key);
  }

  /** The change that a scan stands on, which must not be a reset. */
  public static KeyChange of(Keyspace present, ChangeScan change) {
    long revision = change.id().revision();
    byte[] rawKey = change.rawKey();
    Place after = new Place(viewAt(present, revision), rawKey);
    // A guard must decide first whether the row may be read.
    return new KeyChange(
        new Place(viewAt(present, revision - 1), rawKey),
        after.view.history().guard() == null ? after.with(change.row()) : after,
        revision,
        change.key());
  }

  KeyChange(Place before, Place after, long revision, byte[] key) {
    this.before = before;
    this.after = after;
    this.revision = revision;
    absent = KeyEntry.absent(key);
    FloorReason oldHidden = before.reasonToHide(key);
    FloorReason newHidden = after.reasonToHide(key);
    unknown = oldHidden == null ? newHidden : oldHidden;
    isNewKnown = newHidden == null;
    was = unknown == null ? before.open(key) : absent;
    is = isNewKnown ? after.open(key) : absent;
    isEdit =
        is.hasObject()
            && is.objectId() == was.objectId()
            && !(is.type() instanceof DiffType type && type.isRewrittenIn(is, revision));
    boolean hasMarks = isEdit && is.hasElementRows() && is.version() == revision;
    marks = hasMarks ? Footprints.read(after.view.present(), requireNonNull(after.row())) : null;
  }

  /**
   * A view of a revision, without a limit on its rows, because the {@link DiffPage} bounds the
   * work.
   */
  static Keyspace viewAt(Keyspace present, long revision) {
    Keyspace view = present.at(revision, 0);
    view.budget().limitRows(Long.MAX_VALUE);
    return view;
  }

  /**
   * Why history lacks the old or the new value; null if it has both. If one is missing, the diff is
   * empty.
   */
  public @Nullable FloorReason unknown() {
    return unknown;
  }

  /** The type of the new value, or else of the old one; null if neither is known. */
  @Nullable KeyType type() {
    return is.exists() ? is.type() : was.type();
  }

  /** The event, as the change feed calls it. */
  String event(int operation) {
    if (!isNewKnown) {
      return "changed";
    } else if (is.exists()) {
      return "set";
    }
    return operation == ExpirySweep.OPERATION ? "expired" : "del";
  }

  /**
   * Whether a page may be too slow for the apply thread. A scan of the past also steps over the
   * rows of other revisions, which the page cannot count. The answer differs between nodes.
   */
  public boolean mayScanLong() {
    return unknown == null && marks == null && (hasManyRows(was) || hasManyRows(is));
  }

  private boolean hasManyRows(KeyEntry entry) {
    if (!entry.hasElementRows() || !(entry.type() instanceof MemberType type)) {
      return false;
    }
    byte[] from = KeyLayout.elementPosition(entry.objectId(), type.memberKind());
    Past past = after.view.present().history().past();
    return past.scanCost(from, KeyLayout.after(from), revision - 1, LONG_SCAN_ROWS)
        == LONG_SCAN_ROWS;
  }

  /** Adds the changes to a page. Returns false if the page was full before the last one. */
  public boolean diff(DiffPage page) {
    if (unknown != null) {
      return true;
    }
    if (was.type() == is.type() && (isEdit || !hadExpired())) {
      return diff(was, is, page);
    }
    return page.inOrder(
        () -> diff(was, absent, page) && page.add("type", null, typeOf(was), null),
        () -> page.add("type", null, null, typeOf(is)),
        () -> diff(absent, is, page));
  }

  /**
   * Whether the old value had expired when the revision ran. A reader may have dropped such a
   * value, so the changes must not build on it.
   */
  private boolean hadExpired() {
    return was.goneAt() != KeyEntry.NO_EXPIRY
        && was.goneAt() <= after.view.present().history().stampOf(revision);
  }

  private boolean diff(KeyEntry older, KeyEntry newer, DiffPage page) {
    DiffType type = (DiffType) (newer.exists() ? newer.type() : older.type());
    if (type == null) {
      return true;
    }
    return type.diff(new ValuePair(before.view, older, after.view, newer, isEdit, marks), page)
        && page.add("expiry", null, Change.expiry(older.expiry()), Change.expiry(newer.expiry()));
  }

  private static @Nullable ByteBuffer typeOf(KeyEntry entry) {
    return entry.exists() ? Change.text(entry.requireType().redisName()) : null;
  }
}
