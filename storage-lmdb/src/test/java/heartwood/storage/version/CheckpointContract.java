package heartwood.storage.version;

import static heartwood.storage.version.RowText.applied;
import static heartwood.storage.version.RowText.get;
import static heartwood.storage.version.RowText.put;
import static heartwood.storage.version.RowText.rows;
import static heartwood.storage.version.SampleRows.asOf;
import static heartwood.storage.version.SampleRows.writeNewRows;
import static heartwood.storage.version.SampleRows.writeOldRows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.storage.Applied;
import heartwood.storage.StorageException;
import heartwood.storage.WriteTxn;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checkpoints of rows: when they are taken, and what a crash between two of their slices leaves.
 */
abstract class CheckpointContract extends StoreContract {
  /** Versions of one key: more than fit into a slab, and less than half of the limit. */
  private static final int HOT_VERSIONS = 800;

  CheckpointContract(TestTables source) {
    super(source);
  }

  @Test
  void aRequestedCheckpointIsSealedEvenWithoutAnotherEntry() {
    VersionedStore store = store();
    put(store, 1, "a", "1");
    applied(store, 5);
    store.requestCheckpoint();
    assertThat(store.maybeCheckpoint()).isFalse();

    store.refresh();

    assertThat(store.maybeCheckpoint()).isTrue();
    assertThat(store.durable().index()).isEqualTo(5);
  }

  @Test
  void anOverlayThatWasWrittenNeverHidesNewerRows() {
    VersionedStore store = store();
    for (int revision = 1; revision <= 6; revision++) {
      // An overlay with an oversized value is cleared as soon as it is written.
      String value = revision == 4 ? "x".repeat(2 * (int) LIMIT) : "v" + revision;
      String expected = value + "@" + revision;
      put(store, revision, "a", value);
      assertThat(get(store.read(), "a")).as("active").isEqualTo(expected);
      store.requestCheckpoint();
      applied(store, revision);
      assertThat(get(store.read(), "a")).as("sealed").isEqualTo(expected);
      store.checkpoint();
      assertThat(get(store.read(), "a")).as("written").isEqualTo(expected);
    }
    try (WriteTxn txn = store.write(7)) {
      txn.delete(RowText.key("a"));
      txn.commit();
    }
    applied(store, 7);
    store.checkpoint();
    assertThat(store.read().get(RowText.key("a"))).as("deleted").isNull();
  }

  @Test
  void aCheckpointWaitsForTheLog() {
    VersionedStore store = store();
    durableLogIndex.set(4);
    put(store, 1, "a", "1");
    store.requestCheckpoint();
    applied(store, 5);

    assertThat(store.maybeCheckpoint()).isFalse();
    assertThat(store.durable().index()).isZero();
    assertThatThrownBy(store::checkpoint).isInstanceOf(StorageException.class);

    durableLogIndex.set(5);
    assertThat(store.maybeCheckpoint()).isTrue();
    assertThat(store.durable().index()).isEqualTo(5);
  }

  @Test
  void aCrashGoesBackToTheLastCheckpoint() {
    VersionedStore store = store();
    put(store, 1, "a", "1");
    applied(store, 1);
    store.checkpoint();
    long digest = store.digest();
    put(store, 2, "a", "2");
    applied(store, 2);

    store = crash(store);

    assertThat(store.applied().index()).isEqualTo(1);
    assertThat(store.digest()).isEqualTo(digest);
    assertThat(get(store.read(), "a")).isEqualTo("1@1");
  }

  @Test
  void oversizedOverlayIsSealedOnlyAtTheEndOfAnEntry() {
    VersionedStore store = store();
    put(store, 1, "a", "x".repeat((int) LIMIT / 2));
    assertThat(store.maybeCheckpoint()).isFalse();
    applied(store, 1);

    assertThat(store.maybeCheckpoint()).isTrue();
    while (store.maybeCheckpoint()) {}
    assertThat(store.durable().index()).isEqualTo(1);
  }

  @Test
  void theStoreIsFullOnlyWhileACheckpointCannotKeepUp() {
    VersionedStore store = store();
    durableLogIndex.set(0);
    put(store, 1, "a", "x".repeat((int) LIMIT / 2));
    assertThat(store.isFull()).isFalse();
    applied(store, 1);
    put(store, 2, "b", "x".repeat((int) LIMIT / 2));
    assertThat(store.isFull()).isTrue();
    assertThat(store.overlayBytes()).isGreaterThan(LIMIT);
    applied(store, 2);

    durableLogIndex.set(2);
    while (store.maybeCheckpoint()) {
      assertThat(store.isFull()).isEqualTo(store.isCheckpointPending());
    }
    assertThat(store.isFull()).isFalse();
    durableLogIndex.set(3);
    applied(store, 3);
    while (store.maybeCheckpoint()) {}
    assertThat(store.durable().index()).isEqualTo(3);
  }

  /** Rows of every kind: new, overwritten, deleted, forgotten, with and without a history. */
  @Test
  void aCrashAfterAnySliceRestoresThePreviousCheckpoint() {
    List<String> whole = wholeHistory();
    int slices = 0;
    for (boolean isWhole = false; !isWhole; slices++) {
      VersionedStore store = store();
      writeOldRows(store);
      List<String> before = rows(store.read());
      List<String> beforeWithPast = asOf(store, 1, 2);
      writeNewRows(store);
      isWhole = writeSlices(store, slices);
      store = crash(store);

      if (isWhole) {
        assertThat(asOf(store, 1, 5)).isEqualTo(whole);
      } else {
        assertThat(store.applied().index()).isEqualTo(1);
        assertThat(rows(store.read())).as("after slice %s", slices).isEqualTo(before);
        assertThat(asOf(store, 1, 2)).isEqualTo(beforeWithPast);
        writeNewRows(store); // As in a replay of the log.
        store.checkpoint();
        assertThat(asOf(store, 1, 5)).as("after slice %s", slices).isEqualTo(whole);
        assertThat(asOf(crash(store), 1, 5)).isEqualTo(whole);
      }
      closeAll();
    }
    assertThat(slices).isGreaterThan(10);
  }

  @Test
  void theApplyThreadReadsTheSameAfterEachSlice() {
    VersionedStore store = store();
    writeOldRows(store);
    writeNewRows(store);
    List<String> history = asOf(store, 1, 5);
    List<String> versions = SampleRows.versions(store.past(), 5);
    List<String> changes = SampleRows.changes(store.past(), 5);

    while (store.maybeCheckpoint()) {
      store.refresh();
      assertThat(asOf(store, 1, 5)).isEqualTo(history);
      assertThat(SampleRows.versions(store.past(), 5)).isEqualTo(versions);
      assertThat(SampleRows.changes(store.past(), 5)).isEqualTo(changes);
    }
  }

  /**
   * A slice may end after the old version of a row is in the run, and before the row is written.
   */
  @Test
  void theApplyThreadSeesEachVersionOfAHalfWrittenRowOnce() {
    VersionedStore store = store();
    put(store, 1, "k", "first", "other", "1");
    applied(store, 1);
    store.checkpoint();
    writeHotKey(store);
    long last = store.lastRevision();
    List<String> versions = SampleRows.versions(store.past(), "k", last);

    while (store.maybeCheckpoint()) {
      store.refresh();
      assertThat(SampleRows.versions(store.past(), "k", last)).isEqualTo(versions);
      assertThat(rows(store.past().at(1))).containsExactly("k=first@1", "other=1@1");
      assertThat(RowText.reversed(store.past().at(1))).containsExactly("other=1@1", "k=first@1");
    }
  }

  private List<String> wholeHistory() {
    VersionedStore store = store();
    writeOldRows(store);
    writeNewRows(store);
    List<String> history = asOf(store, 1, 5);
    close(store);
    return history;
  }

  /** The versions of one row may take many slices, and the process may crash after each. */
  @Test
  void theVersionsOfAHotKeyTakeSeveralSlices() {
    int slices = 0;
    for (boolean isWhole = false; !isWhole; slices++) {
      VersionedStore store = store();
      put(store, 1, "k", "first", "other", "1");
      applied(store, 1);
      store.checkpoint();
      writeHotKey(store);
      isWhole = writeSlices(store, slices);
      store = crash(store);

      if (!isWhole) {
        assertThat(rows(store.read())).containsExactly("k=first@1", "other=1@1");
        writeHotKey(store); // As in a replay of the log.
        store.checkpoint();
      }
      for (long at = 2; at <= HOT_VERSIONS; at += 7) {
        assertThat(get(store.past().at(at), "k")).startsWith("value" + at).endsWith("@" + at);
      }
      assertThat(get(store.past().at(1), "k")).isEqualTo("first@1");
      closeAll();
    }
    assertThat(slices).isGreaterThan(4);
  }

  private static void writeHotKey(VersionedStore store) {
    for (long revision = 2; revision <= HOT_VERSIONS; revision++) {
      put(store, revision, "k", "value" + revision + "x".repeat(400));
    }
    store.requestCheckpoint();
    applied(store, 2);
  }

  /** Nodes seal their overlays at different points, but must compute the same horizon. */
  @Test
  void theHorizonByBytesDoesNotDependOnWhereOverlaysWereSealed() {
    List<Long> kept = new ArrayList<>();
    for (int sealedBehind = 0; sealedBehind <= 4; sealedBehind++) {
      VersionedStore store = store();
      long[] stamps = {1000, 2000, 2000, 3000};
      for (int i = 1; i <= 4; i++) {
        put(store, i, "key" + i, "v".repeat(100));
        store.applied(new Applied(i, 1, i, stamps[i - 1], store.digest(), new byte[0]));
        if (i == sealedBehind) {
          store.checkpoint();
        }
      }
      kept.add(store.past().revisionKeeping(250));
      close(store);
    }
    assertThat(kept).containsOnly(3L);
  }
}
