package heartwood.engine.history.rewind;

import heartwood.storage.Hash64;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The keys to which an undo is limited, as their sorted hashes of 4 bytes each. A key that only
 * shares its hash with a listed one counts as listed. Such a collision never undoes a wrong key:
 * the hashes only tell which keys the undo includes when a move or a later undo is judged.
 * Immutable.
 */
public record ListedKeys(ByteBuffer hashes) {
  /** No limit. */
  public static final ListedKeys ALL = new ListedKeys(ByteBuffer.allocate(0));

  /** The most keys of one command. Each slice and each page of an undo stores their hashes. */
  public static final int MAX_KEYS = 1000;

  public static ListedKeys of(List<byte[]> keys) {
    ByteBuffer hashes = ByteBuffer.allocate(Integer.BYTES * keys.size());
    keys.stream().mapToInt(ListedKeys::hashOf).sorted().forEach(hashes::putInt);
    return new ListedKeys(hashes.flip());
  }

  private static int hashOf(byte[] key) {
    return (int) Hash64.hash(0, key);
  }

  public boolean isAll() {
    return count() == 0;
  }

  int count() {
    return hashes.limit() / Integer.BYTES;
  }

  boolean contain(byte[] key) {
    int hash = isAll() ? 0 : hashOf(key);
    for (int low = 0, end = count(); low < end; ) {
      int middle = (low + end) >>> 1;
      int found = hashes.getInt(middle * Integer.BYTES);
      if (found == hash) {
        return true;
      } else if (found < hash) {
        low = middle + 1;
      } else {
        end = middle;
      }
    }
    return isAll();
  }
}
