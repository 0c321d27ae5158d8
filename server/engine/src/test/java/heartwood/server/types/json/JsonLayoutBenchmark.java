package heartwood.server.types.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import heartwood.server.command.DataServer;
import heartwood.server.keyspace.Keyspace;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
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
 * The CPU time and the allocated memory of commands on documents of some sizes. Half of a document
 * is an object of records, and half an array of them. Runs over LMDB, without Raft or sockets.
 * Leaves its files in the directory.
 *
 * <pre>
 *   JsonLayoutBenchmark DIR KILOBYTES...
 * </pre>
 */
final class JsonLayoutBenchmark {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int ROUNDS = 7;
  private static final int RECORD_BYTES = 100;
  private static final int SMALL_COMMANDS = 2000;

  private final VersionedStore store;
  private final DataServer server;

  private JsonLayoutBenchmark(VersionedStore store) {
    this.store = store;
    store.takeRules(VersionedStore.LAST_RULES);
    server = new DataServer(store);
  }

  public static void main(String[] args) throws IOException {
    Path directory = Files.createTempDirectory(Path.of(args[0]), "state");
    try (LmdbTables tables = LmdbTables.open(directory, LmdbOptions.forState());
        VersionedStore store =
            VersionedStore.open(tables, Keyspace.rowKinds(), 256 << 20, () -> Long.MAX_VALUE)) {
      JsonLayoutBenchmark benchmark = new JsonLayoutBenchmark(store);
      Arrays.stream(args).skip(1).forEach(each -> benchmark.run(Integer.parseInt(each)));
    }
  }

  private void run(int kilobytes) {
    int count = kilobytes * 1024 / (2 * RECORD_BYTES);
    String set =
        "JSON.SET k $ {\"map\":{%s},\"list\":[%s]}"
            .formatted(
                joined(count, i -> "\"u" + (1_000_000 + i) + "\":" + record(i)),
                joined(count, JsonLayoutBenchmark::record));
    int wholeCommands = Math.max(1, 4000 / kilobytes);
    SplittableRandom random = new SplittableRandom(1);
    IntFunction<String> member = i -> " k $.map.u" + (1_000_000 + random.nextInt(count));
    System.out.printf(Locale.ROOT, "%,d bytes%n", set.length());
    measure("SET $", wholeCommands, i -> set);
    measure("GET $", wholeCommands, i -> "JSON.GET k");
    measure("GET path", SMALL_COMMANDS, i -> "JSON.GET" + member.apply(i) + ".plan");
    measure("SET path", SMALL_COMMANDS, i -> "JSON.SET" + member.apply(i) + ".plan \"p" + i + '"');
    measure("NUMINCRBY", SMALL_COMMANDS, i -> "JSON.NUMINCRBY" + member.apply(i) + ".n 1");
    measure("NUMINCRBY all", wholeCommands, i -> "JSON.NUMINCRBY k $.list[*].n 1");
    measure("ARRAPPEND", SMALL_COMMANDS, i -> "JSON.ARRAPPEND k $.list " + i);
    measure(
        "add member", SMALL_COMMANDS, i -> "JSON.SET k $.map.new" + random.nextInt(1 << 30) + " 1");
  }

  /** Prints the medians of the rounds, for one command. */
  private void measure(String name, int count, IntFunction<String> line) {
    long[] nanos = new long[ROUNDS];
    long[] bytes = new long[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      byte[][][] commands = new byte[count][][];
      Arrays.setAll(commands, i -> words(line.apply(i)));
      bytes[round] = -THREADS.getCurrentThreadAllocatedBytes();
      nanos[round] = -THREADS.getCurrentThreadCpuTime();
      for (byte[][] command : commands) {
        if (server.call(command) instanceof String reply && reply.startsWith("-")) {
          throw new IllegalStateException(reply);
        }
      }
      nanos[round] += THREADS.getCurrentThreadCpuTime();
      bytes[round] += THREADS.getCurrentThreadAllocatedBytes();
      server.endEntry();
      store.raiseHorizon(Long.MAX_VALUE);
      store.checkpoint();
    }
    Arrays.sort(nanos);
    Arrays.sort(bytes);
    System.out.printf(
        Locale.ROOT,
        "  %-14s %,11.1f us %,11.1f KB%n",
        name,
        nanos[ROUNDS / 2] / 1e3 / count,
        bytes[ROUNDS / 2] / 1024.0 / count);
  }

  private static String record(int i) {
    return "{\"n\":9,\"plan\":\"free\",\"tags\":[1,2,3],\"active\":true,\"email\":\"user%d@mail.example.com\"}"
        .formatted(1_000_000 + i);
  }

  private static String joined(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
  }

  private static byte[][] words(String line) {
    return Arrays.stream(line.split(" ", -1))
        .map(each -> each.getBytes(UTF_8))
        .toArray(byte[][]::new);
  }
}
