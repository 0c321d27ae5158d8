package heartwood.engine.command.data.common;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.version.Feature;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The options of SCAN, HSCAN and similar commands. Immutable once parsed. */
public final class ScanOptions {
  private static final long DEFAULT_COUNT = 10;
  private static final GlobPattern ALL = new GlobPattern(new byte[] {'*'});

  private GlobPattern pattern = ALL;
  private long count = DEFAULT_COUNT;
  private @Nullable String type;
  private boolean noValues;

  private ScanOptions() {}

  /**
   * Reads a cursor: an unsigned 64-bit number, or a negative one, which C's strtoul also accepts.
   */
  public static long requireCursor(Arguments args, int argument) {
    int length = args.length(argument);
    Errors.require(length != 0 && length <= 21, Errors.INVALID_CURSOR);
    String text = args.text(argument);
    try {
      return text.startsWith("-")
          ? -Long.parseUnsignedLong(text.substring(1))
          : Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw new CommandException(Errors.INVALID_CURSOR);
    }
  }

  public static ScanOptions ofScan(Arguments args) {
    return parse(args, 2, true, null);
  }

  public static ScanOptions ofMembers(Arguments args) {
    return parse(args, 3, false, null);
  }

  public static ScanOptions ofHscan(Arguments args) {
    return parse(args, 3, false, "novalues");
  }

  /** The options of ZSCAN. It has NOSCORES from cluster version 3 on. */
  public static ScanOptions ofZscan(Arguments args, Keyspace keyspace) {
    return parse(args, 3, false, keyspace.has(Feature.REDIS_8_OPTIONS) ? "noscores" : null);
  }

  private static ScanOptions parse(
      Arguments args, int from, boolean mayHaveType, @Nullable String withoutValues) {
    ScanOptions options = new ScanOptions();
    for (OptionCursor words = new OptionCursor(args, from); words.hasNext(); ) {
      if (words.tryTake("count", 1)) {
        options.count = words.takeLong();
        Errors.require(options.count >= 1, Errors.SYNTAX);
      } else if (words.tryTake("match", 1)) {
        options.pattern = new GlobPattern(words.takeBytes());
      } else if (mayHaveType && words.tryTake("type", 1)) {
        options.type = words.takeText().toLowerCase(Locale.ROOT);
      } else if (withoutValues != null && words.tryTake(withoutValues)) {
        options.noValues = true;
      } else {
        throw Errors.syntax();
      }
    }
    return options;
  }

  public long count() {
    return count;
  }

  public boolean matches(byte[] keyOrField, ReadBudget budget) {
    return pattern.matches(keyOrField, budget);
  }

  /** The only type to return, or null for all. */
  public @Nullable String type() {
    return type;
  }

  public boolean noValues() {
    return noValues;
  }
}
