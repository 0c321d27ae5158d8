package heartwood.tests.chaos;

import heartwood.tests.history.HistoryChecker;
import heartwood.tests.history.HistoryFile;
import heartwood.tests.history.HistoryVerdict;
import heartwood.tests.history.MalformedHistoryException;
import heartwood.tools.console.DurationText;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Subcommand;
import heartwood.tools.help.Page;
import heartwood.tools.proxy.FaultProxy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code heartwood chaos}: runs a cluster under faults and checks the replies that its clients
 * received.
 */
@Command(
    name = "chaos",
    description = "Runs a cluster of processes under faults and checks that it is linearizable.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Leaves history.txt, report.txt, timeline.svg and the nodes' logs in DIR.",
      "Exit codes: 0 passed, 1 a check failed, 2 usage."
    })
@Page(
    examples = "heartwood chaos --dir /tmp/chaos --for 60s",
    groups = {
      "The run: --dir --for --seed --judge",
      "The faults: --faults --limping --round-trip-ms",
      "The load: --clients --timer-rate --reads --counters --cache"
    })
public final class ChaosCommand implements Subcommand {
  private static final int MAX_NODES = 9;
  private static final int MAX_CLIENTS = 60;
  private static final int MAX_TIMER_RATE = 1000;
  private static final int MAX_IO_THREADS = 16;
  private static final int MAX_ROUND_TRIP_MILLIS = 999;

  @Option(names = "--dir", paramLabel = "DIR", description = "Directory for the run: empty or new.")
  private @Nullable Path directory;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How long to inject faults. Default: 60s.")
  private Duration duration = Duration.ofSeconds(60);

  @Option(
      names = "--faults",
      paramLabel = "KIND",
      split = ",",
      description =
          "Any of kill, pause, partition, delay, disk, members, history; or none."
              + " Default: the first four.")
  private List<String> faults = List.of("kill", "pause", "partition", "delay");

  @Option(
      names = "--limping",
      paramLabel = "CASE",
      arity = "0..1",
      fallbackValue = "-",
      split = ",",
      description =
          "Instead of --faults, run the 16 cases of a limping node, or those with CASE in their name, such as state-slow-leader.")
  private List<String> limping = List.of();

  @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes. Default: 3.")
  private int nodes = 3;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Number of clients that wait for their replies. Default: 9.")
  private int clients = 9;

  @Option(
      names = "--timer-rate",
      paramLabel = "N",
      description =
          "Each node also has three clients that send N times a second without waiting; 0: none. Default: 50.")
  private int timerRate = 50;

  @Option(
      names = "--reads",
      paramLabel = "MODE",
      description =
          "How nodes answer reads: rounds, lease, follower or primaries. Default: rounds.")
  private ReadSetup reads = ReadSetup.ROUNDS;

  @Option(
      names = "--io-threads",
      paramLabel = "N",
      description =
          "Event loops for clients on each node, whose reads then always run on readers; 0: the defaults of the server.")
  private int ioThreads;

  @Option(
      names = "--counters",
      description = "Adds clients that count with ONCE and with WATCH, and checks their counts.")
  private boolean hasCounters;

  @Option(
      names = "--cache",
      description =
          "Adds clients that overfill a cache, and checks that only its keys are evicted.")
  private boolean hasCache;

  @Option(
      names = "--round-trip-ms",
      paramLabel = "N",
      description = "The round trip between the nodes, to which faults add. Default: 0.")
  private int roundTripMillis;

  @Option(
      names = "--config",
      paramLabel = "NAME=VALUE",
      description = "A directive for all nodes, as in election-timeout-ms=1500.")
  private Map<String, String> directives = new LinkedHashMap<>();

  @Option(
      names = "--build",
      paramLabel = "NODE=PATH",
      description = "Run the node with this number by another build's heartwood command.")
  private Map<Integer, Path> builds = new LinkedHashMap<>();

  @Option(
      names = "--proxy",
      paramLabel = "PORT=TARGET",
      split = ",",
      description =
          "Only forward these loopback ports, until the input ends. Each line of it sets the round trip in ms.")
  private Map<Integer, Integer> routes = new LinkedHashMap<>();

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "Seed for the faults and the requests. Default: random.")
  private @Nullable Long seed;

  @Option(
      names = "--judge",
      paramLabel = "FILE",
      description = "Only run the linearizability checker on a recorded history.")
  private @Nullable Path history;

  @Override
  public Integer call() throws IOException {
    if (history != null) {
      return judge(history);
    }
    if (!routes.isEmpty()) {
      return forward();
    }
    if (directory == null) {
      throw Failure.usage("--dir DIR, or --judge FILE?");
    }
    requireBetween("--nodes", nodes, limping.isEmpty() ? 1 : 3, MAX_NODES);
    requireBetween("--clients", clients, 1, MAX_CLIENTS);
    requireBetween("--timer-rate", timerRate, 0, MAX_TIMER_RATE);
    requireBetween("--io-threads", ioThreads, 0, MAX_IO_THREADS);
    requireBetween("--round-trip-ms", roundTripMillis, 0, MAX_ROUND_TRIP_MILLIS);
    builds.forEach(this::requireBuild);
    requireEmpty(directory);
    long chosen = seed == null ? ThreadLocalRandom.current().nextInt(1_000_000) : seed;
    ChaosOptions options =
        new ChaosOptions(
            directory.toAbsolutePath().normalize(),
            limping.isEmpty() ? duration : Duration.ZERO,
            limping.isEmpty() ? kinds() : Set.of(),
            limps(),
            nodes,
            clients,
            limping.isEmpty() ? timerRate : 0,
            reads,
            ioThreads,
            hasCounters,
            hasCache,
            new ClusterSetup(roundTripMillis, directives, builds),
            chosen);
    Stdio.out().println("seed " + chosen);
    return new ChaosRun(options, Stdio.out()).run() ? ExitCode.OK : ExitCode.FAILED;
  }

  private static int judge(Path file) throws IOException {
    try {
      HistoryVerdict judgement = new HistoryChecker().judge(HistoryFile.read(file));
      Stdio.out().print(judgement.text());
      return judgement.isLinearizable() ? ExitCode.OK : ExitCode.FAILED;
    } catch (MalformedHistoryException e) {
      throw Failure.usage(file + ": " + e.getMessage());
    }
  }

  private int forward() throws IOException {
    try (FaultProxy proxy = new FaultProxy(0)) {
      proxy.setRoundTripMillis(roundTripMillis);
      for (Map.Entry<Integer, Integer> route : routes.entrySet()) {
        proxy.listen(FaultProxy.ANY_SERVER, route.getKey(), route.getValue());
      }
      BufferedReader input =
          new BufferedReader(new InputStreamReader(Stdio.in(), StandardCharsets.UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        if (!line.matches("\\d{1,3}")) {
          throw Failure.usage(
              "round trip " + line + " (expected: 0.." + MAX_ROUND_TRIP_MILLIS + ")");
        }
        proxy.setRoundTripMillis(Integer.parseInt(line));
        Stdio.out().println("round trip " + line + " ms");
      }
    }
    return ExitCode.OK;
  }

  private void requireBuild(int node, Path launcher) {
    requireBetween("--build", node, 1, nodes);
    if (!Files.isRegularFile(launcher) || !Files.isExecutable(launcher)) {
      throw Failure.usage("--build " + launcher + " (expected: the path to a heartwood command)");
    }
    if (!limping.isEmpty()) {
      throw Failure.usage("--limping cannot stall the nodes of another --build");
    }
  }

  private List<LimpCase> limps() {
    List<LimpCase> limps = new ArrayList<>();
    for (String part : limping) {
      if (!limps.addAll(
          LimpCase.all().stream().filter(each -> each.name().contains(part)).toList())) {
        throw Failure.usage(
            "--limping "
                + part
                + " (expected: a part of journal|state|apply|output-hung|slow-leader|follower)");
      }
    }
    return limps;
  }

  private Set<FaultKind> kinds() {
    Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    for (String name : faults) {
      if (name.equals("none")) {
        continue;
      }
      FaultKind kind =
          Stream.of(FaultKind.values())
              .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(name))
              .findFirst()
              .orElseThrow(
                  () ->
                      Failure.usage(
                          "--faults "
                              + name
                              + " (expected: kill, pause, partition, delay, disk, members, history)"));
      kinds.add(kind);
    }
    return kinds;
  }

  private static void requireBetween(String option, int value, int low, int high) {
    if (value < low || value > high) {
      throw Failure.usage(option + " " + value + " (expected: " + low + ".." + high + ")");
    }
  }

  private static void requireEmpty(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      if (files.findAny().isPresent()) {
        throw Failure.usage(directory + " is not empty; chaos wants a directory of its own.");
      }
    }
  }
}
