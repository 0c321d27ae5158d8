package heartwood.storage;

import java.util.Arrays;

/**
 * The keys {@code from <= key < to} of a damaged table, among which rows may be lost. Immutable.
 */
@SuppressWarnings("ArrayRecordComponent") // Holes are never compared.
public record Hole(byte[] from, byte[] to) {
  /** The hole of one row whose key is certain. */
  public static Hole of(byte[] key) {
    return new Hole(key, Arrays.copyOf(key, key.length + 1));
  }

  public boolean isOneRow() {
    return Arrays.equals(to, of(from).to);
  }
}
