package heartwood.engine.history.rewind;

import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.storage.Sender;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The connections from {@code first} to {@code last}, which belong to one node between two
 * restarts. It is written as {@code 3f09a61c2-1742..1790}, or without its end if it has one
 * connection. Immutable.
 */
public record ConnectionRange(long first, long last) {
  private static final String DOTS = "..";

  public static ConnectionRange of(long connection) {
    return new ConnectionRange(connection, connection);
  }

  /** Returns null if the text is invalid. */
  public static @Nullable ConnectionRange parse(String text) {
    int dots = text.indexOf(DOTS);
    long first = SenderText.parseConnection(dots < 0 ? text : text.substring(0, dots));
    long last =
        dots < 0
            ? first
            : SenderText.parseConnection(
                text.substring(0, text.indexOf('-') + 1) + text.substring(dots + DOTS.length()));
    return first == Sender.NO_CONNECTION || last < first ? null : new ConnectionRange(first, last);
  }

  public String text() {
    String end = SenderText.connection(last);
    return SenderText.connection(first)
        + (isSingle() ? "" : DOTS + end.substring(end.indexOf('-') + 1));
  }

  public boolean isSingle() {
    return first == last;
  }

  /** Sorts ranges, and joins those that overlap. */
  public static List<ConnectionRange> disjoint(Collection<ConnectionRange> ranges) {
    List<ConnectionRange> joined = new ArrayList<>();
    for (ConnectionRange next :
        ranges.stream().sorted(Comparator.comparingLong(ConnectionRange::first)).toList()) {
      int end = joined.size() - 1;
      if (end >= 0 && next.first <= joined.get(end).last) {
        joined.set(
            end,
            new ConnectionRange(joined.get(end).first, Math.max(joined.get(end).last, next.last)));
      } else {
        joined.add(next);
      }
    }
    return List.copyOf(joined);
  }

  /** Whether the ranges, which must be {@link #disjoint}, include all connections of this one. */
  boolean isIn(List<ConnectionRange> ranges) {
    int low = 0;
    for (int end = ranges.size(); low < end; ) {
      int middle = (low + end) >>> 1;
      if (ranges.get(middle).last < first) {
        low = middle + 1;
      } else {
        end = middle;
      }
    }
    for (long next = first; low < ranges.size() && ranges.get(low).first <= next; low++) {
      if (ranges.get(low).last >= last) {
        return true;
      }
      next = ranges.get(low).last + 1;
    }
    return false;
  }

  /** Writes the negated first number, unless the range is one connection, and then the last. */
  void encode(StateWriter out) {
    if (!isSingle()) {
      out.number(-first);
    }
    out.number(last);
  }

  static ConnectionRange decode(ByteBuffer in) {
    long number = in.getLong();
    return number > 0 ? of(number) : new ConnectionRange(-number, in.getLong());
  }
}
