package heartwood.server.replication;

import heartwood.server.command.CommandExecutor;
import heartwood.server.command.acl.Users;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.RevisionGaps;
import heartwood.server.keyspace.Rights;
import heartwood.server.keyspace.limit.MemoryBounds;
import heartwood.server.types.DataTypes;
import heartwood.storage.Applied;
import heartwood.storage.version.VersionedStore;

/**
 * The present state, on which commands run. Confined to the apply thread, except {@link #store}.
 */
final class CurrentState {
  private volatile VersionedStore store;
  private final Users users;
  private Keyspace keyspace = new Keyspace(DataTypes.ALL);
  private CommandExecutor executor = new CommandExecutor(keyspace);
  private boolean isInitialized;
  private long revision;
  private long stampMillis;

  CurrentState(VersionedStore store, Users users) {
    this.users = users;
    this.store = store;
  }

  /** Loads another store, and returns its applied index and stamp. */
  Applied load(VersionedStore newStore) {
    store = newStore;
    keyspace = new Keyspace(DataTypes.ALL);
    keyspace.budget().limitRows(LongReads.MAX_SHORT_ROWS);
    keyspace.meter().afford(MemoryBounds.AFFORDABLE_BUDGET_BYTES);
    executor = new CommandExecutor(keyspace);
    loadKeyspace();
    users.load(newStore.read());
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

  /** Any thread. */
  Users users() {
    return users;
  }

  /**
   * Loads the users after a command that may have changed them. A change asks for a checkpoint,
   * because a node without a quorum has only that after a restart.
   */
  void loadUsers() {
    if (users.load(store.read())) {
      store.requestCheckpoint();
    }
  }

  /** The rights for an operation of a batch. */
  Rights rightsOf(CommandBatch batch, int operation) {
    return users.rightsOf(batch.user(operation), batch.client(operation));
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

  long appliedIndex() {
    return store.applied().index();
  }

  /** The last revision. */
  long revision() {
    return revision;
  }

  /** Begins a revision and returns it. */
  long nextRevision() {
    return ++revision;
  }

  /** Begins the first revision after a gap and returns it. */
  long nextRevisionAfter(RevisionGaps.Gap gap) {
    revision = gap.after();
    return revision;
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
