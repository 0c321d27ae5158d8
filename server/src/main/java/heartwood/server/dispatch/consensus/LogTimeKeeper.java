package heartwood.server.dispatch.consensus;

import heartwood.engine.history.TimeGaps.Gap;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.version.Feature;
import heartwood.raft.node.NodeClock;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.EntryProposal.Outcome;
import heartwood.server.replication.LogClock;
import heartwood.server.replication.apply.AppliedView;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a leader's entries their time, and decides when it logs a <em>clock check</em>. That entry
 * has both log time and the time of the clocks, and {@code ClockChecks} applies it. Thread-safe.
 *
 * <p>A check is due at the beginning of a term, after log time has jumped, and when the logged
 * {@link ClockOffset} is outdated. Until it is proposed, {@link #stampMillis} does not follow a
 * jump. So no other entry can age history across a gap that the state does not know yet.
 */
public final class LogTimeKeeper {
  /** Log time follows a clock that is off by a second, and that is not a jump. */
  private static final long MAX_STEP_MILLIS = 2000;

  /** Sweeps wait for the cluster version only if that saves this much history. */
  private static final long LONG_GAP_MILLIS = TimeUnit.HOURS.toMillis(1);

  private static final long MAX_SWEEP_DELAY_MILLIS = TimeUnit.MINUTES.toMillis(10);
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final LogClock logClock;
  private final NodeClock clock;
  private final AppliedView applied;

  /** Whether log time may have jumped since the last check was proposed. */
  private boolean hasJumped = true;

  /** The last log time that no jump precedes, and when it was read; 0 in a new term. */
  private long lastMillis;

  private long lastNanos;

  /** The part of {@link NodeClock#advancedMillis} that has already explained a jump. */
  private long usedAdvanceMillis;

  private @Nullable EntryProposal lastProposal;

  /** How long this leader may log nothing; 0 if there is nothing to age. */
  private long silenceMillis;

  private long silenceEndMillis;

  public LogTimeKeeper(LogClock logClock, NodeClock clock, AppliedView applied) {
    this.logClock = logClock;
    this.clock = clock;
    this.applied = applied;
    lastNanos = clock.monotonicNanos();
  }

  /** The timestamp for an entry. */
  public synchronized long stampMillis() {
    long nowMillis = logClock.millis();
    long nanos = clock.monotonicNanos();
    long expectedMillis =
        Math.max(
            lastMillis + (nanos - lastNanos) / NANOS_PER_MILLI, applied.present().stampMillis());
    long stepMillis = nowMillis - expectedMillis;
    if (!hasJumped && stepMillis > MAX_STEP_MILLIS) {
      long explainedMillis = Math.min(stepMillis, clock.advancedMillis() - usedAdvanceMillis);
      usedAdvanceMillis += explainedMillis;
      hasJumped = stepMillis - explainedMillis > MAX_STEP_MILLIS;
    }
    if (hasJumped) {
      return Math.min(nowMillis, expectedMillis);
    }
    lastMillis = nowMillis;
    lastNanos = nanos;
    return nowMillis;
  }

  /** The timestamp for a cluster's first entry, which no gap can precede. */
  long firstStampMillis() {
    return logClock.millis();
  }

  /** Called for a new leader, which does not know what has happened since the last entry. */
  synchronized void requireCheck() {
    hasJumped = true;
    lastMillis = 0;
    lastNanos = clock.monotonicNanos();
    lastProposal = null;
  }

  /** Whether a check is known to be due. This reads no clock. */
  synchronized boolean awaitsCheck() {
    return hasJumped;
  }

  /** The entry that the leader must propose before any other; null if none is due. */
  synchronized @Nullable EntryProposal dueEntry(int version, Consumer<EntryProposal> onOutcome) {
    long stampMillis = stampMillis();
    long aheadMillis = logClock.aheadMillis();
    if (hasJumped) {
      hasJumped = false;
      stampMillis = logClock.millis();
      aheadMillis = logClock.aheadMillis();
      lastMillis = stampMillis;
      lastNanos = clock.monotonicNanos();
      usedAdvanceMillis = clock.advancedMillis();
    } else if (isPending() || !Feature.RUNNING_TIME.isIn(version)) {
      return null;
    } else {
      Gap gap = applied.unloggedGap();
      ClockOffset offset = applied.clockOffset();
      if (gap != null) {
        return proposalOf(EntryFormat.lateGap(gap, version), onOutcome);
      } else if (aheadMillis < 0 || offset.adjustedMillis(aheadMillis) == offset.millis()) {
        return null;
      }
    }
    long clocksMillis = aheadMillis < 0 ? 0 : stampMillis - aheadMillis;
    return proposalOf(EntryFormat.clockCheck(version, stampMillis, clocksMillis), onOutcome);
  }

  private EntryProposal proposalOf(byte[] payload, Consumer<EntryProposal> onOutcome) {
    lastProposal =
        new EntryProposal(
            payload,
            ended -> {
              if (ended.outcome() == Outcome.NOT_EXECUTED) {
                requireCheck();
              }
              onOutcome.accept(ended);
            });
    return lastProposal;
  }

  /** Whether the last entry of this class is still to be applied. */
  private boolean isPending() {
    return lastProposal != null
        && !lastProposal.isApplied()
        && lastProposal.outcome() != Outcome.UNKNOWN;
  }

  /** Sets how long the leader may log nothing; 0 is for ever. */
  public synchronized void limitSilence(long millis) {
    silenceMillis = millis;
  }

  /** Returns true once for each silence that has passed. An entry must then show the time. */
  synchronized boolean tryEndSilence() {
    long sinceMillis = Math.max(silenceEndMillis, applied.present().stampMillis());
    if (silenceMillis == 0 || lastMillis - sinceMillis < silenceMillis) {
      return false;
    }
    silenceEndMillis = lastMillis;
    return true;
  }

  /**
   * Whether a sweep should wait, because it would age history across a long gap that the cluster
   * version cannot record yet. That happens at the first start of an older release's data.
   *
   * @param maxVersion the highest cluster version that no member has declined
   */
  public synchronized boolean delaysSweeps(int maxVersion) {
    if (!Feature.RUNNING_TIME.isIn(maxVersion)) {
      return false;
    } else if (!Feature.RUNNING_TIME.isIn(applied.clusterVersion()) && (hasJumped || isPending())) {
      return true;
    }
    Gap gap = applied.unloggedGap();
    return gap != null
        && gap.lengthMillis() > LONG_GAP_MILLIS
        && lastMillis - gap.toMillis() < MAX_SWEEP_DELAY_MILLIS;
  }
}
