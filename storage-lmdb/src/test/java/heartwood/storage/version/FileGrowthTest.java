package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.storage.version.RowText.applied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.storage.WriteTxn;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many pages checkpoints use in the state's file. */
class FileGrowthTest {
  private static final int ROWS = 1500;

  /** LMDB's header, pointer and padding, the revision and the checksum. */
  private static final int ROW_OVERHEAD_BYTES = 23;

  private final Path directory;
  private LmdbTables tables;
  private VersionedStore store;

  FileGrowthTest(@TempDir Path directory) {
    this.directory = directory;
    open();
  }

  private void open() {
    tables = LmdbTables.open(directory, LmdbOptions.forState());
    store =
        VersionedStore.openStepped(
            TestVersions.latest(tables), KINDS, 64 << 20, () -> Long.MAX_VALUE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aCheckpointReusesThePagesThatItsEarlierSlicesReplaced(@TempDir Path scratch) {
    requireSmallPages(scratch);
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
  void aHalfWrittenCheckpointReportsTheSizeBeforeIt() {
    writeAllRows(1);
    store.maybeCheckpoint();
    assertThat(store.bytesBeforeSlices().orElseThrow())
        .isLessThan(tables.bytesOf(VersionedStore.CURRENT_TABLE));

    while (store.maybeCheckpoint()) {
      store.refresh();
    }

    assertThat(store.bytesBeforeSlices()).isEmpty();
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

  /** As the elements of new collections, which the row with the next object id follows. */
  @ParameterizedTest
  @CsvSource({"16, 16, 0.8", "100, 100, 0.85", "300, 300, 0.8", "700, 700, 0.75", "10, 100, 0.8"})
  @Tag("long")
  void ascendingRowsBeforeAStoredRowFillTheirPages(
      int minBytes, int maxBytes, double fill, @TempDir Path scratch) {
    requireSmallPages(scratch);
    store.close();
    tables = LmdbTables.open(directory, LmdbOptions.forState());
    store =
        VersionedStore.open(
            TestVersions.latest(tables), KINDS, 64 << 20, () -> Long.MAX_VALUE); // Large slices.
    RowText.put(store, 1, "last", "1");
    applied(store, 1);
    store.checkpoint();
    int count = 10_000;
    SplittableRandom random = new SplittableRandom(1);
    long bytes = 0;

    try (WriteTxn txn = store.write(2)) {
      for (int i = 0; i < count; i++) {
        byte[] key = NumberedRows.key(i);
        byte[] value = new byte[random.nextInt(minBytes, maxBytes + 1)];
        txn.put(key, value);
        bytes += key.length + value.length + ROW_OVERHEAD_BYTES;
      }
      txn.commit();
    }
    applied(store, 2);
    store.checkpoint();

    assertThat((double) bytes / tables.bytesOf(VersionedStore.CURRENT_TABLE)).isGreaterThan(fill);
    close();
    open();
    assertThat(NumberedRows.scan(store.read(), 0, count, true, count + 1)).hasSize(count);
  }

  /** LMDB takes the system's page size, and an empty file has two pages. */
  private static void requireSmallPages(Path scratch) {
    try (LmdbTables empty = LmdbTables.open(scratch, LmdbOptions.forState())) {
      assumeTrue(empty.usedBytes() == 2 * 4096, "needs pages of 4 KB");
    }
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
