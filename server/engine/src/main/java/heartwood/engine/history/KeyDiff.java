package heartwood.engine.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.FieldExpiries;
import heartwood.engine.keyspace.Floor;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyScan;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.RevisionGaps;
import heartwood.engine.version.Feature;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a database that differ between two moments. Confined to the thread of its keyspaces,
 * valid until the next write.
 *
 * <p>A key differs if it exists at only one of the moments, if it was written in between (even with
 * the same value), or if some of its fields expired. There are two ways to find such keys:
 *
 * <ol>
 *   <li>If the database has the same {@linkplain Namespaces namespace} at both moments, the changes
 *       of its metadata rows in between are read, in O(changes). Each key is reported at its last
 *       change. Expiry writes no row, so the expiry indexes are read afterwards: first for expired
 *       keys, then for hashes that have lost only some fields. This last step reads all hashes that
 *       have expired fields at the second moment. The sweep keeps their number low.
 *   <li>Otherwise, after FLUSHDB or SWAPDB, the keys of both moments are read in their common
 *       order, in O(keys).
 * </ol>
 *
 * <p>A cursor is twice a position, plus one in the second way. There the position is a cursor of
 * {@link KeyScan}. In the first way, positions are numbered in this order: the revisions, then the
 * milliseconds from the first moment to the second for expired keys, then the milliseconds from 0
 * on for hashes by their first expiry. A page ends only between different positions, so each key is
 * visited exactly once, even if another node serves the next page.
 *
 * <p>One revision may change more keys than another can restore. So from cluster version 3 on, a
 * page of REWIND also ends inside a revision when its visitor asks for that. The position is then:
 *
 * <pre>
 *   bit 61: 1 │ bits 60..38: changes of the revision to skip │ bits 37..0: revisions since the first
 * </pre>
 *
 * <p>Keys without history at one of the moments are left out; {@link MissingKeys} can name them.
 * Some are only in the changes, such as an excluded key that was deleted before a flush. So pages
 * of the first way, which visit only such keys, then come before those of the second.
 */
public final class KeyDiff {
  /** The most changes that {@link #firstChange} reads. */
  public static final int MAX_CHANGES = 100_000;

  public static final long UNKNOWN = -1;

  /** The cursor at which the second way begins, after pages of the first. */
  public static final long ALL_KEYS = 1;

  private static final long INSIDE_REVISION = 1L << 61;
  private static final int REVISION_BITS = 38;
  private static final int MAX_HOT_KEYS = 10_000;

  /** How a key differs. */
  public enum Change {
    CREATED,
    CHANGED,
    DELETED
  }

  /** Receives the keys that differ. Returning false ends the page as soon as possible. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * @param type at the second moment, or at the first if the key is gone at the second
     * @param firstRevision the revision that wrote the value of the first moment, or 0 if there was
     *     none
     * @param secondRevision the revision that wrote or deleted the value of the second moment; 0 if
     *     the key has expired. For a hash that has only lost expired fields, the first revision
     *     again
     */
    boolean key(byte[] key, Change change, KeyType type, long firstRevision, long secondRevision);
  }

  private final Keyspace present;
  private final Keyspace first;
  private final Keyspace second;
  private final Past past;
  private final RevisionGaps gaps;
  private final long firstRevision;
  private final long secondRevision;
  private final boolean isOneNamespace;

  /** The position at which the last step of the first way begins: the search for expired fields. */
  private final long firstHashPosition;

  /** Whether to skip keys and fields that have expired but were not written. */
  private final boolean skipsUntouched;

  private final boolean endsInsideRevisions;

  private Visitor visitor = (key, change, type, from, to) -> true;
  private @Nullable MissingKeys missing;
  private @Nullable Predicate<byte[]> transients;
  private List<Namespaces.Span> spans = List.of();

  /**
   * The revision of the last write of keys that were written repeatedly, which saves lookups. Empty
   * before cluster version 5, so that old log entries use the same budget as they did.
   */
  private final Map<ByteBuffer, Long> laterWrites = new HashMap<>();

  private boolean skipsComparisons;
  private boolean hasRoom;
  private long visitedRows;

  /**
   * @param present the keyspace whose past the two moments belong to
   * @param first the state at {@code firstRevision}
   * @param second the state at {@code secondRevision}, which is not lower
   */
  public KeyDiff(
      Keyspace present,
      Keyspace first,
      long firstRevision,
      Keyspace second,
      long secondRevision,
      boolean skipsUntouched) {
    this.present = present;
    this.first = first;
    this.second = second;
    this.past = present.history().past();
    this.gaps = present.history().gaps();
    this.firstRevision = firstRevision;
    this.secondRevision = secondRevision;
    this.isOneNamespace = namespaceOf(first) == namespaceOf(second);
    this.skipsUntouched = skipsUntouched;
    this.endsInsideRevisions = skipsUntouched && present.has(Feature.PAGES_INSIDE_REVISIONS);
    long betweenMillis = second.context().stampMillis() - first.context().stampMillis();
    this.firstHashPosition = secondRevision + 1 + betweenMillis + 1;
  }

  /**
   * The first revision after a given one that changed the selected database, or 0; {@link #UNKNOWN}
   * if more than {@link #MAX_CHANGES} changes of other databases come first.
   */
  public static long firstChange(Keyspace present, long afterRevision) {
    byte[] mapping = KeyLayout.metaKey(KeyLayout.META_DATABASE, present.databases().selected());
    ByteBuffer mappingKey = ByteBuffer.wrap(mapping);
    int changeCount = 0;
    try (Past.Changes changes =
        present.history().past().changes(afterRevision, present.history().lastRevision())) {
      while (changes.next()) {
        if (++changeCount > MAX_CHANGES) {
          return UNKNOWN;
        }
        if (isOf(namespaceOf(present), changes.key()) || changes.key().equals(mappingKey)) {
          return changes.revision();
        }
      }
    }
    return 0;
  }

  /**
   * Makes the next page also report the keys that it leaves out for lack of history, as REWIND
   * needs.
   */
  public void visitMissing(MissingKeys.Visitor missingVisitor) {
    missing = new MissingKeys(present, first, second, missingVisitor);
  }

  /**
   * Makes the pages also visit the keys that were written in between, but exist at neither moment.
   * If the database was flushed or swapped in between, a key can come several times: once for each
   * namespace in which it was written.
   *
   * @param transientVisitor returning false ends the page as soon as possible
   */
  public void visitTransient(Predicate<byte[]> transientVisitor) {
    transients = transientVisitor;
    spans = Namespaces.spans(past, present.databases().selected(), firstRevision, secondRevision);
  }

  /**
   * Like {@link #visitTransient}, for a caller that compares the values itself. Unless the database
   * was flushed or swapped, all written keys come to this visitor, which saves their lookups.
   */
  public void visitWritten(Predicate<byte[]> writtenVisitor) {
    visitTransient(writtenVisitor);
    skipsComparisons = isOneNamespace && spans.size() == 1;
  }

  /** Whether the database has no key at either moment, not even one without history. */
  public boolean isEmpty() {
    return Stream.of(first.databases(), second.databases())
        .allMatch(then -> !then.mayHideKeys() && then.size() == 0);
  }

  /**
   * Whether a cursor is valid for this comparison. A cursor of the wrong one of the two ways is
   * not.
   */
  public boolean accepts(long cursor) {
    return cursor == 0 || (cursor > 0 && (cursor & 1) == (readsChanges(cursor) ? 0 : 1));
  }

  /** Whether the page at a cursor reads the list of changes (the first way), and not all keys. */
  private boolean readsChanges(long cursor) {
    return isOneNamespace
        || (transients != null && (cursor & 1) == 0)
        || (missing != null && (cursor & 1) == 0 && (cursor != 0 || missing.mayExist()));
  }

  /**
   * Reads at least {@code count} rows, visits the keys that differ, and returns the next cursor or
   * 0.
   */
  public long page(long cursor, long count, Visitor pageVisitor) {
    visitor = pageVisitor;
    hasRoom = true;
    visitedRows = 0;
    long position = cursor >>> 1;
    if (!readsChanges(cursor)) {
      long next =
          missing == null || !missing.mayExist()
              ? mergedPage(position, count, Long.MAX_VALUE)
              : mergedPage(position, count, missing);
      return next < 0 ? 0 : next << 1 | 1;
    }
    long next = position;
    if (isInsideRevision(next)) {
      long revision = gaps.advance(firstRevision, next & ((1L << REVISION_BITS) - 1));
      long skipped = (next - INSIDE_REVISION) >>> REVISION_BITS;
      next = revision <= secondRevision ? changesPage(revision, skipped, count) : revision;
    } else if (next <= secondRevision) {
      next = changesPage(next, 0, count);
    }
    if (isInsideRevision(next)) {
      return next << 1;
    }
    if (next > secondRevision && skipsUntouched) {
      return isOneNamespace ? 0 : ALL_KEYS;
    }
    if (next > secondRevision && next < firstHashPosition) {
      next = goneKeysPage(next, count);
    }
    if (next >= firstHashPosition) {
      next = hashesPage(next, count);
    }
    return next < 0 ? 0 : next << 1;
  }

  private void visit(byte[] key, Change change, KeyType type, long bornFirst, long bornSecond) {
    hasRoom &= visitor.key(key, change, type, bornFirst, bornSecond);
  }

  private void offerMissing(byte[] rawKey, long revision) {
    hasRoom &= missing == null || missing.offer(rawKey, revision);
  }

  private void offerTransient(ByteBuffer changed, long revision) {
    if (transients == null || spans.stream().noneMatch(span -> isOf(span.namespace(), changed))) {
      return;
    }
    byte[] rawKey = KeyLayout.bytes(changed);
    if (isBelowFloor(rawKey, revision) || !isLastChange(rawKey, revision)) {
      return;
    }
    byte[] key = nameOf(rawKey, revision);
    if (key != null && isAbsent(first, key) && isAbsent(second, key)) {
      hasRoom &= transients.test(key);
    }
  }

  private void offerWritten(ByteBuffer changed, long revision) {
    if (!isOf(namespaceOf(second), changed)) {
      return;
    }
    byte[] rawKey = KeyLayout.bytes(changed);
    byte[] key = isBelowFloor(rawKey, revision) ? null : nameOf(rawKey, revision);
    if (key != null && !isHidden(first, rawKey, key) && isLastChange(rawKey, revision)) {
      hasRoom &= requireNonNull(transients).test(key);
    }
  }

  /**
   * Whether a change is older than the key's readable history. A checkpoint may have dropped those
   * versions, and then each such change would look like the key's last.
   */
  private boolean isBelowFloor(byte[] rawKey, long revision) {
    Floor floor =
        present.has(Feature.SKIPPED_HIDDEN_VERSIONS) ? present.history().floor(rawKey) : null;
    return floor != null && revision < floor.revision();
  }

  /**
   * The name of the key that a revision changed. Null if it is so long that only its row has it,
   * and history must hide that row.
   */
  private byte @Nullable [] nameOf(byte[] rawKey, long revision) {
    if (!KeyLayout.isHashed(rawKey.length, KeyLayout.DIRECTORY_HEAD)) {
      return KeyLayout.tail(ByteBuffer.wrap(rawKey), KeyLayout.DIRECTORY_HEAD);
    }
    for (long at = revision; at >= revision - 1; at--) {
      Keyspace then = present.at(at, 0);
      byte[] key = keyAt(then, rawKey);
      if (key != null) {
        return isHidden(then, rawKey, key) ? null : key;
      }
    }
    return null;
  }

  private static boolean isAbsent(Keyspace moment, byte[] key) {
    byte[] rawKey = moment.layout().metadataKey(namespaceOf(moment), key);
    return !isHidden(moment, rawKey, key) && visible(moment, rawKey) == null;
  }

  /**
   * Counts a row against the budget. A page may far exceed its count, because all changes of a
   * revision have one position.
   */
  private void onRow() {
    present.budget().requireShort(++visitedRows);
  }

  private boolean isFull(long count) {
    return visitedRows >= count || !hasRoom;
  }

  private boolean isInsideRevision(long position) {
    return endsInsideRevisions && position >= INSIDE_REVISION;
  }

  /**
   * Reads a page of the list of changes, and returns the next position. At the end, that is the
   * revision after the second moment.
   *
   * @param skipped how many changes of the revision {@code from} earlier pages have visited
   */
  private long changesPage(long from, long skipped, long count) {
    long after = Math.max(firstRevision, from - 1);
    long last = after;
    long ofLast = 0;
    try (Past.Changes changes = past.changes(after, secondRevision)) {
      while (changes.next()) {
        if (changes.revision() != last && isFull(count)) {
          return changes.revision();
        }
        ofLast = changes.revision() == last ? ofLast + 1 : 0;
        last = changes.revision();
        if (last == from && ofLast < skipped) {
          continue;
        }
        if (!hasRoom && endsInsideRevisions && fitsPosition(last, ofLast)) {
          return INSIDE_REVISION | ofLast << REVISION_BITS | gaps.distance(firstRevision, last);
        }
        onRow();
        if (skipsComparisons) {
          offerWritten(changes.key(), last);
          continue;
        }
        offerTransient(changes.key(), last);
        if (isOf(namespaceOf(second), changes.key()) || isOf(namespaceOf(first), changes.key())) {
          byte[] rawKey = KeyLayout.bytes(changes.key());
          offerMissing(rawKey, last);
          if (isOneNamespace && !isHidden(rawKey) && isLastChange(rawKey, last)) {
            compare(rawKey, last);
          }
        }
      }
    }
    return secondRevision + 1;
  }

  private boolean fitsPosition(long revision, long skipped) {
    return gaps.distance(firstRevision, revision) < 1L << REVISION_BITS
        && skipped < INSIDE_REVISION >>> REVISION_BITS;
  }

  /**
   * Whether the key's history does not reach back to one of the moments. The comparison then leaves
   * it out.
   */
  private boolean isHidden(byte[] rawKey) {
    if (first.history().guard() == null && second.history().guard() == null) {
      return false;
    }
    byte[] firstRawKey = KeyLayout.metadataKeyIn(namespaceOf(first), rawKey);
    byte[] secondRawKey = KeyLayout.metadataKeyIn(namespaceOf(second), rawKey);
    byte[] key = keyAt(first, firstRawKey);
    key = key != null ? key : keyAt(second, secondRawKey);
    return isHidden(first, firstRawKey, key) || isHidden(second, secondRawKey, key);
  }

  private static boolean isHidden(Keyspace moment, byte[] rawKey, byte @Nullable [] key) {
    MomentGuard guard = moment.history().guard();
    return guard != null && guard.hides(moment.reads(), rawKey, key);
  }

  private static byte @Nullable [] keyAt(Keyspace keyspace, byte[] rawKey) {
    Row row = keyspace.reads().get(rawKey);
    return row == null ? null : MetadataRow.keyOf(ByteBuffer.wrap(rawKey), row.value());
  }

  public static int namespaceOf(Keyspace keyspace) {
    return keyspace.databases().counts().namespace;
  }

  private static boolean isOf(int namespace, ByteBuffer rawKey) {
    int position = rawKey.position();
    return rawKey.get(position) == KeyLayout.DIRECTORY && rawKey.getInt(position + 1) == namespace;
  }

  private boolean isLastChange(byte[] rawKey, long revision) {
    ByteBuffer row = ByteBuffer.wrap(rawKey);
    if (revision < laterWrites.getOrDefault(row, 0L)) {
      return false;
    }
    try (Past.Versions versions = past.versions(rawKey, revision, secondRevision)) {
      if (!versions.next()) {
        return true;
      }
      if (versions.born() > revision
          && laterWrites.size() < MAX_HOT_KEYS
          && present.has(Feature.WRITE_MARKS)) {
        laterWrites.put(row, versions.born());
      }
      return versions.born() <= revision && versions.died() > secondRevision;
    }
  }

  private void compare(byte[] rawKey, long revision) {
    KeyEntry before = visible(first, rawKey);
    KeyEntry after = visible(second, rawKey);
    boolean isDeleted = after == null && second.reads().get(rawKey) == null;
    compare(before, after, isDeleted ? revision : 0);
  }

  /**
   * Visits keys that have expired and were not written in between. The position is the second
   * revision plus the milliseconds since the first moment. Returns the next position.
   */
  private long goneKeysPage(long position, long count) {
    long firstMillis = first.context().stampMillis();
    long fromMillis = firstMillis + (position - secondRevision);
    try (ExpiryOrderedRows rows = new ExpiryOrderedRows(KeyLayout.EXPIRY, second, fromMillis)) {
      while (rows.next()) {
        if (rows.isOfNewTime() && isFull(count)) {
          return secondRevision + (rows.millis() - firstMillis);
        }
        onRow();
        if (isHidden(rows.metadataKey())) {
          continue;
        }
        KeyEntry before = visible(first, rows.metadataKey());
        if (before != null && rows.row().born() <= firstRevision) {
          visit(before.key, Change.DELETED, before.requireType(), before.version(), 0);
        }
      }
    }
    return firstHashPosition;
  }

  /**
   * Visits hashes that have lost some expired fields and were not written in between. The index of
   * first expiries also has hashes whose fields expired earlier, so each hash is checked. Returns
   * the next position or -1.
   */
  private long hashesPage(long position, long count) {
    try (ExpiryOrderedRows rows =
        new ExpiryOrderedRows(KeyLayout.FIELDS, second, position - firstHashPosition)) {
      while (rows.next()) {
        if (rows.isOfNewTime() && isFull(count)) {
          return firstHashPosition + rows.millis();
        }
        onRow();
        if (isHidden(rows.metadataKey())) {
          continue;
        }
        KeyEntry after = visible(second, rows.metadataKey(), rows.row());
        if (after != null && after.version() <= firstRevision && hasLostFields(after)) {
          visit(after.key, Change.CHANGED, after.requireType(), after.version(), after.version());
        }
      }
    }
    return -1;
  }

  private boolean hasLostFields(KeyEntry hash) {
    return new FieldExpiries(second, hash)
        .hasExpiring(first.context().stampMillis(), second.context().stampMillis());
  }

  private long mergedPage(long position, long count, MissingKeys missingKeys) {
    long end = missingKeys.scan(position, count);
    long next = mergedPage(position, count, end);
    end = next < 0 ? end : Math.min(next, end);
    missingKeys.visitScanned(end);
    return end == Long.MAX_VALUE ? -1 : end;
  }

  /**
   * Compares a page of the keys of both moments (the second way). Returns the position of the next
   * key, or -1 after the last. Visits no key from the position {@code end} on.
   */
  private long mergedPage(long position, long count, long end) {
    long flushed = lastNamespaceChange();
    long last = -1;
    try (MomentRows left = new MomentRows(first, position);
        MomentRows right = new MomentRows(second, position)) {
      while (left.isOnRow() || right.isOnRow()) {
        int order = left.compareTo(right);
        long here = order <= 0 ? left.position() : right.position();
        if (here >= end || (here != last && isFull(count))) {
          return here;
        }
        last = here;
        onRow();
        if (!isHidden((order <= 0 ? left : right).rawKey())) {
          compare(order <= 0 ? left.visible() : null, order >= 0 ? right.visible() : null, flushed);
        }
        if (order <= 0) {
          left.advance();
        }
        if (order >= 0) {
          right.advance();
        }
      }
    }
    return -1;
  }

  /**
   * Visits a key if it has changed.
   *
   * @param deleted the revision that deleted the key, or 0 if it expired
   */
  private void compare(@Nullable KeyEntry before, @Nullable KeyEntry after, long deleted) {
    if (before == null && after == null) {
      return;
    }
    if (before == null) {
      KeyEntry created = requireNonNull(after);
      visit(created.key, Change.CREATED, created.requireType(), 0, created.version());
    } else if (after == null) {
      visit(before.key, Change.DELETED, before.requireType(), before.version(), deleted);
    } else {
      visit(after.key, Change.CHANGED, after.requireType(), before.version(), after.version());
    }
  }

  private long lastNamespaceChange() {
    Row row =
        second
            .reads()
            .get(KeyLayout.metaKey(KeyLayout.META_DATABASE, second.databases().selected()));
    return row == null ? 0 : row.born();
  }

  private static @Nullable KeyEntry visible(Keyspace keyspace, byte[] rawKey) {
    Row row = keyspace.reads().get(rawKey);
    return row == null ? null : visible(keyspace, rawKey, row);
  }

  static @Nullable KeyEntry visible(Keyspace keyspace, byte[] rawKey, Row row) {
    byte[] key = MetadataRow.keyOf(ByteBuffer.wrap(rawKey), row.value());
    KeyEntry entry = keyspace.types().decode(key, rawKey, row, keyspace.context().stampMillis());
    if (!entry.exists()) {
      return null;
    }
    if (entry.goneAt() != KeyEntry.NO_EXPIRY) {
      keyspace.clock().dependOn(entry.goneAt());
    }
    return entry;
  }
}
