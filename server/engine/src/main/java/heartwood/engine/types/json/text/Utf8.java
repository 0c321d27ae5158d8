package heartwood.engine.types.json.text;

import heartwood.engine.command.Errors;

/** Checks and converts UTF-8 (RFC 3629). Stateless. */
public final class Utf8 {
  private static final int[] MIN_BY_LENGTH = {0, 0, 0x80, 0x800, 0x10000};

  private Utf8() {}

  /** Throws RedisJSON's error for an argument that is not UTF-8. */
  public static void require(byte[] bytes, int offset, int length) {
    Errors.require(isValid(bytes, offset, length), "Couldn't parse as UTF-8 string");
  }

  public static boolean isValid(byte[] bytes, int offset, int length) {
    int end = offset + length;
    for (int i = offset; i < end; ) {
      if (bytes[i] >= 0) {
        i++;
        continue;
      }
      int count = leadingOnes(bytes[i]);
      if (count < 2 || count > 4 || count > end - i) {
        return false;
      }
      for (int k = 1; k < count; k++) {
        if (leadingOnes(bytes[i + k]) != 1) {
          return false;
        }
      }
      int codePoint = codePointAt(bytes, i);
      if (codePoint < MIN_BY_LENGTH[count] || !isScalar(codePoint)) {
        return false;
      }
      i += count;
    }
    return true;
  }

  /** Whether UTF-8 can encode a number: it is a code point, and no surrogate. */
  public static boolean isScalar(int codePoint) {
    return Character.isValidCodePoint(codePoint)
        && (codePoint < Character.MIN_SURROGATE || codePoint > Character.MAX_SURROGATE);
  }

  /** The code point that begins at an offset of valid text. */
  public static int codePointAt(byte[] bytes, int offset) {
    if (bytes[offset] >= 0) {
      return bytes[offset];
    }
    int count = leadingOnes(bytes[offset]);
    int codePoint = bytes[offset] & (0x7f >> count);
    for (int k = 1; k < count; k++) {
      codePoint = (codePoint << 6) | (bytes[offset + k] & 0x3f);
    }
    return codePoint;
  }

  /** The number of bytes that encode a code point. */
  public static int length(int codePoint) {
    return codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
  }

  /** Writes a code point at an offset, and returns the offset after it. */
  static int put(byte[] target, int offset, int codePoint) {
    int count = length(codePoint);
    int rest = codePoint;
    for (int k = count - 1; k > 0; k--) {
      target[offset + k] = (byte) (0x80 | (rest & 0x3f));
      rest >>= 6;
    }
    target[offset] = (byte) (count == 1 ? rest : (0xff00 >> count) | rest);
    return offset + count;
  }

  private static int leadingOnes(byte value) {
    return Integer.numberOfLeadingZeros(~value << 24);
  }
}
