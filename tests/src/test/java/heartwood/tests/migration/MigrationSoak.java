package heartwood.tests.migration;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import heartwood.testsupport.NewThread;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.Unchecked;
import heartwood.tools.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Import and export at full size, with real processes. The tool has a heap of 256 MB. {@code
 * -Dredis.server=PATH} names the source; {@code -Dmigration.keys} and {@code -Dmigration.fields}
 * set the sizes, {@code -Dmigration.nodes} the cluster's, and {@code -Dmigration.rate} the rounds
 * of writes a second.
 */
@Tag("slow")
class MigrationSoak {
  private static final int KEYS = Integer.getInteger("migration.keys", 1_000_000);
  private static final int FIELDS = Integer.getInteger("migration.fields", 5_000_000);
  private static final int NODES = Integer.getInteger("migration.nodes", 3);
  private static final int RATE = Integer.getInteger("migration.rate", 100);
  private static final int STEP = 20_000;
  private static final Duration BOUND = Duration.ofHours(1);
  private static final String[] REDIS_FLAGS = {
    "--repl-backlog-size", "256mb", "--enable-debug-command", "local"
  };

  /** Writes the keys ARGV[1] to ARGV[2], or changes them if they exist. */
  private static final String WRITE =
      """
      for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
        local key, kind, word = 'key:' .. i, i % 6, ARGV[3]
        if kind == 0 then redis.call('APPEND', key, word)
        elseif kind == 1 then redis.call('RPUSH', key, word, i)
        elseif kind == 2 then redis.call('SADD', key, word, i)
        elseif kind == 3 then redis.call('ZINCRBY', key, i / 7, word)
        elseif kind == 4 then
          redis.call('HSET', key, word, i, 'name', word)
          if i % 5 == 0 then redis.pcall('HEXPIRE', key, 90000, 'FIELDS', 1, word) end
        else
          redis.call('XADD', key, '*', 'f', word)
          redis.pcall('XGROUP', 'CREATE', key, 'g', '0')
          redis.call('XREADGROUP', 'GROUP', 'g', word, 'STREAMS', key, '>')
        end
        if i % 7 == 0 then redis.call('EXPIRE', key, 90000) end
      end""";

  /** DEBUG DIGEST notes only whether a key expires. */
  private static final String SUM_OF_EXPIRIES =
      """
      local sum, cursor = 0, '0'
      repeat
        local page = redis.call('SCAN', cursor, 'COUNT', 1000)
        for _, key in ipairs(page[2]) do sum = sum + redis.call('PEXPIRETIME', key) % 1000003 end
        cursor = page[1]
      until cursor == '0'
      return sum""";

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path directory;

  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void stopProcesses() {
    processes.forEach(Process::destroyForcibly);
  }

  @Test
  void aBusySourceArrivesThoughTheImporterAndTheLeaderAreKilled() throws Exception {
    try (Redis source = new Redis(directory, REDIS_FLAGS);
        LocalCluster cluster =
            ClusterLayout.of(NODES, "-XX:TieredStopAtLevel=4")
                .asProcesses()
                .withServerDefaults()
                .start()) {
      fill(source.client);
      cluster.awaitVersion();
      int leader = cluster.awaitLeader();
      int observed = NODES == 1 ? leader : cluster.follower();
      String port = "" + cluster.address(leader).proxyPort();
      AtomicBoolean isStopped = new AtomicBoolean();
      CompletableFuture<Long> writes =
          NewThread.supply(() -> writeUntil(isStopped, source.client.port));
      long began = System.nanoTime();
      try (Client observer = new Client(cluster.address(observed).proxyPort())) {
        Process first = tool("import", source.url(), "-p", port, "--follow");
        awaitKeys(observer, KEYS / 4, first);
        first.destroyForcibly().waitFor();
        Process second = tool("import", source.url(), "-p", port, "--follow");
        awaitKeys(observer, KEYS / 2, second);
        Await.until("it resumes", BOUND, () -> log().contains("Resuming"));
        int killed = cluster.awaitLeader();
        cluster.kill(killed);
        cluster.launch(killed);
        awaitSlowly("it catches up", () -> log().contains("Caught up") || !second.isAlive());
        cluster.awaitAllAnswering();
        assertThat(second.isAlive()).as(log()).isTrue();
        isStopped.set(true);
        System.out.println("rounds of writes: " + writes.join());
        second.destroy();
        second.waitFor();
      } finally {
        isStopped.set(true);
      }
      System.out.printf("caught up after %.1f s%n", secondsSince(began));
      System.out.printf("the switch took %.1f s%n", run("import", source.url(), "-p", port));
      assertThat(source.client.info("stats")).contains("sync_full:1\r");
      requireEqualExport(source, port);
      cluster.awaitEqualStates();
      log().lines().filter(line -> !line.contains("/s")).forEach(System.out::println);
    }
  }

  private static void fill(Client redis) {
    for (int i = 0; i < KEYS; i += STEP) {
      redis.call("EVAL", WRITE, "0", "" + i, "" + (Math.min(KEYS, i + STEP) - 1), "first");
    }
    String fields =
        "for i = ARGV[1] + 1, ARGV[2] + 0 do redis.call('HSET', 'huge', 'f' .. i, i) end";
    for (int i = 0; i < FIELDS; i += STEP) {
      redis.call("EVAL", fields, "0", "" + i, "" + Math.min(FIELDS, i + STEP));
    }
  }

  /** A round has about 15 writes. */
  private static long writeUntil(AtomicBoolean isStopped, int port) {
    Random random = new Random(1);
    try (Client redis = new Client(port)) {
      long round = 0;
      for (; !isStopped.get(); round++) {
        int key = random.nextInt(KEYS);
        redis.call("EVAL", WRITE, "0", "" + key, "" + (key + 5), "w" + round);
        redis.run("INCR rounds", "HINCRBY huge f" + random.nextInt(FIELDS) + " 1");
        redis.run("DEL key:" + random.nextInt(KEYS));
        // A lagging import must not let this key expire.
        redis.run("MULTI", "INCR lease", "PEXPIRE lease 3000", "EXEC");
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / RATE);
      }
      redis.run("PERSIST lease");
      return round;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitKeys(Client node, int count, Process importer) {
    awaitSlowly(
        count + " keys",
        () -> {
          assertThat(importer.isAlive()).as(this::log).isTrue();
          return node.tryCall("DBSIZE") instanceof Reply.IntegerReply size && size.value() >= count;
        });
  }

  /** Frequent polling would take a noticeable share of the CPU time. */
  private static void awaitSlowly(String what, BooleanSupplier condition) {
    Await.until(
        what,
        BOUND,
        () -> {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
          return condition.getAsBoolean();
        });
  }

  /** Lets the source's own program judge: it loads an export, and both compute their digests. */
  private void requireEqualExport(Redis source, String port) throws Exception {
    Path copy = Files.createDirectory(directory.resolve("copy"));
    List<String> words = new ArrayList<>(List.of("export", "--to", copy + "/dump.rdb", "-p", port));
    if (source.client.hasFieldExpiry()) {
      words.addAll(
          List.of("--for", source.client.info("server").contains("valkey_") ? "valkey" : "redis"));
    }
    System.out.printf("the export took %.1f s%n", run(words.toArray(String[]::new)));
    try (Redis loaded = new Redis(copy, REDIS_FLAGS)) {
      assertThat(loaded.client.call("DEBUG", "DIGEST"))
          .isEqualTo(source.client.call("DEBUG", "DIGEST"));
      assertThat(loaded.client.call("EVAL", SUM_OF_EXPIRIES, "0"))
          .isEqualTo(source.client.call("EVAL", SUM_OF_EXPIRIES, "0"));
    }
  }

  /** Runs the tool to its end, and returns the seconds. */
  private double run(String... arguments) throws Exception {

    long began = System.nanoTime();
    assertThat(tool(arguments).waitFor()).as(this::log).isZero();
    return secondsSince(began);
  }

  private Process tool(String... arguments) throws IOException {
    Process process =
        ProcessRun.java(
                List.of("-XX:TieredStopAtLevel=1", "-Xmx256m", "-XX:+UseSerialGC"),
                Main.class,
                arguments)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
            .start();
    processes.add(process);
    return process;
  }

  private String log() {
    return Unchecked.get(() -> Files.readString(directory.resolve("log")));
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
