package heartwood.tools.backup;

import static heartwood.tools.backup.ToolRun.failing;
import static heartwood.tools.backup.ToolRun.succeeding;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.LogEntry;
import heartwood.server.clock.AdjustableClock;
import heartwood.server.disk.backup.EntryBlock;
import heartwood.storage.Directories;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive survives the faults that all nodes share. */
@Tag("slow")
@Tag("long")
class ArchiveFaultsTest {
  private final Path source;
  private final Path archive;
  private final Path restored;

  ArchiveFaultsTest(@TempDir Path directory) {
    source = directory.resolve("source");
    archive = directory.resolve("archive");
    restored = directory.resolve("restored");
  }

  @Test
  void restoreSkipsAFatalEntryAndLaterWritesKeepTheirRevisions() throws Exception {
    String revision;
    try (TestNode node = new TestNode(source)) {
      archive(node);
      node.run("SET bad secret", "SET after 1");
      archive(node);
      node.run("SET last 2");
      revision = node.call("HISTORY", "last").split(" ", -1)[0];
      archive(node);
    }
    for (Path file : files()) {
      plantFatalEntry(file);
    }

    String refusal = failing("restore", archive, "--dir", restored);
    assertThat(refusal).contains("cannot be applied (command: set)");
    String index = refusal.replaceAll("(?s).*--skip-entry (\\d+).*", "$1");
    assertThat(succeeding("restore", archive, "--dir", restored, "--skip-entry", index))
        .contains("set \"bad\" in database 0", "could not be compared")
        .doesNotContain("secret");

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("MGET", "bad", "after", "last")).isEqualTo("(nil) 1 2");
      assertThat(node.call("HISTORY", "last")).startsWith(revision + " ");
    }
  }

  @Test
  void heldJumpDeletesNoBackup() throws Exception {
    AdjustableClock clock = new AdjustableClock();
    try (TestNode node = new TestNode(source, clock)) {
      archive(node);
      List<Path> before = files();

      for (int years = 1; years <= 2; years++) {
        clock.advance(Duration.ofDays(365));
        node.run("INCR years");
        archive(node);
      }

      assertThat(files()).containsAll(before);
    }
  }

  private void archive(TestNode node) {
    succeeding(
        "archive", "--to", archive, "-p", node.port(), "--once", "--rate", "0", "--timeout", "2m");
  }

  private List<Path> files() {
    return Directories.list(Directories.list(archive).get(0));
  }

  private static void plantFatalEntry(Path file) throws IOException {
    BackupReader reader =
        new BackupReader("file", new ByteArrayInputStream(Files.readAllBytes(file)));
    try (OutputStream out = Files.newOutputStream(file)) {
      BackupWriter writer = new BackupWriter(out, reader.manifest());
      for (BackupReader.Block block = reader.next(); block != null; block = reader.next()) {
        boolean isState = block.kind() == BackupFormat.STATE;
        writer.write(block.kind(), isState ? block.payload() : withFatalEntry(block.payload()));
      }
      writer.finish();
    }
  }

  private static byte[] withFatalEntry(byte[] block) {
    List<LogEntry> entries = new ArrayList<>();
    for (LogEntry entry : EntryBlock.decode(block)) {
      boolean isBad = new String(entry.payload(), StandardCharsets.ISO_8859_1).contains("secret");
      byte[] payload = isBad ? PlantedEntry.fatal("SET", "bad", "secret") : entry.payload();
      entries.add(new LogEntry(entry.index(), entry.term(), entry.kind(), payload));
    }
    return EntryBlock.encode(entries);
  }
}
