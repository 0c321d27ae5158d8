package heartwood.storage.version;

import static heartwood.storage.version.RowText.applied;
import static heartwood.storage.version.RowText.bytes;
import static heartwood.storage.version.RowText.put;
import static heartwood.storage.version.RowText.rows;
import static heartwood.storage.version.SampleRows.asOf;
import static heartwood.storage.version.SampleRows.changes;
import static heartwood.storage.version.SampleRows.versions;
import static heartwood.storage.version.SampleRows.writeNewRows;
import static heartwood.storage.version.SampleRows.writeOldRows;
import static heartwood.storage.version.SampleRows.writeRows;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Applied;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What readers see while the store writes and takes checkpoints. */
abstract class SnapshotContract extends StoreContract {
  SnapshotContract(TestTables source) {
    super(source);
  }

  @Test
  void aSnapshotDoesNotChangeWhateverIsWrittenSealedAndCheckpointed() {
    VersionedStore store = store();
    put(store, 1, "a", "1", "b", "1");
    applied(store, 1);
    store.checkpoint();
    put(store, 2, "b", "2", "c", "2");
    try (StoreSnapshot snapshot = store.snapshot()) {
      List<String> before = rows(snapshot);
      put(store, 3, "b", "3", "bb", "3");
      assertThat(rows(snapshot)).isEqualTo(before);
      applied(store, 2);
      store.checkpoint();
      put(store, 4, "a", "4");
      applied(store, 3);
      store.checkpoint();

      assertThat(rows(snapshot)).isEqualTo(before).containsExactly("a=1@1", "b=2@2", "c=2@2");
      assertThat(snapshot.revision()).isEqualTo(2);
    }
    assertThat(rows(store.read())).containsExactly("a=4@4", "b=3@3", "bb=3@3", "c=2@2");
  }

  @Test
  void aBriefSnapshotKeepsTheOverlayOfTheLastCheckpointFromBeingReused() {
    VersionedStore store = store();
    put(store, 1, "a", "1");
    applied(store, 1);
    store.checkpoint();
    try (StoreSnapshot snapshot = store.briefSnapshot()) {
      Row row = requireNonNull(snapshot.get(RowText.key("a")));
      for (int i = 2; i <= 4; i++) {
        put(store, i, "a", "" + i);
        applied(store, i);
        store.checkpoint();
      }

      assertThat(row.value().isDirect()).as("is in the tables").isFalse();
      assertThat(row.value()).isEqualTo(ByteBuffer.wrap(bytes("1")));
    }
  }

  @Test
  void aSnapshotReportsEachValueThatIsRead() {
    VersionedStore store = store();
    put(store, 1, "a", "1");
    put(store, 2, "a", "22");
    applied(store, 2);
    store.checkpoint();
    put(store, 3, "a", "333");
    applied(store, 3);
    byte[] key = RowText.key("a");
    List<Integer> sizes = new ArrayList<>();
    try (StoreSnapshot snapshot = store.briefSnapshot();
        Past.Versions versions = snapshot.past().versions(key, 1, 3)) {
      snapshot.reportValuesTo(sizes::add);

      snapshot.get(key);
      snapshot.past().at(2).get(key);
      snapshot.past().at(1).get(key);
      try (Cursor rows = snapshot.scan(key, new byte[0])) {
        assertThat(rows.next() && rows.value().hasRemaining()).isTrue();
      }
      assertThat(versions.next() && versions.value().hasRemaining()).isTrue();
    }

    assertThat(sizes).containsExactly(3, 2, 1, 3, 3);
  }

  /** During a checkpoint, readers see everything that is committed, and nothing twice. */
  @Test
  void readersSeeNothingOfTheSlicesOfACheckpoint() {
    VersionedStore store = store();
    for (int i = 1; i <= 9; i++) { // Eight runs are merged. No version dies in the first round.
      writeRows(store, i, 0, "value" + i);
      applied(store, i);
      store.checkpoint();
    }
    writeRows(store, 10, 1, "new");
    writeRows(store, 11, 2, "newer");
    store.requestCheckpoint();
    applied(store, 10);
    List<String> whole = asOf(store, 1, 11);
    assertThat(store.maybeMerge()).isTrue();
    while (store.maybeCheckpoint()) {
      store.refresh();
      assertThat(asOf(store, 1, 11)).isEqualTo(whole);
      try (StoreSnapshot snapshot = store.snapshot()) {
        assertThat(asOf(snapshot, 1, 11)).isEqualTo(whole);
      }
    }
  }

  /**
   * A view that begins during a checkpoint sees new rows in the tables before the checkpoint is
   * complete.
   */
  @Test
  void aSnapshotTakenBetweenTwoSlicesHasTheHistoryOfReplacedRows() {
    int slices = 0;
    for (boolean isWhole = false; !isWhole; slices++) {
      VersionedStore store = store();
      writeOldRows(store);
      writeNewRows(store);
      List<String> whole = asOf(store, 1, 5);
      List<String> changes = changes(store.past(), 5);
      List<String> versions = versions(store.past(), 5);
      isWhole = writeSlices(store, slices);
      try (StoreSnapshot snapshot = store.snapshot()) {
        for (int i = 0; i < 2; i++) {
          String when = "taken after slice " + slices + ", " + i + " checkpoints later";
          assertThat(asOf(snapshot, 1, 5)).as(when).isEqualTo(whole);
          assertThat(changes(snapshot.past(), 5)).as(when).isEqualTo(changes);
          assertThat(versions(snapshot.past(), 5)).as(when).isEqualTo(versions);
          writeRows(store, 6 + i, 0, "newest");
          applied(store, 3 + i);
          store.checkpoint();
        }
      }
      closeAll();
    }
    assertThat(slices).isGreaterThan(10);
  }

  /** Later stamps and changes of an overlay use the same memory. */
  @Test
  void theHistoryOfASnapshotDoesNotChange() {
    VersionedStore store = store();
    put(store, 1, "k1", "1");
    applied(store, 1);
    put(store, 2, "k2", "2");
    store.applied(new Applied(2, 1, 2, 20, store.digest(), new byte[0]));
    try (StoreSnapshot snapshot = store.snapshot()) {
      put(store, 3, "k2", "3", "k3", "3");
      store.applied(new Applied(3, 1, 3, 20, store.digest(), new byte[0]));
      put(store, 4, "k1", "4");
      store.raiseHorizon(2);
      applied(store, 4);

      Past past = snapshot.past();
      assertThat(past.horizon()).isZero();
      assertThat(past.revisionAt(Long.MAX_VALUE)).isEqualTo(2);
      assertThat(past.revisionAt(20)).isEqualTo(2);
      assertThat(past.revisionAt(19)).isEqualTo(1);
      assertThat(past.stampOf(3)).as("of the last entry").isEqualTo(20);
      assertThat(changes(past, 9)).containsExactly("1 k1", "2 k2");
      assertThat(versions(past, "k2", 9)).containsExactly("k2 2@2-" + Past.Versions.ALIVE);
      assertThat(rows(past.at(1))).containsExactly("k1=1@1");
    }
    assertThat(store.past().revisionAt(20)).isEqualTo(3);
    assertThat(versions(store.past(), "k2", 9, 2)).hasSize(2);
  }
}
