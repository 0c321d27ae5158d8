package heartwood.tests.process.disk;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.threads.Daemons;
import heartwood.storage.Directories;
import heartwood.tests.chaos.SmallDisks;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.Printed;
import heartwood.tools.Main;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tools that write to a small disk. Needs the right to mount one. */
@Tag("slow")
@Tag("long")
@NullMarked
class SharedDiskTest {
  /** A node refuses writes below 32 MB of this, and tools leave 40 MB. */
  private static final String DISK_SIZE = "128m";

  private static final int VALUE_COUNT = 120;
  private static final int VALUE_BYTES = 100_000;

  @AutoClose private static final LocalCluster source = LocalCluster.of(1);

  private static final ClusterLayout layout = ClusterLayout.of(1);
  private static final Path disk = layout.directory(1);
  private static Path files = Path.of("");
  private static @Nullable SmallDisks disks;
  private static @Nullable LocalCluster neighbour;

  /** The source has 12 MB. Its archive has them in the log, after an empty base. */
  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    files = directory;
    disks = FullDiskTest.mounted(disk, DISK_SIZE);
    neighbour = layout.start();
    try (RawConnection client = source.connect(1)) {
      source.awaitServing(client);
      run(ExitCode.OK, "archive -p PORT --once --to FILES/archive");
      Random random = new Random(1);
      for (int i = 0; i < VALUE_COUNT; i++) {
        StringBuilder value = new StringBuilder();
        random.ints(VALUE_BYTES, '!', '~').forEach(value::appendCodePoint);
        client.call("SET", "key:" + i, value.toString());
      }
    }
    run(ExitCode.OK, "archive -p PORT --once --to FILES/archive");
    run(ExitCode.OK, "backup -p PORT --rate 0 --to FILES/saved.backup");
    run(ExitCode.OK, "export -p PORT --to FILES/dump.rdb");
    try (OutputStream packed = new GZIPOutputStream(Files.newOutputStream(files.resolve("gz")))) {
      Files.copy(files.resolve("dump.rdb"), packed);
    }
    Files.createDirectory(disk.resolve("tool"));
    disks.fillBut(disk, 43 << 20);
  }

  @AfterAll
  static void stop() {
    if (neighbour != null) {
      neighbour.killAll();
      requireNonNull(disks).close();
      neighbour.close();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sandbox redis://127.0.0.1:PORT --rate 0 --port 0 --tmp-dir DISK",
        "restore FILES/saved.backup --dir DISK/restored",
        "restore FILES/archive --dir DISK/restored",
        "restore FILES/dump.rdb --dir DISK/restored",
        "verify FILES/saved.backup --temp-dir DISK",
        "backup -p PORT --rate 0 --to DISK/saved.backup",
        "archive -p PORT --rate 0 --once --to DISK/archive",
        "export -p PORT --to DISK/dump.rdb",
        "cli -p PORT --rdb DISK/dump.rdb",
        "import FILES/gz -p PORT --check --spool DISK/spool"
      })
  void toolLeavesTheSpaceThatANodeNeedsForWrites(String line) throws IOException {
    try (RawConnection client = requireNonNull(neighbour).connect(1)) {
      assertThat(run(ExitCode.FAILED, line)).contains("a node that may share");

      assertThat(Files.getFileStore(disk).getUsableSpace()).isGreaterThan(39 << 20);
      assertThat(client.ask("SET", "probe", "1")).isEqualTo(new Reply.SimpleString("OK"));
    } finally {
      Directories.list(disk.resolve("tool")).forEach(Directories::delete);
    }
  }

  @Test
  void diskOfItsOwnMayBeFilled(@TempDir Path directory) throws IOException {
    Path own = directory.resolve("own");
    try (SmallDisks small = FullDiskTest.mounted(own, DISK_SIZE)) {
      small.fillBut(own, 43 << 20);

      run(ExitCode.OK, "backup -p PORT --rate 0 --to " + own.resolve("saved.backup"));
      Files.delete(own.resolve("saved.backup"));
      run(ExitCode.OK, "restore FILES/saved.backup --dir " + own.resolve("data"));

      assertThat(Files.getFileStore(own).getUsableSpace()).isLessThan(32 << 20);
    }
  }

  /** It has its own disk, because the neighbour would refuse the writes of the next test. */
  @Test
  void restoreObeysTheConfiguredMinimum(@TempDir Path directory) throws IOException {
    Files.writeString(files.resolve("tight.conf"), "disk-min-free 0\n");
    Files.writeString(files.resolve("wide.conf"), "disk-min-free 1000000gb\n");
    String restore = "restore FILES/saved.backup --config FILES/";

    Path own = directory.resolve("own");
    try (SmallDisks small = FullDiskTest.mounted(own, DISK_SIZE)) {
      Files.createFile(Files.createDirectory(own.resolve("node")).resolve("RUNNING"));
      small.fillBut(own, 43 << 20);

      run(ExitCode.FAILED, "restore FILES/saved.backup --dir " + own.resolve("refused"));
      run(ExitCode.OK, restore + "tight.conf --dir " + own.resolve("restored"));
    }
    Files.createFile(Files.createDirectory(files.resolve("node")).resolve("RUNNING"));
    run(ExitCode.FAILED, restore + "wide.conf --dir FILES/restored");
  }

  /** A sandbox that starts would never end. */
  private static String run(int exitCode, String line) {
    String[] words =
        Stream.of(line.split(" ", -1))
            .map(word -> word.replace("PORT", "" + source.address(1).proxyPort()))
            .map(word -> word.replaceFirst("^FILES", files.toString()))
            .map(word -> word.replaceFirst("^DISK", disk.resolve("tool").toString()))
            .toArray(String[]::new);
    Printed text = new Printed();
    CompletableFuture<Integer> result =
        CompletableFuture.supplyAsync(
            () -> Stdio.redirect(text, () -> Main.execute(words)),
            task -> Daemons.start("tool", task));
    Await.until(text::toString, () -> result.isDone() || text.toString().contains("is ready"));
    assertThat(result).as(text.toString()).isCompletedWithValue(exitCode);
    return text.toString();
  }
}
