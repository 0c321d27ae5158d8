package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.Dialogue;
import heartwood.tools.Main;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data that a release has stored opens whole in every later one. For each format there is the
 * directory of a node that was killed, what was written into it, and what it must answer. From
 * format 7 on there is a backup of that node too. {@link ReleasedRecoveryTest} gives the same data
 * to the tools.
 *
 * <p>{@code -Ddata.write=format-N} makes the archive of a new format from the file {@code
 * format-N.written.txt}, and puts the replies under the commands of {@code format-N.answers.txt}.
 * Read them before you commit. Never make an archive again once it is released. In the written
 * file, "# Flags:" configures the first start, and "# Blocked:" is a command that waits after the
 * restart. "# Declared as a copy" runs {@code recover --copy} before that restart.
 */
@Tag("slow")
class ReleasedDataTest {
  private final Path directory;

  ReleasedDataTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @ParameterizedTest
  @MethodSource("heartwood.tests.process.ReleasedFormat#all")
  void everyFormatOpensWhole(ReleasedFormat format) throws Exception {
    format.unpack(directory);
    requireWhole(format);
  }

  @ParameterizedTest
  @MethodSource("formatsWithBackup")
  void everyBackupOpensWhole(ReleasedFormat format) throws Exception {
    run("restore", format.file("backup").toString(), "--dir", directory.toString());
    requireWhole(format);
  }

  static Stream<ReleasedFormat> formatsWithBackup() {
    return ReleasedFormat.all().filter(format -> format.number() >= 7);
  }

  private void requireWhole(ReleasedFormat format) throws Exception {
    try (SingleNode node = new SingleNode(directory, format.clock())) {
      node.awaitInfo("raft_cluster_version:" + ClusterVersion.LATEST);
      format.requireAnswers(node, ClusterVersion.LATEST);
      ReleasedFormat.requireServing(node);
    }
  }

  @Test
  @EnabledIfSystemProperty(
      named = "data.write",
      matches = ".+",
      disabledReason = "makes an archive; needs -Ddata.write=format-N")
  void writesANewFormat() throws Exception {
    ReleasedFormat format =
        new ReleasedFormat(
            Integer.parseInt(System.getProperty("data.write").replace("format-", "")));
    String[] parts =
        Files.readString(format.file("written.txt"))
            .replace("<100 KB>", "0123456789".repeat(10_000))
            .split("# Restart\n", -1);
    Clock clock = ReleasedFormat.clockFrom(ReleasedFormat.WRITE_MILLIS);
    try (SingleNode node = new SingleNode(directory, clock, wordsOf("# Flags: ", parts[0]))) {
      node.awaitInfo("raft_cluster_version:" + ClusterVersion.LATEST);
      assertThat(Dialogue.with(node.port, parts[0])).doesNotContain("\n-");
    }
    if (parts[1].contains("# Declared as a copy")) {
      run("recover", "--copy", "--dir", directory.toString());
    }
    try (SingleNode node = new SingleNode(directory, clock);
        RawConnection waiter = RawConnection.open(node.port)) {
      String[] blocked = wordsOf("# Blocked: ", parts[1]);
      if (blocked.length > 0) {
        waiter.send(blocked);
        waiter.flush();
        node.awaitInfo("blocked_clients:1");
      }
      // These commands are in the log only.
      assertThat(Dialogue.with(node.port, parts[1])).doesNotContain("\n-");
      pack(format.file("zip"));
      Files.deleteIfExists(format.file("backup"));
      run("backup", "--to", format.file("backup").toString(), "-p", "" + node.port);
      Path answers = format.file("answers.txt");
      Files.writeString(answers, Dialogue.with(node.port, Files.readString(answers)));
    }
  }

  private static String[] wordsOf(String prefix, String text) {
    return text.lines()
        .filter(line -> line.startsWith(prefix))
        .flatMap(line -> Stream.of(line.substring(prefix.length()).split(" ", -1)))
        .toArray(String[]::new);
  }

  private static void run(String... words) {
    assertThat(Main.execute(words)).isZero();
  }

  private void pack(Path archive) throws IOException {
    try (OutputStream file = Files.newOutputStream(archive);
        ZipOutputStream zip = new ZipOutputStream(file);
        Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
        zip.putNextEntry(new ZipEntry(directory.relativize(path).toString()));
        Files.copy(path, zip);
      }
    }
  }
}
