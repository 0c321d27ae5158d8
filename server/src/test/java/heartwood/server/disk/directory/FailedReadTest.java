package heartwood.server.disk.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.storage.Directories;
import heartwood.storage.DiskFault;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read that fails for a while costs a member of three nothing. No peer runs. */
class FailedReadTest {
  private final Path directory;
  private final ServerConfig config;

  FailedReadTest(@TempDir Path directory) throws ConfigException {
    this.directory = directory;
    String members = "1@127.0.0.1:1:2:3:0 2@127.0.0.1:4:5:6:0 3@127.0.0.1:7:8:9:0";
    config =
        ConfigReader.read(
            List.of(
                ("--node-id 1 --cluster-id test --cluster-bootstrap yes --cluster-members "
                        + members
                        + " --dir "
                        + directory)
                    .split(" ")));
    NodeData data = NodeData.open(config);
    data.log().setRepairable(true);
    data.log().write(new LogBatch(List.of(), new HardState(2, null, 0)));
    data.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"log/data.mdb", "log/journal-0", "log/SYNCED-0 log/SYNCED-1"})
  void unreadableLogIsLeftAsItIs(String names) {
    List<String> files = List.of(names.split(" "));
    files.forEach(this::failReads);
    assertThatThrownBy(() -> NodeData.open(config)).hasMessageContaining("cannot be read");
    files.forEach(this::allowReads);

    NodeData data = NodeData.open(config);
    data.close();
    assertThat(data.log().suspectTerm()).isZero();
  }

  @Test
  void offerOfASnapshotDeletesNoStateThatWasPutAside() throws IOException {
    failReads("state/state-0/data.mdb");
    NodeData data = NodeData.open(config);
    Path aside = directory.resolve("state/damaged-state-0");
    try (RandomAccessFile sparse = new RandomAccessFile(aside.resolve("large").toFile(), "rw")) {
      sparse.setLength(200L << 30);
      NodeId leader = new NodeId(2);
      SnapshotId offer = new SnapshotId(leader, 9, 1, DiskFault.freeBytes(aside) + (100L << 30), 0);
      NodeSnapshots snapshots =
          new NodeSnapshots(
              new NodeId(1),
              data.files(),
              () -> 0,
              () -> true,
              () -> {},
              store -> {},
              damage -> {});

      assertThat(snapshots.makeRoom(offer)).isFalse();
      assertThatThrownBy(() -> snapshots.receive(offer, 0, new byte[1]))
          .hasMessageContaining("bytes free");
      assertThat(aside).exists();

      assertThat(snapshots.tryDiscardStatesAside(offer)).isTrue();
      assertThat(aside).doesNotExist();
    } finally {
      data.close();
    }
  }

  @Test
  void failedReadLeavesNoMarkOfDamage() {
    NodeData data = NodeData.open(config);
    failReads("state/state-0/data.mdb");
    data.noteDamage(catchThrowable(() -> data.files().check(() -> {})));
    allowReads("state/state-0/data.mdb");
    data.close();

    assertThat(directory.resolve("RUNNING")).content().contains("failed");
    assertThat(isLostAtStart()).isFalse();
  }

  @Test
  void stateThatWasPutAsideIsUsedAgainOnceItIsSound() {
    failReads("state/state-0/data.mdb");
    assertThat(isLostAtStart()).isTrue();
    assertThat(isLostAtStart()).isTrue();

    allowReads("state/damaged-state-0/data.mdb");

    assertThat(isLostAtStart()).isFalse();
  }

  @Test
  void salvageSkipsOnlyThePageThatStaysUnreadable() throws IOException {
    Set<Long> tried = new HashSet<>();
    LogCopy.Source disk =
        (into, offset) -> {
          if (tried.add(offset) || offset == 4096) {
            throw new IOException("Input/output error");
          }
          return into.put(UTF_8.encode("x".repeat(into.remaining()))).position();
        };

    LogCopy.copyReadable(disk, 8200, directory.resolve("copy"));

    assertThat(directory.resolve("copy"))
        .hasContent("x".repeat(4096) + "\0".repeat(4096) + "x".repeat(8));
  }

  private boolean isLostAtStart() {
    NodeData data = NodeData.open(config);
    boolean isLost = data.store().applied().isLost();
    data.close();
    return isLost;
  }

  /** A directory opens like a file, but each read of it fails. */
  private void failReads(String file) {
    Directories.rename(directory.resolve(file), directory.resolve(file + ".away"));
    Directories.create(directory.resolve(file));
  }

  private void allowReads(String file) {
    Directories.delete(directory.resolve(file));
    Directories.rename(directory.resolve(file + ".away"), directory.resolve(file));
  }
}
