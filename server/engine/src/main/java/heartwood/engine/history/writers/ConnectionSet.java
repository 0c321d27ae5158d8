package heartwood.engine.history.writers;

import heartwood.engine.history.rewind.ConnectionRange;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.author.SenderText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A set of connection ids in bounded memory, for the CONNECTION option of an undo. An id consists
 * of a node's run (its life from one start to the next) and a counter. So connections that followed
 * each other form one span of ids for each run. Other connections within a span can be excluded.
 * Confined to one thread.
 */
final class ConnectionSet {
  /** Up to this many connections are clearer as a list than as a range. */
  private static final int FEW = 4;

  private final Map<Long, ConnectionRange> spansByRun = new TreeMap<>();

  /** The members. It stops growing once it has one more than an undo can name. */
  private final NavigableSet<Long> listed = new TreeSet<>();

  private final NavigableSet<Long> excluded = new TreeSet<>();

  /** The lowest id whose exclusion was forgotten for lack of space. */
  private long firstLostExclusion = Long.MAX_VALUE;

  void add(long connection) {
    add(ConnectionRange.of(connection));
    list(connection);
    excluded.remove(connection);
  }

  void addAll(ConnectionSet other) {
    other.spansByRun.values().forEach(this::add);
    other.listed.forEach(this::list);
    excluded.removeAll(other.listed);
    other.excluded.forEach(this::exclude);
    firstLostExclusion = Math.min(firstLostExclusion, other.firstLostExclusion);
  }

  private void add(ConnectionRange range) {
    spansByRun.merge(
        SenderText.runOf(range.first()),
        range,
        (one, other) ->
            new ConnectionRange(
                Math.min(one.first(), other.first()), Math.max(one.last(), other.last())));
  }

  private void list(long connection) {
    if (isListed()) {
      listed.add(connection);
    }
  }

  /** Keeps a connection that is not a member out of the ranges, even if they grow later. */
  void exclude(long connection) {
    ConnectionRange span = spansByRun.get(SenderText.runOf(connection));
    if (span != null && connection > span.first() && !listed.contains(connection)) {
      excluded.add(connection);
      if (excluded.size() > 2 * WriteSelector.MAX_VALUES) {
        firstLostExclusion = Math.min(firstLostExclusion, excluded.last());
        excluded.remove(excluded.last());
      }
    }
  }

  /**
   * Whether a connection is a member. If the members are too many to list, this is true for every
   * id within a span that was not excluded.
   */
  boolean includes(long connection) {
    ConnectionRange span = spansByRun.get(SenderText.runOf(connection));
    return isListed()
        ? listed.contains(connection)
        : span != null
            && span.first() <= connection
            && connection <= span.last()
            && !excluded.contains(connection);
  }

  /** Whether the members are so few that an undo can name each one. */
  boolean isListed() {
    return listed.size() <= WriteSelector.MAX_VALUES;
  }

  /** The members, each as a range of its own. They must be {@linkplain #isListed listed}. */
  List<ConnectionRange> singles() {
    return listed.stream().map(ConnectionRange::of).toList();
  }

  /** Whether a span of this set overlaps one of the other: they share or interleave their ids. */
  boolean overlaps(ConnectionSet other) {
    for (ConnectionRange own : spansByRun.values()) {
      ConnectionRange span = other.spansByRun.get(SenderText.runOf(own.first()));
      if (span != null && own.first() <= span.last() && span.first() <= own.last()) {
        return true;
      }
    }
    return false;
  }

  /** The ranges for an undo, in ascending order, and no more than it accepts. */
  List<ConnectionRange> ranges() {
    List<ConnectionRange> ranges = split();
    if (isListed() && (listed.size() <= FEW || !isExact(ranges))) {
      return singles();
    }
    return ranges.size() <= WriteSelector.MAX_VALUES
        ? ranges
        : spansByRun.values().stream().limit(WriteSelector.MAX_VALUES).toList();
  }

  /** Whether {@link #ranges} cannot be exact, because there are too many gaps or runs. */
  boolean isTooWide() {
    return !isListed() && !isExact(split());
  }

  private boolean isExact(List<ConnectionRange> ranges) {
    return ranges.size() <= WriteSelector.MAX_VALUES
        && spansByRun.values().stream().allMatch(each -> each.last() < firstLostExclusion);
  }

  private List<ConnectionRange> split() {
    List<ConnectionRange> ranges = new ArrayList<>();
    for (ConnectionRange span : spansByRun.values()) {
      long first = span.first();
      for (long gap : excluded.subSet(span.first(), true, span.last(), true)) {
        if (gap > first) {
          ranges.add(new ConnectionRange(first, gap - 1));
        }
        first = gap + 1;
      }
      if (first <= span.last()) {
        ranges.add(new ConnectionRange(first, span.last()));
      }
    }
    return ranges;
  }
}
