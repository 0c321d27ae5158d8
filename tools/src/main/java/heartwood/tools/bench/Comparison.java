package heartwood.tools.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Measures servers in turn, so that other activity on the machine affects them equally. Confined to
 * one thread.
 */
final class Comparison {
  private final List<Target> targets;
  private final BenchSettings settings;
  private final Consumer<String> progress;

  /**
   * @param progress is notified of each measurement
   */
  Comparison(List<Target> targets, BenchSettings settings, Consumer<String> progress) {
    this.targets = targets;
    this.settings = settings;
    this.progress = progress;
  }

  /**
   * All rounds of one load in one shape.
   *
   * @param rounds for each server, its measurements
   */
  record Row(Load load, Concurrency shape, BenchSettings settings, List<List<Measurement>> rounds) {
    /** The median of a server's replies per second. */
    double perSecond(int server) {
      return new Rounds(rounds.get(server)).median(Measurement::perSecond);
    }
  }

  List<Row> run(List<Load> loads, List<Concurrency> shapes) {

    List<Row> rows = new ArrayList<>();
    for (Load load : loads) {
      if (load.fill() != null) {
        progress.accept("writing " + settings.keys() + " keys for " + load.name() + "…");
        targets.forEach(target -> LoadRun.fill(target, load, settings));
      }
      List<KeyChoice> keys = targets.stream().map(target -> settings.keyChoice(load)).toList();
      for (Concurrency shape : shapes) {
        rows.add(row(load, shape, keys));
      }
    }
    return rows;
  }

  private Row row(Load load, Concurrency shape, List<KeyChoice> keys) {
    List<List<Measurement>> rounds = new ArrayList<>();
    targets.forEach(target -> rounds.add(new ArrayList<>()));
    for (int round = 0; round < settings.rounds(); round++) {
      for (int i = 0; i < targets.size(); i++) {
        int turn = (i + round) % targets.size(); // Rotate which server goes first.
        Target target = targets.get(turn);
        Measurement measured =
            new LoadRun(target, load, shape, settings, keys.get(turn)).run(round);
        rounds.get(turn).add(measured);
        progress.accept(
            String.format(
                Locale.ROOT,
                "%s, %s clients, round %d of %d: %s %,.0f/s, p99 %.2f ms%s",
                load.name(),
                shape,
                round + 1,
                settings.rounds(),
                target.name(),
                measured.perSecond(),
                measured.millisAt(99),
                measured.problem().isEmpty() ? "" : ", " + measured.problem()));
      }
    }
    return new Row(load, shape, settings, rounds);
  }
}
