package heartwood.engine.search.aggregate;

import static heartwood.engine.search.aggregate.Datum.Null.NULL;

import heartwood.engine.command.CommandException;
import heartwood.engine.search.schema.ByteStrings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The functions on strings. They work on bytes, and count memory before they use it. Stateless. */
final class TextFunctions {
  private TextFunctions() {}

  /** Gives the other case to the 26 ASCII letters from {@code first} on. */
  static Datum changeCase(String text, char first, Row row) {
    row.allocate(2L * text.length());
    byte[] bytes = ByteStrings.bytes(text);
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] >= first && bytes[i] < first + 26) {
        bytes[i] ^= 'a' - 'A';
      }
    }
    return Datum.of(ByteStrings.of(bytes));
  }

  static Datum startsWith(Datum[] args, Row row) {
    return args[1].isNull() ? NULL : Datum.of(args[0].text().startsWith(args[1].text()));
  }

  /** The number of occurrences, which may overlap. */
  static Datum contains(Datum[] args, Row row) {
    String text = args[0].text();
    String part = args[1].text();
    row.steps((long) text.length() * part.length());
    int count = 0;
    for (int i = 0; i <= text.length() - part.length(); i++) {
      count += text.startsWith(part, i) ? 1 : 0;
    }
    return args[1].isNull() ? NULL : Datum.of(count);
  }

  /** A negative offset counts from the end. A negative count leaves out so many last bytes. */
  static Datum substring(Datum[] args, Row row) {
    if (Double.isNaN(args[1].number()) || Double.isNaN(args[2].number())) {
      return NULL;
    }
    String text = args[0].text();
    int offset = (int) args[1].number();
    int count = (int) args[2].number();
    int start = offset < 0 ? Math.max(0, text.length() + offset) : Math.min(offset, text.length());
    int rest = text.length() - start;
    int length = count < 0 ? Math.max(0, rest + count) : Math.min(count, rest);
    row.allocate(length);
    return Datum.of(text.substring(start, start + length));
  }

  static Datum split(Datum[] args, Row row) {
    String text = args[0].text();
    String separators = args.length > 1 ? args[1].text() : ",";
    String stripped = args.length > 2 ? args[2].text() : " ";
    row.steps(text.length() * ((long) separators.length() + stripped.length()));
    List<Datum> parts = new ArrayList<>();
    int start = 0;
    int end = 0;
    for (int i = 0; i <= text.length(); i++) {
      if (i == text.length() || separators.indexOf(text.charAt(i)) >= 0) {
        if (start < end) {
          row.allocate((long) Datum.OVERHEAD_BYTES + end - start);
          parts.add(Datum.of(text.substring(start, end)));
        }
        start = end;
      } else if (stripped.indexOf(text.charAt(i)) < 0) {
        start = start < end ? start : i;
        end = i + 1;
      }
    }
    return new Datum.Items(parts);
  }

  static Datum format(Datum[] args, Row row) {
    row.allocate(Arrays.stream(args).mapToLong(Datum::bytes).sum());
    String format = args[0].text();
    StringBuilder result = new StringBuilder();
    int used = 1;
    for (int i = 0; i < format.length(); i++) {
      if (format.charAt(i) != '%' || format.startsWith("%", ++i)) {
        result.append(format.charAt(i));
      } else if (!format.startsWith("s", i)) {
        throw new CommandException("Unknown format specifier passed");
      } else if (used == args.length) {
        throw new CommandException("Not enough arguments for format");
      } else {
        result.append(args[used++].text());
      }
    }
    return Datum.of(result.toString());
  }
}
