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
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * How fast history is read forwards, and how fast an undo is previewed and run, beside the undo of
 * cluster version 12. All of it runs in one thread, on stores over LMDB, without sockets. It prints
 * a Markdown table of the medians of three interleaved rounds. Each undo really runs only once.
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

  private long until;

  private PlanBenchmark(Path parent, int clusterVersion) throws IOException {
    tables = LmdbTables.open(Files.createTempDirectory(parent, "state"), LmdbOptions.forState());
    store =
        VersionedStore.openStepped(
            tables,
            KeyspaceLifecycle.rowKinds(),
            VersionedStore.DEFAULT_OVERLAY_BYTES,
            () -> Long.MAX_VALUE);
    store.takeRules(clusterVersion);
    server = new DataServer(store);
  }

  public static void main(String[] args) throws IOException {
    Path dir = Files.createDirectories(Path.of(args[0]));
    int count = Integer.parseInt(args[1]);
    System.out.println(
        "| history | keys | seconds: list of changes | with rows | preview | in version 12 | run | in version 12 |\n"
            + "|---|---|---|---|---|---|---|---|");
    report(
        dir,
        "a bad `HSET` of each key",
        count,
        run -> {
          run.fill(count, "good", i -> "HSET k" + i + " price 100 stock 9");
          run.fill(count, "bad", i -> "HSET k" + i + " price 0");
        });
    report(
        dir,
        "a flush",
        count,
        run -> {
          run.fill(count, "good", i -> "SET k" + i + " value");
          run.fill(1, "bad", i -> "FLUSHDB");
        });
    report(
        dir,
        count + " good `INCR` after a bad one",
        1,
        run -> {
          run.fill(1, "bad", i -> "INCRBY k0 1000");
          run.fill(count, "good", i -> "INCR k0");
        });
    report(
        dir,
        count / 10 + " good `ZINCRBY` after " + count / 100 + " bad ones",
        1,
        run -> {
          run.fill(count / 10, "good", i -> "ZADD k0 1 m" + i);
          run.fill(count / 100, "bad", i -> "ZINCRBY k0 1000 m" + i);
          run.fill(count / 10, "good", i -> "ZINCRBY k0 1 m" + i);
        });
    String document = "JSON.SET k%d $ {\"price\":100,\"stock\":9,\"name\":\"%s\"}";
    report(
        dir,
        "a bad and a good write of each document",
        count / 5,
        run -> {
          run.fill(count / 5, "good", i -> document.formatted(i, "n".repeat(200)));
          run.fill(count / 5, "bad", i -> "JSON.SET k" + i + " $.price 0");
          run.fill(count / 5, "good", i -> "JSON.NUMINCRBY k" + i + " $.stock -1");
        });
    System.exit(0);
  }

  private static void report(Path dir, String history, int keyCount, Consumer<PlanBenchmark> writes)
      throws IOException {
    try (PlanBenchmark planned = new PlanBenchmark(dir, VersionedStore.LAST_RULES);
        PlanBenchmark old = new PlanBenchmark(dir, 12)) {
      for (PlanBenchmark each : List.of(planned, old)) {
        writes.accept(each);
        each.store.checkpoint();
        each.until = each.server.revision;
      }
      String reads =
          medians(
              ROUNDS,
              List.of(
                  () -> planned.scan(false),
                  () -> planned.scan(true),
                  () -> planned.undo(" DRYRUN", keyCount),
                  () -> old.undo(" DRYRUN", keyCount)));
      String runs =
          medians(1, List.of(() -> planned.undo("", keyCount), () -> old.undo("", keyCount)));
      System.out.printf("| %s | %d | %s | %s |%n", history, keyCount, reads, runs);
    }
  }

  private static String medians(int rounds, List<Runnable> ways) {
    double[][] seconds = new double[ways.size()][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int way = 0; way < ways.size(); way++) {
        long began = System.nanoTime();
        ways.get(way).run();
        seconds[way][round] = (System.nanoTime() - began) / 1e9;
      }
    }
    return Stream.of(seconds)
        .map(each -> Arrays.stream(each).sorted().toArray()[rounds / 2])
        .map(median -> String.format(Locale.ROOT, "%.2f", median))
        .collect(Collectors.joining(" | "));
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

  private void scan(boolean readsRows) {
    server.lifecycle.begin(store.read(), server.context());
    try (ChangeScan change = new ChangeScan(server.keyspace, new ChangeId(to + 1, 0), until)) {
      while (change.next()) {
        if (readsRows && change.isRemoval()) {
          throw new AssertionError("no write deletes a key");
        }
      }
    }
  }

  private void undo(String option, int keyCount) {
    String cursor = "0";
    long changedCount = 0;
    do {
      String line =
          "REWIND MATCH * TO @"
              + to
              + " UNTIL @"
              + until
              + OPTIONS
              + " COUNT 1000 CURSOR "
              + cursor;
      List<?> page =
          Replies.list(
              server.rewind(line + option, new JobLimits(256 << 10, 60_000), slices -> true));
      changedCount += KeyValue.number(page.get(0));
      cursor = KeyValue.unquoted(page.get(1));
      if (store.isFull()) {
        store.checkpoint();
      }
    } while (!cursor.equals("0"));
    if (changedCount != keyCount) {
      throw new AssertionError("changed keys: " + changedCount + " (expected: " + keyCount + ")");
    }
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
