package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import java.util.Arrays;

/** A condition of SET and DELEX on the current string. Its operand is the next argument. */
enum StringCondition {
  IFEQ,
  IFNE,
  /** The {@link StringDigest} is equal. */
  IFDEQ,
  IFDNE;

  /** Whether a string meets the condition. A missing key counts as different from any operand. */
  boolean isMet(StringValue string, Arguments args, int operand) {
    boolean isEqual =
        string.exists()
            && ((this == IFEQ || this == IFNE)
                ? hasBytes(string, args, operand)
                : hasDigest(string, args, operand));
    return isEqual == (this == IFEQ || this == IFDEQ);
  }

  private static boolean hasBytes(StringValue string, Arguments args, int operand) {
    if (string.length() != args.length(operand)) {
      return false;
    }
    for (int from = 0; from < string.length(); from += StringValue.PAGE_BYTES) {
      byte[] page = string.page(from);
      int offset = args.offset(operand) + from;
      if (!Arrays.equals(page, 0, page.length, args.array(), offset, offset + page.length)) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasDigest(StringValue string, Arguments args, int operand) {
    if (args.length(operand) != StringDigest.DIGITS) {
      throw new CommandException(
          "ERR must be exactly " + StringDigest.DIGITS + " hexadecimal characters");
    }
    return args.is(operand, StringDigest.of(string));
  }
}
