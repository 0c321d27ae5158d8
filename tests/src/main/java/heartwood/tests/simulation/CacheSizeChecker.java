package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.usage.UsageScan;
import heartwood.engine.types.DataTypes;
import heartwood.server.replication.apply.ReplicatedKeyspace;

/** Compares the size that a node has counted for its cache with the stored rows. Stateless. */
final class CacheSizeChecker {
  /** A wrong size lasts until the next start, so a few of the entries are enough. */
  private static final int ENTRIES_A_CHECK = 16;

  private CacheSizeChecker() {}

  static void onApplied(ReplicatedKeyspace state) {
    require(state.cache().miscounts() == 0, () -> "the size of the cache broke its invariant");
    CacheStatus status = state.cache().status();
    if (!status.settings().namesKeys()
        || state.cache().isCounting()
        || state.appliedIndex() % ENTRIES_A_CHECK != 0) {
      return;
    }
    UsageScan.Usage stored = scan(state, status);
    require(
        status.keys() == stored.keyCount && status.bytes() == stored.bytes,
        () ->
            "the cache counts %d keys with %d bytes, but has %d with %d"
                .formatted(status.keys(), status.bytes(), stored.keyCount, stored.bytes));
  }

  private static UsageScan.Usage scan(ReplicatedKeyspace state, CacheStatus status) {
    Keyspace keyspace =
        KeyspaceLifecycle.read(
            DataTypes.ALL, state.store(), new CommandContext(0, 0, state.revision()));
    UsageScan.Usage sum = new UsageScan.Usage(new byte[0]);
    for (int i = 0; i < keyspace.databases().count(); i++) {
      int database = i;
      keyspace.databases().select(database);
      new UsageScan(keyspace, key -> status.settings().covers(database, key), sum::add)
          .page(new byte[0], Long.MAX_VALUE);
    }
    return sum;
  }
}
