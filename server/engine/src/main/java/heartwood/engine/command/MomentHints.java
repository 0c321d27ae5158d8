package heartwood.engine.command;

import static java.util.Objects.requireNonNullElse;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Says how to write the {@link Moment} that a user has probably meant. It never suggests a time
 * before the cluster can have existed, because a rewind to such a time deletes keys. Stateless.
 */
final class MomentHints {
  /** The hint for text that resembles nothing. */
  static final String FORMS =
      "write a time ago as -30s or -1h30m, a date as 2026-11-21T03:15:55Z, or a revision as @48213";

  private static final int MAX_LENGTH = 64;
  private static final long MAX_AGO_MILLIS = Duration.ofDays(366).toMillis();

  private static final Pattern DATE =
      Pattern.compile(
          "(20\\d\\d)[-/.]?(\\d\\d)[-/.]?(\\d\\d)"
              + "(?:[ t_-]?(\\d\\d?)(?::?(\\d\\d)(?::?(\\d\\d)(\\.\\d{1,9})?)?)?)?"
              + " ?(z|utc|gmt|[+-]\\d\\d(?::?\\d\\d)?)?");
  private static final Pattern TIME_OF_DAY = Pattern.compile("\\d\\d?(:\\d\\d){1,2} ?([ap]m|z)?");
  private static final Pattern UNIX_TIME = Pattern.compile("(\\d{10}\\.\\d+)s?|(\\d{13})ms");
  private static final Pattern REVISION = Pattern.compile("(?:r|rev|revision|@) ?@?([1-9]\\d*)");
  private static final Pattern AGO = Pattern.compile("(?:now ?-|-|pt|last)? ?(.+?)(?: ?ago)?");
  private static final Pattern AMOUNT =
      Pattern.compile("(\\d+(?:\\.\\d+)?|an? |^) ?([a-z]+)(?:,? (?:and )?)?");

  private MomentHints() {}

  /** The hint for a text; null if it resembles no moment. */
  static @Nullable String of(String typed) {
    if (typed.length() > MAX_LENGTH) {
      return null;
    }
    String text = typed.strip().toLowerCase(Locale.ROOT);
    String date = ofDate(text);
    if (date != null) {
      return date;
    }
    if (TIME_OF_DAY.matcher(text).matches()) {
      return "add the date and Z or an offset, as in 2026-11-21T13:05:00+01:00";
    }
    Matcher unix = UNIX_TIME.matcher(text);
    if (unix.matches()) {
      String seconds = unix.group(1);
      return "for Unix time write "
          + (seconds == null
              ? unix.group(2)
              : new BigDecimal(seconds).scaleByPowerOfTen(3).longValue());
    }
    Matcher revision = REVISION.matcher(text);
    if (revision.matches() && revision.group(1).length() <= 18) {
      return "for a revision write @" + revision.group(1);
    }
    if (text.matches("-?[1-9]\\d{0,10}")) {
      return ofNumber(Long.parseLong(text));
    }
    long millis = millisAgo(text.equals("yesterday") ? "1d" : text);
    return millis == 0 ? null : "for a time ago write " + agoText(millis);
  }

  /** The hint for a date, with or without separators; null if the text is no date. */
  static @Nullable String ofDate(String text) {
    Matcher date = DATE.matcher(text);
    if (!date.matches()) {
      return null;
    }
    int[] parts = new int[6];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = Integer.parseInt(requireNonNullElse(date.group(i + 1), "0"));
    }
    try {
      String local =
          LocalDateTime.of(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5])
                  .format(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
              + requireNonNullElse(date.group(7), "");
      String zone = date.group(8);
      if (zone == null) {
        return "for a date write " + local + "Z in UTC, or your offset in place of Z, as in +01:00";
      }
      return "write " + local + ZoneOffset.of(Character.isLetter(zone.charAt(0)) ? "Z" : zone);
    } catch (DateTimeException e) {
      return null;
    }
  }

  private static @Nullable String ofNumber(long number) {
    if (number * 1000 >= Moment.EARLIEST_MILLIS) {
      return "for seconds write " + number + "s, for a revision @" + number;
    }
    long amount = Math.abs(number);
    if (amount * 60_000 > MAX_AGO_MILLIS) {
      return number < 0 ? null : "for a revision write @" + number;
    }
    String ago = "for a time ago write -" + amount + "s or -" + amount + "m";
    return number < 0 ? ago : ago + ", for a revision @" + number;
  }

  /** The length of a duration in words or letters; 0 if it is none, or is implausibly long. */
  private static long millisAgo(String text) {
    Matcher ago = AGO.matcher(text);
    if (!ago.matches()) {
      return 0;
    }
    String amounts = ago.group(1);
    Matcher amount = AMOUNT.matcher(amounts);
    double millis = 0;
    for (int at = 0; at < amounts.length(); at = amount.end()) {
      if (!amount.find(at) || amount.start() != at) {
        return 0;
      }
      String number = amount.group(1);
      boolean isOne = number.isEmpty() || number.startsWith("a");
      long unit = unitMillis(amount.group(2));
      if (unit == 0 || (number.isEmpty() && !text.startsWith("last"))) {
        return 0;
      }
      millis += unit * (isOne ? 1 : Double.parseDouble(number));
    }
    return millis > MAX_AGO_MILLIS ? 0 : Math.round(millis);
  }

  private static long unitMillis(String word) {
    boolean isUnit =
        word.matches("ms|[smhdw]|(msec|millisecond|sec|second|min|minute|hr|hour|day|week)s?");
    boolean isMillis = word.startsWith("ms") || word.startsWith("milli");
    return isUnit ? Moment.unitMillis(isMillis ? "ms" : word.substring(0, 1)) : 0;
  }

  private static String agoText(long millis) {
    StringBuilder text = new StringBuilder("-");
    long rest = millis;
    for (String unit : new String[] {"d", "h", "m", "s", "ms"}) {
      long count = rest / Moment.unitMillis(unit);
      rest %= Moment.unitMillis(unit);
      text.append(count == 0 ? "" : count + unit);
    }
    return text.toString();
  }
}
