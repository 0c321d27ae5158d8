package heartwood.server.replication;

import heartwood.server.command.RevisionCauses;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.ExpirySweep;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.OnceTokens;
import heartwood.server.keyspace.job.Jobs;
import heartwood.server.keyspace.settings.HistorySettings;
import heartwood.storage.Past;
import heartwood.storage.WriteTxn;
import java.util.function.LongSupplier;

/**
 * Cleans up at the end of each entry: removes expired keys and the rows of deleted values, and
 * moves the horizon. Confined to the apply thread, except for the methods that say "any thread".
 */
public final class Sweeper {
  /** The most rows of deleted values that an entry removes. */
  private static final int SWEEP_ROWS = 256;

  /** The most rows of deleted values that a sweep entry removes. */
  private static final int SWEEP_ENTRY_ROWS = 2048;

  /** The most expired keys and fields that an entry removes. */
  private static final int SWEEP_ITEMS = 1000;

  private final CurrentState state;
  private final LongSupplier clockMillis;
  private Retention retention;
  private volatile HistorySettings historySettings = HistorySettings.DEFAULT;
  private volatile boolean isSweepUnfinished;

  /** A horizon at which all authors were in use, or -1. They stay so until it moves. */
  private long horizonOfAuthors = -1;

  Sweeper(CurrentState state, LongSupplier clockMillis) {
    this.state = state;
    this.clockMillis = clockMillis;
    retention = new Retention(state.store());
  }

  void onLoaded() {
    retention = new Retention(state.store());
    historySettings = retention.settings();
    isSweepUnfinished = false;
    horizonOfAuthors = -1;
  }

  /**
   * @param isSweep whether the leader logged the entry for a sweep, which removes more
   */
  void endEntry(boolean isSweep, long seed) {
    long timestampMillis = state.stampMillis();
    boolean usedAllItems = isSweep && sweepExpired(seed) == SWEEP_ITEMS;
    historySettings = retention.settings();
    boolean isHistoryOff = historySettings.isOff();
    if (isSweep || isHistoryOff) {
      retention.apply(timestampMillis);
    }
    // Counts and cleaning at the end of an entry get a revision of their own.
    WriteTxn txn = state.store().write(state.nextRevision());
    if (isSweep) {
      Jobs.sweep(txn, timestampMillis);
      OnceTokens.sweep(txn, timestampMillis);
      state.keyspace().authors().sweep(txn, state.store().past(), SWEEP_ENTRY_ROWS);
    }
    state.keyspace().endEntry(txn, isSweep ? SWEEP_ENTRY_ROWS : SWEEP_ROWS, forgotten());
    txn.commit();
    txn.close();
    if (isHistoryOff) {
      retention.apply(timestampMillis);
    }
    if (isSweep) {
      isSweepUnfinished =
          usedAllItems
              || hasDead()
              || hasUnusedAuthors()
              || OnceTokens.hasExpired(state.store().read(), timestampMillis);
    }
  }

  private int sweepExpired(long seed) {
    long revision = state.nextRevision();
    Keyspace keyspace = state.keyspace();
    keyspace.begin(
        state.store().write(revision, RevisionCauses.EXPIRED),
        new CommandContext(state.stampMillis(), seed, revision));
    int swept = new ExpirySweep(keyspace).run(SWEEP_ITEMS);
    keyspace.commit();
    return swept;
  }

  /**
   * Whether an entry would have something to sweep: rows of deleted values or authors that the
   * horizon has passed, keys or fields that have expired by the clock, abandoned jobs, expired
   * tokens, or versions that are older than the retention.
   */
  public boolean wantsSweep() {
    long now = clockMillis.getAsLong();
    return state.isInitialized()
        && (hasDead()
            || hasUnusedAuthors()
            || (!state.keyspace().importMode().isOn()
                && state.reading().databases().nextExpiry() <= now)
            || Jobs.hasAbandoned(state.store().read(), now)
            || OnceTokens.hasExpired(state.store().read(), now)
            || retention.wantsEntry(now));
  }

  private boolean hasDead() {
    return state.reading().hasDead(forgotten());
  }

  private boolean hasUnusedAuthors() {
    Past past = state.store().past();
    if (past.horizon() != horizonOfAuthors && state.keyspace().authors().hasUnused(past)) {
      return true;
    }
    horizonOfAuthors = past.horizon();
    return false;
  }

  /** No readable moment contains a value that was deleted before this revision. */
  private long forgotten() {
    return state.store().past().horizon() + 1;
  }

  /** Whether the last sweep has left work for another one. Any thread. */
  public boolean isSweepUnfinished() {
    return isSweepUnfinished;
  }

  /** The history settings after the last entry. Any thread. */
  public HistorySettings historySettings() {
    return historySettings;
  }
}
