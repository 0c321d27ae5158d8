package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.storage.version.RowText.applied;
import static heartwood.storage.version.RowText.bytes;
import static heartwood.storage.version.RowText.get;
import static heartwood.storage.version.RowText.key;
import static heartwood.storage.version.RowText.put;
import static heartwood.storage.version.RowText.reversed;
import static heartwood.storage.version.RowText.rows;
import static heartwood.storage.version.RowText.scan;
import static heartwood.storage.version.RowText.scanReverse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.storage.Applied;
import heartwood.storage.ChecksummedRow;
import heartwood.storage.Row;
import heartwood.storage.StorageException;
import heartwood.storage.Store;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesWriter;
import heartwood.storage.WriteTxn;
import heartwood.testsupport.Sizes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Rows in the present: writing, reading, scanning, and the digest. */
abstract class RowsContract extends StoreContract {
  RowsContract(TestTables source) {
    super(source);
  }

  @Test
  void aNewStateIsEmptyAndNothingIsApplied() {
    VersionedStore store = store();

    assertThat(store.applied().index()).isZero();
    assertThat(store.durable().index()).isZero();
    assertThat(store.digest()).isZero();
    assertThat(rows(store.read())).isEmpty();
  }

  @Test
  void aRowCarriesTheRevisionThatWroteItOnDiskToo() {
    VersionedStore store = store();
    put(store, 7, "a", "1");
    assertThat(get(store.read(), "a")).isEqualTo("1@7");
    applied(store, 3);
    store.checkpoint();

    store = crash(store);

    assertThat(get(store.read(), "a")).isEqualTo("1@7");
    assertThat(store.applied().index()).isEqualTo(3);
    assertThat(store.applied().revision()).isEqualTo(7);
    assertThat(store.applied().configuration()).containsExactly(1, 2, 3);
  }

  @Test
  void deletingExistingRowsLeavesTheDigestOfOrdinaryDeletions() {
    VersionedStore store = store();
    put(store, 1, "stored", "1", "changed", "2");
    applied(store, 1);
    store.checkpoint();
    long expected = digestAfter(store, WriteTxn::delete);
    store = crash(store);

    long digest = digestAfter(store, (txn, key) -> txn.deleteExisting(key, true));

    assertThat(digest).isEqualTo(expected);
    assertThat(rows(store.read())).isEmpty();
  }

  private long digestAfter(VersionedStore store, BiConsumer<WriteTxn, byte[]> deletion) {
    try (WriteTxn txn = store.write(2)) {
      txn.put(key("changed"), bytes("3"));
      txn.put(key("new"), bytes("4"));
      List.of("stored", "changed", "new").forEach(name -> deletion.accept(txn, key(name)));
      txn.commit();
    }
    return store.digest();
  }

  /** The rows of another format would be misread. */
  @Test
  void tablesOfAnotherFormatAreRefused() {
    Tables tables = tables();
    VersionedStore.initialize(tables, new Applied(0, 0, 0, 0, 0, new byte[0]));
    Table meta = tables.open("meta");
    try (TablesWriter writer = tables.write()) {
      byte[] row = ChecksummedRow.encode("format", (byte) 1, new byte[] {0, 0, 0, 1});
      writer.put(meta, bytes("format"), row);
      writer.commit();
    }

    assertThatThrownBy(() -> VersionedStore.openStepped(tables, KINDS, LIMIT, () -> 0))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("state: format version 1 (expected: 3 to 16)");
    tables.close();
  }

  @Test
  void aTransactionSeesItsOwnWritesAndCloseDiscardsThem() {
    VersionedStore store = store();
    put(store, 1, "a", "1", "b", "2", "d", "4");
    long digest = store.digest();
    try (WriteTxn txn = store.write(2)) {
      txn.put(key("b"), bytes("3"));
      txn.put(key("c"), bytes("5"));
      txn.delete(key("a"));
      txn.put(key("e"), bytes("6"));
      txn.delete(key("e"));
      txn.delete(key("none"));

      assertThat(get(txn, "b")).isEqualTo("3@2");
      assertThat(get(txn, "a")).isNull();
      assertThat(get(txn, "e")).isNull();
      assertThat(rows(txn)).containsExactly("b=3@2", "c=5@2", "d=4@1");
      assertThat(reversed(txn)).containsExactly("d=4@1", "c=5@2", "b=3@2");
      assertThat(rows(store.read())).containsExactly("a=1@1", "b=2@1", "d=4@1");
    }

    assertThat(rows(store.read())).containsExactly("a=1@1", "b=2@1", "d=4@1");
    assertThat(store.digest()).isEqualTo(digest);
  }

  @Test
  void aRowCreatedAndDeletedInOneRevisionLeavesNoTrace() {
    VersionedStore store = store();
    try (WriteTxn txn = store.write(1)) {
      txn.put(key("a"), bytes("1"));
      txn.delete(key("a"));
      txn.commit();
    }

    assertThat(store.digest()).isZero();
    put(store, 1, "b", "2"); // The revision is still free, too.
  }

  @Test
  void tombstoneHidesTheStoredRowUntilACheckpointRemovesIt() {
    VersionedStore store = store();
    put(store, 1, "a", "1", "b", "2");
    applied(store, 1);
    store.checkpoint();
    try (WriteTxn txn = store.write(2)) {
      txn.delete(key("a"));
      txn.commit();
    }
    assertThat(rows(store.read())).containsExactly("b=2@1");
    applied(store, 2);
    store.checkpoint();

    assertThat(rows(crash(store).read())).containsExactly("b=2@1");
  }

  /** The second checkpoint of each round takes the rows out of the last overlay. */
  @Test
  void repeatedReadsFollowTheCheckpoints() {
    VersionedStore store = store();
    long revision = 0;
    for (String changed : List.of("a", "b", "a")) {
      put(store, ++revision, changed, "new");
      String expected = "new@" + revision;
      applied(store, revision);
      store.checkpoint();
      put(store, ++revision, "other", "");
      applied(store, revision);
      store.checkpoint();

      for (int read = 0; read < 4; read++) {
        assertThat(get(store.read(), changed)).isEqualTo(expected);
        assertThat(get(store.read(), "b")).isEqualTo(revision == 2 ? null : "new@3");
      }
    }
  }

  @Test
  void scansKeepTheirBounds() {
    VersionedStore store = store();
    put(store, 1, "a", "1", "c", "3");
    applied(store, 1);
    store.checkpoint();
    put(store, 2, "b", "2", "d", "4");

    assertThat(scan(store.read(), "b", "d")).containsExactly("b=2@2", "c=3@1");
    assertThat(scan(store.read(), "aa", "")).containsExactly("b=2@2", "c=3@1", "d=4@2");
    assertThat(scan(store.read(), "", "b")).containsExactly("a=1@1");
    assertThat(scanReverse(store.read(), "b", "d")).containsExactly("c=3@1", "b=2@2");
    assertThat(scanReverse(store.read(), "c", "")).containsExactly("d=4@2", "c=3@1");
  }

  @Test
  void aRevisionCannotBeUsedTwice() {
    VersionedStore store = store();
    put(store, 5, "a", "1");

    assertThatThrownBy(() -> store.write(5)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aRevisionThatWroteNothingCanBeReadToo() {
    VersionedStore store = store();
    put(store, 5, "a", "1");
    put(store, 6);

    assertThat(rows(store.past().at(6))).containsExactly("a=1@5");
  }

  @Test
  void theDigestDependsOnTheWriteSetsButNotOnTheOrderWithinOne() {
    VersionedStore one = store();
    put(one, 1, "a", "1", "b", "2");
    long digest = one.digest();
    close(one);
    VersionedStore two = store();
    put(two, 1, "b", "2", "a", "1");
    assertThat(two.digest()).isEqualTo(digest);
    close(two);

    List<String[]> others =
        List.of(
            new String[] {"a", "1", "b", "3"},
            new String[] {"a", "2", "b", "1"},
            new String[] {"a", "1"},
            new String[] {"a", "1", "b", ""});
    for (String[] other : others) {
      VersionedStore store = store();
      put(store, 1, other);
      assertThat(store.digest()).isNotEqualTo(digest);
      close(store);
    }
  }

  @Test
  void keysOfEveryLengthAndValuesLargerThanASlabSurvive() {
    VersionedStore store = store();
    byte[] large = new byte[10_000_000];
    new SplittableRandom(3).nextBytes(large);
    try (WriteTxn txn = store.write(1)) {
      for (int length = 1; length <= Store.MAX_KEY_BYTES; length++) {
        txn.put(keyOf(length), new byte[length % 3]);
      }
      txn.put(key("large"), large);
      txn.put(key("middle"), new byte[Slabs.SLAB_BYTES - 16]);
      txn.commit();
    }
    assertLarge(store, large);
    applied(store, 1);
    store.checkpoint();
    assertLarge(store, large);

    assertLarge(crash(store), large);
  }

  private static void assertLarge(Store store, byte[] large) {
    Row row = Objects.requireNonNull(store.read().get(key("large")));
    assertThat(row.value()).isEqualTo(ByteBuffer.wrap(large));
    assertThat(row.value().isReadOnly()).isTrue();
    assertThat(rows(store.read())).hasSize(Store.MAX_KEY_BYTES + 2);
    for (int length = 1; length <= Store.MAX_KEY_BYTES; length++) {
      Row short_ = store.read().get(keyOf(length));
      assertThat(short_ == null ? -1 : short_.value().remaining()).isEqualTo(length % 3);
    }
  }

  /** A key of this length that is not a prefix of another one. */
  private static byte[] keyOf(int length) {
    byte[] key = new byte[length];
    Arrays.fill(key, (byte) 'x');
    key[length - 1] = length == 1 ? (byte) 1 : 0;
    return key;
  }

  /**
   * After random revisions, rollbacks, checkpoints and crashes the store must equal a sorted map. A
   * failure names its seed.
   */
  @Test
  void storeMatchesASortedMapUnderRandomOperations() {
    long only = Long.getLong("seed", 0);
    long compared = 0;
    for (long seed = only == 0 ? 1 : only;
        seed <= (only == 0 ? Sizes.of("store.seeds", 1, 8) : only);
        seed++) {
      durableLogIndex.set(Long.MAX_VALUE);
      try {
        StoreModel model = new StoreModel(this, seed);
        model.run(400);
        compared += model.compared();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": replay with -Dseed=" + seed, e);
      }
      closeAll();
    }
    System.out.println("rows, versions and changes compared: " + compared);
  }
}
