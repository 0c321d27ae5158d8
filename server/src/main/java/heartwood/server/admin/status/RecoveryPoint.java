package heartwood.server.admin.status;

import heartwood.server.report.ReplicationProgress;
import heartwood.storage.Applied;
import org.jspecify.annotations.Nullable;

/**
 * The time before which a follower has every acknowledged write. If all other nodes are lost, only
 * later writes are lost with them. Thread-safe.
 *
 * <p>The timestamp of the last applied entry is such a time. But it stands still while no client
 * writes, so the time of a leader's report counts too, once its last entry is applied.
 */
final class RecoveryPoint {
  private @Nullable ReplicationProgress pending;
  private long millis;

  synchronized void heard(ReplicationProgress report, Applied applied) {
    millis(applied); // The report that is replaced may be applied by now.
    pending = report;
  }

  /** The time on the leader's clock; 0 if the node has applied nothing. Never decreases. */
  synchronized long millis(Applied applied) {
    if (pending != null && pending.lastIndex() <= applied.index()) {
      millis = Math.max(millis, pending.atMillis());
    }
    return Math.max(millis, applied.stamp());
  }
}
