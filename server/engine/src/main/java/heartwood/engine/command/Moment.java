package heartwood.engine.command;

import static java.util.Objects.requireNonNullElse;

import heartwood.engine.keyspace.Keyspace;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Locale;

/**
 * A moment as a user writes it, before its revision is known:
 *
 * <pre>
 *   now                             the present
 *   -5m  -1h30m  -250ms             a time ago; units w d h m s ms, the larger ones first
 *   1700000000s  1700000000000      seconds, or 12 and more digits of milliseconds, since 1970
 *   2026-11-21T03:15:55.120Z        RFC 3339, with Z or an offset
 *   {@literal @}48213                          a revision
 *   {@literal @}48213.i7f30a12c                the same, but only in this incarnation of the cluster
 *   #before-deploy                  a pinned moment
 * </pre>
 *
 * <p>Immutable.
 */
public sealed interface Moment {
  /**
   * The smallest integer without a unit that is read as milliseconds. Smaller ones are more likely
   * to be seconds or revisions.
   */
  long LEAST_BARE_MILLIS = 100_000_000_000L;

  /** The start of 2001. An earlier time is a typing error, such as 30s for -30s. */
  long EARLIEST_MILLIS = 978_307_200_000L;

  /** The characters between a revision and the incarnation of its cluster. */
  String INCARNATION_MARK = ".i";

  /** The present. */
  record Now() implements Moment {}

  /** A number of milliseconds ago; positive. */
  record Ago(long millis) implements Moment {}

  /** Milliseconds since 1970. */
  record Time(long millis) implements Moment {}

  /**
   * A revision.
   *
   * @param incarnation of the cluster, as in {@link Keyspace#incarnation}; or {@link #ANY}
   */
  record Revision(long revision, long incarnation) implements Moment {
    static final long ANY = -1;

    public Revision(long revision) {
      this(revision, ANY);
    }

    /** Whether the revision is given without an incarnation. */
    public boolean isOfAny() {
      return incarnation == ANY;
    }

    /** Whether the revision belongs to another incarnation than the present one. */
    public boolean isForeign(long presentIncarnation) {
      return !isOfAny() && incarnation != presentIncarnation;
    }
  }

  record Pin(String name) implements Moment {}

  /**
   * A moment whose revision was already found. Users cannot write it. The time may be much later
   * than the revision, and keys may expire in between.
   */
  record Resolved(long revision, long millis) implements Moment {}

  /**
   * Reads a moment.
   *
   * @throws CommandException that explains what is wrong
   */
  static Moment parse(String text) {
    try {
      return parseWithoutHints(text);
    } catch (CommandException e) {
      String hint = MomentHints.of(text);
      if (hint == null && text.matches("[-@].*|\\d+-.*") && !e.reply().endsWith("'")) {
        throw e; // It explains the form that the text begins with.
      }
      throw invalid(text, ": " + requireNonNullElse(hint, MomentHints.FORMS));
    }
  }

  /**
   * Reads the moment of a command that changes or exports data. It refuses what {@link #parse}
   * would misread: a time before 2001, and a date without separators. Until history is compacted,
   * every time before the first write is a valid moment without keys.
   *
   * @throws CommandException that explains what is wrong
   */
  static Moment parsePlausible(String text) {
    Moment moment = parse(text);
    boolean isCompactDate = text.matches("\\d{14}") && MomentHints.ofDate(text) != null;
    if (moment instanceof Time time && (time.millis() < EARLIEST_MILLIS || isCompactDate)) {
      throw new CommandException(
          "ERR invalid time '"
              + text
              + "': that is "
              + Timeline.iso(time.millis())
              + "; "
              + requireNonNullElse(MomentHints.of(text), MomentHints.FORMS));
    }
    return moment;
  }

  /** Its errors must not change: a script in an old log entry may have stored one. */
  static Moment parseWithoutHints(String text) {
    if (text.isEmpty()) {
      throw invalid(text, "");
    }
    char first = text.charAt(0);
    if (first == '@') {
      return revision(text);
    }
    if (first == '#') {
      if (text.length() == 1) {
        throw invalid(text, "");
      }
      return new Pin(text.substring(1));
    }
    if (first == '-') {
      return new Ago(duration(text));
    }
    if (text.equalsIgnoreCase("now")) {
      return new Now();
    }
    if (text.indexOf('T') > 0 || text.indexOf('t') > 0) {
      return rfc3339(text);
    }
    if (text.endsWith("s")) {
      long seconds = number(text, text.substring(0, text.length() - 1));
      if (seconds > Long.MAX_VALUE / 1000) {
        throw invalid(text, "");
      }
      return new Time(seconds * 1000);
    }
    long millis = number(text, text);
    if (millis < LEAST_BARE_MILLIS) {
      throw invalid(text, ": for seconds write " + millis + "s, for a revision @" + millis);
    }
    return new Time(millis);
  }

  private static Revision revision(String text) {
    int mark = text.indexOf(INCARNATION_MARK);
    if (mark < 0) {
      return new Revision(number(text, text.substring(1)));
    }
    long revision = number(text, text.substring(1, mark));
    String digits = text.substring(mark + INCARNATION_MARK.length());
    try {
      if (!digits.isEmpty() && Character.digit(digits.charAt(0), 16) >= 0) {
        return new Revision(revision, Integer.parseUnsignedInt(digits, 16) & 0xffffffffL);
      }
    } catch (NumberFormatException e) {
      // Reported by the exception below.
    }
    throw invalid(
        text,
        ": write a revision with its incarnation as @123.i7f30a12c; TIMELINE INFO shows the"
            + " incarnation");
  }

  /** How TIMELINE INFO shows an incarnation. */
  static String incarnationText(long incarnation) {
    return String.format(Locale.ROOT, "i%08x", incarnation);
  }

  private static Moment rfc3339(String text) {
    try {
      return new Time(
          OffsetDateTime.parse(text.toUpperCase(Locale.ROOT)).toInstant().toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      throw invalid(text, ": write a date as 2026-11-21T03:15:55Z, with Z or an offset");
    }
  }

  private static long duration(String text) {
    long millis = 0;
    long lastUnit = Long.MAX_VALUE;
    int at = 1;
    while (at < text.length()) {
      int digits = at;
      while (at < text.length() && isDigit(text.charAt(at))) {
        at++;
      }
      int letters = at;
      while (at < text.length() && !isDigit(text.charAt(at))) {
        at++;
      }
      long unit = unitMillis(text.substring(letters, at));
      if (unit == 0 || unit >= lastUnit) {
        throw invalid(text, ": write a time ago as -1h30m, with the units w d h m s ms");
      }
      lastUnit = unit;
      try {
        long part = Math.multiplyExact(number(text, text.substring(digits, letters)), unit);
        millis = Math.addExact(millis, part);
      } catch (ArithmeticException e) {
        throw invalid(text, "");
      }
    }
    if (at == 1) {
      throw invalid(text, "");
    }
    return millis;
  }

  /** The length of a unit of a time ago; 0 if there is no such unit. */
  public static long unitMillis(String unit) {
    return switch (unit) {
      case "ms" -> 1;
      case "s" -> 1000;
      case "m" -> 60_000;
      case "h" -> 3_600_000;
      case "d" -> 86_400_000;
      case "w" -> 7 * 86_400_000L;
      default -> 0;
    };
  }

  private static long number(String text, String digits) {
    if (digits.isEmpty() || !digits.chars().allMatch(each -> isDigit((char) each))) {
      throw invalid(text, "");
    }
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw invalid(text, "");
    }
  }

  private static boolean isDigit(char each) {
    return each >= '0' && each <= '9';
  }

  private static CommandException invalid(String text, String hint) {
    return new CommandException("ERR invalid time '" + text + "'" + hint);
  }
}
