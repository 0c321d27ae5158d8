package heartwood.engine.command.transaction;

import java.nio.ByteBuffer;

/**
 * A key that a transaction depends on. Immutable; the array is not changed.
 *
 * @param mark see {@link heartwood.engine.history.KeyWatch}
 */
public record WatchedKey(int database, byte[] key, long mark) {
  /** The encoded size of a watched key, not counting the key itself. */
  public static final int HEAD_BYTES = 14;

  private static final int MARK = 2;
  private static final int LENGTH = 10;

  public int encodedBytes() {
    return HEAD_BYTES + key.length;
  }

  /** Writes the key in the format of {@link TransactionRequest}. */
  public void encode(ByteBuffer target, int offset) {
    target.putShort(offset, (short) database).putLong(offset + MARK, mark);
    target.putInt(offset + LENGTH, key.length).put(offset + HEAD_BYTES, key);
  }

  public static WatchedKey decode(ByteBuffer source, int offset) {
    byte[] key = new byte[source.getInt(offset + LENGTH)];
    source.get(offset + HEAD_BYTES, key);
    return new WatchedKey(
        Short.toUnsignedInt(source.getShort(offset)), key, source.getLong(offset + MARK));
  }

  /** Whether the encoded key at an offset is this one, with any mark. */
  public boolean isAt(ByteBuffer source, int offset) {
    return Short.toUnsignedInt(source.getShort(offset)) == database
        && source
            .slice(offset + HEAD_BYTES, source.getInt(offset + LENGTH))
            .equals(ByteBuffer.wrap(key));
  }
}
