package heartwood.engine.search.aggregate;

import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Decimals;
import heartwood.lua.runtime.NumberText;
import heartwood.resp.ReplySink;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The value of a property or an expression. Immutable. */
public sealed interface Datum {

  /** A datum's objects, and its place in a map. */
  int OVERHEAD_BYTES = 112;

  static Datum of(double number) {
    return new Numeric(number, null);
  }

  static Datum of(boolean truth) {
    return of(truth ? 1 : 0);
  }

  static Datum of(String text) {
    return new Text(text, text);
  }

  /** NaN unless it is a number, or a string that spells one. */
  default double number() {
    return Double.NaN;
  }

  /** Empty for null and for a list. */
  default String text() {
    return "";
  }

  /** The elements of a list. Any other value stands for itself, and null for nothing. */
  default List<Datum> items() {
    return List.of(this);
  }

  default boolean isNull() {
    return this instanceof Null;
  }

  /** The same value, whose numbers become text in this format. */
  default Datum in(NumberText format) {
    return this;
  }

  boolean isTrue();

  /** About the memory that it holds. It also bounds the work of reading it. */
  long bytes();

  /** Equal only for equal values, and never the prefix of another. Keys the groups and sets. */
  String identity();

  void reply(ReplySink reply);

  /** The order of sorting: numbers, then strings. Null stays last. A list has its first value. */
  static int compare(Datum a, Datum b, boolean isDescending) {
    Datum x = a instanceof Items list ? list.first() : a;
    Datum y = b instanceof Items list ? list.first() : b;
    if (x.isNull() || y.isNull()) {
      return Boolean.compare(x.isNull(), y.isNull());
    }
    int order = Boolean.compare(x instanceof Text, y instanceof Text);
    if (order == 0) {
      order =
          x instanceof Text ? x.text().compareTo(y.text()) : Double.compare(x.number(), y.number());
    }
    return isDescending ? -order : order;
  }

  enum Null implements Datum {
    NULL;

    @Override
    public List<Datum> items() {
      return List.of();
    }

    @Override
    public boolean isTrue() {
      return false;
    }

    @Override
    public long bytes() {
      return OVERHEAD_BYTES;
    }

    @Override
    public String identity() {
      return "_";
    }

    @Override
    public void reply(ReplySink reply) {
      reply.nullBulk();
    }
  }

  /**
   * @param shown how the document spells it; null if it is computed
   */
  record Numeric(double number, @Nullable String shown, NumberText format) implements Datum {
    private static final int DIGITS = 12;

    public Numeric {
      number += 0.0; // -0 becomes 0.
    }

    Numeric(double number, @Nullable String shown) {
      this(number, shown, NumberText.EXACT);
    }

    @Override
    public Datum in(NumberText other) {
      return other == format ? this : new Numeric(number, shown, other);
    }

    @Override
    public String text() {
      if (Double.isNaN(number)) {
        return "nan";
      }
      return Math.abs(number) < 0x1p63 && number == (long) number
          ? Long.toString((long) number)
          : format.general(number, DIGITS, false);
    }

    @Override
    public boolean isTrue() {
      return Math.abs(number) > 0;
    }

    @Override
    public long bytes() {
      return OVERHEAD_BYTES + (shown == null ? 0L : shown.length());
    }

    @Override
    public String identity() {
      return Double.doubleToLongBits(number) + ",";
    }

    @Override
    public void reply(ReplySink reply) {
      reply.bulk(ByteStrings.bytes(shown == null ? text() : shown));
    }
  }

  /**
   * @param shown differs from the text in dialect 3, which shows all matches of a JSON path
   */
  record Text(String text, String shown) implements Datum {
    @Override
    public double number() {
      return Decimals.parse(text);
    }

    @Override
    public boolean isTrue() {
      return !text.isEmpty();
    }

    @Override
    public long bytes() {
      return (long) OVERHEAD_BYTES + text.length() + shown.length();
    }

    @Override
    public String identity() {
      return text.length() + ":" + text;
    }

    @Override
    public void reply(ReplySink reply) {
      reply.bulk(ByteStrings.bytes(shown));
    }
  }

  /** Invariant: its items are numbers and strings. */
  record Items(List<Datum> items, long bytes) implements Datum {
    Items(Collection<Datum> items) {
      this(List.copyOf(items), OVERHEAD_BYTES + items.stream().mapToLong(Datum::bytes).sum());
    }

    @Override
    public Datum in(NumberText format) {
      return new Items(items.stream().map(item -> item.in(format)).toList(), bytes);
    }

    Datum first() {
      return items.isEmpty() ? Null.NULL : items.get(0);
    }

    @Override
    public boolean isTrue() {
      return !items.isEmpty();
    }

    @Override
    public String identity() {
      return items.stream().map(Datum::identity).collect(Collectors.joining("", "[", "]"));
    }

    @Override
    public void reply(ReplySink reply) {
      reply.array(items.size());
      items.forEach(item -> item.reply(reply));
    }
  }
}
