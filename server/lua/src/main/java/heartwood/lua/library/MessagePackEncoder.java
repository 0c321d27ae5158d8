package heartwood.lua.library;

import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Meter;
import org.jspecify.annotations.Nullable;

/** Writes values as MessagePack, each in its shortest form. */
final class MessagePackEncoder {
  /**
   * Tables nested inside this many others are encoded as nil, so that encoding a cyclic table
   * terminates.
   */
  private static final int MAX_NESTING = 16;

  private final Meter meter;
  private final ByteBuilder packed;

  MessagePackEncoder(Meter meter) {
    this.meter = meter;
    this.packed = new ByteBuilder(meter);
  }

  LuaString packed() {
    return packed.toLuaString();
  }

  void encode(@Nullable Object value, int level) {
    meter.steps(1);
    if (value instanceof LuaString text) {
      if (text.length() >= 32 && text.length() <= 0xff) {
        integer(0xd9, text.length(), 1);
      } else {
        header(text.length(), 0xa0, 32, 0xda);
      }
      packed.append(text);
    } else if (value instanceof Boolean truth) {
      packed.append(truth ? 0xc3 : 0xc2);
    } else if (value instanceof Double number) {
      number(number);
    } else if (value instanceof LuaTable table && level < MAX_NESTING) {
      if (isList(table)) {
        list(table, level);
      } else {
        map(table, level);
      }
    } else {
      packed.append(0xc0);
    }
  }

  /**
   * Writes a header. A small length goes in the type byte, a larger one in the next 2 or 4 bytes.
   */
  private void header(int length, int small, int smallLimit, int large) {
    if (length < smallLimit) {
      packed.append(small | length);
    } else if (length <= 0xffff) {
      integer(large, length, 2);
    } else {
      integer(large + 1, length, 4);
    }
  }

  private void integer(int type, long value, int size) {
    packed.append(type);
    for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) {
      packed.append((int) (value >>> shift));
    }
  }

  private void number(double number) {
    long whole = (long) number;
    if (whole != number || number == 0x1p63) {
      if ((float) number == number) {
        integer(0xca, Float.floatToIntBits((float) number), 4);
      } else {
        integer(0xcb, Double.doubleToLongBits(number), 8);
      }
    } else if (whole >= -32 && whole <= 127) {
      packed.append((int) whole);
    } else if (whole > 0) {
      int size = whole <= 0xff ? 0 : whole <= 0xffff ? 1 : whole <= 0xffffffffL ? 2 : 3;
      integer(0xcc + size, whole, 1 << size);
    } else {
      int size = whole >= -0x80 ? 0 : whole >= -0x8000 ? 1 : whole >= -0x80000000L ? 2 : 3;
      integer(0xd0 + size, whole, 1 << size);
    }
  }

  /** Whether the keys are consecutive integers starting at 1. */
  private boolean isList(LuaTable table) {
    int count = 0;
    double max = 0;
    for (int slot = table.firstSlot(meter); slot >= 0; slot = table.nextSlot(slot + 1)) {
      meter.steps(1);
      if (!(table.keyAt(slot) instanceof Double key) || key <= 0 || key.intValue() != key) {
        return false;
      }
      max = Math.max(max, key);
      count++;
    }
    return max == count;
  }

  private void list(LuaTable table, int level) {
    int length = table.length(meter);
    header(length, 0x90, 16, 0xdc);
    for (int i = 1; i <= length; i++) {
      encode(table.get(i), level + 1);
    }
  }

  private void map(LuaTable table, int level) {
    int count = 0;
    for (int slot = table.firstSlot(meter); slot >= 0; slot = table.nextSlot(slot + 1)) {
      count++;
    }
    header(count, 0x80, 16, 0xde);
    for (int slot = table.firstSlot(meter); slot >= 0; slot = table.nextSlot(slot + 1)) {
      encode(table.keyAt(slot), level + 1);
      encode(table.valueAt(slot), level + 1);
    }
  }
}
