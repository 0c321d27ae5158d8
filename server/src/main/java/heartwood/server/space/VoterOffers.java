package heartwood.server.space;

import heartwood.engine.cache.SpaceLimit;
import heartwood.engine.history.DiskLimit;
import heartwood.raft.message.NodeId;
import heartwood.server.space.Measurement.Keeping;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Collects how much history and cache each voter has space for, and takes the minimum. Every node
 * collects this gossip, so a new leader has it. Thread-safe.
 *
 * <p>The last offer of a dead voter still limits history, because the state must fit on its disk
 * when it returns. But it evicts no key, and does not end an undo's hold on history.
 */
public final class VoterOffers {
  /** A change by less than 1/64 of the limit is not worth a log entry. */
  static final int LEAST_CHANGE = 64;

  /** No limit is logged until history has used 1/4 of it. */
  private static final int LEAST_USE = 4;

  private static final long MAX_CACHE_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MAX_HOLD_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * @param lagBytes the written bytes that the peer had not applied when it measured
   */
  private record HeardOffer(Offer offer, long lagBytes, long nanos) {}

  private record HeardCache(long limitBytes, long nanos) {}

  private final Map<NodeId, HeardOffer> offers = new ConcurrentHashMap<>();
  private final Map<NodeId, HeardCache> caches = new ConcurrentHashMap<>();

  /**
   * Records a peer's offer.
   *
   * @param own this node's last offer, which shows how far the peer lags
   */
  public void heard(NodeId peer, Offer theirs, Offer own, long nowNanos) {
    long lagBytes = Math.max(0, own.writtenBytes() - theirs.writtenBytes());
    offers.put(peer, new HeardOffer(theirs, lagBytes, nowNanos));
  }

  /**
   * Records the size of the cache that a voter's disk allows.
   *
   * @param limitBytes 0 if there is no limit
   */
  public void heardOfCache(NodeId voter, long limitBytes, long nowNanos) {
    if (limitBytes > 0) {
      caches.put(voter, new HeardCache(limitBytes, nowNanos));
    } else {
      caches.remove(voter);
    }
  }

  /** The size above which the leader evicts keys. */
  public SpaceLimit cacheLimit(CacheLimits own, NodeId self, long nowNanos) {
    caches.values().removeIf(each -> nowNanos - each.nanos > MAX_CACHE_AGE_NANOS);
    return caches.entrySet().stream()
        .map(each -> new SpaceLimit(each.getValue().limitBytes, each.getKey().toString()))
        .reduce(
            new SpaceLimit(own.quotaBytes(), "")
                .min(new SpaceLimit(own.diskBytes(), self.toString())),
            SpaceLimit::min);
  }

  /**
   * The limits and cuts that this node would log as the leader, in order. Usually there are none.
   */
  public List<DiskLimit> toLog(Measurement now, Offer own, Collection<NodeId> otherVoters) {
    Keeping keeping = now.keeping();
    long limit = keeping.limitBytes();
    long least = own.spanBytes();
    long cutRevision = own.cutRevision();
    boolean isBlocked = own.isBlockedByHold();
    for (NodeId voter : otherVoters) {
      HeardOffer heard = offers.getOrDefault(voter, new HeardOffer(new Offer(limit, 0), 0, 0));
      Offer theirs = heard.offer;
      // A voter that lags, or has lost its state, has not measured the history that it lacks, so
      // add that.
      long excused = Math.min(limit, theirs.spanBytes() + heard.lagBytes);
      least = Math.min(least, Math.max(theirs.spanBytes(), excused));
      cutRevision = Math.max(cutRevision, theirs.cutRevision());
      isBlocked |= theirs.isBlockedByHold() && now.nowNanos() - heard.nanos <= MAX_HOLD_AGE_NANOS;
    }
    if (isBlocked && keeping.isOnlyHeldByUndo()) {
      return List.of(DiskLimit.FULL);
    } else if (keeping.isSizeSet() || !keeping.canCut()) {
      return List.of();
    }
    List<DiskLimit> entries = new ArrayList<>();
    boolean isCut = Math.min(cutRevision, keeping.heldRevision()) > now.history().horizon();
    boolean isNear = isCut || now.history().spanBytes() >= Math.min(least, limit) / LEAST_USE;
    if (isNear && Math.abs(least - limit) > limit / LEAST_CHANGE) {
      entries.add(new DiskLimit(least));
    }
    if (isCut) {
      entries.add(DiskLimit.cutAt(cutRevision));
    }
    return entries;
  }
}
