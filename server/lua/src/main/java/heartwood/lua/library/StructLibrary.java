package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code struct} library: packs and unpacks numbers and strings in C struct layout.
 *
 * <pre>
 *   &gt; &lt;    byte order        b B h H l L T i[n] I[n]   integers: 1, 2, 8, 8 and n (4) bytes
 *   ![n]   alignment          f d                       floating point
 *   x      a zero             c[n] s                    n characters; up to a zero
 * </pre>
 */
final class StructLibrary {
  private static final int MAX_INTEGER_SIZE = 32;

  private StructLibrary() {}

  static LuaTable create() {
    return new Functions(new LuaTable())
        .add("pack", StructLibrary::pack)
        .add("size", StructLibrary::size)
        .add("unpack", StructLibrary::unpack)
        .table();
  }

  /** Reads the format: one option after the other, with its size and alignment. */
  private static final class Layout {
    private final Arguments call;
    private final LuaString format;
    private int position;
    private boolean isBigEndian;
    private int alignment = 1;
    private int option;
    private int size;

    Layout(Arguments call) {
      this.call = call;
      this.format = call.string(1);
    }

    boolean next() {
      if (position == format.length() || format.byteAt(position) == 0) {
        return false;
      }
      call.meter().steps(1);
      option = format.byteAt(position++);
      size =
          switch (option) {
            case 'B', 'b', 'x' -> 1;
            case 'H', 'h' -> 2;
            case 'f' -> 4;
            case 'L', 'l', 'T', 'd' -> 8;
            case 'c' -> number(1);
            case 'i', 'I' -> integerSize();
            default -> 0;
          };
      return true;
    }

    private int integerSize() {
      int bytes = number(4);
      if (bytes > MAX_INTEGER_SIZE) {
        throw call.error("integral size " + bytes + " is larger than limit of " + MAX_INTEGER_SIZE);
      }
      return bytes;
    }

    private int number(int otherwise) {
      if (!hasDigit()) {
        return otherwise;
      }
      long number = 0;
      while (hasDigit()) {
        number = number * 10 + format.byteAt(position++) - '0';
        if (number > Integer.MAX_VALUE) {
          throw call.error("integral size overflow");
        }
      }
      return (int) number;
    }

    private boolean hasDigit() {
      return position < format.length() && Characters.isDigit(format.byteAt(position));
    }

    /** The number of padding bytes needed to align a value at this offset. */
    int padding(long offset) {
      if (size == 0 || option == 'c') {
        return 0;
      }
      int unit = Math.min(size, alignment);
      return (int) (unit - (offset & (unit - 1))) & (unit - 1);
    }

    boolean isInteger() {
      return "bBhHlLTiI".indexOf(option) >= 0;
    }

    boolean isSigned() {
      return Characters.isLower(option);
    }

    /** Handles a format option that has no value, such as byte order or alignment. */
    void control() {
      switch (option) {
        case ' ' -> {}
        case '>' -> isBigEndian = true;
        case '<' -> isBigEndian = false;
        case '!' -> {
          int wanted = number(8);
          if (Integer.bitCount(wanted) != 1) {
            throw call.error("alignment " + wanted + " is not a power of 2");
          }
          alignment = wanted;
        }
        default -> throw call.error(1, "invalid format option '" + (char) option + "'");
      }
    }
  }

  // ---- Packing ----

  private static Object pack(Arguments call) {
    Layout layout = new Layout(call);
    ByteBuilder packed = new ByteBuilder(call.meter());
    int argument = 2;
    while (layout.next()) {
      packed.fill(0, layout.padding(packed.length()));
      if (layout.isInteger()) {
        putInteger(packed, layout, integer(call.number(argument++)));
      } else if (layout.option == 'x') {
        packed.append(0);
      } else if (layout.option == 'f') {
        putInteger(packed, layout, Float.floatToIntBits((float) call.number(argument++)));
      } else if (layout.option == 'd') {
        putInteger(packed, layout, Double.doubleToLongBits(call.number(argument++)));
      } else if (layout.option == 'c' || layout.option == 's') {
        LuaString text = call.string(argument++);
        int length = layout.size == 0 ? text.length() : layout.size;
        if (length > text.length()) {
          throw call.error(argument, "string too short");
        }
        packed.append(text.unsafeArray(), 0, length);
        if (layout.option == 's') {
          packed.append(0);
        }
      } else {
        layout.control();
      }
    }
    return packed.toLuaString();
  }

  /**
   * Converts to an integer as C does on x86-64. Negative numbers use two's complement, and numbers
   * from 2^63 up to 2^64 keep their unsigned value.
   */
  private static long integer(double number) {
    return number >= 0x1p63 && number < 0x1p64
        ? (long) (number - 0x1p63) ^ Long.MIN_VALUE
        : number >= 0x1p64 ? 0 : Conversions.toLong(number);
  }

  private static void putInteger(ByteBuilder to, Layout layout, long value) {
    for (int i = 0; i < layout.size; i++) {
      int place = layout.isBigEndian ? layout.size - 1 - i : i;
      to.append(place < 8 ? (int) (value >>> (8 * place)) : 0);
    }
  }

  // ---- Unpacking ----

  private static Object unpack(Arguments call) {
    Layout layout = new Layout(call);
    LuaString data = call.string(2);
    long start = call.integer(3, 1);
    if (start == 0) {
      throw call.error(3, "offset must be 1 or greater");
    }
    long position = start - 1;
    List<@Nullable Object> values = new ArrayList<>();
    while (layout.next()) {
      position += layout.padding(position);
      long size = layout.size;
      requireData(call, data, position, size);
      if (values.size() >= BaseLibrary.MAX_VALUES) {
        throw call.error("stack overflow (too many results)");
      }
      int from = (int) position;
      if (layout.isInteger()) {
        long value = getInteger(data, from, layout);
        boolean isLarge = !layout.isSigned() && value < 0;
        values.add(isLarge ? ((value >>> 1) | (value & 1)) * 2.0 : (double) value);
      } else if (layout.option == 'f') {
        values.add((double) Float.intBitsToFloat((int) getInteger(data, from, layout)));
      } else if (layout.option == 'd') {
        values.add(Double.longBitsToDouble(getInteger(data, from, layout)));
      } else if (layout.option == 'c') {
        if (size == 0) {
          size = previousSize(call, values);
          requireData(call, data, position, size);
        }
        values.add(cut(call, data, from, size));
      } else if (layout.option == 's') {
        size = lengthToZero(call, data, from) + 1L;
        values.add(cut(call, data, from, size - 1));
      } else if (layout.option != 'x') {
        layout.control();
      }
      position += size;
    }
    values.add(position + 1.0);
    return Values.of(values.toArray());
  }

  private static void requireData(Arguments call, LuaString data, long position, long size) {
    if (position < 0 || size < 0 || size > data.length() || position > data.length() - size) {
      throw call.error(2, "data string too short");
    }
  }

  private static LuaString cut(Arguments call, LuaString data, int from, long size) {
    call.meter().string(size);
    return data.substring(from, (int) (from + size));
  }

  private static long previousSize(Arguments call, List<@Nullable Object> values) {
    Double size =
        values.isEmpty()
            ? null
            : Conversions.toNumber(values.remove(values.size() - 1), call.meter());
    if (size == null) {
      throw call.error("format 'c0' needs a previous size");
    }
    return Conversions.toLong(size);
  }

  private static int lengthToZero(Arguments call, LuaString data, int from) {
    int length = 0;
    while (from + length < data.length()) {
      if (data.byteAt(from + length) == 0) {
        call.meter().scan(length);
        call.meter().compute(length / 8);
        return length;
      }
      length++;
    }
    call.meter().scan(length);
    call.meter().compute(length / 8);
    throw call.error("unfinished string in data");
  }

  private static long getInteger(LuaString data, int from, Layout layout) {
    int size = layout.size;
    long value = 0;
    for (int i = Math.min(size, 8) - 1; i >= 0; i--) {
      value = value << 8 | data.byteAt(from + (layout.isBigEndian ? size - 1 - i : i));
    }
    boolean isNarrow = layout.isSigned() && layout.isInteger() && size > 0 && size < 8;
    int unused = 64 - 8 * size;
    return isNarrow ? value << unused >> unused : value;
  }

  private static Object size(Arguments call) {
    Layout layout = new Layout(call);
    long size = 0;
    while (layout.next()) {
      size += layout.padding(size);
      if (layout.option == 's') {
        throw call.error(1, "option 's' has no fixed size");
      } else if (layout.option == 'c' && layout.size == 0) {
        throw call.error(1, "option 'c0' has no fixed size");
      } else if (!Characters.isLetter(layout.option)) {
        layout.control();
      }
      size += layout.size;
    }
    return (double) size;
  }
}
