package heartwood.server.replication;

import heartwood.server.command.CommandExecutor;
import heartwood.server.config.MemoryBounds;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.Keyspace;
import heartwood.storage.Applied;
import heartwood.storage.version.VersionedStore;

/**
 * The present state, on which commands run. Confined to the apply thread, except {@link #store}.
 */
final class CurrentState {
  private volatile VersionedStore store;
  private Keyspace keyspace = new Keyspace();
  private CommandExecutor executor = new CommandExecutor(keyspace);
  private boolean isInitialized;
  private long revision;
  private long stampMillis;

  CurrentState(VersionedStore store) {
    this.store = store;
  }

  /** Loads another store, and returns its applied index and stamp. */
  Applied load(VersionedStore newStore) {
    store = newStore;
    keyspace = new Keyspace();
    keyspace.budget().limitRows(LongReads.MAX_SHORT_ROWS);
    keyspace.meter().afford(MemoryBounds.AFFORDABLE_BUDGET_BYTES);
    executor = new CommandExecutor(keyspace);
    loadKeyspace();
    Applied stored = newStore.applied();
    revision = stored.revision();
    stampMillis = stored.stamp();
    return stored;
  }

  /** Loads the keyspace again, after the databases were created. */
  void loadKeyspace() {
    isInitialized = keyspace.load(store);
  }

  /** Any thread. */
  VersionedStore store() {
    return store;
  }

  Keyspace keyspace() {
    return keyspace;
  }

  CommandExecutor executor() {
    return executor;
  }

  /** Whether the databases exist: the first entry of the kind COMMANDS creates them. */
  boolean isInitialized() {
    return isInitialized;
  }

  /** The last revision. */
  long revision() {
    return revision;
  }

  /** Begins a revision and returns it. */
  long nextRevision() {
    return ++revision;
  }

  long stampMillis() {
    return stampMillis;
  }

  /** Moves the time forward and returns it. An earlier time changes nothing. */
  long moveTo(long millis) {
    stampMillis = Math.max(stampMillis, millis);
    return stampMillis;
  }

  /** Begins a read of the present, and returns the keyspace. */
  Keyspace reading() {
    keyspace.begin(store.read(), new CommandContext(stampMillis, 0, revision));
    return keyspace;
  }
}
