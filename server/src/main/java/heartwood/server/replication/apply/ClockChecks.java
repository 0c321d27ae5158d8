package heartwood.server.replication.apply;

import heartwood.engine.command.once.OnceTokens;
import heartwood.engine.history.Pins;
import heartwood.engine.history.TimeGaps;
import heartwood.engine.history.TimeGaps.Gap;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.version.Feature;
import heartwood.server.replication.CurrentState;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the entries with which a leader compares log time with the clocks: see {@code
 * LogTimeKeeper}. They record the {@link TimeGaps} and the {@link ClockOffset}. Confined to the
 * apply thread.
 *
 * <p>An idle leader logs an entry at least once a {@linkplain #silenceMillis silence}. So if the
 * entry before a check is older than that, the cluster has not run since, or the clocks have
 * jumped. A whole silence always counts as running time. That keeps a retention an upper bound,
 * however often the cluster restarts.
 *
 * <p>Before {@link Feature#RUNNING_TIME}, a check changes nothing. Each node remembers the gap
 * instead, and the leader logs it once the version has risen.
 */
final class ClockChecks {
  private static final Logger logger = LoggerFactory.getLogger(ClockChecks.class);

  /** A silence is this part of the retention, or of the time that a pin has left. */
  private static final int PARTS = 64;

  private static final long MIN_SILENCE_MILLIS = 1000;
  private static final long MAX_SILENCE_MILLIS = TimeUnit.MINUTES.toMillis(5);

  /** An idle leader looks at the time once a second, so its entry may be this late. */
  private static final long LATENESS_MILLIS = 1000;

  private static final int MAX_UNLOGGED_GAPS = 16;

  private final CurrentState state;
  private final AppliedView applied;

  /** The gaps that the state could not record, the oldest first. Volatile, and nodes may differ. */
  private final ArrayDeque<Gap> unlogged = new ArrayDeque<>();

  ClockChecks(CurrentState state, AppliedView applied) {
    this.state = state;
    this.applied = applied;
  }

  void onLoaded() {
    unlogged.clear();
    publish();
  }

  /**
   * @param clocksMillis the time of the clocks, or 0 if the leader does not know it
   */
  void check(long clocksMillis) {
    long lastMillis = state.store().applied().stamp();
    long silenceMillis = silenceMillis(state.store().read(), lastMillis);
    Gap gap = new Gap(lastMillis + silenceMillis + LATENESS_MILLIS, state.stampMillis());
    boolean isGap = lastMillis > 0 && silenceMillis > 0 && gap.lengthMillis() > 0;
    if (state.keyspace().has(Feature.RUNNING_TIME)) {
      if (isGap) {
        record(gap);
      }
      if (clocksMillis > 0) {
        adjustOffset(state.stampMillis() - clocksMillis);
      }
    } else if (isGap) {
      unlogged.addLast(gap);
      if (unlogged.size() > MAX_UNLOGGED_GAPS) {
        unlogged.removeFirst();
      }
    }
    publish();
  }

  /** Records a gap from before the cluster version has risen. */
  void recordLate(Gap gap) {
    record(gap);
    unlogged.removeIf(each -> each.toMillis() <= gap.toMillis());
    publish();
  }

  /** How long an idle leader may log nothing, from a stamp on; 0 if nothing can age. */
  static long silenceMillis(ReadTxn txn, long stampMillis) {
    HistorySettings settings = HistorySettings.read(txn);
    long shortest = settings.isOff() ? Long.MAX_VALUE : settings.retentionMillis();
    for (Pins.Pin pin : Pins.all(txn, stampMillis)) {
      shortest = Math.min(shortest, pin.expiry() - stampMillis);
    }
    return shortest == Long.MAX_VALUE
        ? 0
        : Math.max(MIN_SILENCE_MILLIS, Math.min(MAX_SILENCE_MILLIS, shortest / PARTS));
  }

  private void record(Gap gap) {
    TimeGaps gaps = TimeGaps.read(state.store().read());
    if (gaps.overlaps(gap)) {
      return; // Two leaders have logged it.
    }
    Past past = state.store().past();
    TimeGaps next = gaps.with(gap, past.stampOf(past.horizon()));
    write(
        keyspace -> {
          next.write(keyspace.command().writes());
          new Pins(keyspace).extendOver(gap);
        });
    logger.info("a stop or a clock jump does not age history gapMs={}", gap.lengthMillis());
  }

  private void adjustOffset(long aheadMillis) {
    ClockOffset offset = state.keyspace().clock().offset();
    long millis = offset.adjustedMillis(aheadMillis);
    if (millis != offset.millis()) {
      write(
          keyspace -> {
            ClockOffset.set(keyspace, millis);
            if (offset.isSetBackAt(millis)) {
              OnceTokens.onClocksSetBack(keyspace);
            }
          });
    }
  }

  private void write(Consumer<Keyspace> change) {
    long revision = state.nextRevision();
    state
        .lifecycle()
        .begin(state.store().write(revision), new CommandContext(state.stampMillis(), 0, revision));
    change.accept(state.keyspace());
    state.lifecycle().commit();
  }

  private void publish() {
    applied.setClockOffset(state.keyspace().clock().offset());
    applied.setUnloggedGap(unlogged.peekFirst());
  }
}
