package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The options of SET, MSETEX and GETEX. Immutable once parsed. */
final class StringOptions {
  private static final List<String> UNITS = List.of("ex", "px", "exat", "pxat");

  private final String command;
  private final Arguments args;
  private boolean onlyIfAbsent;
  private boolean onlyIfPresent;
  private boolean get;
  private boolean keepTtl;
  private boolean persist;
  private @Nullable StringCondition condition;

  /** The argument that the condition compares with. */
  private int operand;

  /** The argument with the expiry, or 0 if there is none. */
  private int expireArgument;

  private String expireUnit = "";

  private StringOptions(String command, Arguments args) {
    this.command = command;
    this.args = args;
  }

  /**
   * @param mayCompare whether IFEQ and the like are options, as they are from cluster version 3 on
   */
  static StringOptions ofSet(Arguments args, boolean mayCompare) {
    StringOptions options = new StringOptions("set", args);
    for (int i = 3; i < args.count(); i++) {
      if (args.is(i, "get")) {
        options.get = true;
      } else if (options.isExpiration(i) || (mayCompare && options.isComparison(i))) {
        i++;
      } else {
        options.requireFlag(i);
      }
    }
    return options;
  }

  static StringOptions ofMsetex(Arguments args, int from) {
    StringOptions options = new StringOptions("msetex", args);
    for (int i = from; i < args.count(); i++) {
      if (options.isExpiration(i)) {
        i++;
      } else {
        options.requireFlag(i);
      }
    }
    return options;
  }

  private void requireFlag(int argument) {
    if (args.is(argument, "nx") && !onlyIfPresent && condition == null) {
      onlyIfAbsent = true;
    } else if (args.is(argument, "xx") && !onlyIfAbsent && condition == null) {
      onlyIfPresent = true;
    } else if (args.is(argument, "keepttl") && expireArgument == 0) {
      keepTtl = true;
    } else {
      throw Errors.syntax();
    }
  }

  private boolean isComparison(int argument) {
    StringCondition named = StringCondition.named(args, argument);
    boolean hasOther = onlyIfAbsent || onlyIfPresent || (condition != null && condition != named);
    if (named == null || hasOther || argument + 1 == args.count()) {
      return false;
    }
    condition = named;
    operand = argument + 1;
    return true;
  }

  static StringOptions ofGetex(Arguments args) {
    StringOptions options = new StringOptions("getex", args);
    for (int i = 2; i < args.count(); i++) {
      if (args.is(i, "persist") && options.expireArgument == 0) {
        options.persist = true;
      } else if (options.isExpiration(i)) {
        i++;
      } else {
        throw Errors.syntax();
      }
    }
    return options;
  }

  private boolean isExpiration(int argument) {
    if (keepTtl || persist || argument + 1 == args.count()) {
      return false;
    }
    for (String unit : UNITS) {
      if (args.is(argument, unit) && (expireArgument == 0 || unit.equals(expireUnit))) {
        expireArgument = argument + 1;
        expireUnit = unit;
        return true;
      }
    }
    return false;
  }

  /** Whether the condition, if there is one, allows writing a key. */
  boolean allows(KeyEntry entry, Keyspace keyspace) {
    if (condition != null) {
      return condition.isMet(StringValue.open(keyspace, entry), args, operand);
    }
    return entry.exists() ? !onlyIfAbsent : !onlyIfPresent;
  }

  boolean get() {
    return get;
  }

  boolean keepTtl() {
    return keepTtl;
  }

  boolean persist() {
    return persist;
  }

  boolean hasExpiration() {
    return expireArgument != 0;
  }

  /** The expiry in milliseconds since 1970, or {@link KeyEntry#NO_EXPIRY} if no option sets one. */
  long expiry(long stampMillis) {
    if (expireArgument == 0) {
      return KeyEntry.NO_EXPIRY;
    }
    return expiry(
        args,
        expireArgument,
        expireUnit.startsWith("ex"),
        expireUnit.endsWith("at"),
        stampMillis,
        command);
  }

  /** Reads a time to live or a point in time, which must be positive. */
  static long expiry(
      Arguments args,
      int argument,
      boolean inSeconds,
      boolean isAbsolute,
      long stampMillis,
      String command) {
    long value = Numbers.requireLong(args, argument);
    if (value <= 0 || (inSeconds && value > Long.MAX_VALUE / 1000)) {
      throw Errors.invalidExpireTime(command);
    }
    long millis = inSeconds ? value * 1000 : value;
    if (!isAbsolute) {
      millis += stampMillis;
      if (millis <= 0) {
        throw Errors.invalidExpireTime(command);
      }
    }
    return millis;
  }
}
