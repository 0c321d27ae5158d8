package heartwood.tools.bench;

import java.util.ArrayList;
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
  private final List<Target> targets;
  private final List<Preloader> preloaders;
  private final Consumer<String> progress;

  /** Each round has a new seed. Otherwise it would repeat earlier writes, and change nothing. */
  private final SplittableRandom seeds = new SplittableRandom();

  /**
   * @param progress is notified of each measurement
   */
  Comparison(List<Target> targets, Consumer<String> progress) {
    this.targets = targets;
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
    trials.forEach(Trial::begin);
    for (int round = 0; round < settings.rounds(); round++) {
      long seed = seeds.nextLong();
      for (int i = 0; i < targets.size(); i++) {
        int turn = (i + round) % targets.size(); // Rotate which server goes first.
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
