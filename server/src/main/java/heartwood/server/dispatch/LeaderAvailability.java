package heartwood.server.dispatch;

import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.replication.apply.AppliedView;

/** Knows which node leads, and whether a command may still wait for a leader. Thread-safe. */
record LeaderAvailability(LeadershipView view, LeaderWait timeLimit, AppliedView applied) {
  Leadership present() {
    return view.present();
  }

  /** The monotonic clock by which waits are timed. */
  long nowNanos() {
    return timeLimit.nowNanos();
  }

  /** Whether the leadership has changed so recently that a command waits instead of failing. */
  boolean mayAwait(Leadership present) {
    return !timeLimit.isOver(present.sinceNanos());
  }

  /**
   * Whether a read must wait until a new cluster has its initial state. The first leader sends the
   * first entry at once, so the time limit is the same as for waiting for a leader.
   */
  boolean mustAwaitFirstEntry() {
    return !applied.isBorn() && mayAwait(present());
  }
}
