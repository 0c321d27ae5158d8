package heartwood.engine.history.rewind;

import heartwood.engine.history.KeyDiff;
import heartwood.engine.keyspace.Exclusions;
import heartwood.engine.keyspace.Floor;
import heartwood.engine.keyspace.HistoryRules;
import heartwood.engine.keyspace.KeyCopy;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gives all databases exactly the keys and indexes of a moment, less what has expired since. It
 * runs while a backup is restored, so it has no clients and may take many revisions. Confined to
 * the thread of its keyspace.
 *
 * <p>An undo keeps a key's later value if the old one has expired or is unknown. A restore must
 * not. So this class deletes every key that was written after the moment, and then copies the old
 * values that the history has. It reads all keys of both moments.
 */
public final class ExactRewind {
  /** The work of one revision, and the size of a page of names. */
  private static final int SLICE_BYTES = 1 << 20;

  private final Keyspace keyspace;
  private final long revision;
  private final long stampMillis;

  /** The selected database at the moment. */
  private Keyspace then;

  private long expiredKeyCount;

  /**
   * @param keyspace has begun reading or writing
   */
  public ExactRewind(Keyspace keyspace, long revision, long stampMillis) {
    this.keyspace = keyspace;
    this.revision = revision;
    this.stampMillis = stampMillis;
    then = keyspace.at(revision, stampMillis);
  }

  /** Receives a key whose value at the moment is unknown. */
  @FunctionalInterface
  public interface Visitor {
    void key(int database, byte[] key);
  }

  /**
   * The key patterns that had no history at the moment. Such keys that were deleted since have left
   * no trace.
   */
  public List<Exclusions.Span> exclusions() {
    return keyspace
        .history()
        .rules()
        .exclusions()
        .spansHiding(revision, keyspace.history().lastRevision());
  }

  /**
   * Visits the keys that {@link #run} will leave out because their old value is unknown, as far as
   * their names are known. Cache keys are not visited.
   */
  public void visitUnknownKeys(Visitor visitor) {
    for (int database = 0; database < keyspace.databases().count(); database++) {
      select(database);
      MomentGuard guard = then.history().guard();
      if (guard != null) {
        int selected = database;
        visitUnknownKeys(
            guard,
            key -> {
              if (!keyspace.history().rules().cache().covers(selected, key)) {
                visitor.key(selected, key);
              }
            });
      }
    }
  }

  private void visitUnknownKeys(MomentGuard guard, Consumer<byte[]> visitor) {
    ReadTxn old = then.reads();
    forEachKey(
        keyspace,
        row -> isWrittenSince(row) && guard.hides(old, rawKeyIn(then, row.key()), keyOf(row)),
        visitor);
    forEachKey(then, row -> guard.hides(row.key(), row.value()) && isGone(row.key()), visitor);
    // If a deleted key's versions were purged or trimmed, only the row that records this still
    // names it.
    byte[] floors = KeyLayout.floorKey(directoryOf(then));
    try (Cursor rows = keyspace.reads().scan(floors, KeyLayout.after(floors))) {
      while (rows.next()) {
        ByteBuffer rawKey = rows.key().slice(rows.key().position() + 1, rows.key().remaining() - 1);
        if (Floor.of(rows.value()).revision() > revision
            && isGone(rawKey)
            && old.get(KeyLayout.bytes(rawKey)) == null) {
          visitor.accept(
              KeyLayout.isHashed(rawKey.remaining(), KeyLayout.DIRECTORY_HEAD)
                  ? KeyLayout.hashedTailStart(rawKey, KeyLayout.DIRECTORY_HEAD)
                  : KeyLayout.tail(rawKey, KeyLayout.DIRECTORY_HEAD));
        }
      }
    }
  }

  private boolean isGone(ByteBuffer rawKey) {
    return keyspace.reads().get(rawKeyIn(keyspace, rawKey)) == null;
  }

  /**
   * Rewinds the keys, beginning in the revision that the keyspace writes. The caller commits the
   * last revision. Returns how many keys of the moment have expired since.
   *
   * @param nextRevision commits the revision, and begins another
   */
  public long run(Runnable nextRevision) {
    // Trimming would remove old values that are not copied yet. The stored setting stays.
    HistoryRules rules = keyspace.history().rules();
    HistorySettings stored = rules.settings();
    rules.set(
        new HistorySettings(
            stored.retentionMillis(), stored.maxBytes(), 0, stored.excludePatterns()),
        rules.exclusions());
    Runnable pause =
        () -> {
          keyspace.participants().indexes().update();
          if (keyspace.command().writes().bytes() >= SLICE_BYTES) {
            int database = keyspace.databases().selected();
            nextRevision.run();
            select(database);
          }
        };
    for (int database = 0; database < keyspace.databases().count(); database++) {
      select(database);
      keyspace.participants().indexes().dropChangedSince(then);
      forEachKey(
          keyspace,
          this::isWrittenSince,
          key -> {
            keyspace.writer().remove(keyspace.find(key));
            pause.run();
          });
      forEachKey(then, this::isKnown, key -> copy(key, pause));
    }
    for (int database = 0; database < keyspace.databases().count(); database++) {
      select(database);
      keyspace.participants().indexes().restore(then, keyspace);
    }
    return expiredKeyCount;
  }

  private void select(int database) {
    keyspace.databases().select(database);
    then = keyspace.at(revision, stampMillis);
  }

  /**
   * Whether a key was written after the moment. Every write to a value rewrites its key's row,
   * except the refresh of a waiting consumer, which need not be undone. FLUSHDB and SWAPDB change
   * the namespace, the prefix of a database's rows.
   */
  private boolean isWrittenSince(Cursor row) {
    return row.born() > revision || KeyDiff.namespaceOf(keyspace) != KeyDiff.namespaceOf(then);
  }

  private boolean isKnown(Cursor oldRow) {
    MomentGuard guard = then.history().guard();
    return guard == null || !guard.hides(oldRow.key(), oldRow.value());
  }

  private void copy(byte[] key, Runnable pause) {
    KeyEntry was = then.find(key);
    if (!was.exists() || keyspace.find(key).exists()) {
      return;
    }
    if (keyspace.clock().isDue(was.goneAt())) {
      expiredKeyCount++;
    } else if (was.hasElementRows()) {
      copyInSlices(key, was.objectId(), pause);
    } else {
      keyspace.writer().copy(was, then.reads(), keyspace.find(key));
    }
    pause.run();
  }

  private void copyInSlices(byte[] key, long fromObject, Runnable pause) {
    long toObject = keyspace.writer().rows().newObjectId();
    long leftOutFields = 0;
    for (byte[] next = KeyLayout.objectPosition(fromObject); next != null; pause.run()) {
      KeyCopy copy = new KeyCopy(keyspace, then.find(key).linkedRows(then.reads()));
      next = copy.copySlice(fromObject, next, keyspace.find(key), toObject, new Slice(SLICE_BYTES));
      leftOutFields += copy.leftOutFields();
    }
    keyspace.writer().adopt(then.find(key), toObject, leftOutFields, keyspace.find(key));
  }

  /**
   * Visits chosen keys of the selected database, in pages, because a write ends a cursor.
   *
   * @param moment the keyspace, or {@link #then}
   */
  private void forEachKey(Keyspace moment, Predicate<Cursor> isChosen, Consumer<byte[]> action) {
    byte[] end = KeyLayout.after(directoryOf(moment));
    for (byte[] next = directoryOf(moment); next != null; ) {
      List<byte[]> page = new ArrayList<>();
      Slice slice = new Slice(SLICE_BYTES);
      try (Cursor rows = (moment == keyspace ? keyspace : then).reads().scan(next, end)) {
        next = null;
        while (next == null && rows.next()) {
          byte[] key = keyOf(rows);
          if (!slice.tryTakeRow(key.length)) {
            next = KeyLayout.bytes(rows.key());
          } else if (isChosen.test(rows)) {
            page.add(key);
          }
        }
      }
      page.forEach(action);
    }
  }

  private static byte[] keyOf(Cursor row) {
    return MetadataRow.keyOf(row.key(), row.value());
  }

  private static byte[] rawKeyIn(Keyspace moment, ByteBuffer rawKey) {
    return KeyLayout.metadataKeyIn(KeyDiff.namespaceOf(moment), KeyLayout.bytes(rawKey));
  }

  private static byte[] directoryOf(Keyspace moment) {
    return KeyLayout.namespacePosition(KeyLayout.DIRECTORY, KeyDiff.namespaceOf(moment));
  }
}
