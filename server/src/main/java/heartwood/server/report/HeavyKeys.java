package heartwood.server.report;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the keys with the largest sums of weights, in bounded memory. Not thread-safe.
 *
 * <p>The algorithm is Misra and Gries' frequent items, in batches: a full table takes the median
 * credit from every key, and drops the keys that have none left. So a key with more than 1/1024 of
 * all weight is in the table. A sum lacks what a key had before it was last dropped.
 */
public final class HeavyKeys {
  private static final int MAX_KEYS = 2048;

  /** A key, and the sum of its weights. */
  public record Sum(ByteBuffer key, long weight) {}

  private static final class Tally {
    long credit;
    long sum;
  }

  private final Map<ByteBuffer, Tally> tallies = new HashMap<>();

  void add(ByteBuffer key, long weight) {
    Tally tally = tallies.computeIfAbsent(key, first -> new Tally());
    tally.credit += weight;
    tally.sum += weight;
    if (tallies.size() == MAX_KEYS) {
      long[] credits = tallies.values().stream().mapToLong(each -> each.credit).sorted().toArray();
      tallies.values().forEach(each -> each.credit -= credits[MAX_KEYS / 2]);
      tallies.values().removeIf(each -> each.credit <= 0);
    }
  }

  /** The heaviest keys, the heaviest first. */
  List<Sum> top(int count) {
    return tallies.entrySet().stream()
        .map(each -> new Sum(each.getKey().duplicate(), each.getValue().sum))
        .sorted(Comparator.comparingLong(Sum::weight).reversed().thenComparing(Sum::key))
        .limit(count)
        .toList();
  }
}
