package heartwood.engine.command.settings;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.RollbackOnError;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.PatternList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the values of settings in the form that users write, such as {@code 24h}, {@code
 * 10gb} or {@code "session:* cache:*"}. An invalid value is a {@link CommandException}. Stateless.
 */
public final class SettingText {

  private static final int MAX_PATTERNS = 64;

  /** A smaller limit is a number of megabytes whose unit was forgotten. */
  private static final int MIN_CACHE_BYTES = 10_000;

  private SettingText() {}

  static String duration(long millis) {
    if (millis == 0) {
      return "0";
    }
    if (millis % 1000 != 0) {
      return millis + "ms";
    }
    long seconds = millis / 1000;
    if (seconds % 60 != 0) {
      return seconds + "s";
    }
    return seconds % 3600 == 0 ? seconds / 3600 + "h" : seconds / 60 + "m";
  }

  static long duration(String text) {
    if (text.equals("0")) {
      return 0;
    }
    try {
      if (Moment.parse("-" + text) instanceof Moment.Ago ago && ago.millis() > 0) {
        return ago.millis();
      }
    } catch (CommandException e) {
      // Its hint is about moments. The exception below has the right one.
    }
    throw new CommandException("ERR invalid duration '" + text + "': write it as 24h, or 0");
  }

  static long bytes(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    int digits = 0;
    while (digits < lower.length() && lower.charAt(digits) >= '0' && lower.charAt(digits) <= '9') {
      digits++;
    }
    long unit = unitBytes(lower.substring(digits));
    try {
      if (unit != 0) {
        return Math.multiplyExact(Long.parseLong(lower.substring(0, digits)), unit);
      }
    } catch (NumberFormatException | ArithmeticException e) {
      // Reported by the exception below.
    }
    throw new CommandException("ERR invalid size '" + text + "': write it as 10gb, or 0");
  }

  /** The size of a unit in lower case, as in redis.conf; 0 if there is no such unit. */
  public static long unitBytes(String unit) {
    return switch (unit) {
      case "", "b" -> 1;
      case "k" -> 1000;
      case "kb" -> 1 << 10;
      case "m" -> 1000_000;
      case "mb" -> 1 << 20;
      case "g" -> 1000_000_000;
      case "gb" -> 1 << 30;
      default -> 0;
    };
  }

  static long onceRetention(String text) {
    long millis = duration(text);
    Errors.require(millis >= 1000, "ERR once-retention must be at least 1s");
    return millis;
  }

  static long count(Arguments args) {
    String invalid = "ERR invalid number '" + args.text(3) + "': expected 0 or more";
    return Numbers.requireAtLeast(args, 3, 0, invalid);
  }

  static long between(Arguments args, long min, long max) {
    String invalid =
        failure(args.text(2), "argument must be between " + min + " and " + max + " inclusive");
    return Numbers.requireRange(Numbers.requireLong(args, 3, invalid), min, max, invalid);
  }

  static long blockSize(Arguments args) {
    long size =
        Numbers.requireLong(
            args, 3, failure(args.text(2), "argument couldn't be parsed into an integer"));
    if (size < 0) {
      throw new CommandException(
          failure(args.text(2), "argument must be between 0 and " + Long.MAX_VALUE + " inclusive"));
    }
    return size;
  }

  static NotificationFlags keyEvents(Arguments args, boolean hasRedis8Classes) {
    NotificationFlags flags = NotificationFlags.parse(args.text(3));
    if (flags == null
        || (!hasRedis8Classes
            && flags.classes().stream().anyMatch(NotificationClass::isOfRedis8))) {
      throw new CommandException(failure(args.text(2), NotificationFlags.INVALID));
    }
    return flags;
  }

  /** Redis' error for a value that CONFIG SET refuses. */
  public static String failure(String setting, String reason) {
    return "ERR CONFIG SET failed (possibly related to argument '" + setting + "') - " + reason;
  }

  static long versions(String text) {
    try {
      long count = Long.parseLong(text);
      if (count >= 0 && count <= HistorySettings.MAX_VERSIONS_PER_KEY) {
        return count;
      }
    } catch (NumberFormatException e) {
      // Reported by the exception below.
    }
    throw new CommandException(
        "ERR invalid number of versions '"
            + text
            + "': expected 0 (no limit) to "
            + HistorySettings.MAX_VERSIONS_PER_KEY);
  }

  static long cacheBytes(String setting, String text) {
    long bytes = bytes(text);
    if (bytes > 0 && bytes < MIN_CACHE_BYTES) {
      throw new CommandException(
          failure(
              setting, "argument must be 0 or at least 10k: write it with a unit, as in 100mb"));
    }
    return bytes;
  }

  static boolean isOnlyExpiring(String setting, String text) {
    if (!text.equalsIgnoreCase("all") && !text.equalsIgnoreCase("expiring")) {
      throw new CommandException(
          failure(setting, "argument(s) must be one of the following: all, expiring"));
    }
    return text.equalsIgnoreCase("expiring");
  }

  static boolean isYes(String setting, String text) {
    if (!text.equalsIgnoreCase("yes") && !text.equalsIgnoreCase("no")) {
      throw new CommandException(failure(setting, "argument must be 'yes' or 'no'"));
    }
    return text.equalsIgnoreCase("yes");
  }

  static RollbackOnError rollback(String setting, String text) {
    for (RollbackOnError each : RollbackOnError.values()) {
      if (text.equalsIgnoreCase(each.text())) {
        return each;
      }
    }
    throw new CommandException(
        failure(setting, "argument(s) must be one of the following: no, scripts, yes"));
  }

  static List<Integer> databases(String setting, List<String> words) {
    int last = Keyspace.DEFAULT_DATABASES - 1;
    if (!words.stream()
        .allMatch(each -> each.matches("[0-9]{1,2}") && Integer.parseInt(each) <= last)) {
      throw new CommandException(
          failure(
              setting, "argument must be numbers between 0 and " + last + ", separated by spaces"));
    }
    return words.stream().map(Integer::valueOf).toList();
  }

  /** The words of a {@link PatternList} without repeats. */
  static List<String> patterns(List<String> words) {
    List<String> patterns = words.stream().distinct().toList();
    if (patterns.size() > MAX_PATTERNS) {
      throw new CommandException("ERR more than " + MAX_PATTERNS + " patterns");
    }
    for (String each : patterns) {
      if (PatternList.bytesOf(each).length > HistorySettings.MAX_PATTERN_BYTES) {
        throw new CommandException(
            "ERR a pattern has more than " + HistorySettings.MAX_PATTERN_BYTES + " bytes");
      }
    }
    return patterns;
  }

  static void requireNoLoneStar(String setting, List<String> words) {
    String reason = whyMisread(patterns(words));
    if (reason != null) {
      throw new CommandException(failure(setting, reason));
    }
  }

  /** Explains the lone star in a list, and gives both corrections; null if it has none. */
  public static @Nullable String whyMisread(List<String> patterns) {
    int star = PatternList.indexOfLoneStar(patterns);
    if (star < 0) {
      return null;
    }
    String before = patterns.get(star - 1);
    return "a space separates patterns, so the lone * would match every key. Write "
        + PatternDoubt.quoted(before + "*")
        + ", or "
        + PatternDoubt.quoted(before + "\\ *")
        + " if the keys have a space there";
  }
}
