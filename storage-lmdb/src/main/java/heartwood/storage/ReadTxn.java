package heartwood.storage;

import org.jspecify.annotations.Nullable;

/**
 * A view of the ordered rows of the state. Keys are compared as unsigned bytes and have 1 to {@link
 * Store#MAX_KEY_BYTES} bytes. The first byte is below 80 (hexadecimal), and no key is a prefix of
 * another key.
 *
 * <p>Confined to the thread that opened it.
 */
public interface ReadTxn {
  /**
   * The row under a key, or null. The row's buffer is valid until the next write or close of this
   * transaction.
   */
  @Nullable Row get(byte[] key);

  /**
   * The rows with {@code from <= key < to} in ascending order. An empty {@code from} or {@code to}
   * means no bound. Close the cursor before you write to the transaction or close it.
   */
  Cursor scan(byte[] from, byte[] to);

  /** Like {@link #scan}, but in descending order. */
  Cursor scanReverse(byte[] from, byte[] to);
}
