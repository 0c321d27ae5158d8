package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;

/**
 * The stores of a test, which are closed after it. Each part of the contract is a class below this
 * one; {@link MemoryStoreTest} and {@link LmdbStoreTest} run all of them. Confined to the test.
 */
abstract class StoreContract {
  static final long LIMIT = 1 << 20;

  final AtomicLong durableLogIndex = new AtomicLong(Long.MAX_VALUE);
  private final List<VersionedStore> stores = new ArrayList<>();
  private final TestTables source;

  StoreContract(TestTables source) {
    this.source = source;
  }

  /** New tables. */
  Tables tables() {
    return source.create();
  }

  /** See {@link TestTables#failNextCommit}. */
  boolean failNextCommit(boolean isCommitted) {
    return source.failNextCommit(isCommitted);
  }

  VersionedStore store() {
    return storeAtVersion(VersionedStore.LAST_RULES);
  }

  VersionedStore storeAtVersion(int rules) {
    return kept(
        VersionedStore.openStepped(
            TestVersions.atVersion(rules, tables()), KINDS, LIMIT, durableLogIndex::get));
  }

  VersionedStore crash(VersionedStore store) {
    close(store);
    return kept(
        VersionedStore.openStepped(source.afterCrash(), KINDS, LIMIT, durableLogIndex::get));
  }

  /** Writes slices of the pending checkpoint. Returns whether it is complete. */
  static boolean writeSlices(VersionedStore store, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(store.maybeCheckpoint()).isTrue();
    }
    return !store.isCheckpointPending();
  }

  VersionedStore kept(VersionedStore store) {
    stores.add(store);
    return store;
  }

  void close(VersionedStore store) {
    if (stores.remove(store)) {
      store.close();
    }
  }

  @AfterEach
  void closeAll() {
    List.copyOf(stores).forEach(this::close);
  }
}
