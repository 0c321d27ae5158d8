package heartwood.storage.history;

import java.nio.ByteBuffer;

/**
 * Iterates over the rows of a run to find those that were visible at a revision. Every move returns
 * whether the walk is on a row, and {@link #isVisible} says whether that row was visible. It also
 * stops at invisible rows, because a caller that merges several walks may not need to look further.
 * An empty key means no bound. Confined to one thread.
 */
public final class RunWalk implements AutoCloseable {
  /** After this many steps from row to row, a search is cheaper. */
  private static final int STEPS = 4;

  private final RunCursor cursor;
  private final long revision;
  private byte[] key = new byte[0];
  private boolean isVisible;

  RunWalk(RunCursor cursor, long revision) {
    this.cursor = cursor;
    this.revision = revision;
  }

  /** Moves to the first row whose key is equal to or greater than the given one. */
  public boolean seek(byte[] from) {
    // The bound may be a prefix of keys. A death after it would sort among their next bytes.
    return stand(from.length == 0 ? cursor.first() : cursor.seek(from, 0));
  }

  /** Moves to the next row. It may be a later version with the same key. */
  public boolean next() {
    boolean isOver = cursor.version().died() <= revision;
    return stand(pass(isOver ? revision + 1 : Long.MAX_VALUE));
  }

  private boolean stand(boolean isOnVersion) {
    if (isOnVersion) {
      BlockReader version = cursor.version();
      key = version.copyOfKey();
      isVisible = version.born() <= revision && version.died() > revision;
    }
    return isOnVersion;
  }

  /** Moves to the first version of this key that died at or after a revision, or to a later key. */
  private boolean pass(long died) {
    for (int i = 0; i < STEPS; i++) {
      if (!cursor.next()) {
        return false;
      }
      if (cursor.version().compareTo(key) != 0 || cursor.version().died() >= died) {
        return true;
      }
    }
    return cursor.seek(key, died);
  }

  /** Moves to the last row whose key is less than the given one. */
  public boolean seekBefore(byte[] to) {
    return standBefore(to.length == 0 ? cursor.last() : cursor.seekBefore(to, 0));
  }

  /** Moves to the previous row that has another key. */
  public boolean previous() {
    return standBefore(cursor.seekBefore(key, 0));
  }

  private boolean standBefore(boolean isOnVersion) {
    if (isOnVersion) {
      key = cursor.version().copyOfKey();
      isVisible =
          cursor.seek(key, revision + 1)
              && cursor.version().compareTo(key) == 0
              && cursor.version().born() <= revision;
    }
    return isOnVersion;
  }

  /** Whether the present row was visible at the revision. */
  public boolean isVisible() {
    return isVisible;
  }

  /** The row's key; valid until the next move. */
  public ByteBuffer key() {
    return ByteBuffer.wrap(key).asReadOnlyBuffer();
  }

  /** The revision that wrote a visible row. */
  public long born() {
    return cursor.version().born();
  }

  /** The value of a visible row: read-only; valid until the next move. */
  public ByteBuffer value() {
    return cursor.version().value();
  }

  @Override
  public void close() {
    cursor.close();
  }
}
