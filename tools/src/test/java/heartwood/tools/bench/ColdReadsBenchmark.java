package heartwood.tools.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;

/**
 * Measures how much GETs that wait for the disk delay SETs, on one node of each build. Each round
 * restarts the node with its files out of the page cache. The SETs and the warm GETs use a few
 * keys, and the cold GETs use all. Both come at fixed rates.
 *
 * <pre>
 *   ColdReadsBenchmark DIR KEYS ROUNDS SECONDS HEARTWOOD…
 * </pre>
 */
final class ColdReadsBenchmark {
  private static final Load SET = Loads.named(List.of("set")).get(0);
  private static final Load GET = Loads.named(List.of("get")).get(0);
  private static final KeyChoice FEW = KeyChoice.uniform(100);
  private static final Concurrency WRITERS = new Concurrency(4, 1);
  private static final List<Concurrency> READERS =
      List.of(new Concurrency(16, 1), new Concurrency(4, 16));
  private static final int SETS_PER_SECOND = 500;
  private static final int GETS_PER_SECOND = 3000;

  private record Phase(Measurement sets, Measurement gets) {}

  private record Round(Phase warm, Phase cold) {}

  private final long keys;
  private final Duration duration;
  private final Map<String, List<Round>> results = new LinkedHashMap<>();
  private long seed;

  private ColdReadsBenchmark(long keys, Duration duration) {
    this.keys = keys;
    this.duration = duration;
  }

  public static void main(String[] args) throws IOException {
    ColdReadsBenchmark benchmark =
        new ColdReadsBenchmark(
            Long.parseLong(args[1]), Duration.ofSeconds(Long.parseLong(args[3])));
    try (StartedServers started = new StartedServers(Path.of(args[0]))) {
      List<StartedServer> servers = new ArrayList<>();
      for (String launcher : List.of(args).subList(4, args.length)) {
        StartedServer server =
            (StartedServer)
                started.start(
                    in -> new HeartwoodServer(launcher, in, 1, Path.of(launcher), Map.of()));
        new Preloader(server, System.err::println).prepare(GET, benchmark.settings(0));
        servers.add(server);
      }
      for (int round = 0; round < Integer.parseInt(args[2]); round++) {
        servers.forEach(benchmark::measure);
      }
    }
    benchmark.results.forEach(ColdReadsBenchmark::print);
  }

  private void measure(StartedServer server) {
    server.restartCold();
    for (int i = 0; i < 3; i++) {
      run(server, new Concurrency(50, 1), FEW, 0); // For the JIT.
    }
    // For the branch pages, and the JIT of the cold path.
    run(server, READERS.get(0), KeyChoice.uniform(keys), GETS_PER_SECOND);
    for (Concurrency readers : READERS) {
      Phase warm = run(server, readers, FEW, GETS_PER_SECOND);
      Phase cold = run(server, readers, KeyChoice.uniform(keys), GETS_PER_SECOND);
      results
          .computeIfAbsent(server.name() + ", GETs by " + readers, name -> new ArrayList<>())
          .add(new Round(warm, cold));
    }
  }

  private Phase run(Target server, Concurrency readers, KeyChoice read, int getsPerSecond) {
    long runSeed = ++seed;
    Duration warmUp = Duration.ofSeconds(1);
    LoadRun sets =
        new LoadRun(server, SET, WRITERS, settings(getsPerSecond == 0 ? 0 : SETS_PER_SECOND), FEW);
    CompletableFuture<Measurement> written =
        CompletableFuture.supplyAsync(() -> sets.run(runSeed, warmUp, duration));
    Measurement gets =
        new LoadRun(server, GET, readers, settings(getsPerSecond), read)
            .run(runSeed, warmUp, duration);
    Phase phase = new Phase(written.join(), gets);
    if (!(phase.sets().problem() + gets.problem()).isEmpty()) {
      throw new IllegalStateException(phase.sets().problem() + " " + gets.problem());
    }
    return phase;
  }

  private BenchSettings settings(int perSecond) {
    return new BenchSettings(
        keys, false, 100, Duration.ZERO, Duration.ZERO, duration, 1, perSecond, Set.of());
  }

  private static void print(String name, List<Round> rounds) {
    System.out.printf(
        Locale.ROOT,
        "%s: p99 of SET %.2f ms beside warm GETs, %.2f ms beside cold ones, ratio %.2f;"
            + " cold GETs: %.0f a second, p99 %.2f ms, %.2f major faults each%n",
        name,
        median(rounds, each -> each.warm().sets().millisAt(99)),
        median(rounds, each -> each.cold().sets().millisAt(99)),
        median(rounds, each -> each.cold().sets().millisAt(99) / each.warm().sets().millisAt(99)),
        median(rounds, each -> each.cold().gets().perSecond()),
        median(rounds, each -> each.cold().gets().millisAt(99)),
        median(rounds, each -> each.cold().gets().usage().majorFaults()));
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }
}
