package heartwood.engine.command.data;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.RealRedis;
import heartwood.engine.command.data.CollectionTemplates.Round;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.storage.Cursor;
import heartwood.storage.Directories;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.commands.RandomCommands;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One collection of {@link CollectionBenchmark}, in a store over LMDB and in a redis-server. Both
 * are timed without sockets and logs: our commands by the CPU time of their thread, without
 * checkpoints, and those of Redis by its INFO commandstats.
 */
final class CollectionSample implements AutoCloseable {
  private static final int COMMANDS_AN_ENTRY = 100;

  /**
   * The mean time of a command.
   *
   * @param redis NaN if this version of Redis does not have the command
   */
  record Micros(double ours, double redis) {}

  final int size;
  private final CollectionLoad load;
  private final CollectionTemplates templates;
  private final Path dir;
  private final LmdbTables tables;
  private final VersionedStore store;
  private final DataServer server;
  private final RealRedis redis;
  private final RowCounter counter = new RowCounter();

  CollectionSample(Path parent, CollectionLoad load, int size) throws IOException {
    this.size = size;
    this.load = load;
    templates = new CollectionTemplates(size);
    dir = Files.createTempDirectory(Files.createDirectories(parent), "state");
    tables = LmdbTables.open(dir, LmdbOptions.forState());
    store =
        VersionedStore.openStepped(
            tables,
            KeyspaceLifecycle.rowKinds(),
            VersionedStore.DEFAULT_OVERLAY_BYTES,
            () -> Long.MAX_VALUE);
    store.takeRules(VersionedStore.LAST_RULES);
    server = new DataServer(counter.around(store));
    redis = RealRedis.start();
  }

  /** Builds the collection and writes it to LMDB. */
  void fill() {
    run(load.fill(size));
    checkpoint();
  }

  /** Lets elements come and go. Their tombstones stay in the overlay until that is full. */
  void churn() {
    checkpoint();
    run(templates.churn(load).stream());
  }

  private void run(Stream<String> lines) {
    List<String> entry = new ArrayList<>();
    lines.forEach(
        line -> {
          entry.add(line);
          if (entry.size() == COMMANDS_AN_ENTRY) {
            runEntry(entry);
            entry.clear();
          }
        });
    runEntry(entry);
  }

  /** Runs commands on both servers, and returns the CPU time of ours in nanoseconds. */
  private long runEntry(List<String> lines) {
    List<byte[][]> commands = lines.stream().map(CollectionSample::words).toList();
    long begin = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    for (int i = 0; i < commands.size(); i++) {
      if (server.call(commands.get(i)) instanceof String reply && isError(reply)) {
        throw new AssertionError(lines.get(i) + ": " + reply);
      }
    }
    long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begin;
    if (load == CollectionLoad.MASS_EXPIRY) {
      server.stampMillis += 2;
      server.sweepExpired(COMMANDS_AN_ENTRY * COMMANDS_AN_ENTRY);
    }
    server.endEntry();
    while (store.maybeCheckpoint() || store.maybeMerge()) {}
    store.refresh();
    redis.pipelineUnparsed(lines);
    return nanos;
  }

  Micros time(CollectionLoad.Case of, int count) {
    Round round = templates.round(of, count);
    runEntry(round.preparation());
    redis.send("CONFIG", "RESETSTAT");
    long nanos = runEntry(round.commands());
    return new Micros(nanos / 1e3 / count, redisMicros(round.commands().get(0)) / count);
  }

  /** The rows that so many commands read and write. */
  long rows(CollectionLoad.Case of, int count) {
    Round round = templates.round(of, count);
    runEntry(round.preparation());
    return counter.rowsOf(() -> runEntry(round.commands()));
  }

  private double redisMicros(String line) {
    String name = requireNonNull(server.table.lookup(Arguments.of(words(line)))).name();
    Matcher stats =
        Pattern.compile(
                "cmdstat_" + Pattern.quote(name) + ":calls=\\d+,usec=(\\d+),.*failed_calls=0")
            .matcher(redis.send("INFO", "commandstats"));
    return stats.find() ? Double.parseDouble(stats.group(1)) : Double.NaN;
  }

  private static boolean isError(String reply) {
    return reply.startsWith("-") && Character.isLetter(reply.charAt(1));
  }

  /** Leaves all rows in LMDB alone, with its pages mapped, so that both sizes are read alike. */
  private void checkpoint() {
    for (int i = 0; i < 3; i++) { // A written overlay answers reads until it is reused.
      server.call(words("INCR checkpoints"));
      server.endEntry();
      store.checkpoint();
    }
    try (Cursor cursor = store.read().scan(new byte[] {1}, new byte[] {0x40})) {
      while (cursor.next()) {}
    }
  }

  private static byte[][] words(String line) {
    return RandomCommands.bytes(line.split(" ", -1));
  }

  @Override
  public void close() throws IOException {
    redis.close();
    store.close();
    tables.close();
    Directories.delete(dir);
  }
}
