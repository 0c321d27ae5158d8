package heartwood.server.replication;

import heartwood.engine.keyspace.ClockOffset;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeClock;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time of the log. The leader stamps entries with it, and relative times such as "5 minutes
 * ago" are counted from it. Thread-safe.
 *
 * <p>Stamps never decrease, so an entry with tomorrow's stamp could not be undone. Therefore a
 * leader does not simply use its wall clock:
 *
 * <ul>
 *   <li>The monotonic clock moves log time forward from the last stamp, even if the wall clock is
 *       changed. Keys expire after the right duration even if the log is a day ahead.
 *   <li>If the wall clocks agree to within a second, log time follows the node's own clock: forward
 *       at once, and back by running 5 % slower until both agree.
 *   <li>If a wall clock differs by more, a majority of the voters decides: log time jumps forward
 *       only to a time that the clocks of a majority have reached, and slows down only if the
 *       clocks of a majority are behind it. A single wrong clock has no effect.
 *   <li>Slowing down makes every TTL 5 % longer. So log time keeps its speed once the state has a
 *       {@link ClockOffset} of more than a day, which would take weeks to disappear.
 *   <li>While the node knows the clocks of fewer than a majority (it has just started, or peers are
 *       silent), log time follows its own clock forward. When the node learns the other clocks, it
 *       gives up that time, unless an entry was stamped with it.
 *   <li>A jump of more than a day is held, unless the machine was suspended: see {@link JumpHold}.
 *       It is measured from the latest log time of any node. So a restarted node joins the hold of
 *       its peers, and all nodes follow when one has. If no node has a log time yet, the cluster is
 *       starting, and nothing is held.
 * </ul>
 *
 * A cluster of one is its own majority. It holds no jump soon after its start.
 */
public final class LogClock {
  private static final Logger logger = LoggerFactory.getLogger(LogClock.class);

  /**
   * Clocks that differ by no more than this are considered to agree. Synchronized clocks stay
   * within it.
   */
  static final long TOLERANCE_MILLIS = 1000;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** Real time per millisecond of log time while the log is ahead. */
  private static final long SLOW_NANOS_PER_MILLI = 1_050_000;

  /** While a jump is held, the clock of a peer counts for so long after its last message. */
  private static final long MAX_SILENT_MILLIS = 60_000;

  /** A clock that shows a time before 2001 has lost its date. */
  private static final long EARLIEST_MILLIS = 978_307_200_000L;

  private final NodeId self;
  private final NodeClock clock;
  private final VoterClocks voters;
  private final JumpHold hold;

  /** Log time at {@link #sinceNanos}. Invariant: no stamp that was applied here is later. */
  private long millis;

  private long sinceNanos;

  /** The latest log time that a peer has sent. */
  private long peerMillis;

  /**
   * Whether a majority's clocks or a peer have confirmed the log time since the start. Before that,
   * it rests only on the last stored timestamp.
   */
  private boolean isEstablished;

  private boolean isAlone;
  private boolean keepsSpeed;

  /** See {@link #aheadMillis}. */
  private long aheadMillis = -1;

  /** Whether a jump was held at the last {@link #refresh}. */
  private boolean wasHeld;

  /** Whether this node's clock was wrong at the last {@link #refresh}. */
  private boolean wasOff;

  private boolean hasWarned;

  public LogClock(NodeId self, NodeClock clock) {
    this.self = self;
    this.clock = clock;
    this.voters = new VoterClocks(self);
    this.hold = new JumpHold(clock);
    this.sinceNanos = clock.monotonicNanos();
  }

  /** Sets the voters whose clocks count. */
  public synchronized void follow(Set<NodeId> newVoters) {
    voters.follow(newVoters);
  }

  /** Sets whether this node is the only member. */
  public synchronized void setAlone(boolean isAlone) {
    this.isAlone = isAlone;
    hold.setAlone(isAlone);
  }

  /** Called when a peer has sent the time of its wall clock. */
  public synchronized void heard(NodeId peer, long wallMillis) {
    voters.heard(peer, wallMillis, monotonicMillis());
  }

  /** Called with a peer's {@link #establishedMillis}, before its wall clock is {@link #heard}. */
  public synchronized void heardLogTime(long logMillis) {
    peerMillis = Math.max(peerMillis, logMillis);
    isEstablished |= logMillis > 0;
  }

  /** The log time to send to peers; 0 if this node has just started, and does not know it. */
  public synchronized long establishedMillis() {
    runOn();
    return isEstablished ? Math.max(millis, peerMillis) : 0;
  }

  /**
   * Called after an entry with this stamp was applied, or a state whose last entry has it was
   * installed.
   */
  public synchronized void reached(long stampMillis) {
    runOn();
    if (stampMillis > millis) {
      set(stampMillis);
    }
  }

  /** Called with the offset that the state has. */
  public synchronized void follow(ClockOffset offset) {
    keepsSpeed = offset.millis() > JumpHold.MAX_FREE_MILLIS;
  }

  /**
   * How far log time was ahead of a majority's clocks when it was last read; -1 if their time is
   * not known.
   */
  public synchronized long aheadMillis() {
    return aheadMillis;
  }

  /** The log's time now. */
  public synchronized long millis() {
    return runOn();
  }

  /** The jump of a majority's clocks that log time does not follow yet; 0 if there is none. */
  public synchronized long heldJumpMillis() {
    runOn();
    return voters.isMajorityKnown() ? hold.heldMillis() : 0;
  }

  /** Follows the held jump at once. Returns false if there is none. */
  public synchronized boolean tryConfirmJump() {
    long jumpMillis = heldJumpMillis();
    if (jumpMillis > 0) {
      set(millis + jumpMillis);
      hold.update(0, monotonicMillis());
    }
    return jumpMillis > 0;
  }

  /** The wall clock, but not later than log time. A wrong date does not move it forward. */
  public synchronized Instant cappedWallTime() {
    return Instant.ofEpochMilli(Math.min(clock.wallMillis(), millis()));
  }

  /** How far this node's wall clock is ahead of the log's time; negative if it is slower. */
  public synchronized long offsetMillis() {
    return clock.wallMillis() - millis();
  }

  /**
   * How far each wall clock is ahead of the log's time: that of this node, and those of the voters
   * that have sent their time.
   */
  public synchronized Map<NodeId, Long> offsets() {
    Map<NodeId, Long> offsets = voters.clocks(monotonicMillis());
    offsets.put(self, clock.wallMillis());
    long now = millis();
    offsets.replaceAll((node, wallMillis) -> wallMillis - now);
    return offsets;
  }

  /** Whether an offset is too large for synchronized clocks. */
  public static boolean isOff(long offsetMillis) {
    return Math.abs(offsetMillis) > TOLERANCE_MILLIS;
  }

  /** Whether a clock is so far behind log time that waiting for it would take over 20 minutes. */
  public static boolean isFarBehind(long offsetMillis) {
    return offsetMillis < -ClockOffset.BEGIN_MILLIS;
  }

  /**
   * Logs when this node's clock is wrong, and when it is right again. Called once a second. It
   * warns only if the clock is wrong in two calls in a row. After a suspended machine wakes up, the
   * first call may come before the peers have sent their clocks.
   */
  public synchronized void refresh() {
    long suspendedMillis =
        clock.suspendedMillis(); // First, because a suspend may come at any line.
    long offsetMillis = offsetMillis();
    if (offsetMillis <= JumpHold.MAX_FREE_MILLIS) {
      hold.forgetSuspends(suspendedMillis);
    }
    long jumpMillis = heldJumpMillis();
    if (jumpMillis > 0 && !wasHeld) {
      logger.warn(
          "clock jump held, correct the clocks or run RAFT CONFIRMTIME. New TTLs shorter than"
              + " the jump pass when the hold ends node={} jumpMs={} holdMs={}",
          self,
          jumpMillis,
          JumpHold.HOLD_MILLIS);
    } else if (jumpMillis == 0 && wasHeld) {
      logger.info(
          "clock jump no longer held node={} logTime={}", self, Instant.ofEpochMilli(millis));
    }
    wasHeld = jumpMillis > 0;
    boolean isOff = isOff(offsetMillis) && !wasHeld;
    if (isOff && wasOff && !hasWarned) {
      logger.warn(
          "clock differs from the cluster and is ignored node={} offsetMs={}", self, offsetMillis);
      if (isAlone && isFarBehind(offsetMillis)) {
        logger.warn(
            "log time is ahead, so history shows wrong dates. To correct them and drop all history,"
                + " stop the node and run heartwood recover --reset-time --dir DIR node={}",
            self);
      }
      hasWarned = true;
    } else if (!isOff(offsetMillis) && hasWarned) {
      logger.info("clock agrees with the cluster again node={} offsetMs={}", self, offsetMillis);
      hasWarned = false;
    }
    wasOff = isOff;
  }

  /** Advances log time by the time since the last call, and returns it. */
  private long runOn() {
    long nanos = clock.monotonicNanos();
    long ownMillis = clock.wallMillis();
    long monotonicMillis = nanos / NANOS_PER_MILLI;
    if (hold.heldMillis() > 0) { // The clock of a silent peer may have been corrected since.
      voters.forgetHeardBefore(monotonicMillis - MAX_SILENT_MILLIS);
    }
    long atLeast = ownMillis;
    long atMost = ownMillis;
    if (voters.isMajorityKnown()) {
      atLeast = agreed(ownMillis, voters.reachedMillis(ownMillis, monotonicMillis));
      atMost = agreed(ownMillis, voters.notPassedMillis(ownMillis, monotonicMillis));
    }
    long passedNanos = nanos - sinceNanos;
    long onTime = millis + passedNanos / NANOS_PER_MILLI;
    long slow = millis + passedNanos / SLOW_NANOS_PER_MILLI;
    if (onTime <= atMost || keepsSpeed) {
      sinceNanos += (onTime - millis) * NANOS_PER_MILLI;
      millis = onTime;
    } else if (slow >= atMost) {
      sinceNanos += (slow - millis) * SLOW_NANOS_PER_MILLI;
      millis = slow;
    } else {
      set(atMost);
    }
    boolean isKnown = voters.isMajorityKnown() && atMost >= EARLIEST_MILLIS;
    aheadMillis = isKnown ? Math.max(0, millis - atMost) : -1;
    return jumpTo(atLeast, monotonicMillis);
  }

  /** Follows the clocks forward, unless their jump is held. Returns the log's time. */
  private long jumpTo(long clocksMillis, long monotonicMillis) {
    hold.update(isEstablished ? clocksMillis - Math.max(millis, peerMillis) : 0, monotonicMillis);
    if (hold.heldMillis() > 0) {
      if (millis < peerMillis) {
        set(peerMillis);
      }
      return millis;
    }
    if (voters.isMajorityKnown()) {
      isEstablished = true;
      if (millis < clocksMillis) {
        set(clocksMillis);
        hold.update(0, monotonicMillis);
      }
    }
    return Math.max(millis, clocksMillis);
  }

  /** The node's own clock if it agrees with that of the voters. Otherwise the voters' clock. */
  private static long agreed(long ownMillis, long votersMillis) {
    return isOff(ownMillis - votersMillis) ? votersMillis : ownMillis;
  }

  private long monotonicMillis() {
    return clock.monotonicNanos() / NANOS_PER_MILLI;
  }

  private void set(long newMillis) {
    millis = newMillis;
    sinceNanos = clock.monotonicNanos();
  }
}
