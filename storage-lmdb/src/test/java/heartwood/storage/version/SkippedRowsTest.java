package heartwood.storage.version;

import static heartwood.storage.version.RowText.key;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Long strides of a cursor, over the pages of a real file and the layers above it. */
class SkippedRowsTest {
  private static final int KEYS = 1000;

  private final SplittableRandom random = new SplittableRandom(3);
  private final RandomState state;
  private final VersionedStore store;
  private long revision;

  SkippedRowsTest(@TempDir Path temp) {
    state = new RandomState(temp.resolve("state"), 1);
    store = state.store;
  }

  @AfterEach
  void close() {
    state.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 60, 1500})
  void stridesEndOnTheRowsThatSingleStepsFind(int changes) {
    commit(KEYS, true);
    requireSameRows(store.read());
    store.checkpoint();
    requireSameRows(store.read());
    commit(changes, true);
    commit(changes, false);
    try (StoreSnapshot snapshot = store.snapshot()) {
      requireSameRows(snapshot);
      commit(changes, false);
      requireSameRows(snapshot);
    }
    try (WriteTxn txn = change(changes)) {
      requireSameRows(txn);
    }
  }

  @Test
  void aSnapshotDoesNotCountTheLaterRowsOfItsOverlay() {
    commit(KEYS, false);
    try (StoreSnapshot snapshot = store.snapshot()) {
      commit(KEYS, false);

      requireSameRows(snapshot);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLongStrideTakesFewSteps(boolean isInFile) {
    commit(3 * KEYS, true);
    if (isInFile) {
      store.checkpoint();
    }
    commit(2, false);
    long before = store.scanSteps();

    try (Cursor cursor = store.read().scan(key("k"), key("l"))) {
      assertThat(cursor.advance(600)).isTrue();
    }

    assertThat(store.scanSteps() - before).isLessThan(100);
  }

  private void commit(int changes, boolean seals) {
    try (WriteTxn txn = change(changes)) {
      txn.commit();
    }
    if (seals) {
      store.requestCheckpoint();
    }
    RowText.applied(store, revision);
  }

  private WriteTxn change(int count) {
    WriteTxn txn = store.write(++revision);
    for (int i = 0; i < count; i++) {
      byte[] key = key("k" + random.nextInt(KEYS));
      if (random.nextInt(5) == 0) {
        txn.delete(key);
      } else {
        txn.put(key, new byte[random.nextInt(300) == 0 ? 5000 : 3]);
      }
    }
    return txn;
  }

  private void requireSameRows(ReadTxn txn) {
    List<String> rows = RowText.scan(txn, "k15", "k85");
    for (int round = 1; round <= 20; round++) {
      try (Cursor cursor = txn.scan(key("k15"), key("k85"))) {
        for (int at = -1; at < rows.size(); ) {
          int stride = 1 + random.nextInt(30 * round);
          at += stride;
          assertThat(cursor.advance(stride)).isEqualTo(at < rows.size());
          if (at < rows.size()) {
            assertThat(rows.get(at))
                .startsWith(RowText.keyText(cursor.key()) + "=")
                .endsWith("@" + cursor.born());
          }
        }
      }
    }
  }
}
