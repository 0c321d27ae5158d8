package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.storage.StorageException;
import heartwood.storage.StoredRow;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.TablesWriter;
import heartwood.storage.WriteTxn;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.memory.MemoryTables;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** When a store compresses its history, and what must not change when it does. */
class CompressedHistoryTest {
  private static final int KEYS = 40;
  private static final int ROUND = 4 * KEYS;
  private static final byte PLAIN = 0;
  private static final byte COMPRESSED = 1;
  private static final byte LONG_GROUPS = 2;

  private MemoryTables tables = new MemoryTables();
  @AutoClose private VersionedStore store = open();
  private int revision;

  @Test
  void checkpointsAndMergesBelowVersion3WritePlainBlocks() {
    store.takeRules(2);

    writeRuns(9);
    merge();

    assertThat(store.historyStats().runCount()).isEqualTo(2);
    assertThat(layouts()).containsOnly(PLAIN);
  }

  /** After a crash in this checkpoint, release 0.1.0 may have to read its unfinished run. */
  @Test
  void compressionBeginsOnlyWhenFormat6IsDurable() {
    write(ROUND);
    store.takeRules(3);

    checkpoint();
    assertThat(layouts()).containsOnly(PLAIN);
    writeRuns(1);

    assertThat(layouts()).containsOnly(PLAIN, COMPRESSED);
    assertAllVersionsAreRead();
  }

  /** Release 0.9.0 cannot read them, and may have to roll back the checkpoint of the upgrade. */
  @Test
  void longGroupsBeginOnlyWhenFormat13IsDurable() {
    store.takeRules(9);
    writeLargeRun();
    writeLargeRun();
    store.takeRules(10);

    writeLargeRun();
    assertThat(layouts()).containsOnly(PLAIN, COMPRESSED);
    writeLargeRun();

    assertThat(layouts()).containsOnly(PLAIN, COMPRESSED, LONG_GROUPS);
  }

  @Test
  void aMergeAfterARestartCompressesPlainRuns() {
    writeRuns(8);
    long plainBytes = store.historyStats().byteCount();
    store.takeRules(3);
    checkpoint();

    restart();
    merge();

    assertThat(layouts()).containsOnly(COMPRESSED);
    assertThat(store.historyStats().byteCount()).isLessThan(plainBytes / 4);
    assertAllVersionsAreRead();
  }

  @Test
  void anInterruptedCheckpointIsRolledBackFromCompressedBlocks() {
    startCompressing();
    writeRuns(1);
    List<String> rows = RowText.rows(store.read());
    write(ROUND);
    store.requestCheckpoint();
    RowText.applied(store, revision);
    assertThat(store.maybeCheckpoint()).isTrue();
    assertThat(store.isCheckpointPending()).isTrue();

    restart();

    assertThat(RowText.rows(store.read())).isEqualTo(rows);
  }

  /** The horizon follows from the written bytes. */
  @Test
  void digestAndWrittenBytesDoNotDependOnCompression() {
    revision = 1;
    writeRuns(3);
    long digest = store.digest();
    long writtenBytes = store.past().writtenBytes(revision);
    tables = new MemoryTables();
    restart();
    revision = 0;
    startCompressing();

    writeRuns(3);

    assertThat(layouts()).containsOnly(COMPRESSED);
    assertThat(store.digest()).isEqualTo(digest);
    assertThat(store.past().writtenBytes(revision)).isEqualTo(writtenBytes);
  }

  /** The later versions were deltas from the purged one. */
  @Test
  void aPurgedBaseLeavesNoByteBehind() {
    startCompressing();
    String shared = "a text that all versions of the row have: ";
    RowText.put(store, ++revision, "k", shared + "top secret");
    RowText.put(store, ++revision, "k", shared + "public");
    long floor = revision;
    RowText.put(store, ++revision, "k", shared + "newest");
    checkpoint();
    assertThat(blocks()).singleElement().asString().contains("top secret").containsOnlyOnce(shared);

    try (WriteTxn txn = store.write(++revision)) {
      txn.put(RowText.key("Pk"), ByteBuffer.allocate(8).putLong(floor).array());
      txn.commit();
    }
    checkpoint();
    merge();

    assertThat(blocks()).singleElement().asString().doesNotContain("secret");
    assertThat(RowText.get(store.past().at(floor), "k")).isEqualTo(shared + "public@" + floor);
  }

  @Test
  void theCheckOfAStateDecodesEveryDelta() {
    startCompressing();
    RowText.put(store, ++revision, "k", "x".repeat(100));
    RowText.put(store, ++revision, "k", "y");
    checkpoint();
    CheckedTables checked = new CheckedTables(tables);
    Table run = checked.open("history-0");
    try (TablesWriter writer = checked.write()) {
      byte[] key;
      byte[] block;
      try (TableCursor rows = writer.cursor(run)) {
        rows.first();
        key = RowText.bytes(RowText.text(rows.key()));
        block = RowText.bytes(RowText.text(rows.value()));
      }
      block[block.length - 4] = 0; // The distance of the only match.
      writer.put(run, key, block);
      writer.commit();
    }

    assertThatThrownBy(() -> StateCheck.of(tables, rows -> {}))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("history block: damaged");
  }

  private VersionedStore open() {
    return VersionedStore.openStepped(tables, KINDS, 16 << 20, () -> Long.MAX_VALUE);
  }

  private void restart() {
    tables = tables.restart();
    store.close();
    store = open();
  }

  private void startCompressing() {
    store.takeRules(3);
    revision++;
    checkpoint();
  }

  private void writeRuns(int count) {
    for (int i = 0; i < count; i++) {
      write(ROUND);
      checkpoint();
    }
  }

  private void writeLargeRun() {
    for (int i = 0; i < 3; i++) {
      RowText.put(store, ++revision, "k", "x".repeat(2000) + i);
    }
    checkpoint();
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      revision++;
      RowText.put(store, revision, "k" + revision % KEYS, valueAt(revision));
    }
  }

  private static String valueAt(int revision) {
    return "written in revision " + revision + "x".repeat(100);
  }

  private void checkpoint() {
    RowText.applied(store, store.applied().index() + 1);
    store.checkpoint();
  }

  private void merge() {
    while (store.maybeMerge()) {}
    store.refresh();
  }

  private void assertAllVersionsAreRead() {
    for (int at = 1; at <= revision; at++) {
      assertThat(RowText.get(store.past().at(at), "k" + at % KEYS))
          .isEqualTo(valueAt(at) + "@" + at);
    }
  }

  /** The first byte of each block. */
  private List<Byte> layouts() {
    return blocks().stream().map(block -> (byte) block.charAt(0)).toList();
  }

  private List<String> blocks() {
    return StoredRow.allOf(tables).stream()
        .filter(
            row -> row.table().startsWith("history-") && RowText.text(row.key()).startsWith("k"))
        .map(row -> RowText.text(row.value()))
        .toList();
  }
}
