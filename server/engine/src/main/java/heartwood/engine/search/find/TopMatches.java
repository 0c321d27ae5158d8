package heartwood.engine.search.find;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keeps the first matches of an order in a heap. Confined to one command. */
final class TopMatches {
  private static final int BYTES_A_MATCH = 128;
  private static final int STEPS_A_COMPARISON = 20;

  private final long capacity;
  private final SearchMeter meter;
  private final Comparator<Ranked> order;
  private final PriorityQueue<Ranked> lastFirst;

  TopMatches(long capacity, boolean isDescending, SearchMeter meter) {
    this.capacity = capacity;
    this.meter = meter;
    order = (left, right) -> left.compareTo(right, isDescending);
    lastFirst = new PriorityQueue<>(order.reversed());
  }

  void offer(Ranked next) {
    meter.steps(STEPS_A_COMPARISON);
    if (lastFirst.size() == capacity) {
      if (capacity == 0 || order.compare(next, lastFirst.element()) > 0) {
        return;
      }
      meter.collect(-shrink(lastFirst.remove()));
    }
    // The comparisons are estimated, because their real number depends on the JDK.
    int depth = Integer.SIZE - Integer.numberOfLeadingZeros(lastFirst.size());
    meter.steps(2L * depth * STEPS_A_COMPARISON);
    meter.collect(shrink(next));
    lastFirst.add(next);
  }

  private static long shrink(Ranked kept) {
    String text = kept.text();
    return (long) BYTES_A_MATCH + kept.match().shrink() + (text == null ? 0 : text.length());
  }

  /** In an ascending order of numbers, the greatest one that can still be kept. */
  double limit() {
    if (lastFirst.size() < capacity) {
      return Double.POSITIVE_INFINITY;
    }
    return capacity == 0 ? Double.NEGATIVE_INFINITY : lastFirst.element().number();
  }

  List<Ranked> sorted() {
    return lastFirst.stream().sorted(order).toList();
  }
}
