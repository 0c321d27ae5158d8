package heartwood.server.replication.apply;

import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.engine.keyspace.script.ScriptBodies;
import heartwood.engine.keyspace.statistics.KeyspaceSizes;
import heartwood.engine.keyspace.statistics.TtlSampler;
import heartwood.server.replication.CurrentState;
import heartwood.storage.Past;
import heartwood.storage.version.VersionedStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** Figures about the keyspace, for INFO. The apply thread updates them, and any thread may read. */
public final class KeyspaceStatistics {
  /**
   * Above this many functions, only {@link #sample} counts them. Counting after each entry would
   * make loading many libraries take quadratic time.
   */
  private static final int FEW_FUNCTIONS = 1000;

  private final CurrentState state;
  private final LongSupplier clockMillis;
  private final TtlSampler ttlSampler = new TtlSampler();
  private volatile List<KeyspaceSizes> sizes = List.of();
  private volatile Map<Integer, Long> averageTtls = Map.of();
  private final LongAdder writeCount = new LongAdder();
  private final LongAdder changeCount = new LongAdder();
  private final LongAdder flushAllCount = new LongAdder();
  private volatile long scriptCount;
  private volatile FunctionLibraries.Counts functions = FunctionLibraries.Counts.NONE;
  private volatile int authorCount;
  private volatile boolean isImporting;
  private volatile HorizonPoint horizon = HorizonPoint.BEGINNING;

  KeyspaceStatistics(CurrentState state, LongSupplier clockMillis) {
    this.state = state;
    this.clockMillis = clockMillis;
  }

  /** The number of keys in each database after the last entry. */
  public List<KeyspaceSizes> sizes() {
    return sizes;
  }

  /** The estimated average remaining time of the expiring keys of a database. */
  public long averageTtlMillis(int database) {
    return averageTtls.getOrDefault(database, 0L);
  }

  /** The oldest moment that could be read at the last {@link #sample}. */
  public HorizonPoint horizon() {
    return horizon;
  }

  /** The number of scripts after the last entry. */
  public long scriptCount() {
    return scriptCount;
  }

  public FunctionLibraries.Counts functions() {
    return functions;
  }

  /** The number of authors that history referred to after the last entry. */
  public int authorCount() {
    return authorCount;
  }

  /** Whether an import was running after the last entry. */
  public boolean isImporting() {
    return isImporting;
  }

  /** The logged commands that this node has applied since its start. */
  public long writeCount() {
    return writeCount.sum();
  }

  /** Like {@link #writeCount}, but a write counts once for each key or element that it stores. */
  public long changeCount() {
    return changeCount.sum();
  }

  public long flushAllCount() {
    return flushAllCount.sum();
  }

  void countWrites(int count, long storedItems) {
    writeCount.add(count);
    changeCount.add(Math.max(count, storedItems));
    if (state.keyspace().participants().changes().takeFlushAll()) {
      flushAllCount.increment();
    }
  }

  void countKeys() {
    isImporting = state.keyspace().participants().importMode().isOn();
    scriptCount = new ScriptBodies(state.keyspace()).count();
    authorCount = state.isInitialized() ? state.keyspace().history().authors().size() : 0;
    sizes = state.isInitialized() ? KeyspaceSizes.of(state.reading(), sizes) : List.of();
    if (functions.functions() <= FEW_FUNCTIONS) {
      maybeCountFunctions();
    }
  }

  private void maybeCountFunctions() {
    if (state.isInitialized() && state.keyspace().participants().changes().takeLibraryChange()) {
      functions = new FunctionLibraries(state.reading()).count();
    }
  }

  /** Updates {@link #averageTtlMillis} and {@link #horizon}. Called regularly. */
  public void sample() {
    state.store().refresh();
    sampleHistory();
    if (!state.isInitialized()) {
      return;
    }
    maybeCountFunctions();
    Keyspace keyspace = state.reading();
    long nowMillis = Math.max(state.stampMillis(), clockMillis.getAsLong());
    Map<Integer, Long> averages = new HashMap<>();
    for (KeyspaceSizes each : sizes) {
      averages.put(each.database(), ttlSampler.sample(keyspace, each.database(), nowMillis));
    }
    averageTtls = Map.copyOf(averages);
  }

  void sampleHistory() {
    VersionedStore store = state.store();
    Past past = store.past();
    horizon =
        new HorizonPoint(
            past.horizon(),
            past.stampOf(past.horizon()),
            past.writtenBytes(store.applied().revision()) - past.writtenBytes(past.horizon()),
            state.isInitialized() ? past.stampOf(Math.max(1, past.horizon())) : 0,
            store.historySize().storedBytes() + GarbageSize.bytes(store.read()),
            HistoryFactor.read(store.read()));
  }
}
