package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the subset of MessagePack that Redis supports, which excludes binary and extension types.
 */
final class MessagePackDecoder {
  /** The maximum nesting depth of values. It protects the Java stack. */
  private static final int MAX_NESTING = 1000;

  private final Arguments call;
  private final LuaString data;
  private int position;
  private int nesting;

  MessagePackDecoder(Arguments call, LuaString data, int offset) {
    this.call = call;
    this.data = data;
    this.position = offset;
  }

  boolean isAtEnd() {
    return position == data.length();
  }

  int position() {
    return position;
  }

  @Nullable Object next() {
    call.meter().steps(1);
    call.meter().compute(2);
    int type = (int) unsigned(1);
    if (type < 0x80) {
      return (double) type;
    } else if (type >= 0xe0) {
      return (double) (byte) type;
    } else if (type < 0x90) {
      return map(type & 0xf);
    } else if (type < 0xa0) {
      return list(type & 0xf);
    } else if (type < 0xc0) {
      return text(type & 0x1f);
    }
    return switch (type) {
      case 0xc0 -> null;
      case 0xc2 -> false;
      case 0xc3 -> true;
      case 0xca -> (double) Float.intBitsToFloat((int) unsigned(4));
      case 0xcb -> Double.longBitsToDouble(unsigned(8));
      case 0xcc, 0xcd, 0xce, 0xcf -> (double) unsigned(1 << (type - 0xcc));
      case 0xd0 -> (double) (byte) unsigned(1);
      case 0xd1 -> (double) (short) unsigned(2);
      case 0xd2 -> (double) (int) unsigned(4);
      case 0xd3 -> (double) unsigned(8);
      case 0xd9 -> text(unsigned(1));
      case 0xda -> text(unsigned(2));
      case 0xdb -> text(unsigned(4));
      case 0xdc -> list(unsigned(2));
      case 0xdd -> list(unsigned(4));
      case 0xde -> map(unsigned(2));
      case 0xdf -> map(unsigned(4));
      default -> throw call.error("Bad data format in input.");
    };
  }

  private long unsigned(int size) {
    require(size);
    long value = 0;
    for (int i = 0; i < size; i++) {
      value = value << 8 | data.byteAt(position++);
    }
    return value;
  }

  private void require(long size) {
    if (data.length() - position < size) {
      throw call.error("Missing bytes in input.");
    }
  }

  private LuaString text(long length) {
    require(length);
    call.meter().string(length);
    int start = position;
    position += (int) length;
    return data.substring(start, position);
  }

  private LuaTable list(long count) {
    enter();
    LuaTable list = newTable();
    for (long i = 1; i <= count; i++) {
      call.state().operations().fill(list, (double) i, next());
    }
    nesting--;
    return list;
  }

  private LuaTable map(long count) {
    enter();
    LuaTable map = newTable();
    for (long i = 0; i < count; i++) {
      Object key = next();
      call.state().operations().fill(map, key, next());
    }
    nesting--;
    return map;
  }

  private LuaTable newTable() {
    return call.meter().table();
  }

  private void enter() {
    if (++nesting > MAX_NESTING) {
      throw tooMany();
    }
  }

  LuaError tooMany() {
    return call.error(
        "stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
  }
}
