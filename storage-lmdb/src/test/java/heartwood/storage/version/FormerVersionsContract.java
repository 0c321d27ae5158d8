package heartwood.storage.version;

import static heartwood.storage.version.RowText.applied;
import static heartwood.storage.version.RowText.bytes;
import static heartwood.storage.version.RowText.get;
import static heartwood.storage.version.RowText.key;
import static heartwood.storage.version.RowText.put;
import static heartwood.storage.version.SampleRows.asOf;
import static heartwood.storage.version.SampleRows.writeOldRows;
import static heartwood.storage.version.SampleRows.writeRows;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.Store;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which former versions of a row are kept, and which are removed below a floor. */
abstract class FormerVersionsContract extends StoreContract {
  FormerVersionsContract(TestTables source) {
    super(source);
  }

  /** A stream's ids can be such numbers. */
  @Test
  void aScanFromAPrefixFindsKeysThatGoOnWithANumberBelowTheRevision() {
    VersionedStore store = store();
    for (long revision = 100; revision <= 101; revision++) {
      try (WriteTxn txn = store.write(revision)) {
        for (long number = 0; number < 50; number++) {
          byte[] key = ByteBuffer.allocate(9).put((byte) 'k').putLong(number).array();
          txn.put(key, bytes("x".repeat(1000)));
        }
        txn.commit();
      }
      applied(store, revision);
    }
    store.checkpoint();

    int count = 0;
    try (Cursor rows = store.past().at(100).scan(new byte[] {'k'}, new byte[] {'l'})) {
      while (rows.next()) {
        count++;
      }
    }

    assertThat(count).isEqualTo(50);
  }

  @Test
  void versionsBelowAFloorAreRemovedWhereverTheyWere() {
    VersionedStore store = store();
    String[] rows = {"kept", "x", "purged", "x", "purged too", "x"};
    for (int i = 1; i <= 20; i++) {
      put(store, i, rows);
      applied(store, i);
      if (i % 3 == 0) {
        // Versions that die from now on are still in the overlay when the floor is written.
        store.checkpoint();
      }
    }
    putFloor(store, 21, "purged\0", 20);
    putFloor(store, 22, "purged ", 15);
    applied(store, 22);
    put(store, 23, rows);
    applied(store, 23);

    while (store.maybeCheckpoint() || store.maybeMerge()) {
      store.refresh();
    }

    store.checkpoint();
    assertThat(versionsOnDisk(store, "kept")).isEqualTo(20);
    assertThat(versionsOnDisk(store, "purged")).isEqualTo(1);
    assertThat(versionsOnDisk(store, "purged too")).isEqualTo(6);
    assertThat(get(store.past().at(20), "purged")).isEqualTo("x@20");
    assertThat(get(store.past().at(15), "purged too")).isEqualTo("x@15");
    assertThat(get(store.read(), "purged")).isEqualTo("x@23");
  }

  /**
   * Versions below the floor are removed when runs are merged for other reasons, or in the floor's
   * own checkpoint.
   */
  @Test
  void aFloorThatIsNotUrgentWaitsForAMerge() {
    VersionedStore store = store();
    String[] rows = {"a", "", "kept", "", "purged", "", "purged too", ""};
    for (long revision = 1; revision <= 30; revision++) {
      for (int i = 1; i < rows.length; i += 2) {
        rows[i] = "x" + revision;
      }
      put(store, revision, rows);
      applied(store, revision);
      if (revision % 5 == 0) {
        store.checkpoint(); // Six runs are too few for a merge.
      }
    }
    try (WriteTxn txn = store.write(31)) {
      for (String beginning : List.of("a\0", "m", "purged\0", "q")) {
        byte[] value = ByteBuffer.allocate(9).putLong(0, 22).array();
        txn.put(bytes("P" + beginning), value);
      }
      txn.commit();
    }
    applied(store, 31);
    assertThat(store.isCheckpointPending()).isFalse();
    store.checkpoint();
    while (store.maybeMerge()) {}
    store.refresh();
    assertThat(versionsOnDisk(store, "purged")).isEqualTo(29);

    for (long revision = 32; revision <= 45; revision++) {
      put(store, revision, rows);
      applied(store, revision);
      store.checkpoint();
      while (store.maybeMerge()) {}
      store.refresh();
    }

    assertThat(bornOnDisk(store, "purged")).doesNotContain(21L, 20L, 2L).contains(22L, 30L);
    assertThat(bornOnDisk(store, "a")).doesNotContain(21L, 20L, 2L).contains(22L, 30L);
    assertThat(bornOnDisk(store, "kept")).contains(1L, 21L, 22L, 30L);
    assertThat(bornOnDisk(store, "purged too")).contains(1L, 21L, 22L, 30L);
  }

  /** A floor takes effect with its checkpoint, so it requests one. */
  @Test
  void aFloorSurvivesACrash() {
    VersionedStore store = store();
    put(store, 1, "purged", "x");
    put(store, 2, "purged", "y");
    applied(store, 1);
    store.checkpoint();
    putFloor(store, 3, "purged\0", 3);
    applied(store, 2);
    assertThat(store.maybeCheckpoint()).isTrue();

    store = crash(store);
    assertThat(store.wantsMerge()).isTrue();
    while (store.maybeMerge()) {}

    store.refresh();
    assertThat(versionsOnDisk(store, "purged")).isZero();
    assertThat(get(store.read(), "purged")).isEqualTo("y@2");
  }

  /** Rows that are not in a run are restored from the undo table. */
  @Test
  void interruptedCheckpointRestoresVersionsBelowItsFloor() {
    int slices = 0;
    for (boolean isWhole = false; !isWhole; slices++) {
      VersionedStore store = store();
      writeOldRows(store);
      List<String> before = asOf(store, 1, 2);
      writeRows(store, 3, 0, "new");
      writeRows(store, 4, 1, "newer");
      putFloor(store, 5, "A", 5);
      applied(store, 2);
      isWhole = writeSlices(store, slices);

      store = crash(store);

      if (isWhole) {
        assertThat(versionsOnDisk(store, "A100")).isZero();
        assertThat(versionsOnDisk(store, "k100")).isEqualTo(1);
      } else {
        assertThat(asOf(store, 1, 2)).as("behind slice %s", slices).isEqualTo(before);
      }
      closeAll();
    }
    assertThat(slices).isGreaterThan(10);
  }

  /**
   * If a revision writes a row twice, the first write decides whether the former version is kept.
   */
  @Test
  void discardedVersionAppearsInTheChangeListButNotInHistory() {
    VersionedStore store = store();
    putNotKeeping(store, 1, "k", "first");
    put(store, 2, "k", "kept");
    putNotKeeping(store, 3, "k", "second");
    try (WriteTxn txn = store.write(4)) {
      txn.put(key("k"), bytes("third"), true);
      txn.put(key("k"), bytes("third"), false);
      txn.commit();
    }
    applied(store, 1);
    store.checkpoint();
    assertThat(bornOnDisk(store, "k")).containsExactly(3L, 1L);

    try (WriteTxn txn = store.write(5)) {
      txn.delete(key("k"), false);
      txn.commit();
    }
    applied(store, 2);
    long written = store.past().writtenBytes(5) - store.past().writtenBytes(4);
    store.checkpoint();

    assertThat(written).as("only its entry in the list").isEqualTo(key("k").length);
    assertThat(bornOnDisk(store, "k")).containsExactly(3L, 1L);
    assertThat(get(store.past().at(3), "k")).isEqualTo("second@3");
    assertThat(get(store.past().at(4), "k")).isNull();
    List<Long> changes = new ArrayList<>();
    try (Past.Changes each = store.past().changes(0, 5)) {
      while (each.next()) {
        changes.add(each.revision());
      }
    }
    assertThat(changes).containsExactly(1L, 2L, 3L, 4L, 5L);
  }

  private static void putNotKeeping(Store store, long revision, String key, String value) {
    try (WriteTxn txn = store.write(revision)) {
      txn.put(key(key), bytes(value), false);
      txn.commit();
    }
  }

  private static void putFloor(Store store, long revision, String beginning, long floor) {
    try (WriteTxn txn = store.write(revision)) {
      byte[] value = ByteBuffer.allocate(8).putLong(0, floor).array();
      txn.put(bytes("P" + beginning), value);
      txn.commit();
    }
  }

  private static int versionsOnDisk(VersionedStore store, String key) {
    return bornOnDisk(store, key).size();
  }

  private static List<Long> bornOnDisk(VersionedStore store, String key) {
    List<Long> born = new ArrayList<>();
    try (Past.Versions versions = store.past().versions(key(key), 0, Long.MAX_VALUE)) {
      while (versions.next()) {
        if (versions.died() != Past.Versions.ALIVE) {
          born.add(versions.born());
        }
      }
    }
    return born;
  }
}
