package heartwood.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.message.NodeId;
import heartwood.storage.Applied;
import heartwood.storage.Directories;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TablesWriter;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateCopyTest {
  private final Path path;
  private final StateDirectory directory;
  private final LmdbTables tables;

  StateCopyTest(@TempDir Path parent) {
    path = parent.resolve("state");
    directory = StateDirectory.create(path, LmdbOptions.forState());
    tables = directory.openTables();
    VersionedStore.initialize(tables, new Applied(7, 1, 9, 0, 0, new byte[0]));
  }

  @AfterEach
  void close() {
    tables.close();
    directory.close();
  }

  @Test
  void copyLeavesTheSnapshotForPeersAlone() {
    try (StagedSnapshot offer = directory.stage(tables, new NodeId(1))) {
      int filesBefore = Directories.list(path).size();
      try (StateCopy copy = directory.copy(tables)) {
        assertThat(copy.index()).isEqualTo(7);
        assertThat(readAll(copy)).isEqualTo(offer.id().byteCount());
      }

      assertThat(offer.isSound()).isTrue();
      assertThat(Directories.list(path)).hasSize(filesBefore);
    }
  }

  @Test
  void copyWithADamagedRowCannotBeReadToItsEnd() {
    Table current = tables.open("current");
    try (TablesWriter writer = tables.write()) {
      writer.put(current, new byte[] {1}, new byte[20]); // Without a checksum.
      writer.commit();
    }

    try (StateCopy copy = directory.copy(tables)) {
      assertThatThrownBy(() -> readAll(copy)).isInstanceOf(StorageException.DamagedRow.class);
    }
  }

  private static long readAll(StateCopy copy) {
    long bytes = 0;
    while (!copy.isRead()) {
      bytes += copy.next(5000).length;
    }
    return bytes;
  }
}
