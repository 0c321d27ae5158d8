package heartwood.engine.command.data.history.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.DataServer;
import heartwood.engine.command.Replies;
import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * How fast history is read forwards, and how fast the planner folds it, beside a dry run of REWIND.
 * All of it runs in one thread, on a store over LMDB, without sockets. It prints a Markdown table
 * of the medians of three interleaved rounds.
 *
 * <pre>
 *   PlanBenchmark DIR WRITES
 * </pre>
 */
@NullMarked
final class PlanBenchmark implements Closeable {
  private static final int ROUNDS = 3;
  private static final int WRITES_AN_ENTRY = 20;
  private static final String OPTIONS = " CLIENT bad ONCONFLICT SUBTRACT";

  private final LmdbTables tables;
  private final VersionedStore store;
  private final DataServer server;
  private long writeCount;

  /** The revision before the first bad write. */
  private long to;

  private PlanBenchmark(Path parent) throws IOException {
    tables = LmdbTables.open(Files.createTempDirectory(parent, "state"), LmdbOptions.forState());
    store =
        VersionedStore.openStepped(
            tables,
            KeyspaceLifecycle.rowKinds(),
            VersionedStore.DEFAULT_OVERLAY_BYTES,
            () -> Long.MAX_VALUE);
    store.takeRules(VersionedStore.LAST_RULES);
    server = new DataServer(store);
  }

  public static void main(String[] args) throws IOException {
    Path dir = Files.createDirectories(Path.of(args[0]));
    int count = Integer.parseInt(args[1]);
    System.out.println(
        "| history | keys | seconds: list of changes | with rows | `TIMELINE PLAN` | `REWIND … DRYRUN` |\n"
            + "|---|---|---|---|---|---|");
    try (PlanBenchmark run = new PlanBenchmark(dir)) {
      run.fill(count, "good", i -> "HSET k" + i + " price 100 stock 9");
      run.fill(count, "bad", i -> "HSET k" + i + " price 0");
      run.report("a bad `HSET` of each key", count);
    }
    try (PlanBenchmark run = new PlanBenchmark(dir)) {
      run.fill(count, "good", i -> "SET k" + i + " value");
      run.fill(1, "bad", i -> "FLUSHDB");
      run.report("a flush", count);
    }
    try (PlanBenchmark run = new PlanBenchmark(dir)) {
      run.fill(1, "bad", i -> "INCRBY k0 1000");
      run.fill(count, "good", i -> "INCR k0");
      run.report(count + " good `INCR` after a bad one", 1);
    }
    try (PlanBenchmark run = new PlanBenchmark(dir)) {
      run.fill(count / 10, "good", i -> "ZADD k0 1 m" + i);
      run.fill(count / 100, "bad", i -> "ZINCRBY k0 1000 m" + i);
      run.fill(count / 10, "good", i -> "ZINCRBY k0 1 m" + i);
      run.report(count / 10 + " good `ZINCRBY` after " + count / 100 + " bad ones", 1);
    }
    try (PlanBenchmark run = new PlanBenchmark(dir)) {
      String document = "JSON.SET k%d $ {\"price\":100,\"stock\":9,\"name\":\"%s\"}";
      run.fill(count / 50, "good", i -> document.formatted(i, "n".repeat(200)));
      run.fill(count / 50, "bad", i -> "JSON.SET k" + i + " $.price 0");
      run.fill(count / 50, "good", i -> "JSON.NUMINCRBY k" + i + " $.stock -1");
      run.report("a bad and a good write of each document", count / 50);
    }
    System.exit(0);
  }

  private void fill(int count, String client, IntFunction<String> command) {
    to = client.equals("bad") ? server.revision : to;
    server.author = new Author("default", client);
    for (int i = 0; i < count; i++) {
      call(command.apply(i));
      if (++writeCount % WRITES_AN_ENTRY == 0 || i == count - 1) {
        server.stampMillis++;
        server.endEntry();
      }
      if (writeCount % WRITES_AN_ENTRY == 0 && store.isFull()) {
        store.checkpoint();
      }
    }
  }

  private void report(String history, int keyCount) {
    store.checkpoint();
    long until = server.revision;
    List<Runnable> ways =
        List.of(
            () -> scan(until, false),
            () -> scan(until, true),
            () -> plan(keyCount, until),
            () -> dryRun(until));
    double[][] seconds = new double[ways.size()][ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      for (int way = 0; way < ways.size(); way++) {
        long began = System.nanoTime();
        ways.get(way).run();
        seconds[way][round] = (System.nanoTime() - began) / 1e9;
      }
    }
    System.out.printf(
        "| %s | %d | %s |%n",
        history,
        keyCount,
        Stream.of(seconds)
            .map(each -> Arrays.stream(each).sorted().toArray()[ROUNDS / 2])
            .map(median -> String.format(Locale.ROOT, "%.2f", median))
            .collect(Collectors.joining(" | ")));
  }

  private void scan(long until, boolean readsRows) {
    server.lifecycle.begin(store.read(), server.context());
    try (ChangeScan change = new ChangeScan(server.keyspace, new ChangeId(to + 1, 0), until)) {
      while (change.next()) {
        if (readsRows && change.isRemoval()) {
          throw new AssertionError("no write deletes a key");
        }
      }
    }
  }

  /** Only the first page of each key, as a preview would read it. */
  private void plan(int keyCount, long until) {
    for (int i = 0; i < keyCount; i++) {
      List<?> page = Replies.list(call("TIMELINE PLAN k" + i + " @" + to + " @" + until + OPTIONS));
      if (!page.get(1).equals("\"restored\"")) {
        throw new AssertionError(page);
      }
    }
  }

  private void dryRun(long until) {
    String cursor = "0";
    do {
      String line = "REWIND MATCH * TO @" + to + " UNTIL @" + until + OPTIONS;
      Object page =
          server.rewind(
              line + " COUNT 1000 DRYRUN CURSOR " + cursor,
              new JobLimits(256 << 10, 60_000),
              slices -> true);
      cursor = KeyValue.unquoted(Replies.list(page).get(1));
    } while (!cursor.equals("0"));
  }

  private Object call(String line) {
    return server.call(
        Stream.of(line.split(" ", -1)).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new));
  }

  @Override
  public void close() {
    store.close();
    tables.close();
  }
}
