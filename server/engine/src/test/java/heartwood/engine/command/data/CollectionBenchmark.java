package heartwood.engine.command.data;

import heartwood.engine.command.data.CollectionLoad.Case;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * How the cost of every collection command grows with the size, beside a real redis-server. It
 * prints a Markdown table, and lists the commands that fail in DIR/failures.txt, which {@code
 * tests/check collections} judges.
 *
 * <pre>
 *   CollectionBenchmark DIR SMALL LARGE REGEX GROUP ...
 * </pre>
 *
 * <p>The sizes are multiples of 200. Each command is timed on the fresh collection, and again after
 * a twentieth as many elements have come and gone. Both sizes and both servers are interleaved, and
 * a figure is the median of the rounds. See {@link CollectionSample} for what is timed.
 *
 * <p>ROWS: the rows that a command reads and writes rose by more than 1.5 times the documented
 * growth times log n. That count is the same on every machine. TIME: its CPU time rose by more than
 * four times as much. The larger collection does not fit into the CPU's caches, which can cost a
 * factor of three; the next worse complexity would cost a factor of ten. CHURN: the time after
 * churn is more than three times the fresh one. A measurement that fails is repeated twice, because
 * the speed of a machine varies.
 */
final class CollectionBenchmark {
  private static final double CACHE_FACTOR = 4;
  private static final double ROW_FACTOR = 1.5;
  private static final double MAX_CHURN_FACTOR = 3;

  /** For a command whose cost should hardly grow. Any other is run once in each round. */
  private static final int COMMANDS_A_ROUND = 40;

  /** Median microseconds of a command at the two sizes, and the ratio of its rows. */
  private record Times(
      double small, double large, double redisSmall, double redisLarge, double rowGrowth) {
    double growth() {
      return large / small;
    }
  }

  private final CollectionSample small;
  private final CollectionSample large;

  private CollectionBenchmark(CollectionSample small, CollectionSample large) {
    this.small = small;
    this.large = large;
  }

  public static void main(String[] args) throws IOException {
    Path dir = Path.of(args[0]);
    int smallSize = Integer.parseInt(args[1]);
    int largeSize = Integer.parseInt(args[2]);
    List<String> groups = Arrays.stream(args).skip(4).toList();
    System.out.printf(
        "Microseconds at %d / %d elements.%n%n"
            + "| command | documented | fresh | after churn | Redis, fresh | Redis, after churn"
            + " | growth of rows | of time | documented times log n | verdict |%n"
            + "|---|---|---|---|---|---|---|---|---|---|%n",
        smallSize, largeSize);
    List<String> failures = new ArrayList<>();
    for (CollectionLoad load : CollectionLoad.values()) {
      List<Case> cases = load.cases(args[3]);
      if (groups.contains(load.group) && !cases.isEmpty()) {
        warmUp(dir, load, cases);
        try (CollectionSample small = new CollectionSample(dir, load, smallSize);
            CollectionSample large = new CollectionSample(dir, load, largeSize)) {
          for (String failure : new CollectionBenchmark(small, large).run(cases)) {
            failures.add(load.group + " " + failure);
          }
        }
      }
    }
    Files.write(dir.resolve("failures.txt"), failures);
    System.exit(0);
  }

  /** Lets the JIT compile the commands, on a collection of their own. */
  private static void warmUp(Path dir, CollectionLoad load, List<Case> cases) throws IOException {
    try (CollectionSample sample = new CollectionSample(dir, load, 30_000)) {
      sample.fill();
      for (int round = 0; round < 10; round++) {
        for (Case each : cases) {
          sample.time(each, each.growth().isCheap() ? 200 : 1);
        }
      }
    }
  }

  /** Returns each failed command with its verdict. */
  private List<String> run(List<Case> cases) {
    small.fill();
    large.fill();
    List<Times> fresh =
        cases.stream()
            .map(each -> measure(each, times -> verdict(each, times, times).equals("ok")))
            .toList();
    small.churn();
    large.churn();
    List<String> failures = new ArrayList<>();
    for (int i = 0; i < cases.size(); i++) {
      Case of = cases.get(i);
      Times before = fresh.get(i);
      Times churned = measure(of, times -> verdict(of, before, times).equals("ok"));
      if (!report(of, before, churned)) {
        failures.add(of.command() + ": " + verdict(of, before, churned));
      }
    }
    return failures;
  }

  private Times measure(Case of, Predicate<Times> passes) {
    Times times = measure(of);
    for (int i = 0; i < 2 && !passes.test(times); i++) {
      times = measure(of);
    }
    return times;
  }

  private Times measure(Case of) {
    boolean isCheap = of.growth().isCheap();
    int warmUpRounds = isCheap ? 8 : 1;
    int rounds = isCheap ? 7 : 3;
    int count = isCheap ? Math.min(COMMANDS_A_ROUND, Math.max(1, small.size / 1000)) : 1;
    List<List<CollectionSample.Micros>> times = List.of(new ArrayList<>(), new ArrayList<>());
    for (int round = 0; round < warmUpRounds + rounds; round++) {
      times.get(0).add(small.time(of, count));
      if (isCheap || round >= warmUpRounds) {
        times.get(1).add(large.time(of, count));
      }
    }
    CollectionSample.Micros ofSmall = medianOfLast(times.get(0), rounds);
    CollectionSample.Micros ofLarge = medianOfLast(times.get(1), rounds);
    return new Times(
        ofSmall.ours(),
        ofLarge.ours(),
        ofSmall.redis(),
        ofLarge.redis(),
        (large.rows(of, count) + 1.0) / (small.rows(of, count) + 1));
  }

  private static CollectionSample.Micros medianOfLast(
      List<CollectionSample.Micros> all, int count) {
    List<CollectionSample.Micros> last = all.subList(all.size() - count, all.size());
    return new CollectionSample.Micros(
        last.stream().mapToDouble(CollectionSample.Micros::ours).sorted().toArray()[count / 2],
        last.stream().mapToDouble(CollectionSample.Micros::redis).sorted().toArray()[count / 2]);
  }

  private double expectedGrowth(Case of) {
    return of.growth().ratioTimesLog(small.size, large.size);
  }

  private String verdict(Case of, Times fresh, Times churned) {
    if (Math.max(fresh.rowGrowth, churned.rowGrowth) > ROW_FACTOR * expectedGrowth(of)) {
      return "ROWS";
    }
    if (Math.max(fresh.growth(), churned.growth()) > CACHE_FACTOR * expectedGrowth(of)) {
      return "TIME";
    }
    double churn = Math.max(churned.small / fresh.small, churned.large / fresh.large);
    return churn > MAX_CHURN_FACTOR ? "CHURN" : "ok";
  }

  /** Prints a row and returns whether the case passed. */
  private boolean report(Case of, Times fresh, Times churned) {
    String verdict = verdict(of, fresh, churned);
    System.out.printf(
        Locale.ROOT,
        "| `%s` | %s | %s | %s | %s | %s | %.1f | %.1f | %.1f | %s |%n",
        of.command(),
        of.growth().symbol,
        pair(fresh.small, fresh.large),
        pair(churned.small, churned.large),
        pair(fresh.redisSmall, fresh.redisLarge),
        pair(churned.redisSmall, churned.redisLarge),
        Math.max(fresh.rowGrowth, churned.rowGrowth),
        Math.max(fresh.growth(), churned.growth()),
        expectedGrowth(of),
        verdict);
    return verdict.equals("ok");
  }

  private static String pair(double small, double large) {
    String format = small < 100 ? "%,.1f / %,.1f" : "%,.0f / %,.0f";
    return Double.isNaN(small) ? "–" : String.format(Locale.ROOT, format, small, large);
  }
}
