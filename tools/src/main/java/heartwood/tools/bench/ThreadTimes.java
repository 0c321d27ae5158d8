package heartwood.tools.bench;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The CPU time of each thread of a server, in microseconds. Immutable. */
record ThreadTimes(Map<Name, Double> micros) {
  static final ThreadTimes NONE = new ThreadTimes(Map.of());

  /** Threads with a smaller share are not listed. */
  private static final double MIN_PERCENT = 1;

  /**
   * @param text Linux keeps the first 15 characters
   * @param number tells apart threads with the same text
   */
  record Name(String text, long number) {}

  /**
   * The time since an earlier reading. Readings number the threads by their ids. The result counts
   * from 1 for each text, so that a thread keeps its name when the server restarts.
   */
  ThreadTimes since(ThreadTimes before) {
    Map<Name, Double> byId =
        new TreeMap<>(Comparator.comparingLong(Name::number).thenComparing(Name::text));
    byId.putAll(micros);
    Map<String, Long> counts = new HashMap<>();
    Map<Name, Double> used = new HashMap<>();
    byId.forEach(
        (name, time) ->
            used.put(
                new Name(name.text, counts.merge(name.text, 1L, Long::sum)),
                time - before.micros.getOrDefault(name, 0.0)));
    return new ThreadTimes(used);
  }

  ThreadTimes plus(ThreadTimes other) {
    Map<Name, Double> sum = new HashMap<>(micros);
    other.micros.forEach((name, time) -> sum.merge(name, time, Double::sum));
    return new ThreadTimes(sum);
  }

  ThreadTimes times(double factor) {
    Map<Name, Double> scaled = new HashMap<>(micros);
    scaled.replaceAll((name, time) -> time * factor);
    return new ThreadTimes(scaled);
  }

  /** The busiest thread's share of the CPU time; NaN if no thread is known. */
  double topPercent() {
    return 100 * micros.values().stream().max(Double::compare).orElse(Double.NaN) / total();
  }

  /** Each thread's time and share, the largest first: {@code n1-apply 5.30 µs (53 %), …}. */
  String shares() {
    double total = total();
    return micros.entrySet().stream()
        .filter(each -> 100 * each.getValue() / total >= MIN_PERCENT)
        .sorted(Map.Entry.<Name, Double>comparingByValue().reversed())
        .map(
            each ->
                String.format(
                    Locale.ROOT,
                    "%s %.2f µs (%.0f %%)",
                    each.getKey().text,
                    each.getValue(),
                    100 * each.getValue() / total))
        .collect(Collectors.joining(", "));
  }

  private double total() {
    return micros.values().stream().mapToDouble(Double::doubleValue).sum();
  }
}
