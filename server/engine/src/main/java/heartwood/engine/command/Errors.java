package heartwood.engine.command;

import java.util.Locale;

/** The error replies of the data commands, in Redis' words. */
public final class Errors {
  public static final String SYNTAX = "ERR syntax error";
  public static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";
  public static final String NOT_A_FLOAT = "ERR value is not a valid float";
  public static final String NAN_OR_INFINITY = "ERR value is NaN or Infinity";
  static final String WOULD_OVERFLOW = "ERR increment or decrement would overflow";
  public static final String DECREMENT_WOULD_OVERFLOW = "ERR decrement would overflow";
  public static final String WOULD_BE_NAN_OR_INFINITY =
      "ERR increment would produce NaN or Infinity";
  public static final String HASH_VALUE_NOT_AN_INTEGER = "ERR hash value is not an integer";
  public static final String HASH_VALUE_NOT_A_FLOAT = "ERR hash value is not a float";
  public static final String NOT_POSITIVE = "ERR value is out of range, must be positive";
  public static final String OUT_OF_RANGE = "ERR value is out of range";
  public static final String NOT_A_COUNT =
      "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807";
  public static final String OFFSET_OUT_OF_RANGE = "ERR offset is out of range";
  public static final String BIT_OFFSET = "ERR bit offset is not an integer or out of range";
  public static final String BIT_VALUE = "ERR bit is not an integer or out of range";
  public static final String STRING_TOO_LONG =
      "ERR string exceeds maximum allowed size (proto-max-bulk-len)";
  public static final String NO_SUCH_KEY = "ERR no such key";
  public static final String SAME_OBJECT = "ERR source and destination objects are the same";
  public static final String DB_OUT_OF_RANGE = "ERR DB index is out of range";
  public static final String BUSY_KEY = "BUSYKEY Target key name already exists.";
  public static final String INVALID_CURSOR = "ERR invalid cursor";
  static final String INTERNAL = "ERR internal error";

  private Errors() {}

  public static CommandException tooManyExclusions() {
    return new CommandException(
        "ERR the patterns were changed too often: try again after history-retention has passed");
  }

  public static CommandException syntax() {
    return new CommandException(SYNTAX);
  }

  public static CommandException wrongArgumentCount(String command) {
    return new CommandException("ERR wrong number of arguments for '" + command + "' command");
  }

  public static CommandException invalidExpireTime(String command) {
    return new CommandException("ERR invalid expire time in '" + command + "' command");
  }

  /** Redis' error for subcommands that check the number of arguments themselves. */
  public static CommandException wrongSubcommand(Arguments args) {
    return new CommandException(
        "ERR unknown subcommand or wrong number of arguments for '"
            + args.text(1)
            + "'. Try "
            + args.text(0).toUpperCase(Locale.ROOT)
            + " HELP.");
  }

  public static void require(boolean condition, String error) {
    if (!condition) {
      throw new CommandException(error);
    }
  }
}
