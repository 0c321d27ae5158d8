package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.testsupport.Proxies.proxy;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.WriteTxn;
import heartwood.storage.memory.MemoryTables;
import heartwood.testsupport.LogLines;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** How often checkpoints and rollbacks wait for a row, over a disk that the test plays. */
class SliceReadAheadTest {
  private static final int ROWS = 400;
  private static final int SLICE_ROWS = CheckpointWriter.SliceSize.STEPPED.rows();

  /** Each row has a page of its own. */
  private final Set<ByteBuffer> inMemory = new HashSet<>();

  private byte[] value = NumberedRows.VALUE;

  /** Large values have pages of their own, which no hint covers. */
  private int readsOfEachWrite;

  private int waits;
  private int hints;
  private long diskReads;
  private MemoryTables tables = new MemoryTables();
  @AutoClose private VersionedStore store = open();

  @Test
  void aColdCheckpointWaitsOnlyInItsFirstSlice() {
    write(1, ROWS);

    store.checkpoint();

    assertThat(waits).isEqualTo(SLICE_ROWS);
    assertThat(inMemory).hasSize(ROWS);
  }

  @Test
  void aWarmCheckpointGetsNoHints() {
    write(1, ROWS);
    store.checkpoint();
    write(2, ROWS);
    hints = 0;

    store.checkpoint();

    assertThat(hints).isZero();
  }

  @Test
  void shortSlicesDoNotRequestTheSameRowsEachTime() {
    value = new byte[(int) CheckpointWriter.SliceSize.STEPPED.bytes()];
    readsOfEachWrite = 4;
    write(1, ROWS);

    store.checkpoint();

    assertThat(waits).isOne();
    assertThat(hints).isLessThanOrEqualTo(2 * ROWS);
  }

  /** The old rows come from the run, and the new ones are deleted by the table undo. */
  @Test
  void aColdRollbackWaitsOnlyInTheFirstSliceOfEachKind() {
    write(1, ROWS / 2);
    store.checkpoint();
    write(2, ROWS);
    for (int rows = SLICE_ROWS; rows < ROWS; rows += SLICE_ROWS) {
      store.maybeCheckpoint();
    }
    store.close();
    tables = tables.restart();
    inMemory.clear();
    waits = 0;

    store = open();

    assertThat(NumberedRows.scan(store.read(), 0, ROWS, true, ROWS)).hasSize(ROWS / 2);
    assertThat(inMemory).hasSize(ROWS - SLICE_ROWS);
    assertThat(waits).isEqualTo(2 * SLICE_ROWS);
  }

  @Test
  void aColdRollbackAsksForAPreload() {
    int rows = 2 * CheckpointWriter.SliceSize.USUAL.rows();
    write(1, rows + 2 * SLICE_ROWS);
    for (int written = 0; written <= rows; written += SLICE_ROWS) {
      store.maybeCheckpoint();
    }
    store.close();
    tables = tables.restart();
    inMemory.clear();
    AtomicLong reported = new AtomicLong();
    Preloader preloader =
        proxy(Preloader.class, (self, method, pages) -> reported.addAndGet((long) pages[0]));

    store =
        VersionedStore.open(
            TestVersions.latest(onDisk()), KINDS, 64 << 20, () -> Long.MAX_VALUE, preloader);

    assertThat(reported).hasValue(rows);
  }

  @Test
  void aLongRollbackLogsItsProgress() {
    write(1, 101 * SLICE_ROWS);
    for (int slice = 0; slice < 100; slice++) {
      store.maybeCheckpoint();
    }
    store.close();
    tables = tables.restart();
    LogLines lines = new LogLines(UnfinishedCheckpoint.class).withInfo();
    try (lines) {
      store = open();
    }

    assertThat(lines.all())
        .containsExactly(
            "rolling back an interrupted checkpoint restoredRows=1008",
            "interrupted checkpoint rolled back restoredRows=1600");
  }

  /** Writes the first rows and seals them. */
  private void write(long revision, int rows) {
    try (WriteTxn txn = store.write(revision)) {
      for (int i = 0; i < rows; i++) {
        txn.put(NumberedRows.key(i), value);
      }
      txn.commit();
    }
    store.requestCheckpoint();
    RowText.applied(store, revision);
  }

  private VersionedStore open() {
    return VersionedStore.openStepped(
        TestVersions.latest(onDisk()), KINDS, 64 << 20, () -> Long.MAX_VALUE);
  }

  private Tables onDisk() {
    return proxy(
        Tables.class,
        (self, method, arguments) ->
            switch (method.getName()) {
              case "read" -> onDisk(tables.read());
              case "write" -> onDisk(tables.write());
              default -> method.invoke(tables, arguments);
            });
  }

  private TablesReader onDisk(TablesReader reader) {
    return proxy(
        TablesReader.class,
        (self, method, arguments) -> {
          if (method.getName().equals("readAhead")) {
            hints += ((List<?>) arguments[1]).size();
            ((List<?>) arguments[1]).forEach(key -> load(ByteBuffer.wrap((byte[]) key)));
          }
          return method.getName().equals("diskReads")
              ? diskReads
              : method.invoke(reader, arguments);
        });
  }

  private TablesWriter onDisk(TablesWriter writer) {
    return proxy(
        TablesWriter.class,
        (self, method, arguments) -> {
          if (Set.of("get", "put", "delete").contains(method.getName())
              && ((Table) arguments[0]).name().equals(VersionedStore.CURRENT_TABLE)
              && load((ByteBuffer) arguments[1])) {
            waits++;
          }
          diskReads += method.getName().equals("put") ? readsOfEachWrite : 0;
          return method.invoke(writer, arguments);
        });
  }

  /** Returns whether the row was on disk. */
  private boolean load(ByteBuffer key) {
    boolean isRead = inMemory.add(ByteBuffer.allocate(key.remaining()).put(key.duplicate()).flip());
    diskReads += isRead ? 1 : 0;
    return isRead;
  }
}
