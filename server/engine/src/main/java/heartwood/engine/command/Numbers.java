package heartwood.engine.command;

import java.nio.charset.StandardCharsets;

/**
 * Integers in arguments and values, as strictly as Redis reads them: no plus sign, no leading
 * zeros, no spaces. Stateless and thread-safe.
 */
public final class Numbers {
  /** The maximum number of digits in a long. Longer numbers always overflow. */
  private static final int MAX_DIGITS = 19;

  private Numbers() {}

  public static long requireLong(Arguments args, int argument) {
    return requireLong(args, argument, Errors.NOT_AN_INTEGER);
  }

  public static long requireLong(Arguments args, int argument, String error) {
    return requireLong(args.array(), args.offset(argument), args.length(argument), error);
  }

  public static long requireLong(byte[] bytes, String error) {
    return requireLong(bytes, 0, bytes.length, error);
  }

  public static int requireInt(Arguments args, int argument) {
    long value = requireLong(args, argument);
    if (value != (int) value) {
      throw new CommandException(Errors.NOT_AN_INTEGER);
    }
    return (int) value;
  }

  private static long requireLong(byte[] array, int offset, int length, String error) {
    int position = offset;
    int end = offset + length;
    boolean isNegative = length > 0 && array[position] == '-';
    if (isNegative) {
      position++;
    }
    int digits = end - position;
    if (digits == 0 || digits > MAX_DIGITS || (array[position] == '0' && length > 1)) {
      throw new CommandException(error);
    }
    long negated = 0; // because the smallest long has no positive counterpart
    for (; position < end; position++) {
      int digit = array[position] - '0';
      if (digit < 0 || digit > 9) {
        throw new CommandException(error);
      }
      negated = negated * 10 - digit;
      if (negated > 0) {
        throw new CommandException(error);
      }
    }
    if (isNegative) {
      return negated;
    }
    if (negated == Long.MIN_VALUE) {
      throw new CommandException(error);
    }
    return -negated;
  }

  public static byte[] digits(long value) {
    return Long.toString(value).getBytes(StandardCharsets.ISO_8859_1);
  }

  public static long addOrThrow(long value, long increment) {
    long sum = value + increment;
    if (((value ^ sum) & (increment ^ sum)) < 0) {
      throw new CommandException(Errors.WOULD_OVERFLOW);
    }
    return sum;
  }

  /** A count of members to pop, which may be 0. */
  public static long requirePopCount(Arguments args, int argument) {
    return requireAtLeast(args, argument, 0, Errors.NOT_POSITIVE);
  }

  /** A timeout in milliseconds, which may be 0. */
  public static long requireTimeout(Arguments args, int argument) {
    long millis = requireLong(args, argument, "ERR timeout is not an integer or out of range");
    return requireRange(millis, 0, Long.MAX_VALUE, "ERR timeout is negative");
  }

  /** Gives the same error for a number that is too small and for what is no number. */
  public static long requireAtLeast(Arguments args, int argument, long min, String error) {
    return requireBetween(args, argument, min, Long.MAX_VALUE, error);
  }

  /** Gives the same error for a number outside the bounds and for what is no number. */
  public static long requireBetween(
      Arguments args, int argument, long min, long max, String error) {
    return requireRange(requireLong(args, argument, error), min, max, error);
  }

  public static long requireRange(long value, long min, long max, String error) {
    if (value < min || value > max) {
      throw new CommandException(error);
    }
    return value;
  }
}
