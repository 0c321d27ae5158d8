package heartwood.server.command.data;

import heartwood.server.command.DataServer;
import heartwood.server.command.RealRedis;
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
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What large values and busy queues cost, over LMDB and without Raft or sockets. Times are the
 * processor time of a command without checkpoints, the median of five rounds. Needs redis-server.
 * Leaves its files in the directory.
 *
 * <pre>
 *   DataTypeBenchmark DIR list|zset|stream|queues ...
 * </pre>
 */
final class DataTypeBenchmark implements AutoCloseable {
  private static final int MILLION = 1_000_000;
  private static final int COMMANDS_AN_ENTRY = 100;
  private static final int COMMANDS_A_ROUND = 10_000;
  private static final int ROUNDS = 5;
  private static final int JOBS = 20_000;
  private static final int WAITING_JOBS = 1000;

  private final LmdbTables tables;
  private final VersionedStore store;
  private final DataServer server;
  private final SplittableRandom random = new SplittableRandom(1);
  private long commandCount;

  private DataTypeBenchmark(Path parent) throws IOException {
    tables = LmdbTables.open(Files.createTempDirectory(parent, "state"), LmdbOptions.forState());
    store =
        VersionedStore.open(
            tables,
            Keyspace.rowKinds(),
            VersionedStore.DEFAULT_OVERLAY_BYTES,
            () -> Long.MAX_VALUE);
    store.takeRules(VersionedStore.LAST_RULES);
    server = new DataServer(store);
  }

  public static void main(String[] args) throws IOException {
    for (int i = 1; i < args.length; i++) {
      try (DataTypeBenchmark benchmark = new DataTypeBenchmark(Path.of(args[0]))) {
        switch (args[i]) {
          case "list" -> benchmark.list();
          case "zset" -> benchmark.sortedSet();
          case "stream" -> benchmark.stream();
          case "queues" -> benchmark.queues();
          default -> throw new IllegalArgumentException(args[i]);
        }
      }
    }
  }

  private void list() {
    fill(10 * MILLION, 500, i -> "RPUSH k " + joined(i, 500, DataTypeBenchmark::element));
    measure("RPUSH", i -> "RPUSH k " + element(i));
    measure("LPOP", i -> "LPOP k");
    measure("LINDEX in the middle", i -> "LINDEX k " + inTheMiddle());
    measure("LSET in the middle", i -> "LSET k " + inTheMiddle() + " " + element(i));
  }

  private int inTheMiddle() {
    return random.nextInt(4 * MILLION, 6 * MILLION);
  }

  private void sortedSet() {
    fill(MILLION, 100, i -> "ZADD k " + joined(i, 100, j -> random.nextInt() + " " + element(j)));
    measure("ZRANK", i -> "ZRANK k " + element(random.nextInt(MILLION)));
    measure("ZRANGE of ten by rank", i -> tenFrom(random.nextInt(MILLION - 10)));
    measure("ZADD of a new member", i -> "ZADD k " + random.nextInt() + " " + element(MILLION + i));
    measure(
        "ZADD of a new score",
        i -> "ZADD k " + random.nextInt() + " " + element(random.nextInt(MILLION)));
    measure("ZPOPMIN", i -> "ZPOPMIN k");
  }

  private static String tenFrom(int rank) {
    return "ZRANGE k " + rank + " " + (rank + 9);
  }

  private void stream() {
    fill(MILLION, 1, i -> "XADD k " + id(i) + " job " + element(i));
    run("XGROUP CREATE k g 0");
    measure("XRANGE of ten", i -> "XRANGE k " + id(random.nextInt(MILLION)) + " + COUNT 10");
    measure("XADD", i -> "XADD k * job " + element(i));
    measure("XREADGROUP of one", i -> "XREADGROUP GROUP g c COUNT 1 STREAMS k >");
    measure("XACK", i -> "XACK k g " + id(i));
  }

  private void queues() {
    for (int bytes : new int[] {16, 100, 1000}) {
      IntFunction<String> job = i -> element(i) + "j".repeat(bytes - 16);
      queue("list", bytes, i -> "LPUSH k " + job.apply(i), i -> "RPOP k");
      queue("sorted set", bytes, i -> "ZADD k " + id(i) + " " + job.apply(i), i -> "ZPOPMIN k");
      run("XGROUP CREATE k g 0 MKSTREAM");
      queue(
          "stream",
          bytes,
          i -> "XADD k " + id(i) + " job " + job.apply(i),
          i -> consume(i) + ";XDEL k " + id(i));
    }
  }

  private static String consume(int job) {
    return "XREADGROUP GROUP g c COUNT 1 STREAMS k >;XACK k g " + id(job);
  }

  private void queue(String type, int jobBytes, IntFunction<String> add, IntFunction<String> take) {
    IntStream.range(0, WAITING_JOBS).mapToObj(add).forEach(this::run);
    checkpoint();
    long history = store.historyStats().byteCount();
    long written = store.past().writtenBytes(server.revision);
    for (int i = 0; i < JOBS; i++) {
      run(add.apply(WAITING_JOBS + i) + ";" + take.apply(i));
    }
    checkpoint();
    System.out.printf(
        Locale.ROOT,
        "%s, jobs of %d bytes: %d bytes of history, %d count against history-max-bytes%n",
        type,
        jobBytes,
        (store.historyStats().byteCount() - history) / JOBS,
        (store.past().writtenBytes(server.revision) - written) / JOBS);
    run("DEL k");
  }

  /** Builds the same value here, without a past, and in Redis. */
  private void fill(int elements, int elementsACommand, IntFunction<String> command) {
    try (RealRedis redis = RealRedis.start()) {
      for (int i = 0; i < elements; i += 1000) {
        StringBuilder lines = new StringBuilder();
        for (int j = i; j < i + 1000; j += elementsACommand) {
          lines.append(j == i ? "" : ";").append(command.apply(j));
        }
        run(lines.toString());
        store.raiseHorizon(Long.MAX_VALUE);
        redis.pipeline(lines.toString().split(";", -1));
      }
      checkpoint();
      double theirs = Double.parseDouble(redis.call(words("MEMORY USAGE k SAMPLES 0")).toString());
      System.out.printf(
          Locale.ROOT,
          "bytes an element: %.1f on disk, %.1f in Redis' memory%n",
          tables.usedBytes() / (double) elements,
          theirs / elements);
    }
  }

  private void measure(String name, IntFunction<String> command) {
    double[] micros = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      byte[][][] commands =
          IntStream.range(round * COMMANDS_A_ROUND, (round + 1) * COMMANDS_A_ROUND)
              .mapToObj(i -> words(command.apply(i)))
              .toArray(byte[][][]::new);
      long begin = cpuNanos();
      for (byte[][] each : commands) {
        call(each);
      }
      micros[round] = (cpuNanos() - begin) / 1e3 / COMMANDS_A_ROUND;
    }
    Arrays.sort(micros);
    System.out.printf(Locale.ROOT, "%-24s %8.1f microseconds%n", name, micros[ROUNDS / 2]);
  }

  /** Runs commands that are separated by semicolons. */
  private void run(String lines) {
    for (String line : lines.split(";", -1)) {
      call(words(line));
    }
  }

  private void call(byte[][] command) {
    if (server.call(command) instanceof String reply && reply.startsWith("-")) {
      throw new AssertionError(reply);
    }
    if (++commandCount % COMMANDS_AN_ENTRY == 0) {
      server.endEntry();
      if (store.isFull()) {
        store.checkpoint();
      }
    }
  }

  private void checkpoint() {
    server.endEntry();
    store.checkpoint();
  }

  /** Has 16 bytes. */
  private static String element(int number) {
    return "element:" + (10 * MILLION + number);
  }

  private static long id(int number) {
    return 1_700_000_000_000L + number;
  }

  private static String joined(int first, int count, IntFunction<String> part) {
    return IntStream.range(first, first + count).mapToObj(part).collect(Collectors.joining(" "));
  }

  private static byte[][] words(String line) {
    return RandomCommands.bytes(line.split(" ", -1));
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  @Override
  public void close() {
    store.close();
    tables.close();
  }
}
