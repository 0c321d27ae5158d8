package heartwood.tools.bench;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** Summarizes all rounds of one server. Immutable. */
record Rounds(List<Measurement> all) {
  double median(ToDoubleFunction<Measurement> figure) {
    double[] sorted = all.stream().mapToDouble(figure).sorted().toArray();
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  /**
   * A figure of usage per request, over the requests of all rounds. A median would leave out the
   * one round that has a checkpoint or a compaction.
   */
  double usage(ToDoubleFunction<Usage> figure) {
    double total =
        all.stream()
            .filter(each -> each.perSecond() > 0)
            .mapToDouble(each -> figure.applyAsDouble(each.usage()) * each.perSecond())
            .sum();
    return total / all.stream().mapToDouble(Measurement::perSecond).sum();
  }

  /** The CPU time of each thread per request, over the requests of all rounds. */
  ThreadTimes threads() {
    return all.stream()
        .map(each -> each.usage().threads().times(each.perSecond()))
        .reduce(ThreadTimes.NONE, ThreadTimes::plus)
        .times(1 / all.stream().mapToDouble(Measurement::perSecond).sum());
  }

  double highest(ToDoubleFunction<Measurement> figure) {
    return all.stream().mapToDouble(figure).max().orElse(0);
  }

  /** How far the fastest round is from the slowest, in percent of the median. */
  double spreadPercent() {
    double highest = highest(Measurement::perSecond);
    double lowest = all.stream().mapToDouble(Measurement::perSecond).min().orElse(0);
    double median = median(Measurement::perSecond);
    return median == 0 ? 0 : 100 * (highest - lowest) / median;
  }

  long errors() {
    return all.stream().mapToLong(Measurement::errors).sum();
  }
}
