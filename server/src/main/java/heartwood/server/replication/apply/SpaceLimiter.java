package heartwood.server.replication.apply;

import heartwood.engine.cache.Cache;
import heartwood.engine.cache.SpaceLimit;
import heartwood.engine.history.DiskLimit;
import heartwood.engine.history.SpaceUse;
import heartwood.raft.message.NodeId;
import heartwood.server.replication.CurrentState;
import heartwood.server.space.CacheLimits;
import heartwood.server.space.Decision;
import heartwood.server.space.Measurement;
import heartwood.server.space.Offer;
import heartwood.server.space.SpacePolicy;
import heartwood.server.space.SpaceStatus;
import heartwood.server.space.StateSpace;
import heartwood.server.space.VoterOffers;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link SpacePolicy} on this node's state, and publishes its decision. Confined to the
 * apply thread, except where a method says "any thread".
 */
public final class SpaceLimiter {
  /**
   * What another thread has found out about the disk.
   *
   * @param space returns null while the space is unknown
   * @see Measurement
   */
  public record Disk(
      Supplier<@Nullable StateSpace> space, boolean isLow, boolean hasRefused, long draftBytes) {}

  /**
   * What history takes of this node's disk.
   *
   * @param freeableBytes the part that neither a pin nor {@code history-max-bytes} holds
   */
  public record Share(long bytes, long freeableBytes) {}

  private final CurrentState state;
  private final Sweeper sweeper;
  private final Cache cache;
  private final VoterOffers voters = new VoterOffers();
  private final SpaceLog log = new SpaceLog();
  private SpaceMeter meter;

  /** The last measurement; null until the current store is measured. */
  private volatile @Nullable Measurement measured;

  /**
   * The last decision. It stays when a snapshot replaces the store, so that writes that were
   * refused stay refused until the next measurement.
   */
  private volatile @Nullable Decision decision;

  private volatile CacheLimits cacheLimits = CacheLimits.NONE;

  SpaceLimiter(CurrentState state, Sweeper sweeper, Cache cache) {
    this.state = state;
    this.sweeper = sweeper;
    this.cache = cache;
    meter = new SpaceMeter(state, sweeper, cache);
  }

  void onLoaded() {
    meter = new SpaceMeter(state, sweeper, cache);
    measured = null;
    forgetCache();
  }

  /** To be called after each entry. */
  public void sample() {
    if (meter.sample()) {
      forgetCache();
    }
  }

  private void forgetCache() {
    cacheLimits = CacheLimits.NONE;
    cache.limitTo(SpaceLimit.NONE);
  }

  /** Measures the state and the disk, and makes a new decision. */
  public void measure(Disk disk, NodeId self, long nowNanos) {
    sample();
    Measurement now = meter.measure(disk, nowNanos);
    if (now == null) {
      return;
    }
    Decision decided = SpacePolicy.decide(now, measured == null ? null : decision);
    decision = decided;
    measured = now;
    cacheLimits = decided.cacheLimits();
    sweeper.expectDisk(now.disk().targetBytes());
    if (now.cache() != null) {
      cache.limitTo(voters.cacheLimit(decided.cacheLimits(), self, nowNanos));
    }
    if (decided.wantsCheckpoint() && !state.store().isCheckpointPending()) {
      state.store().requestCheckpoint();
    }
    log.follow(now, decided, sweeper.retention().keptBytes());
  }

  /**
   * The disk limits that this node would log if it were the leader. The last measurement must be of
   * the last entry.
   *
   * @param isConfigured whether the node's configuration sets history-max-bytes to its default. A
   *     cluster that was founded at version 0 could not record that in its first entry
   */
  public List<DiskLimit> wanted(Collection<NodeId> otherVoters, boolean isConfigured) {
    Measurement now = measured;
    Offer own = offer();
    if (now == null || own == null) {
      return List.of();
    } else if (isConfigured && DiskLimit.read(state.store().read()).equals(DiskLimit.UNSET)) {
      return List.of(DiskLimit.FORBIDDEN);
    }
    return sweeper.historySettings().isOff() ? List.of() : voters.toLog(now, own, otherVoters);
  }

  /** Records the offer in a peer's gossip. Any thread. */
  public void heard(NodeId peer, @Nullable Offer theirs) {
    Measurement now = measured;
    Offer own = offer();
    if (now != null && own != null && theirs != null) {
      voters.heard(peer, theirs, own, now.nowNanos());
    }
  }

  /** Records a voter's {@link #cacheReport}. Any thread. */
  public void heardOfCache(NodeId voter, long limitBytes, long nowNanos) {
    voters.heardOfCache(voter, limitBytes, nowNanos);
  }

  /**
   * How much history this node's disk can keep, for its gossip; null until the node has measured
   * its state. Any thread.
   */
  public @Nullable Offer offer() {
    Decision last = decision;
    return measured == null || last == null ? null : last.offer();
  }

  /** The size of the cache that this node's disk allows; 0 if that is unknown. Any thread. */
  public long cacheReport() {
    long bytes = cacheLimits.diskBytes();
    return bytes == Long.MAX_VALUE ? 0 : bytes;
  }

  /** Any thread. */
  public CacheLimits cacheLimits() {
    return cacheLimits;
  }

  /** See {@link Decision#isOverQuota}. Any thread. */
  public boolean isOverQuota(long quotaBytes) {
    Decision last = decision;
    return last != null && last.isOverQuota(quotaBytes);
  }

  /** The size that max-data-bytes limits. Any thread. */
  public long dataBytes() {
    return decided(Decision::dataBytes, 0L);
  }

  /** Any thread. */
  public SpaceUse use() {
    return decided(Decision::use, SpaceUse.UNKNOWN);
  }

  /** Any thread. */
  public SpaceStatus status() {
    return decided(Decision::status, SpaceStatus.UNKNOWN);
  }

  /** Any thread. */
  public Share share() {
    return decided(
        last -> new Share(last.status().storedBytes(), last.freeableBytes()), new Share(0, 0));
  }

  private <T> T decided(Function<Decision, T> part, T unknown) {
    Decision last = decision;
    return last == null ? unknown : part.apply(last);
  }
}
