package heartwood.tools.bench;

import heartwood.tools.console.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Measures servers in turn, so that other activity on the machine affects them equally. Confined to
 * one thread.
 */
final class Comparison {
  private static final int IDLE_PROBE_MILLIS = 200;

  /** Servers are idle if together they use less than this share of one core. */
  private static final double IDLE_SHARE = 0.2;

  private final List<Target> targets;
  private final Duration jitWarmUp;
  private final Duration settle;
  private final List<Preloader> preloaders;
  private final Consumer<String> progress;

  /** Each round has a new seed. Otherwise it would repeat earlier writes, and change nothing. */
  private final SplittableRandom seeds = new SplittableRandom();

  /**
   * @param jitWarmUp how long each Heartwood runs a load before the first round
   * @param settle the longest wait for idle servers before a round
   * @param progress is notified of each measurement
   */
  Comparison(List<Target> targets, Duration jitWarmUp, Duration settle, Consumer<String> progress) {
    this.targets = targets;
    this.jitWarmUp = jitWarmUp;
    this.settle = settle;
    this.preloaders = targets.stream().map(target -> new Preloader(target, progress)).toList();
    this.progress = progress;
  }

  /**
   * All rounds of one load in one shape.
   *
   * @param rounds for each server, its measurements
   * @param footprints one for each server
   */
  record Row(
      Load load,
      Concurrency shape,
      BenchSettings settings,
      List<List<Measurement>> rounds,
      List<Footprint> footprints) {
    /** The median of a server's replies per second. */
    double perSecond(int server) {
      return new Rounds(rounds.get(server)).median(Measurement::perSecond);
    }

    /** For each round, the first server's replies per second divided by those of another. */
    DoubleSummaryStatistics ratios(int other) {
      return IntStream.range(0, rounds.get(0).size())
          .mapToDouble(i -> rounds.get(0).get(i).perSecond() / rounds.get(other).get(i).perSecond())
          .summaryStatistics();
    }
  }

  List<Row> run(List<Load> loads, List<Concurrency> shapes, BenchSettings settings) {
    List<Row> rows = new ArrayList<>();
    for (Load load : loads) {
      List<Load> prepared = preloaders.stream().map(each -> each.prepare(load, settings)).toList();
      List<KeyChoice> keys = targets.stream().map(target -> settings.keyChoice(load)).toList();
      for (Concurrency shape : shapes) {
        List<Trial> trials =
            IntStream.range(0, targets.size())
                .mapToObj(
                    i -> new Trial(targets.get(i), prepared.get(i), shape, settings, keys.get(i)))
                .toList();
        rows.add(row(load, shape, settings, trials));
      }
    }
    return rows;
  }

  private Row row(Load load, Concurrency shape, BenchSettings settings, List<Trial> trials) {
    for (int i = 0; i < targets.size(); i++) {
      if (!jitWarmUp.isZero() && !(targets.get(i) instanceof ComparedServer)) {
        progress.accept(
            "%s, %s clients: warming up %s…".formatted(load.name(), shape, targets.get(i).name()));
        trials.get(i).warmUp(seeds.nextLong(), jitWarmUp);
      }
    }
    trials.forEach(Trial::begin);
    for (int round = 0; round < settings.rounds(); round++) {
      long seed = seeds.nextLong();
      for (int i = 0; i < targets.size(); i++) {
        int turn = (i + round) % targets.size(); // Rotate which server goes first.
        awaitIdleServers();
        Measurement measured = trials.get(turn).measure(seed);
        progress.accept(
            String.format(
                Locale.ROOT,
                "%s, %s clients, round %d of %d: %s",
                load.name(),
                shape,
                round + 1,
                settings.rounds(),
                summary(targets.get(turn), measured)));
      }
    }
    trials.forEach(Trial::chargeLastRound); // All at the same moment, before any restart.
    for (int i = 0; i < targets.size(); i++) {
      String shares = new Rounds(trials.get(i).rounds()).threads().shares();
      if (!shares.isEmpty()) {
        progress.accept(
            "%s, %s clients, threads of %s: %s"
                .formatted(load.name(), shape, targets.get(i).name(), shares));
      }
    }
    List<Footprint> footprints = trials.stream().map(Trial::end).toList();
    return new Row(load, shape, settings, trials.stream().map(Trial::rounds).toList(), footprints);
  }

  /**
   * Waits a limited time for the servers to become idle, so that one server's checkpoint or
   * compaction does not slow down the next server's round.
   */
  private void awaitIdleServers() {
    List<ProcessHandle> all = targets.stream().flatMap(each -> each.processes().stream()).toList();
    long deadline = System.nanoTime() + settle.toNanos();
    boolean isBusy = true;
    while (isBusy && System.nanoTime() - deadline < 0) {
      double micros = Usage.of(all).processorMicros();
      Waiting.pause(IDLE_PROBE_MILLIS);
      isBusy = Usage.of(all).processorMicros() - micros > IDLE_SHARE * IDLE_PROBE_MILLIS * 1000;
    }
  }

  private static String summary(Target target, Measurement measured) {
    double fileBytes = target.fileBytes();
    return String.format(
        Locale.ROOT,
        "%s %,.0f/s, p99 %.2f ms%s%s",
        target.name(),
        measured.perSecond(),
        measured.millisAt(99),
        Double.isNaN(fileBytes)
            ? ""
            : String.format(Locale.ROOT, ", files %,.0f MB", fileBytes / 1e6),
        measured.problem().isEmpty() ? "" : ", " + measured.problem());
  }
}
