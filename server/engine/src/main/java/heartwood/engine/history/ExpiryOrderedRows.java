package heartwood.engine.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.ExpiryIndex;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import java.nio.ByteBuffer;

/**
 * The keys of a database at one moment, in the order of an {@link ExpiryIndex}: from a given time
 * up to the moment's own time. It skips hidden keys: those whose history does not reach back to the
 * moment. Confined to the thread of its keyspace, valid until the next write.
 */
final class ExpiryOrderedRows implements AutoCloseable {
  private final Keyspace keyspace;
  private final Cursor cursor;
  private long millis = -1;
  private boolean isOfNewTime;

  ExpiryOrderedRows(byte table, Keyspace keyspace, long fromMillis) {
    this.keyspace = keyspace;
    int namespace = keyspace.databases().counts().namespace;
    byte[] from = KeyLayout.expiryPosition(table, namespace, fromMillis);
    byte[] to = KeyLayout.after(KeyLayout.namespacePosition(table, namespace));
    this.cursor = keyspace.reads().scan(from, to);
  }

  /** Moves to the next key that is not hidden. Returns false if there are no more. */
  boolean next() {
    while (cursor.next()) {
      long here = ExpiryIndex.expiryOf(cursor);
      if (here > keyspace.clock().expiredUntilMillis()) {
        keyspace.clock().dependOn(here);
        return false;
      }
      if (!isHidden()) {
        isOfNewTime = here != millis;
        millis = here;
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the current key is hidden. A checkpoint may have dropped such a key's row, its entry in
   * the index, or both.
   */
  private boolean isHidden() {
    MomentGuard guard = keyspace.history().guard();
    if (guard == null || !keyspace.has(Feature.SKIPPED_HIDDEN_VERSIONS)) {
      return false;
    }
    byte[] rawKey = metadataKey();
    Row row = keyspace.reads().get(rawKey);
    return row == null || guard.hides(ByteBuffer.wrap(rawKey), row.value());
  }

  /** The current key's expiry in the index. */
  long millis() {
    return millis;
  }

  /** Whether this key's time differs from that of the key before. */
  boolean isOfNewTime() {
    return isOfNewTime;
  }

  byte[] metadataKey() {
    return KeyLayout.metadataKeyOf(cursor.key());
  }

  Row row() {
    return requireNonNull(keyspace.reads().get(metadataKey()));
  }

  @Override
  public void close() {
    cursor.close();
  }
}
