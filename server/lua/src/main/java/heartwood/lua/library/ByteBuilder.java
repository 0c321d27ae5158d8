package heartwood.lua.library;

import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.Meter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Builds a string from bytes. The meter is charged before memory is allocated. */
final class ByteBuilder {
  private final Meter meter;
  private byte[] bytes = new byte[32];
  private int length;

  /** What the meter was charged for the buffer's growth. */
  private long paidBytes;

  ByteBuilder(Meter meter) {
    this.meter = meter;
  }

  int length() {
    return length;
  }

  ByteBuilder append(int value) {
    meter.compute(1);
    reserve(1);
    bytes[length++] = (byte) value;
    return this;
  }

  ByteBuilder append(LuaString text) {
    return append(text.unsafeArray(), 0, text.length());
  }

  /** Appends text, which must have no characters above 255. */
  ByteBuilder append(String text) {
    byte[] source = text.getBytes(StandardCharsets.ISO_8859_1);
    return append(source, 0, source.length);
  }

  ByteBuilder append(byte[] source, int from, int to) {
    meter.compute(1);
    reserve(to - from);
    System.arraycopy(source, from, bytes, length, to - from);
    length += to - from;
    return this;
  }

  ByteBuilder fill(int value, int count) {
    reserve(count);
    Arrays.fill(bytes, length, length + count, (byte) value);
    length += count;
    return this;
  }

  private void reserve(int count) {
    long needed = (long) length + count;
    if (needed > bytes.length) {
      long capacity = Math.min(Math.max(needed, 2L * bytes.length), Meter.MAX_STRING);
      meter.string(Math.max(needed, capacity) - bytes.length);
      paidBytes += capacity - bytes.length;
      bytes = Arrays.copyOf(bytes, (int) capacity);
    }
  }

  /** Reports that the running function holds nothing but this buffer. */
  void releaseAllElse() {
    meter.releaseAllBut(paidBytes);
  }

  /** Returns the string. The builder must not be used afterwards. */
  LuaString toLuaString() {
    meter.string(length);
    meter.release(paidBytes);
    return LuaString.wrap(Arrays.copyOf(bytes, length));
  }
}
