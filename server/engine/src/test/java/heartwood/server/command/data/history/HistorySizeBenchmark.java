package heartwood.server.command.data.history;

import heartwood.server.command.DataServer;
import heartwood.server.keyspace.Keyspace;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.commands.RandomCommands;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The history that a write leaves, before and after the first merge, and the CPU time to write and
 * read it. Runs over LMDB, without Raft or sockets. Leaves its files in the directory.
 *
 * <pre>
 *   HistorySizeBenchmark DIR zadd|hset|set|json ...     -Ddivisor=4 makes keys and runs a quarter as large
 * </pre>
 */
final class HistorySizeBenchmark implements AutoCloseable {
  private static final int DIVISOR = Integer.getInteger("divisor", 1);
  private static final int KEYS = 100_000 / DIVISOR;
  private static final int MEMBERS = 1_000_000 / DIVISOR;
  private static final int RUNS_IN_A_MERGE = 8;
  private static final int READS_A_ROUND = 8_000;
  private static final int ROUNDS = 7;

  private final LmdbTables tables;
  private final VersionedStore store;
  private final DataServer server;
  private final SplittableRandom random = new SplittableRandom(1);

  private HistorySizeBenchmark(Path parent) throws IOException {
    tables = LmdbTables.open(Files.createTempDirectory(parent, "state"), LmdbOptions.forState());
    store = VersionedStore.open(tables, Keyspace.rowKinds(), 256 << 20, () -> Long.MAX_VALUE);
    store.takeRules(VersionedStore.LAST_RULES);
    server = new DataServer(store);
  }

  public static void main(String[] args) throws IOException {
    for (int i = 1; i < args.length; i++) {
      try (HistorySizeBenchmark benchmark = new HistorySizeBenchmark(Path.of(args[0]))) {
        System.out.print(args[i] + ": ");
        benchmark.run(args[i]);
      }
    }
  }

  /** A checkpoint has about as many writes as an overlay of 64 MB holds. */
  private void run(String load) {
    switch (load) {
      case "zadd" -> {
        fill(MEMBERS / 100, i -> "ZADD z " + joined(100, j -> scored(100 * i + j)));
        measure(MEMBERS, 40_000 / DIVISOR, i -> "ZADD z " + scored(i), i -> "ZRANK z " + member(i));
      }
      case "hset" -> {
        fill(KEYS, i -> "HSET h:" + i + " " + joined(10, this::field));
        measure(
            KEYS,
            160_000 / DIVISOR,
            i -> "HSET h:" + i + " " + field(random.nextInt(10)),
            i -> "HGET h:" + i + " field3");
      }
      case "set" -> strings(i -> "SET s:" + i + " " + letters(100));
      case "json" -> strings(i -> "SET s:" + i + " " + json(i));
      default -> throw new IllegalArgumentException(load);
    }
  }

  private void strings(IntFunction<String> set) {
    fill(KEYS, set);
    measure(KEYS, KEYS, set, i -> "GET s:" + i);
  }

  private void fill(int count, IntFunction<String> command) {
    for (int i = 0; i < count; i++) {
      server.call(words(command.apply(i)));
      if (i % 100 == 99) {
        server.endEntry();
        store.raiseHorizon(Long.MAX_VALUE);
        if (store.isFull()) {
          store.checkpoint();
        }
      }
    }
    checkpoint();
  }

  private void measure(
      int keys, int writesARun, IntFunction<String> write, IntFunction<String> read) {
    long first = server.revision;
    long applyNanos = 0;
    long background = backgroundNanos();
    for (int run = 1; run < RUNS_IN_A_MERGE; run++) {
      applyNanos += writeRun(commands(writesARun, keys, write));
    }
    double writes = (RUNS_IN_A_MERGE - 1.0) * writesARun;
    System.out.printf(
        Locale.ROOT,
        "%.0f bytes a write, %.1f us to apply, %.1f us in checkpoints, %.2f us an AT read%n",
        store.historyStats().byteCount() / writes,
        applyNanos / writes / 1e3,
        (backgroundNanos() - background) / writes / 1e3,
        readMicros(first, keys, read));

    writeRun(commands(writesARun, keys, write));
    background = backgroundNanos();
    while (store.wantsMerge()) {
      LockSupport.parkNanos(10_000_000);
    }
    store.refresh();
    writes += writesARun;
    System.out.printf(
        Locale.ROOT,
        "  in %d runs: %.0f bytes a write, %.2f us to merge, %.2f us an AT read%n",
        store.historyStats().runCount(),
        store.historyStats().byteCount() / writes,
        (backgroundNanos() - background) / writes / 1e3,
        readMicros(first, keys, read));
  }

  /** Returns the CPU time of the commands. */
  private long writeRun(byte[][][] commands) {
    long nanos = cpuNanos(() -> Arrays.stream(commands).forEach(server::call));
    checkpoint();
    return nanos;
  }

  private static long backgroundNanos() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("checkpoint"))
        .mapToLong(thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId()))
        .sum();
  }

  /** The median of several rounds, at random revisions. */
  private double readMicros(long first, int keys, IntFunction<String> read) {
    double[] micros = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      byte[][][] commands = commands(READS_A_ROUND, keys, read);
      long nanos =
          cpuNanos(
              () -> {
                for (byte[][] each : commands) {
                  server.callAt(random.nextLong(first, server.revision), each);
                }
              });
      micros[round] = nanos / 1e3 / READS_A_ROUND;
    }
    Arrays.sort(micros);
    return micros[ROUNDS / 2];
  }

  private void checkpoint() {
    server.endEntry();
    store.checkpoint();
  }

  private byte[][][] commands(int count, int keys, IntFunction<String> command) {
    return random
        .ints(count, 0, keys)
        .mapToObj(command)
        .map(HistorySizeBenchmark::words)
        .toArray(byte[][][]::new);
  }

  private String scored(int number) {
    return random.nextInt() + " " + member(number);
  }

  private static String member(int number) {
    return "member:" + (100_000_000 + number);
  }

  private String field(int number) {
    return "field" + number + " " + letters(16);
  }

  private String json(int id) {
    return "{\"id\":"
        + id
        + ",\"name\":\""
        + letters(8)
        + "\",\"email\":\""
        + letters(8)
        + "@example.com\",\"active\":true,\"visits\":"
        + random.nextInt(1000)
        + ",\"plan\":\"free\"}";
  }

  private String letters(int count) {
    char[] letters = new char[count];
    for (int i = 0; i < count; i++) {
      letters[i] = (char) random.nextInt('0', 'z');
    }
    return new String(letters);
  }

  private static String joined(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(" "));
  }

  private static byte[][] words(String line) {
    return RandomCommands.bytes(line.split(" ", -1));
  }

  private static long cpuNanos(Runnable work) {
    long begin = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    work.run();
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begin;
  }

  @Override
  public void close() {
    store.close();
  }
}
