package heartwood.engine.keyspace.collection;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Filters a walk over the rows of one set by the members of another. Sets and sorted sets all keep
 * their rows in the order of the same hash, so a cursor over the other set can follow the walk: a
 * merge join. Confined to the thread of its keyspace, valid within one command.
 */
public final class MemberJoin {
  /** A lookup costs about as much as this many moves of a cursor. */
  private static final int MOVES_A_LOOKUP = 3;

  private static final int HEAD = KeyLayout.ELEMENT_HEAD;

  private final Keyspace keyspace;
  private final byte[] start;
  private final boolean keepsShared;

  /** Whether a cursor follows the walk. Otherwise each member is looked up. */
  private boolean isMerging;

  private @Nullable Cursor cursor;

  /** The cursor's key; null after its last row. */
  private @Nullable ByteBuffer cursorKey;

  private @Nullable ByteBuffer found;

  MemberJoin(Keyspace keyspace, long walkedSize, KeyEntry other, boolean keepsShared) {
    this.keyspace = keyspace;
    this.keepsShared = keepsShared;
    start =
        KeyLayout.elementPosition(
            other.objectId(), ((MemberType) other.requireType()).memberKind());
    // A scan of history also passes the members of all other moments.
    isMerging = keyspace.present() == keyspace && other.size() <= MOVES_A_LOOKUP * walkedSize;
  }

  /** The other set's row for the member that the walk is visiting. Both sets must have it. */
  public ByteBuffer otherRow() {
    return requireNonNull(found);
  }

  /** Whether the walk visits a row. The keys must ascend until the next {@link #pause}. */
  boolean passes(ByteBuffer walkedKey) {
    found = isMerging ? advanceTo(walkedKey) : lookUp(walkedKey);
    return (found != null) == keepsShared;
  }

  private @Nullable ByteBuffer advanceTo(ByteBuffer walkedKey) {
    if (cursor == null) {
      cursor = keyspace.reads().scan(otherKey(walkedKey), KeyLayout.after(start));
      cursorKey = cursor.next() ? cursor.key() : null;
    }
    long hash = hashOf(walkedKey);
    while (cursorKey != null && Long.compareUnsigned(hashOf(cursorKey), hash) < 0) {
      if (KeyLayout.isHashed(cursorKey.remaining(), KeyLayout.MEMBER_HEAD)) {
        isMerging = false; // Passing a long member costs a checksum of all its bytes.
        return lookUp(walkedKey);
      }
      cursorKey = cursor.next() ? cursor.key() : null;
    }
    if (cursorKey == null || hashOf(cursorKey) != hash) {
      return null;
    }
    // Only a collision of hashes needs the lookup.
    return tailOf(cursorKey).equals(tailOf(walkedKey)) ? cursor.value() : lookUp(walkedKey);
  }

  private @Nullable ByteBuffer lookUp(ByteBuffer walkedKey) {
    Row row = keyspace.reads().get(otherKey(walkedKey));
    return row == null ? null : row.value();
  }

  private byte[] otherKey(ByteBuffer walkedKey) {
    byte[] key = Arrays.copyOf(start, walkedKey.remaining());
    walkedKey.get(walkedKey.position() + HEAD, key, HEAD, key.length - HEAD);
    return key;
  }

  static long hashOf(ByteBuffer rawKey) {
    return rawKey.getLong(rawKey.position() + HEAD);
  }

  private static ByteBuffer tailOf(ByteBuffer rawKey) {
    return rawKey.slice(rawKey.position() + HEAD, rawKey.remaining() - HEAD);
  }

  /** Closes the cursor, so that the command may write. */
  void pause() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }
}
