package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.version.ClusterVersion;
import heartwood.storage.Directories;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.TablesReader;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.RowBatches;
import heartwood.storage.version.VersionedStore;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.docs.DocPages;
import heartwood.tests.rig.Dialogue;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
import heartwood.tools.Main;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Data that a release has stored opens whole in every later one. For each format there is the
 * directory of a node that was killed, what was written into it, and what it must answer. From
 * format 7 on there is a backup of that node too.
 *
 * <p>{@code -Ddata.write=format-N} makes the archive of a new format from the file {@code
 * format-N.written.txt}, and puts the replies under the commands of {@code format-N.answers.txt}.
 * Read them before you commit. Never make an archive again once it is released. In the written
 * file, "# Flags:" configures the first start, and "# Blocked:" is a command that waits after the
 * restart. "# Declared as a copy" runs {@code recover --copy} before that restart.
 */
@Tag("slow")
class ReleasedDataTest {
  private static final String FOLDER = "tests/src/test/resources/heartwood/tests/released";

  /**
   * When the clock of a new archive begins. It is fixed, because the tokens of ONCE contain a time.
   * Open such an archive five minutes later.
   */
  private static final long WRITE_MILLIS = 1_800_000_000_000L;

  private final Path directory;

  ReleasedDataTest(@TempDir Path directory) {
    this.directory = directory;
  }

  /** The node's clock begins soon after the archive was made, or its past would have expired. */
  @ParameterizedTest
  @CsvSource({
    "format-3, 1798230951000",
    "format-4, 1797954400000",
    "format-5, 1798155985000",
    "format-6, 1800000300000",
    "format-7, 1800000300000",
    "format-8, 1800000300000",
    "format-9, 1800000300000",
    "format-10, 1800000300000",
    "format-11, 1800000300000",
    "format-12, 1800000300000",
    "format-13, 1800000300000",
    "format-14, 1800000300000"
  })
  void everyFormatOpensWhole(String format, long startMillis) throws Exception {
    unpack(format);
    requireAnswers(format, startMillis);
  }

  @ParameterizedTest
  @CsvSource({
    "format-7, 1800000300000",
    "format-8, 1800000300000",
    "format-9, 1800000300000",
    "format-10, 1800000300000",
    "format-11, 1800000300000",
    "format-12, 1800000300000",
    "format-13, 1800000300000",
    "format-14, 1800000300000"
  })
  void everyBackupOpensWhole(String format, long startMillis) throws Exception {
    run("restore", backupOf(format), "--dir", directory.toString());
    requireAnswers(format, startMillis);
  }

  @ParameterizedTest
  @CsvSource({
    "format-3, 1798230951000",
    "format-6, 1800000300000",
    "format-10, 1800000300000",
    "format-11, 1800000300000",
    "format-12, 1800000300000",
    "format-13, 1800000300000",
    "format-14, 1800000300000"
  })
  @Tag("long")
  void releasedFormatIsRebuiltAndSalvaged(String format, long startMillis) throws Exception {
    unpack(format);
    Directories.delete(directory.resolve("state"));
    run("recover", "--salvage", "--dir", directory.toString(), "--yes");
    List<String> keys = keysAt(startMillis);
    requireAnswers(format, startMillis);

    Directories.delete(directory);
    unpack(format);
    Path state = directory.resolve("state/state-0");
    try (LmdbTables tables = LmdbTables.open(state, LmdbOptions.forState());
        LmdbLogStore log = LmdbLogStore.open(directory.resolve("log"), LmdbOptions.forLog())) {
      log.compact(VersionedStore.appliedOf(tables).index());
      byte[] element;
      Table current = tables.open(VersionedStore.CURRENT_TABLE);
      try (TablesReader reader = tables.read();
          TableCursor rows = reader.cursor(current)) {
        assertThat(rows.seek(ByteBuffer.wrap(KeyLayout.objectPosition(0)))).isTrue();
        element = KeyLayout.bytes(rows.key());
      }
      for (int commit = 0; commit < 2; commit++) {
        try (RowBatches rows = new RowBatches(tables, VersionedStore.CURRENT_TABLE, false)) {
          rows.write(element, ByteBuffer.allocate(20)); // Without a checksum.
        }
      }
    }
    run("recover", "--salvage", "--dir", directory.toString(), "--yes");
    Path file = directory.resolve("before-salvage-1/REPORT.txt");
    String report = Files.readString(file);
    List<String> kept = keysAt(startMillis);
    assertThat(kept).hasSizeGreaterThan(keys.size() / 2);
    assertThat(keys).allMatch(key -> kept.contains(key) || report.contains('"' + key + '"'));
  }

  private List<String> keysAt(long startMillis) throws Exception {
    try (RunningNode node = new RunningNode(directory, clockFrom(startMillis));
        RawConnection client = RawConnection.open(node.port)) {
      return Replied.texts(client.call("KEYS", "*"));
    }
  }

  private void requireAnswers(String format, long startMillis) throws Exception {
    String expected = Dialogue.read(DocPages.class, "../released/" + format + ".answers.txt");

    try (RunningNode node = new RunningNode(directory, clockFrom(startMillis))) {
      assertThat(Dialogue.with(node.port, expected)).isEqualTo(expected);
    }
  }

  @Test
  @EnabledIfSystemProperty(
      named = "data.write",
      matches = ".+",
      disabledReason = "makes an archive; needs -Ddata.write=format-N")
  void writesANewFormat() throws Exception {
    String format = System.getProperty("data.write");
    Path folder = DocPages.root().resolve(FOLDER);
    String[] parts =
        Files.readString(folder.resolve(format + ".written.txt"))
            .replace("<100 KB>", "0123456789".repeat(10_000))
            .split("# Restart\n", -1);
    Clock clock = clockFrom(WRITE_MILLIS);
    try (RunningNode node = new RunningNode(directory, clock, wordsOf("# Flags: ", parts[0]))) {
      node.awaitInfo("raft_cluster_version:" + ClusterVersion.LATEST);
      assertThat(Dialogue.with(node.port, parts[0])).doesNotContain("\n-");
    }
    if (parts[1].contains("# Declared as a copy")) {
      run("recover", "--copy", "--dir", directory.toString());
    }
    try (RunningNode node = new RunningNode(directory, clock);
        RawConnection waiter = RawConnection.open(node.port)) {
      String[] blocked = wordsOf("# Blocked: ", parts[1]);
      if (blocked.length > 0) {
        waiter.send(blocked);
        waiter.flush();
        node.awaitInfo("blocked_clients:1");
      }
      // These commands are in the log only.
      assertThat(Dialogue.with(node.port, parts[1])).doesNotContain("\n-");
      pack(folder.resolve(format + ".zip"));
      Files.deleteIfExists(Path.of(backupOf(format)));
      run("backup", "--to", backupOf(format), "-p", "" + node.port);
      Path answers = folder.resolve(format + ".answers.txt");
      Files.writeString(answers, Dialogue.with(node.port, Files.readString(answers)));
    }
  }

  private static String[] wordsOf(String prefix, String text) {
    return text.lines()
        .filter(line -> line.startsWith(prefix))
        .flatMap(line -> Stream.of(line.substring(prefix.length()).split(" ", -1)))
        .toArray(String[]::new);
  }

  private static String backupOf(String format) {
    return DocPages.root().resolve(FOLDER).resolve(format + ".backup").toString();
  }

  private static void run(String... words) {
    assertThat(Main.execute(words)).isZero();
  }

  private static Clock clockFrom(long startMillis) {
    Duration shift = Duration.ofMillis(startMillis - System.currentTimeMillis());
    return Clock.offset(Clock.systemUTC(), shift);
  }

  /** A cluster of one. */
  private static final class RunningNode implements AutoCloseable {
    final int port = FreePorts.find(1).get(0);
    private final ServerNode node;

    RunningNode(Path directory, Clock clock, String... moreFlags) throws ConfigException {
      List<String> flags = new ArrayList<>();
      flags.addAll(List.of("--port", "" + port, "--dir", directory.toString()));
      flags.addAll(List.of(SteadyFlags.with(moreFlags)));
      node = ServerNode.start(ConfigReader.read(flags), null, clock);
    }

    void awaitInfo(String reached) {
      Await.until(
          reached,
          () -> {
            try (RawConnection client = RawConnection.open(port)) {
              return client.call("INFO", "raft", "clients").toString().contains(reached);
            } catch (IOException e) {
              return false;
            }
          });
    }

    @Override
    public void close() {
      node.close();
    }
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

  private void unpack(String format) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(
            Objects.requireNonNull(
                DocPages.class.getResourceAsStream("../released/" + format + ".zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        Files.createDirectories(path.getParent());
        Files.copy(zip, path);
      }
    }
  }
}
