package heartwood.server.replication.apply;

import heartwood.raft.message.NodeId;
import heartwood.server.cache.Cache;
import heartwood.server.history.DiskLimit;
import heartwood.server.history.SpaceUse;
import heartwood.server.replication.CurrentState;
import heartwood.server.report.HistorySpace;
import heartwood.server.report.HistorySpace.Offer;
import heartwood.storage.version.HistorySize;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the {@link DiskLimit}: the least that any voter offers. Every node collects the offers,
 * so a new leader has them. The last offer of a dead voter holds, because the state must fit on its
 * disk when it returns. Confined to the apply thread, except where a method says "any thread".
 *
 * <p>The reserve for a drop-in's exports is at most three quarters of the space that history could
 * use.
 *
 * <p>No history is dropped to free the 128 MB of disk that the Raft log needs.
 */
public final class DiskLimiter {
  private static final Logger logger = LoggerFactory.getLogger(DiskLimiter.class);

  private static final long LOG_PAUSE_NANOS = TimeUnit.DAYS.toNanos(1);

  /** A change by less than this part of the limit is not worth an entry. */
  private static final int LEAST_CHANGE = 64;

  /** No limit is logged until history has used this part of it. */
  private static final int LEAST_USE = 4;

  /** A peer's offer, and the written bytes that the peer had not applied when it measured. */
  private record Heard(long spanBytes, long lagBytes) {}

  /**
   * What history takes of this node's disk.
   *
   * @param freeableBytes the part that neither a pin nor {@code history-max-bytes} holds
   */
  public record Share(long bytes, long freeableBytes) {
    static final Share NONE = new Share(0, 0);
  }

  private final CurrentState state;
  private final Sweeper sweeper;
  private final Cache cache;
  private final Map<NodeId, Heard> heard = new ConcurrentHashMap<>();
  private final Map<String, Long> loggedNanos = new HashMap<>();
  private final HoldRelease holdRelease = new HoldRelease();
  private @Nullable HistoryFit fit;
  private volatile SpaceUse use = SpaceUse.UNKNOWN;
  private volatile @Nullable Offer offer;
  private volatile HistorySpace status = HistorySpace.UNKNOWN;
  private volatile Share share = Share.NONE;

  DiskLimiter(CurrentState state, Sweeper sweeper, Cache cache) {
    this.state = state;
    this.sweeper = sweeper;
    this.cache = cache;
  }

  void onLoaded() {
    fit = new HistoryFit(state.store(), sweeper, () -> cache.status().evictableBytes());
    offer = null;
  }

  /**
   * Renews this node's offer.
   *
   * @param disk returns null while the space is unknown
   * @param hasRefused whether the disk is low, and a client's write was refused for that
   * @param isOverQuota whether the state is larger than max-data-bytes
   */
  public void measure(
      Supplier<@Nullable StateSpace> disk, boolean hasRefused, boolean isOverQuota, long nowNanos) {
    long durableIndex = state.store().durable().index(); // The sizes must not be older than this.
    StateSpace space = state.isInitialized() ? disk.get() : null;
    if (fit != null && space != null) {
      state.store().refresh();
      Offer measured = fit.measure(space, durableIndex, hasRefused, isOverQuota, nowNanos);
      status = fit.status();
      share = fit.share();
      measureForUndos(space, hasRefused, nowNanos);
      offer = holdRelease.isBlocked() ? measured.blockedByHold() : measured;
      maybeLog(nowNanos);
    }
  }

  private void measureForUndos(StateSpace space, boolean hasRefused, long nowNanos) {
    HistorySize size = state.store().historySize();
    long usedBytes = space.tableBytes() + size.storedBytes() + size.pendingBytes();
    // The cache gives way before a write is refused, so it takes no space from an undo.
    long lastingBytes = Math.max(share.bytes(), usedBytes - cache.status().evictableBytes());
    use = new SpaceUse(lastingBytes, share.bytes(), space.maxBytes(), false);
    boolean isHeld =
        status.limitedBy().equals(HistorySpace.PIN) && sweeper.retention().isOnlyHeldByUndo();
    holdRelease.measure(space, use, hasRefused, isHeld, nowNanos);
  }

  /** The result of the last measurement. Any thread. */
  public SpaceUse use() {
    return use;
  }

  /** A node without an admin port shows no warnings, so its log must say this too. */
  private void maybeLog(long nowNanos) {
    HistorySpace now = status;
    boolean isHeld = !now.heldBy().isEmpty();
    String cause = isHeld ? now.heldBy() : now.limitedBy();
    Long lastNanos = loggedNanos.get(cause);
    if (!(isHeld || cause.equals(HistorySpace.DISK) || cause.equals(HistorySpace.QUOTA))
        || (lastNanos != null && nowNanos - lastNanos < LOG_PAUSE_NANOS)) {
      return;
    }
    loggedNanos.put(cause, nowNanos);
    if (isHeld) {
      logger.warn(
          "history cannot give way and may fill the disk, writes would then be refused heldBy={} capacityBytes={}",
          cause,
          now.capacityBytes());
    } else if (cause.equals(HistorySpace.QUOTA)) {
      logger.info(
          "old history gives way to fit max-data-bytes spanBytes={}",
          sweeper.retention().keptBytes());
    } else {
      logger.info(
          "old history gives way to fit the fullest disk spanBytes={}",
          sweeper.retention().keptBytes());
    }
  }

  /** Null until the node has measured its state. Any thread. */
  public @Nullable Offer offer() {
    return offer;
  }

  /** Any thread. */
  public HistorySpace status() {
    return status;
  }

  /** Any thread. */
  public Share share() {
    return share;
  }

  /** Takes a peer's gossip. Any thread. */
  public void heard(NodeId peer, @Nullable Offer theirs) {
    holdRelease.heard(peer, theirs != null && theirs.isBlockedByHold());
    Offer own = offer;
    if (own != null && theirs != null) {
      long lagBytes = Math.max(0, own.writtenBytes() - theirs.writtenBytes());
      heard.put(peer, new Heard(theirs.spanBytes(), lagBytes));
    }
  }

  /**
   * The limit that this node would log as the leader; null if the present one should stay.
   *
   * @param isConfigured whether the node's configuration sets history-max-bytes to its default. A
   *     cluster that was founded at version 0 could not record that in its first entry
   */
  public @Nullable DiskLimit wanted(Collection<NodeId> otherVoters, boolean isConfigured) {
    Offer own = offer;
    if (own == null) {
      return null;
    }
    if (holdRelease.isDue(otherVoters)) {
      return DiskLimit.FULL;
    }
    DiskLimit present = DiskLimit.read(state.store().read());
    if (isConfigured && present.equals(DiskLimit.UNSET)) {
      return DiskLimit.FORBIDDEN;
    }
    if (present.isForbidden() || sweeper.historySettings().isOff()) {
      return null;
    }
    long limit = present.spanBytes();
    long least = own.spanBytes();
    for (NodeId voter : otherVoters) {
      Heard theirs = heard.getOrDefault(voter, new Heard(limit, 0));
      // A voter that lags, or has lost its state, cannot judge the history that it lacks.
      long excused = Math.min(limit, theirs.spanBytes + theirs.lagBytes);
      least = Math.min(least, Math.max(theirs.spanBytes, excused));
    }
    boolean isNear = sweeper.retention().keptBytes() >= Math.min(least, limit) / LEAST_USE;
    return isNear && Math.abs(least - limit) > limit / LEAST_CHANGE ? new DiskLimit(least) : null;
  }
}
