package heartwood.storage.checked;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a cursor moves in the direction that was asked for. A misplaced page could otherwise
 * send a scan back, again and again. Confined to the cursor's thread.
 */
final class KeyOrder {
  /** The key that was read or sought last; null if it says nothing about the present row. */
  private byte @Nullable [] bound;

  /** 1 if the cursor is after the bound, -1 if before it, 0 if on it. */
  private int direction;

  private boolean mayBeEqual;

  void onJump() {
    bound = null;
  }

  void onSeek(ByteBuffer key, int towards) {
    bound = copyOf(key);
    direction = towards;
    mayBeEqual = towards > 0;
  }

  void onStep(int towards) {
    if (direction == -towards) {
      bound = null;
    }
    direction = towards;
    mayBeEqual = false;
  }

  /** Called at most once after each move. */
  void require(Table table, ByteBuffer key) {
    byte[] found = copyOf(key);
    if (bound != null) {
      int order = Integer.signum(Arrays.compareUnsigned(found, bound));
      if (order != direction && !(order == 0 && mayBeEqual)) {
        throw violated(table.name());
      }
    }
    bound = found;
    direction = 0;
  }

  static StorageException.Corrupt violated(String table) {
    return new StorageException.Corrupt("table " + table + ": its keys are out of order");
  }

  static byte[] copyOf(ByteBuffer key) {
    byte[] copy = new byte[key.remaining()];
    key.get(key.position(), copy);
    return copy;
  }
}
