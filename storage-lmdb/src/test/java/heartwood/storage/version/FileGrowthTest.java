package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.storage.version.RowText.applied;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.WriteTxn;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How many pages checkpoints use in the state's file. */
class FileGrowthTest {
  private static final int ROWS = 1500;

  private final Path directory;
  private LmdbTables tables;
  private VersionedStore store;

  FileGrowthTest(@TempDir Path directory) {
    this.directory = directory;
    open();
  }

  private void open() {
    tables = LmdbTables.open(directory, LmdbOptions.forState());
    store = VersionedStore.openStepped(tables, KINDS, 64 << 20, () -> Long.MAX_VALUE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aCheckpointReusesThePagesThatItsEarlierSlicesReplaced() {
    writeAllRows(1);
    store.checkpoint();
    long tableBytes = tables.bytesOf(VersionedStore.CURRENT_TABLE);

    writeAllRows(2);
    while (store.maybeCheckpoint()) {
      store.refresh();
    }

    assertThat(tables.room().reusableBytes()).isLessThan(tableBytes / 4);
  }

  @Test
  void aRollbackDoesNotCopyTheWholeTable() {
    writeAllRows(1);
    store.checkpoint();
    long tableBytes = tables.bytesOf(VersionedStore.CURRENT_TABLE);
    writeAllRows(2);
    for (int rows = 0; rows < 0.9 * ROWS; rows += CheckpointWriter.SliceSize.STEPPED.rows()) {
      store.maybeCheckpoint();
      store.refresh();
    }
    long fileBytes = tables.usedBytes();

    close();
    open();

    assertThat(store.applied().index()).isOne();
    assertThat(tables.usedBytes() - fileBytes).isLessThan(tableBytes / 4);
  }

  private void writeAllRows(long revision) {
    try (WriteTxn txn = store.write(revision)) {
      for (int i = 0; i < ROWS; i++) {
        txn.put(NumberedRows.key(i), new byte[400]);
      }
      txn.commit();
    }
    store.requestCheckpoint();
    applied(store, revision);
  }
}
