package heartwood.storage.history;

import heartwood.storage.TablesView;

/**
 * Tells a merge which versions to remove: those that died at or before their key's floor, its
 * oldest readable revision. There may be a floor for every key, so the floors are not loaded into
 * memory: the merge reads them in key order, along with the versions. Stateless.
 */
public interface FloorSource {
  /** Begins to read the floors that a transaction sees. */
  Walk open(TablesView view);

  /** Confined to the thread of its transaction. */
  interface Walk extends AutoCloseable {
    /** Whether a version must be removed. Keys must come in ascending order. */
    boolean covers(byte[] key, long died);

    @Override
    void close();
  }
}
