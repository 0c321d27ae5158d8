package heartwood.engine.search.aggregate;

import static heartwood.engine.search.aggregate.Datum.Null.NULL;

import heartwood.engine.command.CommandException;
import heartwood.engine.search.schema.ByteStrings;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The functions timefmt and parsetime: C's strftime and strptime, in UTC and English. The JDK's
 * formatters are not used, because their rules change between releases. Stateless.
 */
final class TimeFormat {
  /** The beginning of the year 10,000. */
  private static final double END_SECONDS = 253_402_300_800.0;

  private static final int MAX_FORMAT_BYTES = 128;
  private static final int PART_STEPS = 200;

  private static final List<String> MONTHS =
      List.of(
          "January February March April May June July August September October November December"
              .split(" "));
  private static final List<String> DAYS =
      List.of("Monday Tuesday Wednesday Thursday Friday Saturday Sunday".split(" "));

  /**
   * A part of a format: a number, or one of some names.
   *
   * @param field null for literal text, which is the only name
   * @param digits 0 if it has names
   */
  private record Part(@Nullable ChronoField field, int digits, List<String> names) {
    long firstValue() {
      return field == null ? 0 : field.range().getMinimum();
    }
  }

  private TimeFormat() {}

  /** Null unless the value is a Unix time in seconds, from 1970 to 9999. */
  static @Nullable OffsetDateTime timeOf(Datum value) {
    double seconds = value.number();
    return seconds >= 0 && seconds < END_SECONDS
        ? Instant.ofEpochSecond((long) seconds).atOffset(ZoneOffset.UTC)
        : null;
  }

  static Datum format(Datum[] args, Row row) {
    OffsetDateTime time = timeOf(args[0]);
    if (time == null) {
      return NULL;
    }
    StringBuilder text = new StringBuilder();
    for (Part part : partsOf(args, row)) {
      int value = part.field() == null ? 0 : time.get(part.field());
      text.append(
          part.digits() == 0
              ? part.names().get((int) (value - part.firstValue()))
              : Integer.toString(10_000 + value).substring(5 - part.digits()));
    }
    row.allocate(text.length());
    return Datum.of(text.toString());
  }

  /** As in C, text may follow the format's end. */
  static Datum parse(Datum[] args, Row row) {
    String text = args[0].text();
    // The largest unit is set first, so that a day is checked against its own month.
    Map<ChronoField, Long> values = new TreeMap<>(Comparator.reverseOrder());
    int position = 0;
    for (Part part : partsOf(args, row)) {
      String token = tokenAt(text, position, part);
      if (token.isEmpty()) {
        return NULL;
      }
      position += token.length();
      long value =
          part.digits() == 0
              ? part.firstValue() + part.names().indexOf(token)
              : Long.parseLong(token);
      if (part.field() == ChronoField.YEAR && part.digits() == 2) {
        value += value < 69 ? 2000 : 1900;
      }
      if (part.field() != null && part.field() != ChronoField.DAY_OF_WEEK) {
        values.put(part.field(), value);
      }
    }
    OffsetDateTime time = Instant.EPOCH.atOffset(ZoneOffset.UTC);
    for (Map.Entry<ChronoField, Long> each : values.entrySet()) {
      if (!time.range(each.getKey()).isValidValue(each.getValue())) {
        return NULL;
      }
      time = time.with(each.getKey(), each.getValue());
    }
    return Datum.of((double) time.toEpochSecond());
  }

  private static String tokenAt(String text, int start, Part part) {
    for (String name : part.names()) {
      if (text.startsWith(name, start)) {
        return name;
      }
    }
    int end = start;
    int limit = Math.min(text.length(), start + part.digits());
    while (end < limit && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    return text.substring(start, end);
  }

  private static List<Part> partsOf(Datum[] args, Row row) {
    String format = args.length > 1 ? args[1].text() : "%FT%TZ";
    if (format.length() > MAX_FORMAT_BYTES) {
      throw new CommandException("Time format is longer than " + MAX_FORMAT_BYTES + " bytes");
    }
    List<Part> parts = partsOf(format);
    row.steps((long) PART_STEPS * parts.size());
    return parts;
  }

  private static List<Part> partsOf(String format) {
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < format.length(); i++) {
      boolean isSpecifier = format.charAt(i) == '%' && i + 1 < format.length();
      parts.addAll(
          isSpecifier
              ? specified(format.charAt(++i))
              : named(null, List.of(format.substring(i, i + 1))));
    }
    return parts;
  }

  private static List<Part> specified(char letter) {
    return switch (letter) {
      case 'Y' -> number(ChronoField.YEAR, 4);
      case 'y' -> number(ChronoField.YEAR, 2);
      case 'm' -> number(ChronoField.MONTH_OF_YEAR, 2);
      case 'd' -> number(ChronoField.DAY_OF_MONTH, 2);
      case 'j' -> number(ChronoField.DAY_OF_YEAR, 3);
      case 'u' -> number(ChronoField.DAY_OF_WEEK, 1);
      case 'H' -> number(ChronoField.HOUR_OF_DAY, 2);
      case 'I' -> number(ChronoField.CLOCK_HOUR_OF_AMPM, 2);
      case 'M' -> number(ChronoField.MINUTE_OF_HOUR, 2);
      case 'S' -> number(ChronoField.SECOND_OF_MINUTE, 2);
      case 'p' -> named(ChronoField.AMPM_OF_DAY, List.of("AM", "PM"));
      case 'B' -> named(ChronoField.MONTH_OF_YEAR, MONTHS);
      case 'b' -> named(ChronoField.MONTH_OF_YEAR, abbreviated(MONTHS));
      case 'A' -> named(ChronoField.DAY_OF_WEEK, DAYS);
      case 'a' -> named(ChronoField.DAY_OF_WEEK, abbreviated(DAYS));
      case 'F' -> partsOf("%Y-%m-%d");
      case 'D' -> partsOf("%m/%d/%y");
      case 'T' -> partsOf("%H:%M:%S");
      case 'R' -> partsOf("%H:%M");
      case '%' -> partsOf("%");
      default ->
          throw new CommandException(
              "Time format " + ByteStrings.shown("%" + letter) + " is not supported");
    };
  }

  private static List<Part> number(ChronoField field, int digits) {
    return List.of(new Part(field, digits, List.of()));
  }

  private static List<Part> named(@Nullable ChronoField field, List<String> names) {
    return List.of(new Part(field, 0, names));
  }

  private static List<String> abbreviated(List<String> names) {
    return names.stream().map(name -> name.substring(0, 3)).toList();
  }
}
