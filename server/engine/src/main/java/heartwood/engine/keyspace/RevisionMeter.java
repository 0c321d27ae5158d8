package heartwood.engine.keyspace;

import heartwood.engine.keyspace.limit.HeapTooSmallException;
import heartwood.engine.keyspace.limit.LargeChangeException;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory that one command holds, and ends the command when that passes the cluster's
 * budget. A logged command runs on every node, and again at each replay. Without a budget, one
 * command could end the cluster for good. Confined to the thread of its keyspace.
 *
 * <p>A transaction or a script is one command. The meter adds four amounts:
 *
 * <ul>
 *   <li>the rows that the command has written or deleted, each once, see {@link MeteredTxn};
 *   <li>what the running inner command has {@linkplain #collect collected};
 *   <li>what is {@linkplain #hold held} for longer: the reply and messages;
 *   <li>the {@link ScriptMemory} of the running script.
 * </ul>
 *
 * <p>What a read collects in its views of the past counts too, see {@link #countsHistory}.
 *
 * <p>Invariant: these amounts and the budget are the same on every node, so all nodes discard the
 * same revisions. The meter is off below cluster version 3, whose commands have fixed limits of
 * their own.
 */
public final class RevisionMeter {

  /** The budget until the log has set one. */
  public static final long DEFAULT_BUDGET_BYTES = 256 << 20;

  /**
   * A checkpoint cannot begin inside an entry, so the rows of all its commands are in memory
   * together. They may exceed the budget by a quarter, and at least by this much. Half of that
   * margin is reserved for small commands, which must not fail because of large neighbours.
   */
  private static final long MIN_ENTRY_MARGIN_BYTES = 16 << 20;

  private static final long SMALL_COMMAND_BYTES = 64 << 10;

  private static final int STEPS_A_BUDGET_BYTE = 8;

  /** The values of a running script. Their size is an estimate that includes garbage. */
  public interface ScriptMemory {
    long estimatedBytes();

    /** Corrects the estimate. Returns the bytes that must be free for the script to continue. */
    long dropGarbage();

    /** Measures the garbage in the estimate, and leaves it there. */
    long garbageBytes();
  }

  /** The objects of an open value, besides its name and its payload. */
  private static final int OPEN_KEY_BYTES = 400;

  private long budgetBytes = DEFAULT_BUDGET_BYTES;

  /** The largest budget that this node's heap allows. It differs between nodes. */
  private long affordableBytes = Long.MAX_VALUE / 2;

  /** The largest array that a read may allocate. No limit in a write that is not metered. */
  private long maxReadBytes;

  /** The rows of the earlier commands of the current entry. */
  private long entryBytes;

  private @Nullable WriteTxn rows;

  /** The rows of the current revision that do not count, see {@link UncountedRows}. */
  private long unchargedBytes;

  /** The most that a write has held since {@link #takePeakBytes}. It decides nothing here. */
  private long peakBytes;

  private long collectedBytes;
  private long heldBytes;
  private long keptBytes;
  private @Nullable ScriptMemory script;

  /** Up to this amount, no limit is reached. {@code Long.MAX_VALUE} while the meter is off. */
  private long safeBytes = Long.MAX_VALUE;

  /** Invariant: null during a write, whose outcome must not depend on this node's memory. */
  private @Nullable Runnable largeReadWatch;

  /** Whether this is a read inside a write, or a view of a read, that counts history. */
  private boolean isInRead;

  /** In a view of the past, the meter that counts what the view collects; otherwise null. */
  private @Nullable RevisionMeter account;

  RevisionMeter() {}

  void load(ReadTxn txn) {
    StoredCounter stored = new StoredCounter(0);
    stored.read(txn, KeyLayout.COUNTER_BUDGET, DEFAULT_BUDGET_BYTES);
    budgetBytes = stored.now();
  }

  void copyBudgetOf(RevisionMeter other) {
    budgetBytes = other.budgetBytes;
    affordableBytes = other.affordableBytes;
  }

  /** Stores a new budget. The caller commits the transaction. */
  public void writeBudget(WriteTxn txn, long bytes) {
    StoredCounter stored = new StoredCounter(0);
    stored.add(bytes);
    stored.write(txn, KeyLayout.COUNTER_BUDGET);
    budgetBytes = bytes;
  }

  /** Sets the largest budget that this node's heap allows. */
  public void afford(long bytes) {
    affordableBytes = bytes;
  }

  /** Sets what runs whenever the current read needs much memory. It may wait or throw. */
  public void watchLargeRead(@Nullable Runnable watch) {
    largeReadWatch = watch;
  }

  /** The current command needs this much memory. */
  public void onNeeded(long bytes) {
    if (bytes > peakBytes && rows != null) {
      peakBytes = Math.min(bytes, budgetBytes);
    }
    if (bytes > MemoryBounds.LARGE_READ_BYTES && largeReadWatch != null) {
      largeReadWatch.run();
    }
  }

  /** The most memory that one write has needed since the last call. */
  public long takePeakBytes() {
    long bytes = peakBytes;
    peakBytes = 0;
    return bytes;
  }

  /** Whether a write may hold so much on a node whose heap affords this budget. */
  public static boolean fits(long bytes, long affordableBytes) {
    return bytes - affordableBytes <= toleranceOf(affordableBytes);
  }

  /** Some collectors report a little less than the same -Xmx. */
  private static long toleranceOf(long affordableBytes) {
    return affordableBytes / 8;
  }

  /** The most memory that one command may hold. */
  public long budgetBytes() {
    return budgetBytes;
  }

  /**
   * The steps that the JSON paths and searches of one command may take together. The limit grows
   * with the budget, as the largest document does. All nodes must agree on it, and on each count of
   * steps, so a change of either needs a new cluster version.
   */
  public long maxLimitedSteps() {
    return STEPS_A_BUDGET_BYTE * budgetBytes;
  }

  /** Begins a revision or a read. Nothing is metered until {@link #start}. */
  void begin(boolean isWrite) {
    stop();
    unchargedBytes = 0;
    maxReadBytes = isWrite ? Long.MAX_VALUE : affordableBytes;
  }

  /** Begins a view of the past. Inside a write, its limit must be the same on every node. */
  void beginViewOf(RevisionMeter outer) {
    largeReadWatch = outer.largeReadWatch;
    maxReadBytes = outer.rows != null ? budgetBytes : outer.maxReadBytes;
    isInRead = outer.countsHistory();
    account = isInRead ? outer : null;
  }

  /**
   * Whether the running command counts the memory and steps of its work on history. Every read
   * does, except inside a write below cluster version 13. A write such as REWIND limits itself.
   */
  public boolean countsHistory() {
    return isInRead || (rows == null && isOn());
  }

  /** Sets whether the running inner command of a write {@link #countsHistory}. */
  public void countHistory(boolean counts) {
    isInRead = counts;
  }

  /** Stops counting what a view collects, because its owner limits that in another way. */
  public void leaveAccount() {
    account = null;
  }

  /**
   * Begins to meter a command.
   *
   * @param txn null if the command only reads
   */
  void start(@Nullable WriteTxn txn) {
    rows = txn;
    collectedBytes = 0;
    heldBytes = 0;
    keptBytes = 0;
    long allowed = Math.min(budgetBytes, affordableBytes + toleranceOf(affordableBytes));
    safeBytes = txn == null ? allowed : Math.min(allowed, freeInEntry(allowed));
  }

  /** Ends a command. What follows is the node's own work, which must not fail. */
  public void stop() {
    rows = null;
    safeBytes = Long.MAX_VALUE;
  }

  /** Counts the rows of a revision that is about to be committed. */
  void onCommit(WriteTxn txn) {
    entryBytes += txn.bytes();
  }

  /** Takes rows out of the entry's count, because their size may differ between nodes. */
  public void exempt(long bytes) {
    entryBytes -= bytes;
  }

  void onUncharged(long bytes) {
    unchargedBytes += bytes;
  }

  long unchargedBytes() {
    return unchargedBytes;
  }

  void endEntry() {
    entryBytes = 0;
  }

  /** Whether the current command is metered. */
  public boolean isOn() {
    return safeBytes != Long.MAX_VALUE;
  }

  /** All memory that the current command holds. */
  public long heldBytes() {
    long scriptBytes = script == null ? 0 : script.estimatedBytes();
    return (rows == null ? 0 : rows.bytes()) + collectedBytes + heldBytes + scriptBytes;
  }

  /** Measures the garbage in {@link #heldBytes}. Not for a logged command. */
  public long garbageBytes() {
    return script == null ? 0 : script.garbageBytes();
  }

  /** The most that the current command may hold. For a write, it is the same on every node. */
  public long limitBytes() {
    return Math.min(budgetBytes, rows == null ? safeBytes : freeInEntry(budgetBytes));
  }

  /** Counts the memory of a script while it runs. Null ends that. */
  public void setScript(@Nullable ScriptMemory running) {
    script = running;
  }

  /** Counts memory that is held until {@link #release}, or until the revision ends. */
  public void hold(long bytes) {
    heldBytes += bytes;
    check();
  }

  public void release(long bytes) {
    heldBytes -= bytes;
  }

  /**
   * Counts what a read keeps for its reply. That is no part of {@link #heldBytes}, by which a merge
   * decides whether it may run, because a preview must show what the undo would do.
   */
  public void keep(long bytes) {
    keptBytes += bytes;
    check();
  }

  /** Counts memory that is held until the innermost running command ends. */
  public void collect(long bytes) {
    if (account != null) {
      account.collectOfView(bytes);
    } else {
      collectedBytes += bytes;
      check();
    }
  }

  /**
   * Old values may be from the time of a larger budget. So outside a write, only this node's memory
   * limits them.
   */
  private void collectOfView(long bytes) {
    collectedBytes += bytes;
    if (rows != null) {
      check();
    } else {
      requireFree(collectedBytes + heldBytes + keptBytes);
    }
  }

  /** Counts a key that stays open beside many others until the innermost running command ends. */
  public void collectOpenKey(KeyEntry entry) {
    collect((long) OPEN_KEY_BYTES + 2L * entry.key.length + entry.payloadLength());
  }

  /** What the running commands have collected, for {@link #dropCollectedSince}. */
  public long collectedBytes() {
    return account == null ? collectedBytes : account.collectedBytes;
  }

  /** Releases what was collected since {@link #collectedBytes} returned this mark. */
  public void dropCollectedSince(long mark) {
    (account == null ? this : account).collectedBytes = mark;
  }

  /**
   * Checks that there is memory for a large array that the command needs for a moment. Also limits
   * a read, by this node's memory.
   */
  public void requireFree(long bytes) {
    if (account != null) {
      account.collectOfView(bytes);
      account.collectedBytes -= bytes;
    } else if (rows != null) {
      hold(bytes);
      release(bytes);
    } else if (bytes > maxReadBytes) {
      throw LargeChangeException.overReadLimit();
    } else {
      onNeeded(bytes);
    }
  }

  /**
   * @throws LargeChangeException if the revision must be discarded, as on every other node
   * @throws HeapTooSmallException if other nodes go on with the command, but this node cannot
   */
  void check() {
    long bytes = heldBytes() + keptBytes;
    if (bytes <= safeBytes) {
      onNeeded(bytes);
      return;
    }
    if (bytes > limitBytes() && script != null) {
      long minFreeBytes = script.dropGarbage();
      bytes = heldBytes() + minFreeBytes;
    }
    if (bytes > limitBytes()) {
      throw failure(bytes);
    }
    requireAffordable();
  }

  /** The exception for a command that needs this many bytes, which is above its limit. */
  public LargeChangeException failure(long bytes) {
    return rows == null || bytes > budgetBytes
        ? LargeChangeException.overBudget(rows == null ? safeBytes : budgetBytes)
        : LargeChangeException.entryIsFull();
  }

  /**
   * Checks only this node's own limit. A script's garbage counts here, because a measurement that
   * other nodes do not make would change the script's steps.
   *
   * @throws HeapTooSmallException if other nodes go on with the command, but this node cannot
   */
  public void requireAffordable() {
    onNeeded(heldBytes());
    if (rows != null && safeBytes < limitBytes() && heldBytes() > safeBytes) {
      throw new HeapTooSmallException(budgetBytes, affordableBytes);
    }
  }

  /** What a command may hold beside the rows of the earlier commands of its entry. */
  private long freeInEntry(long budget) {
    long margin = Math.max(MIN_ENTRY_MARGIN_BYTES, budget / 4);
    long forLarge = budget + margin / 2 - entryBytes;
    long forSmall = Math.min(SMALL_COMMAND_BYTES, budget + margin - entryBytes);
    return Math.max(forLarge, forSmall);
  }
}
