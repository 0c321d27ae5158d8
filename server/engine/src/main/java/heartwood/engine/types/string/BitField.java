package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An integer at a bit offset of a string, with the most significant bit first. Immutable.
 *
 * @param width in bits: up to 64 if signed, otherwise up to 63, so that every value fits a long
 */
record BitField(boolean isSigned, int width, long offset) {
  private static final String INVALID_TYPE =
      "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64"
          + " is.";

  /** What happens to a value that does not fit its field. */
  enum Overflow {
    WRAP,
    SAT,
    FAIL
  }

  /** Reads a type such as {@code i8}, and then an offset. {@code #3} means three field widths. */
  static BitField parse(Arguments args, int argument) {
    byte[] type = args.bytes(argument);
    if (type.length == 0 || (type[0] != 'i' && type[0] != 'u')) {
      throw new CommandException(INVALID_TYPE);
    }
    boolean isSigned = type[0] == 'i';
    long width = Numbers.requireLong(withoutFirst(type), INVALID_TYPE);
    Errors.require(width >= 1 && width <= (isSigned ? 64 : 63), INVALID_TYPE);
    byte[] offset = args.bytes(argument + 1);
    boolean isIndex = offset.length > 0 && offset[0] == '#';
    // The number is checked before it is multiplied, so that the product cannot overflow.
    long number =
        BitCommands.requireOffset(
            Numbers.requireLong(isIndex ? withoutFirst(offset) : offset, Errors.BIT_OFFSET));
    return new BitField(
        isSigned, (int) width, BitCommands.requireOffset(isIndex ? number * width : number));
  }

  private static byte[] withoutFirst(byte[] bytes) {
    return Arrays.copyOfRange(bytes, 1, bytes.length);
  }

  /** The length of the shortest string that holds this field. */
  long endByte() {
    return (offset + width + 7) >>> 3;
  }

  /** The field's value. Bits after the end of the string are zero. */
  long read(StringValue string) {
    byte[] bytes = bytesOf(string);
    long value = 0;
    for (int bit = firstBit(); bit < firstBit() + width; bit++) {
      value = value << 1 | ((bytes[bit >>> 3] >>> (7 - (bit & 7))) & 1);
    }
    return wrap(value);
  }

  void write(StringValue string, long value) {
    byte[] bytes = bytesOf(string);
    for (int i = 0; i < width; i++) {
      int bit = firstBit() + i;
      int mask = 0x80 >>> (bit & 7);
      boolean isSet = (value >>> (width - 1 - i) & 1) == 1;
      bytes[bit >>> 3] = (byte) (isSet ? bytes[bit >>> 3] | mask : bytes[bit >>> 3] & ~mask);
    }
    string.overwrite(offset >>> 3, bytes, 0, bytes.length);
  }

  private int firstBit() {
    return (int) (offset & 7);
  }

  private byte[] bytesOf(StringValue string) {
    long from = offset >>> 3;
    int length = (int) (endByte() - from);
    long stored = Math.min(length, string.length() - from);
    return stored <= 0 ? new byte[length] : Arrays.copyOf(string.range(from, (int) stored), length);
  }

  /** The value that SET stores, or null if it fails. For an unsigned field, it is unsigned too. */
  @Nullable Long fit(long value, Overflow overflow) {
    return limit(value, value > max() || (!isSigned && value < 0), value < min(), overflow);
  }

  /** The value that INCRBY stores, or null if it fails. */
  @Nullable Long add(long value, long increment, Overflow overflow) {
    long sum = value + increment;
    boolean isAbove = increment > 0 && (sum < value || sum > max());
    boolean isBelow = increment < 0 && (sum > value || sum < min());
    return limit(sum, isAbove, isBelow, overflow);
  }

  private @Nullable Long limit(long value, boolean isAbove, boolean isBelow, Overflow overflow) {
    if (overflow == Overflow.WRAP || !(isAbove || isBelow)) {
      return wrap(value);
    }
    return overflow == Overflow.FAIL ? null : (Long) (isAbove ? max() : min());
  }

  /** Keeps the lowest bits. */
  private long wrap(long value) {
    int unused = Long.SIZE - width;
    return isSigned ? value << unused >> unused : value << unused >>> unused;
  }

  private long max() {
    return Long.MAX_VALUE >>> (Long.SIZE - width - (isSigned ? 0 : 1));
  }

  private long min() {
    return isSigned ? -max() - 1 : 0;
  }
}
