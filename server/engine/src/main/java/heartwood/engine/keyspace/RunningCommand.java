package heartwood.engine.keyspace;

import heartwood.engine.keyspace.limit.CountedReads;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The command that a keyspace is running: its transaction, its context, its selected database and
 * its limits. The same object serves one command after another. It knows rows, but no key. Confined
 * to the thread of its keyspace.
 */
public final class RunningCommand {
  private static final int FREE_NAME_BYTES = 256;
  private static final int STEPS_A_NAME_BYTE = 4;

  /** The limit on a write's matches. Even the quickest steps take ten seconds to reach it. */
  private static final long MATCH_STEPS = 16_000_000_000L;

  private static final long VERSION_7_MATCH_STEPS = 1_500_000_000;

  /** Sees on which keys a command depends. */
  public interface ReadObserver {
    void onLookup(int database, byte[] key);
  }

  final ReadBudget budget = new ReadBudget();
  final RevisionMeter meter = new RevisionMeter();
  final CommandClock clock = new CommandClock();
  final CommandRandom random = new CommandRandom();

  /** Null until an initialized store is loaded. */
  private @Nullable KeyspaceState state;

  private IntSupplier clusterVersion = () -> 0;
  private CommandContext context = new CommandContext(0, 0, 0);
  private @Nullable ReadTxn reads;

  /** The write transaction, which is also {@link #reads}; null unless a revision is open. */
  private @Nullable WriteTxn writes;

  /** Whether a write runs on a read transaction, to find out if it would change anything. */
  boolean isDryRun;

  private int database;
  private NamespaceCounts databaseCounts = new NamespaceCounts(0);
  private @Nullable ReadObserver observer;
  private int foundCount;
  private int missedCount;

  RunningCommand() {}

  void load(@Nullable KeyspaceState newState) {
    state = newState;
    end();
  }

  void followVersion(IntSupplier version) {
    clusterVersion = version;
  }

  /** Takes the present cluster version and the memory budget of another keyspace, for a view. */
  void copyVersionAndBudget(RunningCommand other) {
    int present = other.clusterVersion();
    clusterVersion = () -> present;
    meter.copyBudgetOf(other.meter);
  }

  /**
   * @param writeTxn the same as {@code txn} if the command may write, otherwise null
   */
  void begin(ReadTxn txn, CommandContext commandContext, @Nullable WriteTxn writeTxn) {
    state(); // Throws if there is none.
    if (writes != null) {
      throw new IllegalStateException("the last revision was neither committed nor discarded");
    }
    reads = txn;
    writes = writeTxn == null ? null : new MeteredTxn(writeTxn, meter);
    meter.begin(writeTxn != null);
    context = commandContext;
    clock.begin(commandContext);
    random.begin(commandContext, has(Feature.INDEPENDENT_RANDOM));
    budget.begin(writeTxn != null);
    foundCount = 0;
    missedCount = 0;
  }

  void beginMetering() {
    if (has(Feature.COMMAND_BUDGET)) {
      meter.start(writes);
    }
    if (writes != null && has(Feature.CHARGED_COMPUTING)) {
      budget.limitMatches(has(Feature.SCRIPT_STEP_SETTING) ? MATCH_STEPS : VERSION_7_MATCH_STEPS);
    }
  }

  void end() {
    reads = null;
    writes = null;
  }

  /** Whether the command's reads count against its budget. */
  boolean isCounted() {
    return reads instanceof CountedReads;
  }

  // Rows.

  KeyspaceState state() {
    KeyspaceState loadedState = state;
    if (loadedState == null) {
      throw new IllegalStateException("the state was never initialized");
    }
    return loadedState;
  }

  HistoryRules rules() {
    return state().history();
  }

  /** The rows as the present command sees them. */
  ReadTxn reads() {
    ReadTxn begun = reads;
    if (begun == null) {
      throw new IllegalStateException("no command has begun");
    }
    return begun;
  }

  /** Whether the present command may write. */
  boolean isWriting() {
    return writes != null;
  }

  /** The open revision. Rows that are written to it directly bypass the {@link KeyWriter}. */
  public WriteTxn writes() {
    WriteTxn begun = writes;
    if (begun == null) {
      beforeChange();
      throw new IllegalStateException("a read-only command tried to write");
    }
    return begun;
  }

  /**
   * Precedes everything that outlasts a command: a row, an object id, a notification. A command may
   * call it earlier, to spare a dry run costly work.
   *
   * @throws StoppedWriteException in a dry run
   */
  public void beforeChange() {
    if (isDryRun) {
      throw new StoppedWriteException();
    }
  }

  /** Whether the command runs only to find out if it needs a log entry. */
  public boolean isDryRun() {
    return isDryRun;
  }

  // The selected database.

  void select(int number) {
    database = number;
    databaseCounts = countsOf(number);
  }

  int database() {
    return database;
  }

  NamespaceCounts databaseCounts() {
    return databaseCounts;
  }

  NamespaceCounts countsOf(int number) {
    return state().namespaces().of(number, reads());
  }

  /** The number of the database that has these counts. */
  int databaseOf(NamespaceCounts sought) {
    if (sought.namespace == databaseCounts.namespace) {
      return database;
    }
    int number = 0;
    while (countsOf(number).namespace != sought.namespace) {
      number++;
    }
    return number;
  }

  // Lookups.

  public void observe(ReadObserver newObserver) {
    observer = newObserver;
  }

  void beforeLookup(NamespaceCounts counts, byte[] key) {
    if (observer != null) {
      observer.onLookup(databaseOf(counts), key);
    }
  }

  void afterLookup(KeyEntry entry) {
    if (entry.exists()) {
      foundCount++;
    } else {
      missedCount++;
    }
  }

  /** How many of the command's lookups found a key. */
  public int foundCount() {
    return foundCount;
  }

  /** How many of the command's lookups found none. */
  public int missedCount() {
    return missedCount;
  }

  // The context and the limits.

  CommandContext context() {
    return context;
  }

  boolean has(Feature feature) {
    return feature.isIn(clusterVersion());
  }

  /** The cluster version by which entries are applied. To test it, use {@link Keyspace#has}. */
  public int clusterVersion() {
    return clusterVersion.getAsInt();
  }

  /** A seed for a script's random number generator. */
  public long randomSeed() {
    long seed = random.next();
    return has(Feature.INDEPENDENT_RANDOM) ? seed : seed & 0xffff_ffffL;
  }

  /** Charges a write for rows that it passes because they have expired. Reads count all rows. */
  public void onExpiredRows(long rows) {
    if (writes != null && has(Feature.CHARGED_COMPUTING)) {
      budget.willCompute(has(Feature.SCRIPT_STEP_SETTING) ? (rows + 1) / 2 : rows);
    }
  }

  /** Charges a read of history for a name that it has loaded, compared or hashed. */
  public void onPastName(int nameBytes) {
    if (meter.countsHistory()) {
      onRepeatedName(nameBytes);
    }
  }

  /** Charges for one lookup of a name that a command sends once, but may look up many times. */
  public void onRepeatedName(int nameBytes) {
    if (nameBytes > FREE_NAME_BYTES && (writes == null || has(Feature.CHARGED_COMPUTING))) {
      budget.onNameSteps((long) STEPS_A_NAME_BYTE * nameBytes);
    }
  }
}
