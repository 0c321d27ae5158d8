package heartwood.engine.search.find;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.ExpiryIndex;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.index.IndexSummary;
import heartwood.engine.search.schema.Document;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys that an index's rows may not show as the command sees them. Confined to one command.
 *
 * <ul>
 *   <li>Keys that have expired, or have expired fields, and are not swept yet.
 *   <li>In a view of the past, keys that have changed since.
 *   <li>Keys that the backfill has not reached. These are scanned, not listed.
 * </ul>
 *
 * <p>All keys count as stale if the index has no rows for this namespace (the prefix of the
 * database's rows), or if listing would take more time than reading all keys, or too much memory.
 */
final class StaleKeys {
  private static final int BYTES_A_KEY = 64;

  /** Reading a key takes about as long as reading this many changes. */
  private static final int CHANGES_A_KEY = 20;

  private static final int FEW_KEYS = 100;

  private final KeyReader keys;
  private final Keyspace keyspace;
  private final SortedSet<byte[]> listed = new TreeSet<>(Arrays::compareUnsigned);
  private long listedBytes;

  /** Null if all keys are stale. */
  private @Nullable IndexSummary head;

  /**
   * @param head null if the index has no rows for this namespace
   */
  StaleKeys(KeyReader keys, @Nullable IndexSummary head) {
    this.keys = keys;
    this.keyspace = keys.keyspace();
    this.head = head;
    boolean isListed =
        head != null
            && tryListDue(KeyLayout.EXPIRY)
            && tryListDue(KeyLayout.FIELDS)
            && (!keys.isPast() || tryListChanged());
    if (isListed) {
      keys.meter().collect(listedBytes);
    } else {
      this.head = null;
      listed.clear();
    }
  }

  boolean areAll() {
    return head == null;
  }

  /** The raw keys of those that may have rows in the index. */
  SortedSet<byte[]> listed() {
    return listed;
  }

  /** Visits their documents, including failed ones, in stored order. */
  void forEach(BiConsumer<byte[], Document> visitor) {
    listed.forEach(rawKey -> keys.visit(rawKey, visitor));
    byte[] rest =
        head == null ? KeyLayout.directoryPosition(keys.namespace(), 0, 0) : head.position();
    if (rest != null) {
      keys.visitFrom(rest, visitor);
    }
  }

  /** The current expiries also serve the past, because a key whose expiry differs has changed. */
  private boolean tryListDue(byte table) {
    byte[] from = KeyLayout.namespacePosition(table, keys.namespace());
    try (Cursor cursor = keyspace.present().history().latest().scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        keys.meter().onRow();
        long expiry = ExpiryIndex.expiryOf(cursor);
        ByteBuffer rawKey = ByteBuffer.wrap(KeyLayout.metadataKeyOf(cursor.key()));
        if (keyspace.clock().isDue(expiry)) {
          if (!tryList(rawKey)) {
            return false;
          }
        } else if (expiry > keyspace.context().clockMillis() || keys.mayBeCovered(rawKey)) {
          // Other keys are skipped, or their expiries would make a read wait for the log.
          keyspace.clock().dependOn(expiry);
          break;
        }
      }
    }
    return true;
  }

  private boolean tryListChanged() {
    long keyCount = Math.max(FEW_KEYS, keyspace.databases().rowCount());
    int namespace = keys.namespace();
    Past past = keyspace.present().history().past();
    try (Past.Changes changes = past.changes(keyspace.context().revision(), Long.MAX_VALUE)) {
      for (long count = 0; changes.next(); count++) {
        keys.meter().onRow();
        ByteBuffer rawKey = changes.key();
        boolean isOwn =
            rawKey.get(rawKey.position()) == KeyLayout.DIRECTORY
                && rawKey.getInt(rawKey.position() + 1) == namespace;
        if ((isOwn && !tryList(rawKey)) || listed.size() + count / CHANGES_A_KEY > keyCount / 2) {
          return false;
        }
      }
    }
    return true;
  }

  /** Returns false if the list has become too large. */
  private boolean tryList(ByteBuffer rawKey) {
    if (keys.mayBeCovered(rawKey)) {
      byte[] copy = KeyLayout.bytes(rawKey);
      if (requireNonNull(head).hasReached(copy) && listed.add(copy)) {
        listedBytes += BYTES_A_KEY + copy.length;
      }
    }
    return listedBytes <= keyspace.meter().limitBytes() / 4;
  }
}
