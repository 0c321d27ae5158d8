package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.storage.version.SampleRows.asOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.storage.Directories;
import heartwood.storage.StorageException;
import heartwood.storage.StoredRow;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.snapshot.DefragProgress;
import heartwood.storage.snapshot.MovableTables;
import heartwood.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store moves to a compacted copy of its file, in the middle of a checkpoint. */
class DefragTest {
  private final Path path;
  private final List<String> oldHistory;
  private final List<String> history;
  private StateDirectory directory;
  private MovableTables tables;
  private VersionedStore store;

  DefragTest(@TempDir Path temp) {
    path = temp.resolve("state");
    StateDirectory.create(path, LmdbOptions.forState()).close();
    open();
    SampleRows.writeOldRows(store);
    oldHistory = asOf(store, 1, 2);
    SampleRows.writeNewRows(store);
    history = asOf(store, 1, 5);
    for (int slice = 0; slice < 5; slice++) {
      store.maybeCheckpoint();
    }
  }

  private void open() {
    directory = StateDirectory.open(path, LmdbOptions.forState());
    tables = new MovableTables(directory.openTables());
    store =
        VersionedStore.openStepped(
            TestVersions.latest(tables), KINDS, 1 << 20, () -> Long.MAX_VALUE);
  }

  @AfterEach
  void close() {
    store.close();
    directory.close();
  }

  @Test
  void theCheckpointAndOpenSnapshotsGoOn() {
    long freeBytes = tables.file().room().reusableBytes();
    DefragProgress progress = new DefragProgress();

    try (StoreSnapshot snapshot = store.snapshot()) {
      directory.defragment(tables, 0, progress);
      assertThat(tables.file().room().reusableBytes()).isLessThan(freeBytes);
      assertThat(progress.done()).isGreaterThan(0.5);
      store.checkpoint();
      assertThat(asOf(snapshot, 1, 5)).isEqualTo(history);
      assertThat(tables.closeFormerFiles()).isFalse();
    }

    assertThat(tables.closeFormerFiles()).isTrue();
    assertThat(states()).containsExactly(directory.current());
    assertThat(asOf(store, 1, 5)).isEqualTo(history);
    close();
    open();
    assertThat(asOf(store, 1, 5)).isEqualTo(history);
  }

  @Test
  void theCopyHasEveryRowOfEveryTableInFullPages() {
    Tables checked = new CheckedTables(tables);
    Table scattered = checked.open("scattered");
    SplittableRandom random = new SplittableRandom(1);
    try (TablesWriter writer = checked.write()) {
      for (int i = 0; i < 20_000; i++) { // More than one transaction of the copy.
        writer.put(scattered, RowText.key("k" + random.nextLong()), new byte[i == 0 ? 0 : 900]);
      }
      writer.commit();
    }
    long bytes = tables.file().bytesOf("scattered");
    Map<String, List<StoredRow>> rows = allRows();

    directory.defragment(tables, 0, new DefragProgress());

    assertThat(allRows().equals(rows)).isTrue();
    assertThat(bytes).isGreaterThan(20_000 * 1200);
    assertThat(tables.file().bytesOf("scattered")).isLessThan(20_000 * 1050);
  }

  private Map<String, List<StoredRow>> allRows() {
    return tables.names().stream()
        .collect(Collectors.toMap(name -> name, name -> StoredRow.allOf(tables, name)));
  }

  @Test
  void anIdleStoreLeavesTheFormerFileOnRequest() {
    store.checkpoint();
    directory.defragment(tables, 0, new DefragProgress());

    store.requestRenewal();
    store.refresh();

    assertThat(tables.closeFormerFiles()).isTrue();
  }

  @Test
  void aCrashAfterTheMoveFindsTheLastCheckpoint() {
    directory.defragment(tables, 0, new DefragProgress());

    close();
    open();

    assertThat(asOf(store, 1, 2)).isEqualTo(oldHistory);
  }

  @Test
  void aFailureAtThePointerStopsCheckpointsAndTheNextStartDeletesTheCopy() throws IOException {
    Path old = directory.current();
    Files.createDirectories(path.resolve("CURRENT.new/obstacle"));

    assertThatThrownBy(() -> directory.defragment(tables, 0, new DefragProgress()))
        .isInstanceOf(UncheckedIOException.class);
    assertThatThrownBy(store::maybeCheckpoint).isInstanceOf(StorageException.class);
    assertThat(states()).hasSize(2);

    close();
    open();
    assertThat(states()).containsExactly(old);
    assertThat(asOf(store, 1, 2)).isEqualTo(oldHistory);
  }

  @Test
  void aCancelledCopyIsDeleted() {
    Path old = directory.current();
    DefragProgress progress = new DefragProgress();
    progress.cancel();

    assertThatThrownBy(() -> directory.defragment(tables, 0, progress))
        .isInstanceOf(CancellationException.class);

    assertThat(states()).containsExactly(old);
    store.checkpoint();
    assertThat(asOf(store, 1, 5)).isEqualTo(history);
  }

  @Test
  void aCopyWithADamagedRowDoesNotReplaceTheState() {
    Path old = directory.current();
    Table current = tables.open(VersionedStore.CURRENT_TABLE);
    try (TablesWriter writer = tables.write()) {
      writer.put(current, RowText.key("damaged"), new byte[20]);
      writer.commit();
    }

    assertThatThrownBy(() -> directory.defragment(tables, 0, new DefragProgress()))
        .isInstanceOf(StorageException.Corrupt.class);

    assertThat(states()).containsExactly(old);
  }

  private List<Path> states() {
    return Directories.list(path).stream()
        .filter(child -> String.valueOf(child.getFileName()).startsWith("state-"))
        .toList();
  }
}
