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
 * Any number of connections that followed each other, in bounded memory. It has one span of ids for
 * each run of a node, without the connections that were spared. Confined to one thread.
 */
final class ConnectionSet {
  /** So few connections are clearer in a list than as a range. */
  private static final int FEW = 4;

  private final Map<Long, ConnectionRange> spansByRun = new TreeMap<>();

  /** The members. With more than an undo can name, it lacks some. */
  private final NavigableSet<Long> listed = new TreeSet<>();

  private final NavigableSet<Long> spared = new TreeSet<>();

  /** The connections from this one on could not all be spared. */
  private long firstUnspared = Long.MAX_VALUE;

  void add(long connection) {
    add(ConnectionRange.of(connection));
    list(connection);
    spared.remove(connection);
  }

  void addAll(ConnectionSet other) {
    other.spansByRun.values().forEach(this::add);
    other.listed.forEach(this::list);
    spared.removeAll(other.listed);
    other.spared.forEach(this::spare);
    firstUnspared = Math.min(firstUnspared, other.firstUnspared);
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

  /** Keeps a connection that is no member out of the ranges, also if they grow. */
  void spare(long connection) {
    ConnectionRange span = spansByRun.get(SenderText.runOf(connection));
    if (span != null && connection > span.first() && !listed.contains(connection)) {
      spared.add(connection);
      if (spared.size() > 2 * WriteSelector.MAX_VALUES) {
        firstUnspared = Math.min(firstUnspared, spared.last());
        spared.remove(spared.last());
      }
    }
  }

  /** If the members are many, this is also true for connections between them that did nothing. */
  boolean includes(long connection) {
    ConnectionRange span = spansByRun.get(SenderText.runOf(connection));
    return isListed()
        ? listed.contains(connection)
        : span != null
            && span.first() <= connection
            && connection <= span.last()
            && !spared.contains(connection);
  }

  /** Whether an undo can name each member. */
  boolean isListed() {
    return listed.size() <= WriteSelector.MAX_VALUES;
  }

  /** The members, each as a range of its own. They must be {@linkplain #isListed listed}. */
  List<ConnectionRange> singles() {
    return listed.stream().map(ConnectionRange::of).toList();
  }

  /** Whether both have a member in common, or their members took turns. */
  boolean overlaps(ConnectionSet other) {
    for (ConnectionRange own : spansByRun.values()) {
      ConnectionRange span = other.spansByRun.get(SenderText.runOf(own.first()));
      if (span != null && own.first() <= span.last() && span.first() <= own.last()) {
        return true;
      }
    }
    return false;
  }

  /** As many as an undo takes, in ascending order. */
  List<ConnectionRange> ranges() {
    List<ConnectionRange> ranges = split();
    if (isListed() && (listed.size() <= FEW || !isExact(ranges))) {
      return singles();
    }
    return ranges.size() <= WriteSelector.MAX_VALUES
        ? ranges
        : spansByRun.values().stream().limit(WriteSelector.MAX_VALUES).toList();
  }

  /** Whether the ranges include connections that should have been spared. */
  boolean isTooWide() {
    return !isListed() && !isExact(split());
  }

  private boolean isExact(List<ConnectionRange> ranges) {
    return ranges.size() <= WriteSelector.MAX_VALUES
        && spansByRun.values().stream().allMatch(each -> each.last() < firstUnspared);
  }

  private List<ConnectionRange> split() {
    List<ConnectionRange> ranges = new ArrayList<>();
    for (ConnectionRange span : spansByRun.values()) {
      long first = span.first();
      for (long gap : spared.subSet(span.first(), true, span.last(), true)) {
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
