package heartwood.engine.keyspace.name;

/**
 * Redis Cluster's map from keys to its 16384 slots: CRC-16/XMODEM of the key, or of its hash tag,
 * which is the text between the first <code>{</code> and the next <code>}</code> if it is not
 * empty. Stateless and thread-safe.
 */
public final class Slots {
  public static final int COUNT = 16384;

  /** At {@code 256 * n + b}: the CRC of the byte b, followed by n zero bytes. */
  private static final char[] TABLE = new char[4 * 256];

  static {
    for (int i = 0; i < TABLE.length; i++) {
      int crc = i < 256 ? i << 8 : TABLE[i - 256];
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? crc << 1 ^ 0x1021 : crc << 1;
      }
      TABLE[i] = (char) crc;
    }
  }

  private Slots() {}

  /** The slot of a key, 0 to 16383. */
  public static int slotOf(byte[] key) {
    return slotOf(key, 0, key.length);
  }

  /** The slot of a key that is part of a larger array. */
  public static int slotOf(byte[] array, int offset, int length) {
    int end = offset + length;
    for (int open = offset; open < end; open++) {
      if (array[open] == '{') {
        for (int close = open + 1; close < end; close++) {
          if (array[close] == '}') {
            return close == open + 1
                ? crc16(array, offset, end) & COUNT - 1
                : crc16(array, open + 1, close) & COUNT - 1;
          }
        }
        break;
      }
    }
    return crc16(array, offset, end) & COUNT - 1;
  }

  private static int crc16(byte[] array, int from, int to) {
    int crc = 0;
    int i = from;
    for (; to - i >= 4; i += 4) { // These four look-ups need not wait for each other.
      crc =
          TABLE[3 * 256 + ((crc >>> 8 ^ array[i]) & 0xff)]
              ^ TABLE[2 * 256 + ((crc ^ array[i + 1]) & 0xff)]
              ^ TABLE[256 + (array[i + 2] & 0xff)]
              ^ TABLE[array[i + 3] & 0xff];
    }
    for (; i < to; i++) {
      crc = (crc << 8 ^ TABLE[(crc >>> 8 ^ array[i]) & 0xff]) & 0xffff;
    }
    return crc;
  }
}
