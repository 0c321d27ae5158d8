package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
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

  /**
   * The position of the value of LBOUND, or 0 without that option. The next two fields are alike.
   */
  private int lowerBound;

  private int upperBound;
  private int expiration;

  private IncrexOptions(Arguments args, Keyspace keyspace) {
    this.keyspace = keyspace;
    this.args = args;
  }

  static IncrexOptions parse(Arguments args, Keyspace keyspace) {
    IncrexOptions options = new IncrexOptions(args, keyspace);
    for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
      options.take(words);
    }
    return options;
  }

  private void take(OptionCursor words) {
    if (!hasIncrement && words.tryTake("byint", 1)) {
      hasIncrement = true;
      increment = words.takeLong("ERR Increment is not an integer or out of range");
    } else if (!hasIncrement && words.tryTake("byfloat", 1)) {
      hasIncrement = true;
      floatIncrement =
          LongDouble.parse(words.takeBytes(), keyspace, "ERR Increment is not a valid float");
      Errors.require(floatIncrement.isFinite(), "ERR BYFLOAT increment cannot be Infinity");
    } else if (lowerBound == 0 && words.tryTake("lbound", 1)) {
      lowerBound = words.take();
    } else if (upperBound == 0 && words.tryTake("ubound", 1)) {
      upperBound = words.take();
    } else if (expiration == 0
        && !persists
        && (words.tryTake("ex", 1)
            || words.tryTake("px", 1)
            || words.tryTake("exat", 1)
            || words.tryTake("pxat", 1))) {
      expiration = words.take();
    } else if (!saturates && words.tryTake("saturate")) {
      saturates = true;
    } else if (!persists && expiration == 0 && !onlyIfNoExpiry && words.tryTake("persist")) {
      persists = true;
    } else if (!onlyIfNoExpiry && !persists && words.tryTake("enx")) {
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

  /** The expiry in log time, or {@link KeyEntry#NO_EXPIRY} if no option sets one. */
  long expiry(Keyspace keyspace) {
    if (expiration == 0 && onlyIfNoExpiry) {
      throw new CommandException("ERR ENX flag requires an expiration");
    }
    if (expiration == 0) {
      return KeyEntry.NO_EXPIRY;
    }
    int unit = expiration - 1;
    boolean inSeconds = args.is(unit, "ex") || args.is(unit, "exat");
    boolean isAbsolute = args.is(unit, "exat") || args.is(unit, "pxat");
    return StringOptions.expiry(args, expiration, inSeconds, isAbsolute, keyspace, "increx");
  }
}
