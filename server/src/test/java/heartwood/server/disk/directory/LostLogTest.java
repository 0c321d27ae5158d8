package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.storage.Applied;
import heartwood.storage.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts after several files of the log were deleted, or replaced by older ones. */
class LostLogTest {
  private final Path directory;
  private final ServerConfig config;
  private final byte[] members;

  LostLogTest(@TempDir Path directory) throws ConfigException {
    this.directory = directory;
    config = ConfigReader.read(List.of("--port", "0", "--dir", directory.toString()));
    NodeData data = NodeData.open(config);
    members = ConfigurationCodec.encode(data.configuration());
    data.log().setRepairable(true);
    data.log().write(new LogBatch(List.of(), new HardState(2, null, 0)));
    data.close();
  }

  @Test
  void logThatEndsBeforeACheckpointIsSuspect() {
    checkpoint();

    assertThat(suspectTermAtStart()).isEqualTo(3);
    Directories.delete(directory.resolve("log/journal-0")); // A salvage must not lower the term.
    assertThat(suspectTermAtStart()).isEqualTo(3);
  }

  @Test
  void logThatEndsBeforeAnInstalledSnapshotIsSound() throws IOException {
    checkpoint();
    Files.move(directory.resolve("state/state-0"), directory.resolve("state/state-9-2"));
    Files.writeString(directory.resolve("state/CURRENT"), "state-9-2\n");

    assertThat(suspectTermAtStart()).isZero();
  }

  @Test
  void oneSyncMarkIsEnoughForARepair() {
    Directories.list(directory.resolve("log")).stream()
        .filter(file -> !file.endsWith("SYNCED-1"))
        .forEach(Directories::delete);

    assertThat(suspectTermAtStart()).isEqualTo(2);
  }

  @Test
  void syncMarkThatCanNeitherBeReadNorWrittenIsReplaced() throws IOException {
    Path mark = directory.resolve("log/SYNCED-0");
    Files.delete(mark);
    Files.createDirectory(mark);

    assertThat(suspectTermAtStart()).isZero();
    assertThat(mark).isRegularFile();
  }

  @Test
  void nodeWithoutItsLogNamesTheWayOn() {
    checkpoint();
    Directories.delete(directory.resolve("log"));

    assertThatThrownBy(() -> NodeData.open(config))
        .hasMessageContainingAll("its log is missing", "restore a backup");
  }

  private void checkpoint() {
    StateFiles.create(
        directory.resolve("state"),
        new Applied(9, 3, 0, 0, 0, members),
        NodeData.stateOptions(config));
  }

  private long suspectTermAtStart() {
    NodeData data = NodeData.open(config);
    data.close();
    return data.log().suspectTerm();
  }
}
