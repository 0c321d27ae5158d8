package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.LongDouble;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import org.jspecify.annotations.Nullable;

/** The options of INCREX. Each may be given once, in any order. Immutable once parsed. */
final class IncrexOptions {
  private final Arguments args;
  private final Keyspace keyspace;
  private long increment = 1;
  private @Nullable LongDouble floatIncrement;
  private boolean hasIncrement;
  private boolean saturates;
  private boolean persists;
  private boolean onlyIfNoExpiry;

  /** The positions of arguments; 0 if the option is not given. */
  private int lowerBound;

  private int upperBound;
  private int expiration;

  private IncrexOptions(Arguments args, Keyspace keyspace) {
    this.keyspace = keyspace;
    this.args = args;
  }

  static IncrexOptions parse(Arguments args, Keyspace keyspace) {
    IncrexOptions options = new IncrexOptions(args, keyspace);
    for (int i = 2; i < args.count(); i++) {
      if (i + 1 < args.count() && options.tryReadWithOperand(i)) {
        i++;
      } else {
        options.requireFlag(i);
      }
    }
    return options;
  }

  private boolean tryReadWithOperand(int i) {
    if (args.is(i, "byint") && !hasIncrement) {
      hasIncrement = true;
      increment =
          Numbers.requireLong(args, i + 1, "ERR Increment is not an integer or out of range");
    } else if (args.is(i, "byfloat") && !hasIncrement) {
      hasIncrement = true;
      floatIncrement =
          LongDouble.parse(args.bytes(i + 1), keyspace, "ERR Increment is not a valid float");
      if (!floatIncrement.isFinite()) {
        throw new CommandException("ERR BYFLOAT increment cannot be Infinity");
      }
    } else if (args.is(i, "lbound") && lowerBound == 0) {
      lowerBound = i + 1;
    } else if (args.is(i, "ubound") && upperBound == 0) {
      upperBound = i + 1;
    } else if ((isInSeconds(i) || args.is(i, "px") || args.is(i, "pxat"))
        && expiration == 0
        && !persists) {
      expiration = i + 1;
    } else {
      return false;
    }
    return true;
  }

  private boolean isInSeconds(int unit) {
    return args.is(unit, "ex") || args.is(unit, "exat");
  }

  private void requireFlag(int i) {
    if (args.is(i, "saturate") && !saturates) {
      saturates = true;
    } else if (args.is(i, "persist") && !persists && expiration == 0 && !onlyIfNoExpiry) {
      persists = true;
    } else if (args.is(i, "enx") && !onlyIfNoExpiry && !persists) {
      onlyIfNoExpiry = true;
    } else {
      throw Errors.syntax();
    }
  }

  long increment() {
    return increment;
  }

  /** Null without BYFLOAT. */
  @Nullable LongDouble floatIncrement() {
    return floatIncrement;
  }

  boolean saturates() {
    return saturates;
  }

  long lowerInteger() {
    return lowerBound == 0 ? Long.MIN_VALUE : integer(lowerBound, "LBOUND");
  }

  long upperInteger() {
    return upperBound == 0 ? Long.MAX_VALUE : integer(upperBound, "UBOUND");
  }

  private long integer(int argument, String name) {
    return Numbers.requireLong(
        args, argument, "ERR " + name + " is not an integer or out of range");
  }

  LongDouble lowerFloat() {
    return lowerBound == 0 ? LongDouble.MAX.negated() : decimal(lowerBound, "LBOUND");
  }

  LongDouble upperFloat() {
    return upperBound == 0 ? LongDouble.MAX : decimal(upperBound, "UBOUND");
  }

  private LongDouble decimal(int argument, String name) {
    return LongDouble.parse(
        args.bytes(argument), keyspace, "ERR " + name + " is not a valid float");
  }

  boolean persists() {
    return persists;
  }

  /** ENX: the expiry is only for a key that has none. */
  boolean onlyIfNoExpiry() {
    return onlyIfNoExpiry;
  }

  /** The expiry in milliseconds since 1970, or {@link KeyEntry#NO_EXPIRY} if no option sets one. */
  long expiry(long stampMillis) {
    if (expiration == 0 && onlyIfNoExpiry) {
      throw new CommandException("ERR ENX flag requires an expiration");
    }
    if (expiration == 0) {
      return KeyEntry.NO_EXPIRY;
    }
    int unit = expiration - 1;
    boolean isAbsolute = args.is(unit, "exat") || args.is(unit, "pxat");
    return StringOptions.expiry(
        args, expiration, isInSeconds(unit), isAbsolute, stampMillis, "increx");
  }
}
