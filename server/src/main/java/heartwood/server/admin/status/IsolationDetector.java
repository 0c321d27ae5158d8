package heartwood.server.admin.status;

import heartwood.raft.message.NodeId;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.report.FailedMembers;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node that cannot serve must disconnect its Sentinel clients. Most of them ask for
 * the master again only after their connection breaks. Confined to the raft loop.
 *
 * <p>A node cannot serve while it has no leader, which includes a node that was removed. Nor can it
 * while its leader reports it as failed: then its messages do not arrive there. Time is counted in
 * ticks, so a pause of the process does not count.
 */
public final class IsolationDetector {
  /** Which connections to close now. */
  public enum Disconnect {
    NONE,
    /** The isolation begins. Any connection may be in the pool of a Sentinel client. */
    ALL,
    /**
     * The isolation goes on. Clients that have come since and need the cluster must leave too. An
     * operator who only inspects the node may stay.
     */
    DEPENDENT
  }

  /** Limits how often a client that keeps coming back is disconnected. */
  static final int REPEAT_TICKS = 100;

  private final NodeId self;
  private final LongSupplier graceTicks;

  /** The failed members that the latest leader has reported; null before the first report. */
  private @Nullable FailedMembers failed;

  /** For how long the node has been unable to serve. */
  private long unservedTicks;

  /** The value of {@link #unservedTicks} at the last disconnect; 0: there was none. */
  private long lastDisconnectTicks;

  /**
   * @param graceTicks how long the node may be unable to serve, as in an ordinary election
   */
  public IsolationDetector(NodeId self, LongSupplier graceTicks) {
    this.self = self;
    this.graceTicks = graceTicks;
  }

  /** Records which members a leader considers failed. */
  public void heard(FailedMembers reported) {
    if (failed == null || reported.term() >= failed.term()) {
      failed = reported;
    }
  }

  /** Whether the node has disconnected its clients, and still cannot serve. */
  public boolean isIsolated() {
    return lastDisconnectTicks != 0;
  }

  /** To be called once a tick. */
  public Disconnect tick(Leadership present) {
    boolean isFailed =
        failed != null && failed.term() == present.term() && failed.nodes().contains(self);
    if (present.isSelf() || (present.isKnown() && !isFailed)) {
      unservedTicks = 0;
      lastDisconnectTicks = 0;
      return Disconnect.NONE;
    }
    unservedTicks++;
    boolean isFirst = !isIsolated();
    if (unservedTicks - lastDisconnectTicks < (isFirst ? graceTicks.getAsLong() : REPEAT_TICKS)) {
      return Disconnect.NONE;
    }
    lastDisconnectTicks = unservedTicks;
    return isFirst ? Disconnect.ALL : Disconnect.DEPENDENT;
  }

  public boolean needsTicks() {
    return unservedTicks > 0;
  }
}
