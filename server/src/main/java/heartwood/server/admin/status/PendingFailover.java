package heartwood.server.admin.status;

import heartwood.raft.message.NodeId;
import heartwood.server.report.NamedMaster;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A request of SENTINEL FAILOVER to replace the master. Thread-safe.
 *
 * <p>The node that got the command puts the request into its gossip, and every node keeps it until
 * it knows another master, or for a limited time. A leader that is not the master then names
 * itself. A leader that is the master transfers its leadership, and its successor names itself.
 */
public final class PendingFailover {
  /** How many election timeouts a request lasts. That covers a transfer and a further election. */
  static final int LIFE_TIMEOUTS = 10;

  private final LongSupplier clockNanos;
  private final long lifeNanos;

  /** The master that must be replaced; null if there is no request. */
  private @Nullable NodeId unwanted;

  private long beginNanos;

  /** Whether this node got the command. Others do not repeat it, or it would never expire. */
  private boolean isOwn;

  private boolean hasTriedTransfer;

  public PendingFailover(LongSupplier clockNanos, long electionTimeoutMillis) {
    this.clockNanos = clockNanos;
    this.lifeNanos = TimeUnit.MILLISECONDS.toNanos(LIFE_TIMEOUTS * electionTimeoutMillis);
  }

  /** Records a client's request. Returns false if that master is being replaced already. */
  public synchronized boolean tryBegin(NodeId master) {
    if (replaces(master)) {
      return false;
    }
    unwanted = master;
    beginNanos = clockNanos.getAsLong();
    isOwn = true;
    hasTriedTransfer = false;
    return true;
  }

  /**
   * Records a peer's request, unless it is late. A member that has become the master again has
   * another term.
   */
  public synchronized void heard(NamedMaster asked, @Nullable NamedMaster present) {
    if (asked.equals(present) && tryBegin(asked.node())) {
      isOwn = false;
    }
  }

  /** Ends the request if it is fulfilled or has expired. */
  public synchronized void refresh(@Nullable NodeId master) {
    if (unwanted != null && (!unwanted.equals(master) || ageNanos() > lifeNanos)) {
      unwanted = null;
    }
  }

  /**
   * Whether the leader must replace a master now. One that has been silent since the request may be
   * frozen, and is replaced only like any silent master. After a quicker switch, its pause could be
   * too short for a standstill, and it would run old writes over those at the new master.
   */
  public synchronized boolean isDue(NodeId master, long silentNanos) {
    return replaces(master) && silentNanos < ageNanos();
  }

  synchronized boolean replaces(NodeId master) {
    return master.equals(unwanted);
  }

  private long ageNanos() {
    return clockNanos.getAsLong() - beginNanos;
  }

  /** Whether this leader must transfer its leadership now. True only once for each request. */
  public synchronized boolean takeTransfer(NodeId leader) {
    boolean isDue = replaces(leader) && !hasTriedTransfer;
    hasTriedTransfer |= isDue;
    return isDue;
  }

  /** How long the transfer may wait for a successor, which must still find the request. */
  public long patienceMillis() {
    return TimeUnit.NANOSECONDS.toMillis(lifeNanos) / 2;
  }

  /** The request for the peers; null if this node has none of its own. */
  public synchronized @Nullable NamedMaster told(@Nullable NamedMaster present) {
    return isOwn && present != null && replaces(present.node()) ? present : null;
  }

  public synchronized boolean needsTicks() {
    return unwanted != null;
  }
}
