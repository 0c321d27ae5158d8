package heartwood.tests.process.disk;

import static heartwood.testsupport.commands.RemovedMarkers.MARKER;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.rig.LocalCluster;
import heartwood.tests.rig.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.commands.RemovedMarkers;
import heartwood.tools.Main;
import heartwood.tools.console.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After {@code heartwood erase}, a marker is in no file of any node, and all else is there. */
@NullMarked
@Tag("slow")
@Tag("long")
class EraseTest {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final List<Integer> NODES = List.of(1, 2, 3);

  private final StringWriter output = new StringWriter();

  @Test
  void underLoadAndThroughAKill(@TempDir Path temp) throws IOException {
    try (LocalCluster cluster = LocalCluster.of(3, "--overlay-max-bytes", "2mb")) {
      cluster.allowElections();
      cluster.awaitVersion();
      cluster.call(1, "SET", "other", "old");
      cluster.call(1, "TIMELINE", "PIN", "before", "now");
      cluster.call(1, "SET", "other", "new");
      cluster.call(1, "SET", "person:flushed", MARKER + "x".repeat(3_000_000));
      cluster.call(1, "MOVE", "person:flushed", "1");
      cluster.call(1, "EVAL", "redis.call('SELECT', 1) redis.call('FLUSHDB')", "0");
      cluster.call(1, RemovedMarkers.INDEX.toArray(String[]::new));
      RemovedMarkers.cases().stream()
          .flatMap(example -> example.commands().stream())
          .forEach(command -> cluster.call(1, command.toArray(String[]::new)));
      Await.until(
          "the marker expires", BOUND, () -> cluster.integer(1, "HLEN", "person:hexpire") == 1);
      for (String name : List.of("log-before-recovery", "log.salvaged", "log.salvaged-aside.new")) {
        Path aside = Files.createDirectory(cluster.directory(2).resolve(name));
        Files.writeString(aside.resolve("data.mdb"), MARKER);
      }
      Path archive = temp.resolve("archive");
      NODES.forEach(node -> assertThat(filesWithMarker(cluster.directory(node))).isNotEmpty());

      CompletableFuture<Integer> exitCode =
          CompletableFuture.supplyAsync(
              () -> run(cluster, "erase", "--match", "person:*", "--all", "--yes"));
      int victim = cluster.follower();
      int writer = victim % 3 + 1;
      boolean isKilled = false;
      int written = 0;
      while (!exitCode.isDone()) {
        cluster.call(writer, "SET", "load:" + written++, "x".repeat(3000));
        if (!isKilled && output.toString().matches("(?s).*n" + victim + ": (rewriting|log).*")) {
          cluster.kill(victim);
          cluster.start(victim);
          isKilled = true;
        }
      }

      assertThat(exitCode.join()).as(output.toString()).isEqualTo(ExitCode.OK);
      assertThat(isKilled).isTrue();
      assertThat(output.toString()).contains("the current values of", "\"person:");
      NODES.forEach(cluster::stop);
      NODES.forEach(node -> assertThat(filesWithMarker(cluster.directory(node))).isEmpty());
      NODES.forEach(cluster::start);
      assertThat(run(cluster, "backup", "--to", "" + temp.resolve("backup"))).isZero();
      assertThat(run(cluster, "archive", "--once", "--to", "" + archive)).isZero();
      assertThat(filesWithMarker(temp)).isEmpty();
      for (int node : NODES) {
        assertThat(Replied.elements(cluster.call(node, "KEYS", "load:*"))).hasSize(written);
        assertThat(Replied.text(cluster.call(node, "AT", "#before", "GET", "other")))
            .isEqualTo("old");
      }
    }
  }

  @Test
  void aStoppedNodeIsNamedAndARepeatReachesIt() {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      cluster.allowElections();
      cluster.awaitVersion();
      cluster.call(1, "SET", "k\u00fc", MARKER);
      cluster.call(1, "DEL", "k\u00fc");
      cluster.call(3, "EXISTS", "k\u00fc");
      cluster.stop(3);

      assertThat(run(cluster, "erase", "k\u00fc", "--yes")).isEqualTo(ExitCode.UNHEALTHY);
      assertThat(filesWithMarker(cluster.directory(1))).isNotEmpty();

      assertThat(run(cluster, "erase", "--escaped", "k\\xc3\\xbc", "--yes", "--force"))
          .isEqualTo(ExitCode.FAILED);
      assertThat(output.toString())
          .contains("the files of n3", "The erasure is incomplete")
          .doesNotContain("has no history");
      assertThat(filesWithMarker(cluster.directory(1))).isEmpty();

      cluster.start(3);
      assertThat(run(cluster, "erase", "k\u00fc", "typo", "--yes")).as(output.toString()).isZero();
      assertThat(output.toString()).containsPattern("database 0 has no history of .*\"typo\"");
      NODES.forEach(node -> assertThat(filesWithMarker(cluster.directory(node))).isEmpty());
    }
  }

  @Test
  void aRunningArchiveGetsNoGap(@TempDir Path archive) {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      String[] once = {"archive", "--once", "--to", "" + archive};
      assertThat(run(cluster, once)).isZero();
      cluster.call(1, "SET", "k", MARKER);
      cluster.call(1, "DEL", "k");

      CompletableFuture<Integer> exitCode =
          CompletableFuture.supplyAsync(() -> run(cluster, "erase", "k", "--yes"));
      Await.until("the log's turn", BOUND, () -> output.toString().contains("rewriting the log"));
      cluster.awaitTicks(1, 100);
      assertThat(exitCode).isNotDone();
      assertThat(run(cluster, once)).isZero();

      assertThat(exitCode.join()).as(output.toString()).isZero();
      assertThat(filesWithMarker(cluster.directory(1))).isEmpty();
      assertThat(run(cluster, once)).isZero();
      assertThat(output.toString()).doesNotContain("gap");
    }
  }

  private int run(LocalCluster cluster, String... words) {
    PrintWriter writer = new PrintWriter(output, true);
    String[] arguments =
        Stream.concat(Stream.of(words), Stream.of("-p", "" + cluster.address(1).proxyPort()))
            .toArray(String[]::new);
    return Main.commandLine(List.of()).setOut(writer).setErr(writer).execute(arguments);
  }

  private static List<Path> filesWithMarker(Path directory) {
    assertThat(directory).isDirectory();
    // Closing a lock's file would release the lock of a node in this process.
    return below(directory)
        .filter(file -> Files.isRegularFile(file) && !file.toString().matches(".*(LOCK|lock.mdb)"))
        .filter(EraseTest::hasMarker)
        .toList();
  }

  /** {@link Files#walk} would fail if a running node deleted a file meanwhile. */
  private static Stream<Path> below(Path top) {
    if (!Files.isDirectory(top)) {
      return Stream.of(top);
    }
    try (Stream<Path> children = Files.list(top)) {
      return children.flatMap(EraseTest::below).toList().stream();
    } catch (NoSuchFileException e) {
      return Stream.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean hasMarker(Path file) {
    try {
      return Files.readString(file, ISO_8859_1).contains(MARKER);
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
