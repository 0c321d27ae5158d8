package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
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

  /** The position of the value that the condition compares with. */
  private int operand;

  /** The position of the value of EX, PX, EXAT or PXAT, or 0 if there is none. */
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
    if (args.count() == 3) {
      return options; // A plain SET allocates no cursor.
    }
    for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
      if (words.tryTake("get")) {
        options.get = true;
      } else if (!options.tryTakeExpiration(words)
          && !(mayCompare && options.tryTakeCondition(words))) {
        options.takeFlag(words);
      }
    }
    return options;
  }

  static StringOptions ofMsetex(Arguments args, int from) {
    StringOptions options = new StringOptions("msetex", args);
    for (OptionCursor words = new OptionCursor(args, from); words.hasNext(); ) {
      if (!options.tryTakeExpiration(words)) {
        options.takeFlag(words);
      }
    }
    return options;
  }

  private void takeFlag(OptionCursor words) {
    if (!onlyIfPresent && condition == null && words.tryTake("nx")) {
      onlyIfAbsent = true;
    } else if (!onlyIfAbsent && condition == null && words.tryTake("xx")) {
      onlyIfPresent = true;
    } else if (expireArgument == 0 && words.tryTake("keepttl")) {
      keepTtl = true;
    } else {
      throw Errors.syntax();
    }
  }

  private boolean tryTakeCondition(OptionCursor words) {
    StringCondition named = words.tryTake(StringCondition.values());
    if (named == null) {
      return false;
    }
    boolean hasOther = onlyIfAbsent || onlyIfPresent || (condition != null && condition != named);
    Errors.require(!hasOther, Errors.SYNTAX);
    condition = named;
    operand = words.take();
    return true;
  }

  static StringOptions ofGetex(Arguments args) {
    StringOptions options = new StringOptions("getex", args);
    for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
      if (options.expireArgument == 0 && words.tryTake("persist")) {
        options.persist = true;
      } else if (!options.tryTakeExpiration(words)) {
        throw Errors.syntax();
      }
    }
    return options;
  }

  private boolean tryTakeExpiration(OptionCursor words) {
    if (keepTtl || persist) {
      return false;
    }
    for (String unit : UNITS) {
      if ((expireArgument == 0 || unit.equals(expireUnit)) && words.tryTake(unit, 1)) {
        expireArgument = words.take();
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

  /** The expiry in log time, or {@link KeyEntry#NO_EXPIRY} if no option sets one. */
  long expiry(Keyspace keyspace) {
    if (expireArgument == 0) {
      return KeyEntry.NO_EXPIRY;
    }
    return expiry(
        args,
        expireArgument,
        expireUnit.startsWith("ex"),
        expireUnit.endsWith("at"),
        keyspace,
        command);
  }

  /** Reads a time to live or a point in time, which must be positive. */
  static long expiry(
      Arguments args,
      int argument,
      boolean inSeconds,
      boolean isAbsolute,
      Keyspace keyspace,
      String command) {
    long value = Numbers.requireLong(args, argument);
    if (value <= 0 || (inSeconds && value > Long.MAX_VALUE / 1000)) {
      throw Errors.invalidExpireTime(command);
    }
    long millis = inSeconds ? value * 1000 : value;
    if (isAbsolute) {
      return keyspace.clock().offset().toLogMillis(millis);
    }
    millis += keyspace.context().stampMillis();
    if (millis <= 0) {
      throw Errors.invalidExpireTime(command);
    }
    return millis;
  }
}
