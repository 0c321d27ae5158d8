package heartwood.engine.keyspace;

/**
 * All element rows of a value, where its metadata row describes them, so that no scan is needed.
 * Their keys end with a number of four bytes, which counts from 0. Immutable.
 *
 * @param count at least 1
 * @param rowBytes the size of each row's value, except the last
 */
public record KnownRows(long objectId, byte kind, int count, int rowBytes, int lastRowBytes) {
  /** The space that they take in the state's file. */
  public long storedBytes() {
    int keyBytes = KeyLayout.ELEMENT_HEAD + Integer.BYTES;
    return (count - 1) * RowSize.storedBytes(keyBytes, rowBytes)
        + RowSize.storedBytes(keyBytes, lastRowBytes);
  }

  /** The raw key of the row with a number. */
  public static byte[] rawKey(long objectId, byte kind, int number) {
    byte[] raw = KeyLayout.elementKey(objectId, kind, Integer.BYTES);
    KeyLayout.putInt(raw, KeyLayout.ELEMENT_HEAD, number);
    return raw;
  }
}
