package heartwood.engine.keyspace;

import heartwood.engine.keyspace.event.CallListener;
import heartwood.engine.keyspace.limit.CountedReads;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.engine.keyspace.revision.RevisionParticipant;
import heartwood.engine.version.Feature;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.RowKinds;
import heartwood.storage.Store;
import heartwood.storage.WriteTxn;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Owns a {@link Keyspace}: loads its state, and begins and ends its commands. Commands get only the
 * keyspace, so they cannot commit. Confined to one thread.
 *
 * <pre>
 *   the apply thread   load, then for each log entry:
 *                        for each command: begin, run, commit or discard
 *                        endEntry
 *   any other reader   load, loadPast or loadSnapshot, then for each command: begin, run
 * </pre>
 *
 * <p>Each step is passed on to the {@link Participants}.
 */
public final class KeyspaceLifecycle {
  private final Keyspace keyspace;
  private final RunningCommand command;
  private final Participants participants;
  private final List<RevisionParticipant> all;

  /** Kept for the next read, which mostly has the same transaction. */
  private @Nullable CountedReads counted;

  /**
   * A keyspace without secondary indexes.
   *
   * @param types all types that the store may hold
   */
  public KeyspaceLifecycle(List<? extends KeyType> types) {
    this(new KeyTypes(types));
  }

  /** A keyspace that may change keys, and so must update their indexes. */
  public KeyspaceLifecycle(List<? extends KeyType> types, Function<Keyspace, KeyIndexes> indexer) {
    this(types);
    participants.indexes = indexer.apply(keyspace);
    all.add(participants.indexes);
  }

  private KeyspaceLifecycle(KeyTypes types) {
    keyspace = new Keyspace(types);
    command = keyspace.command();
    participants = keyspace.participants();
    all = participants.all;
  }

  /** Opens the current state of a store, for reads at one time. */
  public static Keyspace read(List<? extends KeyType> types, Store store, CommandContext context) {
    KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(types);
    lifecycle.load(store);
    lifecycle.begin(store.read(), context);
    return lifecycle.keyspace;
  }

  /** See {@link Keyspace#at}. */
  static Keyspace readMoment(Keyspace present, long revision, long stampMillis) {
    ReadTxn view = present.history().past().at(revision);
    KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(present.types());
    Keyspace then = lifecycle.keyspace;
    then.budget().copyLimitsOf(present.budget());
    then.budget().limitRows(present.budget().maxRowsOfViews());
    lifecycle.loadPast(present, view, revision);
    lifecycle.begin(
        present.command().isCounted() ? new CountedReads(view, then.budget()) : view,
        new CommandContext(stampMillis, 0, revision).as(present.rights()));
    then.meter().beginViewOf(present.meter());
    if (present.isWriting() && present.meter().countsHistory()) {
      then.budget().chargeStepsTo(present.budget()); // No limit of time ends a write.
    }
    then.databases().select(present.databases().selected());
    return then;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /** Sets the listener for the commands inside scripts and transactions. */
  public void listenToCalls(CallListener listener) {
    participants.calls = listener;
  }

  // Loading.

  /** What the store must know about the rows of a keyspace. */
  public static RowKinds rowKinds() {
    return KeyLayout.KINDS;
  }

  /** Writes the first row of a new cluster's state. The secret has 16 bytes. */
  public static void initialize(WriteTxn txn, byte[] secret, int databaseCount) {
    KeyspaceState.initialize(txn, secret, databaseCount);
  }

  /**
   * Loads the current state of a store, with its history. Returns false if it was never
   * initialized.
   */
  public boolean load(Store store) {
    return load(store.read(), store.past(), store::rules);
  }

  /** The same from a store's parts, or from those of a snapshot between two entries. */
  public boolean load(ReadTxn txn, @Nullable Past past, IntSupplier clusterVersion) {
    KeyspaceState state = KeyspaceState.read(txn);
    replace(state, keyspace);
    command.followVersion(clusterVersion);
    command.meter.load(txn);
    command.clock.setOffset(ClockOffset.read(txn));
    keyspace.history().showCurrent(txn, past);
    all.forEach(each -> each.onLoad(txn));
    return state != null;
  }

  /** Opens a moment of another keyspace's history. Its revision must be committed. */
  public void loadPast(Keyspace present, ReadTxn view, long revision) {
    replace(present.command().state().asOf(view, revision), present);
    command.copyVersionAndBudget(present.command());
    boolean isAhead = present.present.clock().offset().millis() > 0;
    command.clock.setOffset(isAhead ? ClockOffset.read(view) : ClockOffset.NONE);
    keyspace.history().showMoment(present.history(), revision);
  }

  /**
   * Copies the state of another keyspace, for reading a snapshot of its store on another thread.
   * Called on the thread of the other keyspace, between two revisions.
   */
  public void loadSnapshot(Keyspace other, ReadTxn snapshot, Past pastOfSnapshot) {
    replace(other.command().state().copy(), keyspace);
    command.copyVersionAndBudget(other.command());
    command.clock.setOffset(other.clock().offset());
    keyspace.history().showCurrent(snapshot, pastOfSnapshot);
    for (int i = 0; i < all.size(); i++) {
      all.get(i).onReaderSnapshot(other.participants().all.get(i));
    }
    participants.indexes = other.participants().indexes.forSnapshot();
  }

  private void replace(@Nullable KeyspaceState state, Keyspace present) {
    command.load(state);
    keyspace.present = present;
    counted = null;
  }

  // Beginning a command.

  /** Begins a revision. {@link #commit} or {@link #discard} closes the transaction. */
  public void begin(WriteTxn txn, CommandContext context) {
    begin(txn, context, txn);
  }

  /** Begins reading, until the next begin. */
  public void begin(ReadTxn txn, CommandContext context) {
    begin(txn, context, null);
  }

  /** Begins a client's read, whose scans may throw a {@code LongReadException}. */
  public void beginCounted(ReadTxn txn, CommandContext context) {
    if (counted == null || counted.txn() != txn) {
      counted = new CountedReads(txn, command.budget);
    }
    begin(command.budget.maxRows() == Long.MAX_VALUE ? txn : counted, context);
  }

  /**
   * Begins a write that runs like a client's read. Its first change throws a {@link
   * StoppedWriteException}.
   */
  public void beginDryRun(ReadTxn txn, CommandContext context) {
    beginCounted(txn, context);
    command.isDryRun = true;
  }

  public void endDryRun() {
    command.isDryRun = false;
  }

  /**
   * Reads pass here too, so this resets the few counters of a command, and calls no participant's
   * interface.
   */
  private void begin(ReadTxn txn, CommandContext context, @Nullable WriteTxn writeTxn) {
    command.begin(txn, context, writeTxn);
    keyspace.writer().begin();
    participants.scriptClock().begin();
    participants.steps().beginCommand();
    participants.cache().begin();
    keyspace.databases().select(0);
  }

  /**
   * Subjects what follows to the budget, until the next begin, commit or discard. The node's own
   * work, such as a sweep, is not metered: it limits itself and must not fail.
   */
  public void beginMetering() {
    command.beginMetering();
  }

  // Ending a revision, and an entry.

  public void commit() {
    command.meter.stop();
    WriteTxn txn = command.writes();
    participants.beforeCommit(txn);
    txn.commit();
    txn.close();
    command.state().keep();
    command.end();
    participants.afterCommit();
  }

  /** Undoes all writes since {@link #begin}, in the store and in memory. */
  public void discard() {
    WriteTxn txn = command.writes();
    command.meter.stop();
    all.forEach(RevisionParticipant::onDiscard);
    participants.calls.onDiscard();
    command.state().discard();
    command.end();
    txn.close();
  }

  /** Charges the entry for the logged command that has just ended, and returns its steps. */
  public long chargeSteps() {
    RowWriter rows = keyspace.writer().rows();
    return participants
        .steps()
        .endCommand(command.budget.visitedRows(), rows.writeCount(), rows.writtenBytes());
  }

  /**
   * Writes the counts that the revisions of an entry have changed, and deletes up to {@code
   * sweepRows} rows of values that were deleted before {@code horizon}. Called once per entry,
   * after its last revision. The caller commits the transaction before it uses this keyspace again.
   *
   * @return how much the sweep has taken out of the {@link GarbageSize}
   */
  public long endEntry(WriteTxn txn, int sweepRows, long horizon) {
    command.meter.endEntry();
    for (int i = 0; i < all.size(); i++) {
      all.get(i).onEntryEnd(txn);
    }
    KeyspaceState ended = command.state();
    ended.nextObjectId().write(txn, KeyLayout.COUNTER_NEXT_OBJECT);
    ended.namespaces().writeCounts(txn);
    long releasedBytes =
        new GarbageQueue(
                txn,
                ended.history().exclusions(),
                command.has(Feature.COUNTED_REMAINS),
                ended.namespaces()::forget,
                ended.history()::onFloorGone)
            .sweep(sweepRows, horizon);
    ended.history().writeFloorCount(txn);
    return releasedBytes;
  }

  /**
   * Stores that a recovery has skipped revisions. It takes effect at the next load.
   *
   * @param renews whether the cluster also gets a new incarnation, which is drawn from the seed
   */
  public void writeGap(WriteTxn txn, RevisionGaps.Gap gap, boolean renews, long seed) {
    int old = (int) command.state().incarnation();
    int drawn = (int) seed == old ? ~old : (int) seed;
    command.state().writeGap(txn, gap, renews ? drawn : old);
  }
}
