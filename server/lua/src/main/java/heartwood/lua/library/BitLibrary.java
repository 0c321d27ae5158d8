package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import java.util.function.IntBinaryOperator;

/** The {@code bit} library: bitwise operations on 32-bit integers, with signed results. */
final class BitLibrary {
  /**
   * Adding this to a number rounds it and leaves its low 32 bits at the low end of the mantissa.
   */
  private static final double INTEGER_IN_MANTISSA = 0x1.8p52;

  private BitLibrary() {}

  static LuaTable create() {
    return new Functions(new LuaTable())
        .add("arshift", call -> (double) (bits(call, 1) >> bits(call, 2)))
        .add("band", call -> fold(call, (a, b) -> a & b))
        .add("bnot", call -> (double) ~bits(call, 1))
        .add("bor", call -> fold(call, (a, b) -> a | b))
        .add("bswap", call -> (double) Integer.reverseBytes(bits(call, 1)))
        .add("bxor", call -> fold(call, (a, b) -> a ^ b))
        .add("lshift", call -> (double) (bits(call, 1) << bits(call, 2)))
        .add("rol", call -> (double) Integer.rotateLeft(bits(call, 1), bits(call, 2)))
        .add("ror", call -> (double) Integer.rotateRight(bits(call, 1), bits(call, 2)))
        .add("rshift", call -> (double) (bits(call, 1) >>> bits(call, 2)))
        .add("tobit", call -> (double) bits(call, 1))
        .add("tohex", BitLibrary::toHex)
        .table();
  }

  private static int bits(Arguments call, int number) {
    return (int) Double.doubleToRawLongBits(call.number(number) + INTEGER_IN_MANTISSA);
  }

  private static double fold(Arguments call, IntBinaryOperator operator) {
    int result = bits(call, 1);
    for (int i = 2; i <= call.count(); i++) {
      result = operator.applyAsInt(result, bits(call, i));
    }
    return result;
  }

  /**
   * Formats a number in hexadecimal. The second argument is the number of low digits to show; a
   * negative count selects upper case.
   */
  private static Object toHex(Arguments call) {
    int value = bits(call, 1);
    int wanted = call.isAbsent(2) ? 8 : bits(call, 2);
    int digits = wanted == Integer.MIN_VALUE ? 8 : Math.min(8, Math.abs(wanted));
    byte[] text = new byte[digits];
    for (int i = digits - 1; i >= 0; i--) {
      text[i] = (byte) (wanted < 0 ? "0123456789ABCDEF" : "0123456789abcdef").charAt(value & 0xf);
      value >>>= 4;
    }
    return LuaString.wrap(text);
  }
}
