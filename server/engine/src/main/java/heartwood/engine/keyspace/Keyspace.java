package heartwood.engine.keyspace;

import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.AuthorTable;
import heartwood.engine.keyspace.event.CallListener;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.engine.keyspace.limit.CountedReads;
import heartwood.engine.keyspace.limit.EntrySteps;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.version.Feature;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.RowKinds;
import heartwood.storage.Sender;
import heartwood.storage.Store;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a store as commands see them, at one stamp: finds keys and opens their values.
 *
 * <p>Its other jobs are in separate classes: {@link Databases} selects, swaps and empties
 * databases, {@link KeyWriter} changes keys, {@link HistoryRules} decides how much history is kept,
 * {@link CommandClock} has the command's time, {@link KeyspaceEvents} collects events for
 * subscribers, {@link KeyspaceChanges} collects cache invalidations, {@link ReadBudget} limits long
 * reads, and {@link RevisionMeter} limits the memory of a command.
 *
 * <p>The apply thread has one keyspace for the life of its store: {@link #load} after it opened or
 * installed a state, then for each revision {@link #begin}, commands, {@link #commit} or {@link
 * #discard}, and {@link #endEntry} once per entry. Every other view of the state has its own
 * keyspace: load it with {@link #load} or {@link #loadPast}, begin, read. Confined to one thread.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A key exists at a stamp if its metadata row has no expiry or a later one, and at least one
 *       of its elements, if it has any, has no expiry or a later one.
 *   <li>Every write to a key's elements rewrites the key's metadata row within the same revision.
 *   <li>The expiry index has exactly one row for each metadata row of a key that will expire. The
 *       index of field expiries has exactly one for each metadata row of a hash with fields that
 *       expire. Neither has other rows.
 *   <li>Each object id is in exactly one metadata row, one row of the dead queue or one part of a
 *       {@code Job}, or it has no elements.
 *   <li>The counts of a namespace are those of its metadata rows, expired ones included.
 *   <li>A command throws only before its first write, unless the server has a bug.
 * </ol>
 */
public final class Keyspace {
  private static final int FREE_NAME_BYTES = 256;
  private static final int STEPS_A_NAME_BYTE = 4;

  /** The limit on a write's matches. Even the quickest steps take ten seconds to reach it. */
  private static final long MATCH_STEPS = 16_000_000_000L;

  private static final long VERSION_7_MATCH_STEPS = 1_500_000_000;

  public static final int DEFAULT_DATABASES = 16;

  private final KeyTypes types;
  private final Databases databases = new Databases(this);
  private final KeyWriter writer = new KeyWriter(this);
  private final ReadBudget budget = new ReadBudget();
  private final RevisionMeter meter = new RevisionMeter();
  private final EntrySteps steps = new EntrySteps();
  private final CommandClock clock = new CommandClock();
  private final ScriptClock scriptClock = new ScriptClock(this);
  private final CommandRandom random = new CommandRandom();
  private final KeyspaceEvents events = new KeyspaceEvents(this);
  private final KeyspaceChanges changes = new KeyspaceChanges();
  private final DestructiveWrites destructiveWrites = new DestructiveWrites();
  private final ImportMode importMode = new ImportMode(this);
  private final ScriptState scripts = new ScriptState(this);
  private final CacheAccess cache = new CacheAccess(this);
  private KeyIndexes indexes = KeyIndexes.NONE;

  /** Null until an initialized store is loaded. */
  private @Nullable KeyspaceState state;

  /** The transaction that the state was read from. */
  private @Nullable ReadTxn loaded;

  /** The history of the store; null in a view of the past. */
  private @Nullable Past past;

  /** The keyspace whose past this one shows, or this one itself. */
  private Keyspace present = this;

  /** Hides keys in a view of the past; null if it shows every key. */
  private @Nullable MomentGuard guard;

  private @Nullable ReadTxn reads;

  /** Kept for the next read, which mostly has the same transaction. */
  private @Nullable CountedReads counted;

  /** The write transaction, which is also {@link #reads}; null unless a revision is written. */
  private @Nullable WriteTxn writes;

  /** Null until it is needed: a keyspace that only reads never loads it. */
  private @Nullable AuthorTable authors;

  private CallListener calls = CallListener.NONE;
  private @Nullable ReadObserver observer;
  private IntSupplier clusterVersion = () -> 0;
  private CommandContext context = new CommandContext(0, 0, 0);
  private boolean isDryRun;
  private int foundCount;
  private int missedCount;

  /** Whether a command of this revision has built on the value of a field or member. */
  private boolean isAmending;

  /**
   * @param types all types that the store may hold
   */
  public Keyspace(List<? extends KeyType> types) {
    this(new KeyTypes(types));
  }

  /** A keyspace that may change keys, and so must update their indexes. */
  public Keyspace(List<? extends KeyType> types, Function<Keyspace, KeyIndexes> indexer) {
    this(types);
    indexes = indexer.apply(this);
  }

  private Keyspace(KeyTypes types) {
    this.types = types;
  }

  /** What the store must know about the rows of a keyspace. */
  public static RowKinds rowKinds() {
    return KeyLayout.KINDS;
  }

  /** Writes the first row of a new cluster's state. The secret has 16 bytes. */
  public static void initialize(WriteTxn txn, byte[] secret, int databaseCount) {
    KeyspaceState.initialize(txn, secret, databaseCount);
  }

  /** Loads the present of a store, together with its {@link #past}. */
  public boolean load(Store store) {
    return load(store.read(), store.past(), store::rules);
  }

  /** The same from a store's parts, or from those of a snapshot between two entries. */
  public boolean load(ReadTxn txn, Past history, IntSupplier version) {
    boolean isInitialized = load(txn);
    scripts.load(txn);
    steps.load(txn);
    scriptClock.load(txn);
    past = history;
    clusterVersion = version;
    return isInitialized;
  }

  /**
   * Replaces the loaded state by that of a transaction. Returns false if that was never
   * initialized.
   */
  public boolean load(ReadTxn txn) {
    replace(KeyspaceState.read(txn), this);
    loaded = txn;
    events.load(txn);
    meter.load(txn);
    importMode.load(txn);
    return state != null;
  }

  /** Opens a moment of another keyspace's past. Its revision must be committed. */
  public void loadPast(Keyspace ofPresent, ReadTxn view, long revision) {
    replace(ofPresent.state().asOf(view, revision), ofPresent);
    copyVersionAndBudget(ofPresent);
    guard = MomentGuard.isOpen(ofPresent) ? null : new MomentGuard(ofPresent, revision);
  }

  private void copyVersionAndBudget(Keyspace other) {
    int present = other.clusterVersion();
    clusterVersion = () -> present;
    meter.copyBudgetOf(other.meter);
  }

  /**
   * Copies the state of another keyspace, for reading a snapshot of its store on another thread.
   * Called on the thread of the other keyspace, between two revisions.
   */
  public void loadSnapshot(Keyspace other, ReadTxn snapshot, Past pastOfSnapshot) {
    replace(other.state().copy(), this);
    copyVersionAndBudget(other);
    changes.followSnapshotOf(other.changes);
    scripts.followSnapshotOf(other.scripts);
    scriptClock.followSnapshotOf(other.scriptClock);
    cache.followSnapshotOf(other.cache);
    indexes = other.indexes.forSnapshot();
    loaded = snapshot;
    past = pastOfSnapshot;
  }

  private void replace(@Nullable KeyspaceState newState, Keyspace newPresent) {
    state = newState;
    present = newPresent;
    past = null;
    guard = null;
    authors = null;
    reads = null;
    counted = null;
    writes = null;
    writer.discard();
    indexes.discard();
    indexes.reload();
  }

  /** Begins a revision. This keyspace commits or closes the transaction. */
  public void begin(WriteTxn txn, CommandContext commandContext) {
    begin(txn, commandContext, txn);
  }

  /** Begins reading, until the next begin. */
  public void begin(ReadTxn txn, CommandContext commandContext) {
    begin(txn, commandContext, null);
  }

  /** Begins a client's read, whose scans may throw a {@link LongReadException}. */
  public void beginCounted(ReadTxn txn, CommandContext commandContext) {
    if (counted == null || counted.txn() != txn) {
      counted = new CountedReads(txn, budget);
    }
    begin(budget.maxRows() == Long.MAX_VALUE ? txn : counted, commandContext);
  }

  /** Begins a write that runs like a client's read, and is stopped {@link #beforeChange}. */
  public void beginDryRun(ReadTxn txn, CommandContext commandContext) {
    beginCounted(txn, commandContext);
    isDryRun = true;
  }

  public void endDryRun() {
    isDryRun = false;
  }

  /**
   * Precedes everything that outlasts a command: a row, an object id, a notification.
   *
   * @throws StoppedWriteException in a dry run
   */
  void beforeChange() {
    if (isDryRun) {
      throw new StoppedWriteException();
    }
  }

  private void begin(ReadTxn txn, CommandContext commandContext, @Nullable WriteTxn writeTxn) {
    state(); // Throws if there is none.
    if (writes != null) {
      throw new IllegalStateException("the last revision was neither committed nor discarded");
    }
    reads = txn;
    writes = writeTxn == null ? null : new MeteredTxn(writeTxn, meter);
    meter.begin(writeTxn != null);
    context = commandContext;
    clock.begin(commandContext);
    scriptClock.begin();
    random.begin(commandContext, has(Feature.INDEPENDENT_RANDOM));
    budget.begin(writeTxn != null);
    steps.beginCommand();
    writer.begin();
    writer
        .recorder()
        .begin(
            writeTxn != null && has(Feature.WRITE_MARKS),
            writeTxn != null && has(Feature.UNDO_PARTS));
    cache.begin();
    foundCount = 0;
    missedCount = 0;
    isAmending = false;
    databases.select(0);
  }

  /**
   * Subjects what follows to the budget, until the next begin, commit or discard. The node's own
   * work, such as a sweep, is not metered: it limits itself and must not fail.
   */
  public void beginMetering() {
    if (has(Feature.COMMAND_BUDGET)) {
      meter.start(writes);
    }
    if (writes != null && has(Feature.CHARGED_COMPUTING)) {
      budget.limitMatches(has(Feature.SCRIPT_STEP_SETTING) ? MATCH_STEPS : VERSION_7_MATCH_STEPS);
    }
  }

  /**
   * Begins a command inside the present one, in the same revision.
   *
   * @param operation what HISTORY shows for the keys that the inner command writes
   */
  public void beginInner(int operation) {
    writer.flush();
    if (writes != null) {
      writer.freeTemporaryValues();
      writes.operation(isAmending ? AmendingMark.addTo(operation) : operation);
    }
  }

  /** Says that the running command builds on the value of a field or member. */
  public void markAmending(int operation) {
    if (writes != null && has(Feature.MERGING_REWIND) && !has(Feature.WRITE_MARKS)) {
      isAmending = true;
      writes.operation(AmendingMark.addTo(operation));
    }
  }

  /** The listener for inner commands. A view of the past shares that of its present. */
  public CallListener calls() {
    return present.calls;
  }

  public void calls(CallListener listener) {
    calls = listener;
  }

  public void commit() {
    meter.stop();
    writer.finish();
    WriteTxn txn = writes();
    scripts.write(txn);
    maybeRecordAuthor(txn);
    txn.commit();
    txn.close();
    state().keep();
    writer.keep();
    reads = null;
    writes = null;
    events.keep();
    changes.keep();
    scripts.keep();
    importMode.keep();
    indexes.keep();
    cache.keep();
  }

  private void maybeRecordAuthor(WriteTxn txn) {
    Author author = context.author();
    HistorySettings settings = history().settings();
    if (author != null && has(Feature.AUTHORS) && !settings.isOff() && txn.hasListedChanges()) {
      txn.author(
          authors().numberOf(author, txn, context.stampMillis(), settings.retentionMillis()));
      txn.sender(sender());
    }
  }

  /** The sender that history records for the running write. */
  public Sender sender() {
    return history().recordsAddresses() ? context.sender() : context.sender().withoutAddress();
  }

  /** Undoes all writes since {@link #begin}, in the store and in memory. */
  public void discard() {
    WriteTxn txn = writes();
    meter.stop();
    writer.discard();
    events.discard();
    changes.discard();
    scripts.discard();
    importMode.discard();
    indexes.discard();
    cache.discard();
    destructiveWrites.discard();
    calls.onDiscard();
    state().discard();
    reads = null;
    writes = null;
    txn.close();
  }

  /**
   * Writes the counts that the revisions of an entry have changed, and deletes up to {@code
   * sweepRows} rows of values that were deleted before {@code horizon}. Called once per entry,
   * after its last revision. The caller commits the transaction before it uses this keyspace again.
   *
   * @return how much the sweep has taken out of the {@link GarbageSize}
   */
  public long endEntry(WriteTxn txn, int sweepRows, long horizon) {
    meter.endEntry();
    steps.write(txn);
    scriptClock.write(txn);
    KeyspaceState ended = state();
    ended.nextObjectId().write(txn, KeyLayout.COUNTER_NEXT_OBJECT);
    ended.namespaces().writeCounts(txn);
    long releasedBytes =
        new GarbageQueue(
                txn,
                ended.history().exclusions(),
                has(Feature.COUNTED_REMAINS),
                ended.namespaces()::forget,
                ended.history()::onFloorGone)
            .sweep(sweepRows, horizon);
    ended.history().writeFloorCount(txn);
    return releasedBytes;
  }

  /**
   * Whether {@link #endEntry} still has rows to delete of values that were deleted before {@code
   * horizon}.
   */
  public boolean hasDead(long horizon) {
    return !GarbageQueue.isEmpty(reads(), horizon);
  }

  // What a command works with.

  /** Identifies the cluster: 32 bits that are the same on all of its nodes. */
  public long incarnation() {
    return state().incarnation();
  }

  public RevisionGaps gaps() {
    return state().gaps();
  }

  /**
   * Stores a gap. It takes effect at the next load.
   *
   * @param renews whether to draw another incarnation from the seed too
   */
  public void writeGap(WriteTxn txn, RevisionGaps.Gap gap, boolean renews, long seed) {
    int old = (int) incarnation();
    int drawn = (int) seed == old ? ~old : (int) seed;
    state().writeGap(txn, gap, renews ? drawn : old);
  }

  public CommandContext context() {
    return context;
  }

  /** What the user of the present command may do. */
  public Rights rights() {
    return context.rights();
  }

  public CommandClock clock() {
    return clock;
  }

  public ScriptClock scriptClock() {
    return scriptClock;
  }

  public CommandRandom random() {
    return random;
  }

  /** Whether the cluster version has a feature. Every change of what a write does must ask. */
  public boolean has(Feature feature) {
    return feature.isIn(clusterVersion());
  }

  /** The cluster version by which entries are applied. To test it, use {@link #has}. */
  public int clusterVersion() {
    return clusterVersion.getAsInt();
  }

  /** A seed for a script's random number generator. */
  public long randomSeed() {
    long seed = random.next();
    return has(Feature.INDEPENDENT_RANDOM) ? seed : seed & 0xffff_ffffL;
  }

  public ReadBudget budget() {
    return budget;
  }

  /** Charges a write for rows that it passes because they have expired. Reads count all rows. */
  public void onExpiredRows(long rows) {
    if (writes != null && has(Feature.CHARGED_COMPUTING)) {
      budget.willCompute(has(Feature.SCRIPT_STEP_SETTING) ? (rows + 1) / 2 : rows);
    }
  }

  /** Charges for one lookup of a name that a command sends once, but may look up many times. */
  public void onRepeatedName(int nameBytes) {
    if (nameBytes > FREE_NAME_BYTES && (writes == null || has(Feature.CHARGED_COMPUTING))) {
      budget.onNameSteps((long) STEPS_A_NAME_BYTE * nameBytes);
    }
  }

  public EntrySteps steps() {
    return steps;
  }

  /** Charges the entry for the logged command that has just ended, and returns its steps. */
  public long chargeSteps() {
    return steps.endCommand(budget.visitedRows(), writer.writeCount(), writer.writtenBytes());
  }

  public RevisionMeter meter() {
    return meter;
  }

  /** The collector for keyspace notifications and published messages. */
  public KeyspaceEvents events() {
    return events;
  }

  /** The keys that the current revision changes, for client-side caching. */
  public KeyspaceChanges changes() {
    return changes;
  }

  public DestructiveWrites destructiveWrites() {
    return destructiveWrites;
  }

  public ScriptState scripts() {
    return scripts;
  }

  public ImportMode importMode() {
    return importMode;
  }

  public KeyIndexes indexes() {
    return indexes;
  }

  public CacheAccess cache() {
    return cache;
  }

  public Databases databases() {
    return databases;
  }

  public KeyWriter writer() {
    return writer;
  }

  public AuthorTable authors() {
    if (authors == null) {
      authors = new AuthorTable(latest());
    }
    return authors;
  }

  public HistoryRules history() {
    return state().history();
  }

  // Keys.

  /** Sees on which keys a command depends. */
  public interface ReadObserver {
    void onLookup(int database, byte[] key);
  }

  public void observe(ReadObserver newObserver) {
    observer = newObserver;
  }

  /** Finds a key of the selected database. */
  public KeyEntry find(byte[] key) {
    return find(databases.counts(), key);
  }

  /** Like {@link #find(byte[])}, for a command that Redis does not count as a use of its key. */
  public KeyEntry peek(byte[] key) {
    return find(key, CacheAccess.Lookup.IGNORED);
  }

  /** Like {@link #find(byte[])}, for TOUCH, which is a use even after CLIENT NO-TOUCH. */
  public KeyEntry touch(byte[] key) {
    return find(key, CacheAccess.Lookup.USE);
  }

  private KeyEntry find(byte[] key, CacheAccess.Lookup lookup) {
    CacheAccess.Lookup before = cache.lookups(lookup);
    try {
      return find(key);
    } finally {
      cache.lookups(before);
    }
  }

  /**
   * Opens the key of a metadata row, so that a sweep can delete it. Returns null if there is no
   * such row.
   */
  public @Nullable KeyEntry findSwept(NamespaceCounts counts, byte[] rawKey) {
    Row row = reads().get(rawKey);
    if (row == null) {
      return null;
    }
    byte[] key = MetadataRow.keyOf(ByteBuffer.wrap(rawKey), row.value());
    KeyEntry entry = decode(key, rawKey, counts, row, context.stampMillis());
    entry.isSwept = true;
    return entry;
  }

  /** Finds a key of any database. */
  public KeyEntry find(int database, byte[] key) {
    return find(databases.counts(database), key);
  }

  /** The key of the row that {@link #find(int, byte[])} would read first. */
  public byte[] rowKey(int database, byte[] key) {
    return layout().metadataKey(databases.counts(database).namespace, key);
  }

  private KeyEntry find(NamespaceCounts counts, byte[] key) {
    rights().requireAccess(key);
    writer.flush();
    byte[] rawKey = layout().metadataKey(counts.namespace, key);
    writer.recorder().onFind(rawKey);
    if (observer != null) {
      observer.onLookup(databases.numberOf(counts), key);
    }
    KeyEntry entry = new KeyEntry(key, rawKey, counts);
    Row row = reads().get(rawKey);
    if (guard != null) {
      guard.requireAskable(rawKey, key, row);
    }
    if (row != null) {
      entry.load(row, clock.expiredUntilMillis(), types);
      if (entry.goneAt() != KeyEntry.NO_EXPIRY) {
        clock.dependOn(entry.goneAt());
      }
    }
    if (entry.exists()) {
      foundCount++;
    } else {
      missedCount++;
    }
    cache.onLookup(entry);
    return entry;
  }

  /** How many lookups since {@link #begin} found a key. */
  public int foundCount() {
    return foundCount;
  }

  /** How many lookups since {@link #begin} found none. */
  public int missedCount() {
    return missedCount;
  }

  /** Walks over the keys of the selected database. */
  public KeyScan scan() {
    writer.flush();
    return new KeyScan(this, databases.counts().namespace);
  }

  /** Opens the value of a key that exists. */
  public Value value(KeyEntry entry) {
    return entry.requireType().open(this, entry);
  }

  /** The types that keys may have. */
  public List<KeyType> types() {
    return types.all();
  }

  // The past.

  /** Whether this keyspace shows the present, so that its past can be read. */
  public boolean hasPast() {
    return past != null;
  }

  /** The store's history. Only the present has one. */
  public Past past() {
    Past ofPresent = past;
    if (ofPresent == null) {
      throw new IllegalStateException("a view of the past has no past of its own");
    }
    return ofPresent;
  }

  /** The last revision that can be read: the one before the revision being written. */
  public long lastRevision() {
    return writes == null ? context.revision() : context.revision() - 1;
  }

  /** The time of a revision, which may belong to the entry that is being applied. */
  public long stampOf(long revision) {
    boolean isOfWholeEntry = revision <= past().revisionAt(Long.MAX_VALUE);
    return isOfWholeEntry ? past().stampOf(revision) : context.stampMillis();
  }

  /**
   * The keys as they were at a revision, with the same database selected. Valid until the next
   * write.
   *
   * @param stampMillis hides keys and fields that have expired by this time; 0 hides none
   */
  public Keyspace at(long revision, long stampMillis) {
    ReadTxn view = past().at(revision);
    Keyspace then = new Keyspace(types);
    then.budget.copyLimitsOf(budget);
    then.budget.limitRows(budget.maxRowsOfViews());
    then.loadPast(this, view, revision);
    then.begin(
        reads instanceof CountedReads ? new CountedReads(view, then.budget) : view,
        new CommandContext(stampMillis, 0, revision).as(rights()));
    then.meter.beginViewOf(meter);
    then.databases.select(databases.selected());
    return then;
  }

  /** The namespaces of the databases at a revision. */
  public Namespaces namespacesAt(long revision) {
    return state().namespaces().asOf(past().at(revision), revision);
  }

  public Keyspace present() {
    return present;
  }

  public @Nullable MomentGuard guard() {
    return guard;
  }

  /** The floor of the rows with this prefix, or null. Only the present has floors. */
  public @Nullable Floor floor(byte[] beginning) {
    if (!history().hasFloors()) {
      return null;
    }
    Row row = latest().get(KeyLayout.floorKey(beginning));
    return row == null ? null : Floor.of(row.value());
  }

  /** The latest rows of the store, even while no command is running. */
  public ReadTxn latest() {
    ReadTxn latest = writes != null ? writes : loaded;
    if (latest == null) {
      throw new IllegalStateException("the state was never initialized");
    }
    return latest;
  }

  // Rows.

  /** Builds the raw keys that need the cluster's secret. */
  public KeyLayout layout() {
    return state().layout();
  }

  /** The type in a metadata row. */
  public KeyType typeOf(ByteBuffer row) {
    return types.ofRow(row);
  }

  /** The key in a metadata row that a walk has found, at a stamp. It must not be saved. */
  public KeyEntry decode(byte[] key, byte[] rawKey, Row row, long stampMillis) {
    return decode(key, rawKey, new NamespaceCounts(0), row, stampMillis);
  }

  KeyEntry decode(byte[] key, byte[] rawKey, NamespaceCounts counts, Row row, long stampMillis) {
    KeyEntry entry = new KeyEntry(key, rawKey, counts);
    entry.load(row, stampMillis, types);
    return entry;
  }

  KeyspaceState state() {
    KeyspaceState loadedState = state;
    if (loadedState == null) {
      throw new IllegalStateException("the state was never initialized");
    }
    return loadedState;
  }

  /** The rows as the present command sees them. */
  public ReadTxn reads() {
    ReadTxn begun = reads;
    if (begun == null) {
      throw new IllegalStateException("no command has begun");
    }
    return begun;
  }

  /** Whether the present command may write. */
  public boolean isWriting() {
    return writes != null;
  }

  public WriteTxn writes() {
    WriteTxn begun = writes;
    if (begun == null) {
      beforeChange();
      throw new IllegalStateException("a read-only command tried to write");
    }
    return begun;
  }
}
