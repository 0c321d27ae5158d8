package heartwood.tests.chaos;

import heartwood.server.config.MemberAddress;
import org.jspecify.annotations.Nullable;

/**
 * Tells the clients of one node what to send during {@link FaultForm#PAUSE_WITH_READERS}.
 * Thread-safe.
 *
 * <p>A deposed leader can return a stale read if it takes the commit of an earlier write as proof
 * that it still leads. One new write among the commands that it finds after its pause hides that
 * fault, because the reads then wait for an entry that cannot commit. So random clients hardly ever
 * find it.
 */
final class FrozenLeader {
  /** What the clients of a node may send. */
  enum Traffic {
    ANY,
    /** Each {@link TimerClient} has one write pending, and otherwise reads. Other clients leave. */
    ONE_WRITE,
    /** Each {@link TimerClient} only reads. Other clients leave. */
    READS
  }

  private record Limit(MemberAddress node, Traffic traffic) {}

  private volatile @Nullable Limit limit;

  /** Replaces any earlier limit, also that of another node. */
  void allow(MemberAddress node, Traffic traffic) {
    limit = new Limit(node, traffic);
  }

  Traffic trafficAt(int port) {
    Limit present = limit;
    if (present == null) {
      return Traffic.ANY;
    }
    boolean isLimited = port == present.node.proxyPort() || port == present.node.redirectPort();
    return isLimited ? present.traffic : Traffic.ANY;
  }
}
