package heartwood.engine.types.hash;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.Keyspace;

/**
 * Reads the arguments that the commands on field expiries share: times, and {@code FIELDS count
 * field …} at the end. Stateless and thread-safe.
 */
final class FieldArguments {
  static final String NO_FIELDS =
      "ERR Mandatory argument FIELDS is missing or not at the right position";
  static final String NOT_A_FIELD_COUNT = "ERR Number of fields must be a positive integer";
  static final String FIELD_COUNT_TOO_SMALL = "ERR Parameter `numFields` should be greater than 0";
  static final String INVALID_FIELD_COUNT = "ERR invalid number of fields";
  static final String FIELD_COUNT_DIFFERS =
      "ERR The `numfields` parameter must match the number of arguments";
  static final String NEGATIVE_TIME = "ERR invalid expire time, must be >= 0";

  private FieldArguments() {}

  /**
   * Checks {@code FIELDS count field …} at the end of the arguments, and returns the position of
   * the first field.
   */
  static int requireFields(Arguments args, int keyword, String countError) {
    Errors.require(args.is(keyword, "fields"), NO_FIELDS);
    long count = requireCount(args, keyword + 1, Long.MAX_VALUE, countError);
    Errors.require(count == args.count() - keyword - 2, FIELD_COUNT_DIFFERS);
    return keyword + 2;
  }

  private static long requireCount(Arguments args, int argument, long max, String error) {
    Errors.require(argument < args.count(), error);
    return Numbers.requireBetween(args, argument, 1, max, error);
  }

  /** Whether an argument names a unit of time: EX, PX, EXAT or PXAT. */
  static boolean isUnit(Arguments args, int argument) {
    return args.is(argument, "ex")
        || args.is(argument, "px")
        || args.is(argument, "exat")
        || args.is(argument, "pxat");
  }

  /** Parses the time that follows a unit keyword, and returns it as a log time. */
  static long requireExpiry(Arguments args, int unit, Keyspace keyspace, String command) {
    boolean inSeconds = args.is(unit, "ex") || args.is(unit, "exat");
    boolean isAbsolute = args.is(unit, "exat") || args.is(unit, "pxat");
    return requireExpiry(args, unit + 1, inSeconds, isAbsolute, keyspace, command);
  }

  /** Converts a time to live, or a client's date, into a log time. */
  static long requireExpiry(
      Arguments args,
      int argument,
      boolean inSeconds,
      boolean isAbsolute,
      Keyspace keyspace,
      String command) {
    long fromMillis = isAbsolute ? 0 : keyspace.context().stampMillis();
    long time = Numbers.requireLong(args, argument);
    Errors.require(time >= 0, NEGATIVE_TIME);
    long millisPerUnit = inSeconds ? 1000 : 1;
    if (time > HashValue.MAX_EXPIRY / millisPerUnit
        || time * millisPerUnit > HashValue.MAX_EXPIRY - fromMillis) {
      throw Errors.invalidExpireTime(command);
    }
    long millis = time * millisPerUnit + fromMillis;
    return isAbsolute ? toLogMillis(millis, keyspace) : millis;
  }

  /** Converts a client's date into the expiry of a field. */
  static long toLogMillis(long clockMillis, Keyspace keyspace) {
    return Math.min(HashValue.MAX_EXPIRY, keyspace.clock().offset().toLogMillis(clockMillis));
  }
}
