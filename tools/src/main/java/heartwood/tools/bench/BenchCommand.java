package heartwood.tools.bench;

import heartwood.tools.bench.Comparison.Row;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.console.DurationText;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Plural;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood bench}: a load generator that compares servers. Confined to one thread. */
@Command(
    name = "bench",
    description = {
      "Measures how fast a server answers: throughput and latency, as medians of several rounds.",
      "Without --port it starts a cluster of its own, and deletes it afterwards."
    },
    footer = {
      "Without -p or --cluster-dir it starts a new cluster. It ignores HEARTWOOD_CLUSTER_DIR.",
      "",
      "Loads: ping, set, get, incr, mset, hset, hget, lpush, rpush, lpop, rpop, lrange, sadd, zadd, zrange, xadd, and the mixes of YCSB, ycsb-a to ycsb-f.",
      "On existing strings: overwrite, get-at. On hashes and sorted sets of ten: hgetall, hgetall-at, update-hash, create-hash, update-zset, create-zset. On one collection with --keys elements: update-large-hash, update-large-zset.",
      "Sessions that expire after --ttl, beside --keys that stay: session-set (SET with EX), session-hash (HSET and EXPIRE). A job queue, with two scripts for each job: jobs.",
      "Reads and writes of five types, with sessions, on data of a bounded size: mixed.",
      "Transactions, GET, SET, TTL and PING, as from tasks on one connection (-c 1x50): shared.",
      "Each pop follows a push. Keys begin with bench:, and stay on a server given by --port."
    })
@Page(
    examples = "heartwood bench --against redis --loads set,get --clients 1,50,50x16",
    groups = {
      "The load: --loads --clients --size --keys --zipf --ttl --rate",
      "The servers: --against --redisraft-server --nodes --dir --config --round-trip-ms --follower",
      "The rounds: --for --rounds --warm-up --jit-warm-up --settle",
      "Restarts and files: --checkpoint --cold --kill --defrag",
      "The report: --markdown --out"
    })
public final class BenchCommand implements Callable<Integer> {
  private static final long USUAL_KEYS = 100_000;

  /** The limit on the total size of all values when --keys is not given. */
  private static final long USUAL_DATA_BYTES = 100_000_000;

  @Mixin private TargetOptions connect = new TargetOptions();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of each new cluster. Default: 3.")
  private int nodes = 3;

  @Option(
      names = "--round-trip-ms",
      paramLabel = "N",
      description =
          "Delay the links between the nodes of Heartwood and etcd, as between zones: 0 to 200.")
  private int roundTripMillis;

  @Option(names = "--follower", description = "Send the load to a follower of Heartwood and etcd.")
  private boolean isAtFollower;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where the new servers keep their files: on the disk that is to be measured.")
  private @Nullable Path directory;

  @Option(
      names = "--against",
      paramLabel = "SERVER",
      split = ",",
      description = {
        "Compare with these servers. redis: one redis-server that fsyncs each write (appendfsync"
            + " always). replicas: the same with replicas. waitaof: the same, and each batch of"
            + " writes awaits a majority's fsync (WAITAOF, Redis 7.2). etcd: only for set, overwrite"
            + " and get. The last three have as many processes as --nodes. kvrocks: one Kvrocks that fsyncs each write."
            + " kvrocks-nosync: one that does not. The path to RedisRaft's module, which ends in .so: as many"
            + " nodes as --nodes, which fsync each write. Or the path to another build's heartwood."
      })
  private List<String> against = List.of();

  @Option(
      names = "--redisraft-server",
      paramLabel = "PROGRAM",
      description = "The Redis 7.2 that loads RedisRaft. Default: redis-server from the PATH.")
  private @Nullable Path redisRaftServer;

  @Option(
      names = "--config",
      paramLabel = "NAME=VALUE",
      description = "A setting for CONFIG SET on each new Heartwood, as in history-retention=5m.")
  private Map<String, String> config = new LinkedHashMap<>();

  @Option(
      names = "--loads",
      paramLabel = "LOAD",
      split = ",",
      description = "The loads, separated by commas. Default: set,get.")
  private List<String> loads = List.of("set", "get");

  @Option(
      names = {"-c", "--clients"},
      paramLabel = "N",
      split = ",",
      description = "Number of clients; 50x16: each pipelines 16 requests. Default: 50.")
  private List<String> clients = List.of("50");

  @Option(
      names = {"-d", "--size"},
      paramLabel = "BYTES",
      split = ",",
      description = "The size of values, or several sizes. Default: 100.")
  private List<Integer> sizes = List.of(100);

  @Option(
      names = {"-r", "--keys"},
      paramLabel = "N",
      split = ",",
      description =
          "How many different keys, or several numbers. Default: 100000, or fewer for large values.")
  private List<Long> keyCounts = List.of();

  @Option(names = "--zipf", description = "Choose keys by a Zipf distribution: a few are hot.")
  private boolean isZipf;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      converter = DurationText.class,
      description =
          "How long a new session lives, in whole seconds. Warm up for as long. Default: 2s.")
  private Duration ttl = Duration.ofSeconds(2);

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Open loop: total requests per second, whether or not the server keeps up.")
  private double rate;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How long each measurement takes. Default: 3s.")
  private Duration duration = Duration.ofSeconds(3);

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Warm-up time before each measurement. Default: 2s.")
  private Duration warmUp = Duration.ofSeconds(2);

  @Option(
      names = "--jit-warm-up",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Further warm-up of each Heartwood, before a load's first round. Default: 0s.")
  private Duration jitWarmUp = Duration.ZERO;

  @Option(
      names = "--settle",
      paramLabel = "TIME",
      converter = DurationText.class,
      description =
          "Before each round, wait up to this long for all servers to be idle. Default: 0s.")
  private Duration settle = Duration.ZERO;

  @Option(names = "--rounds", paramLabel = "N", description = "Number of rounds. Default: 3.")
  private int rounds = 3;

  @Option(
      names = "--checkpoint",
      description =
          "Restart the servers before and after each load, so that their files hold all data."
              + " Reports Heartwood's bytes for each key, and its history for each request.")
  private boolean isCheckpointed;

  @Option(
      names = "--cold",
      description = "Restart the server before each round, with its files out of the page cache.")
  private boolean isCold;

  @Option(
      names = "--kill",
      description =
          "End each load with kill -9, and report the time until the server serves again.")
  private boolean isKilled;

  @Option(
      names = "--defrag",
      description = "At the end, defragment each Heartwood and report its files. Needs --nodes 1.")
  private boolean isDefragmented;

  @Option(names = "--markdown", description = "Print the table for a page in Markdown.")
  private boolean isMarkdown;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Write histograms (.hlog) and curves (.svg) there.")
  private @Nullable Path out;

  @Override
  public Integer call() throws IOException {
    connect.ignoreVariable(); // A forgotten variable must not put load on a cluster.
    connect.requirePortWithHost();
    List<Load> chosen = Loads.named(loads);
    List<Concurrency> shapes = clients.stream().map(Concurrency::parse).toList();
    checkServers(chosen);
    sizes.forEach(size -> require(size >= 0 && size <= 1 << 28, "--size " + size));
    keyCounts.forEach(keys -> require(keys >= 1 && keys <= 1_000_000_000, "--keys " + keys));
    require(!chosen.isEmpty() && !shapes.isEmpty() && !sizes.isEmpty(), "an empty list");
    if (!connect.isNamed() && connect.withoutAddress().isTls()) {
      throw Failure.usage("--tls needs --port");
    }
    require(roundTripMillis >= 0 && roundTripMillis <= 200, "--round-trip-ms " + roundTripMillis);
    require(rounds >= 1, "--rounds " + rounds);
    require(ttl.toSeconds() > 0 && ttl.toMillisPart() == 0, "--ttl " + ttl.toMillis() + "ms");
    require(rate >= 0, "--rate " + rate);
    require(duration.toMillis() > 0, "--for " + duration.toMillis() + "ms");
    try (StartedServers started = new StartedServers(directory)) {
      List<Target> targets = targets(started);
      List<Row> rows = new ArrayList<>();
      Comparison comparison = new Comparison(targets, jitWarmUp, settle, to(true)::println);
      for (BenchSettings each : settings()) {
        rows.addAll(comparison.run(chosen, shapes, each));
      }
      ResultTable table = new ResultTable(targets, rows);
      to(false).print(isMarkdown ? table.markdown() : table.text());
      to(false).flush();
      if (out != null) {
        ResultFiles.write(out, targets, rows);
      }
      if (isDefragmented) {
        targets.forEach(this::maybeDefragment);
      }
      return hasResults(rows) ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  private void maybeDefragment(Target target) {
    if (target instanceof HeartwoodServer server) {
      server.defragment();
      to(false)
          .printf(
              Locale.ROOT,
              "%s after a defrag: files %,.0f MB, state %,.0f MB, history %,.0f MB%n",
              server.name(),
              server.fileBytes() / 1e6,
              server.info("history", "state_bytes") / 1e6,
              server.info("history", "history_bytes") / 1e6)
          .flush();
    }
  }

  private void checkServers(List<Load> chosen) {
    for (String word : against) {
      ComparedServer.Kind kind = ComparedServer.Kind.named(word);
      if (kind == null && !isProgram(Path.of(word))) {
        throw Failure.usage(
            "--against "
                + word
                + " (expected: redis, replicas, waitaof, etcd, kvrocks, kvrocks-nosync, the path to redisraft.so, or the path to a heartwood command)");
      }
      if (kind == ComparedServer.Kind.REDISRAFT && !Files.isRegularFile(Path.of(word))) {
        throw Failure.usage(
            "--against " + word + " is no file (expected: the path to redisraft.so)");
      }
      if (kind == ComparedServer.Kind.ETCD
          && !List.of("set", "overwrite", "get").containsAll(loads)) {
        throw Failure.usage("--against etcd has only --loads set,overwrite,get");
      }
      if ((kind == ComparedServer.Kind.WAITAOF || kind == ComparedServer.Kind.REDISRAFT)
          && (roundTripMillis > 0 || isAtFollower)) {
        throw Failure.usage(
            "--against " + word + " cannot be used with --round-trip-ms or --follower");
      }
      if (kind != null && chosen.stream().anyMatch(Load::isHistorical)) {
        throw Failure.usage("--against " + word + " has no history for get-at and hgetall-at");
      }
    }
    checkRedisRaft();
    if (connect.isNamed() && !(restarts().isEmpty() && config.isEmpty())) {
      throw Failure.usage("--checkpoint, --cold, --kill and --config cannot be used with --port");
    }
    if (isDefragmented && (connect.isNamed() || nodes != 1)) {
      throw Failure.usage("--defrag needs --nodes 1, and cannot be used with --port");
    }
    if ((roundTripMillis > 0 || isAtFollower) && (connect.isNamed() || nodes < 2)) {
      throw Failure.usage(
          "--round-trip-ms and --follower need several nodes, and cannot be used with --port");
    }
    if (!jitWarmUp.isZero() && (isCold || isCheckpointed)) {
      throw Failure.usage("--jit-warm-up cannot be used with --cold or --checkpoint");
    }
    if (isCold && isCheckpointed) {
      throw Failure.usage("--cold cannot be used with --checkpoint");
    }
  }

  private void checkRedisRaft() {
    long modules =
        against.stream()
            .distinct()
            .filter(word -> ComparedServer.Kind.named(word) == ComparedServer.Kind.REDISRAFT)
            .count();
    if (modules > 1) {
      throw Failure.usage("--against takes only one module of RedisRaft");
    }
    if (redisRaftServer != null && modules == 0) {
      throw Failure.usage("--redisraft-server needs --against with the path to redisraft.so");
    }
    if (redisRaftServer != null && !isProgram(redisRaftServer)) {
      throw Failure.usage(
          "--redisraft-server " + redisRaftServer + " (expected: the path to a redis-server)");
    }
  }

  private static boolean isProgram(Path path) {
    return Files.isRegularFile(path) && Files.isExecutable(path);
  }

  private Set<Restart> restarts() {
    Set<Restart> restarts = EnumSet.noneOf(Restart.class);
    if (isCheckpointed) {
      restarts.add(Restart.CHECKPOINT);
    }
    if (isCold) {
      restarts.add(Restart.COLD);
    }
    if (isKilled) {
      restarts.add(Restart.KILL);
    }
    return restarts;
  }

  private PrintWriter to(boolean isProgress) {
    return isProgress ? Stdio.errWriter() : Stdio.outWriter();
  }

  private static void require(boolean isValid, String given) {
    if (!isValid) {
      throw Failure.usage(given + " is out of range");
    }
  }

  /** The settings for every combination of value size and key count. */
  private List<BenchSettings> settings() {
    List<BenchSettings> all = new ArrayList<>();
    for (int size : sizes) {
      long usual = Math.max(1, Math.min(USUAL_KEYS, USUAL_DATA_BYTES / Math.max(1, size)));
      for (long keys : keyCounts.isEmpty() ? List.of(usual) : keyCounts) {
        all.add(
            new BenchSettings(keys, isZipf, size, ttl, warmUp, duration, rounds, rate, restarts()));
      }
    }
    return all;
  }

  private List<Target> targets(StartedServers started) {
    Placement placement = new Placement(nodes, roundTripMillis, isAtFollower);
    List<Target> targets = new ArrayList<>();
    if (connect.isNamed()) {
      targets.add(new Target.Running("heartwood", connect.first()));
    }
    int builds = 0;
    for (String word : new LinkedHashSet<>(against)) {
      to(true).println("starting " + word + "…");
      ComparedServer.Kind kind = ComparedServer.Kind.named(word);
      if (kind != null) {
        targets.add(started.start(in -> new ComparedServer(kind, in, placement, loading(word))));
      } else {
        builds++;
        String name = builds == 1 ? "other" : "other-" + builds;
        targets.add(
            started.start(in -> new HeartwoodServer(name, in, placement, Path.of(word), config)));
      }
    }
    if (!connect.isNamed()) { // It starts last, so that a missing program is reported at once.
      to(true).println("starting " + Plural.of(nodes, "node") + "…");
      targets.add(
          0, started.start(in -> new HeartwoodServer("heartwood", in, placement, null, config)));
    }
    return targets;
  }

  /** The command that loads RedisRaft. Redis changes its directory before it loads a module. */
  private List<String> loading(String module) {
    return List.of(
        redisRaftServer == null ? "redis-server" : redisRaftServer.toAbsolutePath().toString(),
        "--loadmodule",
        Path.of(module).toAbsolutePath().toString());
  }

  private static boolean hasResults(List<Row> rows) {
    return rows.stream()
        .flatMap(row -> row.rounds().stream())
        .flatMap(List::stream)
        .allMatch(measured -> measured.perSecond() > 0);
  }
}
