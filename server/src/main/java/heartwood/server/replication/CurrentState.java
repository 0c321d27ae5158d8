package heartwood.server.replication;

import heartwood.engine.command.CommandExecutor;
import heartwood.engine.command.acl.Users;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.engine.keyspace.RevisionGaps;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.search.index.Indexer;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.engine.types.DataTypes;
import heartwood.storage.Applied;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.version.VersionedStore;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The current state, on which commands run. Confined to the apply thread, except {@link #store}.
 */
public final class CurrentState implements ReadableState {
  /**
   * A read that visits more rows than this is long. Visiting this many takes about a millisecond: a
   * row of a scan takes a quarter of a microsecond, a lookup one microsecond, and reads of the past
   * not much more.
   */
  public static final long MAX_SHORT_ROWS = 1000;

  public static final String LOADING = "LOADING Redis is loading the dataset in memory";

  private volatile VersionedStore store;
  private final Users users;
  private final RecentScripts recentScripts;
  private final LongAdder internalErrors;
  private final VectorCopy vectors = new VectorCopy();
  private Keyspace keyspace;
  private CommandExecutor executor;
  private boolean isInitialized;
  private long revision;
  private long stampMillis;

  public CurrentState(
      VersionedStore store, Users users, RecentScripts recentScripts, LongAdder internalErrors) {
    this.recentScripts = recentScripts;
    this.users = users;
    this.store = store;
    this.internalErrors = internalErrors;
    this.executor =
        new CommandExecutor(new KeyspaceLifecycle(DataTypes.ALL, Indexer::new), internalErrors);
    this.keyspace = executor.lifecycle().keyspace();
  }

  /** Loads another store, and returns its applied index and stamp. */
  public Applied load(VersionedStore newStore) {
    store = newStore;
    KeyspaceLifecycle lifecycle =
        new KeyspaceLifecycle(DataTypes.ALL, loaded -> new Indexer(loaded, vectors));
    keyspace = lifecycle.keyspace();
    keyspace.participants().scripts().attachTo(recentScripts);
    keyspace.budget().limitRows(MAX_SHORT_ROWS);
    keyspace.meter().afford(MemoryBounds.AFFORDABLE_BUDGET_BYTES);
    executor = new CommandExecutor(lifecycle, internalErrors);
    loadKeyspace();
    users.load(newStore.read(), null);
    Applied stored = newStore.applied();
    revision = stored.revision();
    stampMillis = stored.stamp();
    return stored;
  }

  /** Loads the keyspace again, after the databases were created. */
  public void loadKeyspace() {
    isInitialized = lifecycle().load(store);
  }

  /** Any thread. */
  public VersionedStore store() {
    return store;
  }

  /** Any thread. */
  public VectorCopy vectors() {
    return vectors;
  }

  /** Any thread. */
  public Users users() {
    return users;
  }

  /**
   * Loads the users after a command that may have changed them. A change requests a checkpoint,
   * because a restarted node without a quorum knows only the users in its last checkpoint.
   *
   * @param names the only users that it may have changed; null if it may have changed any
   */
  public void loadUsers(@Nullable List<String> names) {
    if (users.load(store.read(), names)) {
      store.requestUrgentCheckpoint(revision);
    }
  }

  /** The rights for an operation of a batch. */
  public Rights rightsOf(CommandBatch batch, int operation) {
    return users.rightsOf(batch.user(operation), batch.client(operation));
  }

  @Override
  public ReadTxn rows() {
    return store.read();
  }

  @Override
  public Past past() {
    return store.past();
  }

  @Override
  public Keyspace keyspace() {
    return keyspace;
  }

  @Override
  public CommandExecutor executor() {
    return executor;
  }

  @Override
  public LongAdder internalErrors() {
    return internalErrors;
  }

  /** Whether the databases exist: the first entry of the kind COMMANDS creates them. */
  public boolean isInitialized() {
    return isInitialized;
  }

  /** Whether commands are skipped until the leader resumes: see {@code EntrySteps}. */
  public boolean isCut() {
    return keyspace.participants().steps().isCut();
  }

  public long appliedIndex() {
    return store.applied().index();
  }

  @Override
  public long revision() {
    return revision;
  }

  /** Begins a revision and returns it. */
  public long nextRevision() {
    return ++revision;
  }

  /** Takes back the last revision, which has written nothing. */
  public void dropRevision() {
    revision--;
  }

  /** Begins the first revision after a gap and returns it. */
  public long nextRevisionAfter(RevisionGaps.Gap gap) {
    revision = gap.after();
    return revision;
  }

  @Override
  public long stampMillis() {
    return stampMillis;
  }

  /** Moves the time forward and returns it. An earlier time changes nothing. */
  public long moveTo(long millis) {
    stampMillis = Math.max(stampMillis, millis);
    return stampMillis;
  }
}
