package heartwood.storage.history;

import heartwood.storage.StorageException;

/**
 * A value, written as its difference from a base value. This is LZ77 with the base as a dictionary.
 * {@link DeltaEncoder} makes deltas, and this class applies them. Confined to one thread.
 *
 * <pre>
 *   length(varint)     of the value, at most 4096
 *   then, until the value is complete:
 *     token 1          literals (high four bits) │ match length - 4 (low four bits)
 *     more(varint)     added to the number of literals, if their four bits are 15
 *     literals         ...
 *   and, unless the literals have completed the value:
 *     more(varint)     added to the match length, if its four bits are 15
 *     distance(varint) how far back the match begins, in the base followed by the value
 * </pre>
 *
 * <p>LZ4 over whole blocks would be simpler. But each read would decompress a whole block, and a
 * block that shrinks by less than half would still take a page.
 */
final class Delta {
  /** Longer values and bases are not used. This bounds the work and memory of one read. */
  static final int MAX_VALUE_BYTES = 4096;

  static final int MIN_MATCH_BYTES = 4;

  /** Four bits of a token with this value say that a varint follows. */
  static final int MORE = 15;

  static final byte[] NO_BASE = {};

  private final byte[] bytes;
  private final int end;
  private int position;

  Delta(byte[] bytes, int offset, int length) {
    this.bytes = bytes;
    this.position = offset;
    this.end = offset + length;
  }

  /**
   * Returns the value. May be called once.
   *
   * @throws StorageException.Corrupt when these bytes are no delta for a base of this length
   */
  byte[] applyTo(byte[] base) {
    byte[] value = new byte[number(MAX_VALUE_BYTES)];
    int at = 0;
    while (at < value.length) {
      require(position < end);
      int token = bytes[position++] & 0xff;
      int literals = count(token >>> 4);
      require(literals <= value.length - at && literals <= end - position);
      System.arraycopy(bytes, position, value, at, literals);
      position += literals;
      at += literals;
      if (at < value.length) {
        int length = MIN_MATCH_BYTES + count(token & MORE);
        int distance = number(base.length + at);
        require(distance > 0 && length <= value.length - at);
        copyMatch(base, value, at, distance, length);
        at += length;
      }
    }
    require(position == end);
    return value;
  }

  private static void copyMatch(byte[] base, byte[] value, int to, int distance, int length) {
    int at = to;
    int from = to - distance;
    if (from < 0) {
      int ofBase = Math.min(length, -from);
      System.arraycopy(base, base.length + from, value, at, ofBase);
      at += ofBase;
      from = 0;
    }
    // A match may overlap its own result. Then it repeats, and each copy doubles it.
    while (at < to + length) {
      int part = Math.min(to + length - at, at - from);
      System.arraycopy(value, from, value, at, part);
      at += part;
    }
  }

  private int count(int fourBits) {
    return fourBits == MORE ? MORE + number(MAX_VALUE_BYTES) : fourBits;
  }

  private int number(int max) {
    int after = Varint.end(bytes, position, end);
    require(after > 0);
    long number = Varint.get(bytes, position);
    require(number >= 0 && number <= max);
    position = after;
    return (int) number;
  }

  private void require(boolean isSound) {
    if (!isSound) {
      throw BlockReader.damagedAt(position);
    }
  }
}
