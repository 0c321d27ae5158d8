package heartwood.lua.runtime;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A Lua string: a sequence of arbitrary bytes. Immutable; ordered by its unsigned bytes.
 *
 * <p>Several runs may use a string that comes from {@link #of} or {@link #shared}. Any other string
 * belongs to one run, which marks it when it measures its memory.
 */
public final class LuaString implements Comparable<LuaString> {
  /** The permanent {@link #mark} of a string that runs may share. */
  static final short SHARED = -1;

  public static final LuaString EMPTY = new LuaString(new byte[0], SHARED);

  /** Comparing strings of at least this length is charged to the meter. */
  private static final int LONG = 256;

  private final byte[] bytes;
  private final boolean isLong;
  private int hash; // 0: not computed yet

  /** The last measurement that counted this string. See {@link Reachable}. */
  short mark;

  private LuaString(byte[] bytes, short mark) {
    this.bytes = bytes;
    this.mark = mark;
    this.isLong = bytes.length >= LONG;
  }

  public static LuaString of(String text) {
    return new LuaString(text.getBytes(StandardCharsets.UTF_8), SHARED);
  }

  /** Takes ownership of the array without copying it. The caller must not modify it afterwards. */
  public static LuaString wrap(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new LuaString(bytes, (short) 0);
  }

  /** An equal string that runs may share. */
  public LuaString shared() {
    return mark == SHARED ? this : new LuaString(bytes, SHARED);
  }

  boolean isLong() {
    return isLong;
  }

  public int length() {
    return bytes.length;
  }

  /** Returns the unsigned byte at a zero-based position. */
  public int byteAt(int position) {
    return bytes[position] & 0xff;
  }

  public byte[] toArray() {
    return bytes.clone();
  }

  /** The string's own array, for reading only. */
  public byte[] unsafeArray() {
    return bytes;
  }

  public LuaString substring(int start, int end) {
    if (start == 0 && end == bytes.length) {
      return this;
    }
    return wrap(Arrays.copyOfRange(bytes, start, end));
  }

  @Override
  public int compareTo(LuaString other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof LuaString string
            && hashCode() == string.hashCode()
            && Arrays.equals(bytes, string.bytes));
  }

  @Override
  public int hashCode() {
    int h = hash;
    if (h == 0) {
      h = KeyHash.of(bytes);
      hash = h == 0 ? 1 : h;
      return hash;
    }
    return h;
  }

  /** Decodes the bytes as UTF-8. Invalid sequences become U+FFFD. */
  @Override
  public String toString() {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
