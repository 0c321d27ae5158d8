package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;

import heartwood.storage.StorageException;
import heartwood.storage.WriteTxn;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.snapshot.DefragProgress;
import heartwood.storage.snapshot.MovableTables;
import heartwood.storage.snapshot.StateDirectory;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** A stepped store in a real file, with seeded writes. */
final class RandomState implements AutoCloseable {
  static final LmdbOptions OPTIONS = LmdbOptions.forState();

  private final SplittableRandom random;
  StateDirectory directory;
  private final int rules;
  MovableTables tables;
  VersionedStore store;

  RandomState(Path path, long seed) {
    this(path, seed, VersionedStore.LAST_RULES);
  }

  RandomState(Path path, long seed, int rules) {
    this.rules = rules;
    this.random = new SplittableRandom(seed);
    StateDirectory.create(path, OPTIONS).close();
    directory = StateDirectory.open(path, OPTIONS);
    open();
  }

  private void open() {
    tables = new MovableTables(directory.openTables());
    try {
      store =
          VersionedStore.openStepped(
              TestVersions.atVersion(rules, tables), KINDS, 16 << 20, () -> Long.MAX_VALUE);
    } catch (StorageException e) {
      tables.close();
      throw e;
    }
  }

  /** As after a crash. */
  void restart() {
    store.close();
    open();
  }

  /** Applies an entry, and seals it if no checkpoint is pending. Some rows have no history. */
  void write(int rows) {
    long index = store.applied().index() + 1;
    try (WriteTxn txn = store.write(index)) {
      for (int i = 0; i < rows; i++) {
        byte[] key = RowText.key((random.nextInt(4) == 0 ? "N" : "k") + random.nextInt(300));
        byte[] value = new byte[random.nextInt(50) == 0 ? 5000 : random.nextInt(300)];
        random.nextBytes(value);
        if (random.nextInt(5) == 0) {
          txn.delete(key);
        } else {
          txn.put(key, value);
        }
      }
      txn.commit();
    }
    store.requestCheckpoint();
    RowText.applied(store, index);
  }

  void checkpoints(int count, int rows) {
    for (int i = 0; i < count; i++) {
      write(rows);
      store.checkpoint();
    }
  }

  void finishBackgroundWork() {
    while (store.wantsMerge()) {
      store.maybeMerge();
    }
  }

  void defragment() {
    directory.defragment(tables, 0, new DefragProgress());
    store.requestRenewal();
    store.refresh();
    tables.closeFormerFiles();
  }

  @Override
  public void close() {
    store.close();
    directory.close();
  }
}
