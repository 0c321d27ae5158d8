package heartwood.server.dispatch.consensus;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryProposal;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Delays the leader's next entry while it would let the cache outgrow the eviction. No write is
 * refused, and an entry without cache keys is delayed only behind one that has them. The apply
 * thread reports on the cache and its eviction, and the raft loop calls {@link #shouldDelay}.
 *
 * <p>The cache may grow to a ceiling: a tenth of the limit above the limit. A cache that is larger,
 * as after a lower limit, may grow by that tenth above its lowest size so far. So it shrinks while
 * clients go on writing.
 *
 * <p>At the ceiling, writes to the cache pass at the pace of the eviction. A time limit would not
 * bound the cache: in a long queue every write is overdue, and a large value may displace hundreds
 * of small keys. But the queue keeps its order, and no other command waits longer than {@link
 * #MAX_DELAY_NANOS} from its arrival. So such a command takes the writes before it along.
 */
public final class CacheBackpressure {
  private static final int SLACK_SHARE = 10;

  /**
   * The cache may exceed its limit by at most this fraction of the space that it has, because a
   * tenth more would make writes fail.
   */
  private static final int TIGHT_SLACK_SHARE = 32;

  /**
   * A command other than a write to the cache must be delayed by at most 250 ms in all. The rest is
   * for applying the writes that have queued up meanwhile.
   */
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * At the ceiling, an overdue entry passes once this many bytes were evicted for each of its own.
   * So a cache that is far too large shrinks, and no write waits for all of that.
   */
  private static final int EVICTED_PER_WRITTEN = 2;

  private record Headroom(CacheSettings settings, long bytes) {
    static final Headroom UNLIMITED = new Headroom(CacheSettings.NONE, Long.MAX_VALUE);
  }

  private final LongSupplier nanoClock;
  private volatile Headroom headroom = Headroom.UNLIMITED;
  private volatile boolean isEvicting;

  /** The size of all victims that this node has logged. */
  private final AtomicLong evictedBytes = new AtomicLong();

  /** Confined to the apply thread. */
  private long lowestBytes;

  // Confined to the raft loop.
  private boolean isDelaying;

  /** The part of {@link #evictedBytes} that lets no further entry pass. */
  private long spentBytes;

  /** When the last batch arrived that may have more than writes to the cache. */
  private long otherArrivedNanos;

  public CacheBackpressure(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    otherArrivedNanos = nanoClock.getAsLong();
  }

  /**
   * Computes by how many bytes the cache may still grow.
   *
   * @param canEvict whether eviction can free space, so that a delay would help
   */
  @SuppressWarnings("ReferenceEquality") // Each change creates new settings.
  void follow(CacheStatus cache, boolean canEvict) {
    long maxBytes = cache.limitBytes();
    if (maxBytes == 0 || !cache.isCounted() || !canEvict) {
      if (headroom != Headroom.UNLIMITED) {
        headroom = Headroom.UNLIMITED;
      }
      return;
    }
    boolean isNew = headroom.settings != cache.settings();
    lowestBytes = isNew ? cache.bytes() : Math.min(lowestBytes, cache.bytes());
    long belowBytes = Math.max(maxBytes, lowestBytes) - cache.bytes();
    long slackBytes = Math.min(maxBytes / SLACK_SHARE, cache.space().bytes() / TIGHT_SLACK_SHARE);
    headroom =
        new Headroom(
            cache.settings(), Math.min(belowBytes, Long.MAX_VALUE - slackBytes) + slackBytes);
  }

  /** Counts the bytes of a batch of victims, once its entry has ended. */
  void onEvicted(long bytes) {
    evictedBytes.addAndGet(bytes);
  }

  /** Notes whether the evictor is searching for victims, or waits for their entry. */
  void setEvicting(boolean isBusy) {
    isEvicting = isBusy;
  }

  /** Notes that a batch has reached the raft loop. */
  void onArrived(CommandBatch batch) {
    Headroom present = headroom;
    batch.arrivedNanos(nanoClock.getAsLong());
    if (present.bytes == Long.MAX_VALUE
        || batch.sliced() != null
        || !CacheWrites.areAll(batch, present.settings)) {
      otherArrivedNanos = batch.arrivedNanos();
    }
  }

  /**
   * Whether the next entry must wait for eviction. If not, the caller must propose it.
   *
   * @param count how many of the batches the next entry would have
   * @param proposed the earlier entries, whose bytes the cache's size may not include yet
   */
  boolean shouldDelay(
      Collection<CommandBatch> batches, int count, Iterable<EntryProposal> proposed) {
    Headroom present = headroom;
    long flyingBytes = present.bytes == Long.MAX_VALUE ? 0 : bytesInFlight(proposed);
    if (flyingBytes < present.bytes) {
      spentBytes = evictedBytes.get();
      isDelaying = false;
    } else {
      List<CommandBatch> entry = batches.stream().limit(count).toList();
      isDelaying =
          entry.stream().anyMatch(batch -> CacheWrites.mayBeAny(batch, present.settings))
              && !mayPass(batches, entry, isEvicting || flyingBytes > 0);
    }
    return isDelaying;
  }

  /**
   * Whether an entry may pass although the cache is at its ceiling. The steps of a sliced write
   * never wait, because their delays would add up.
   *
   * @param willShrink whether an eviction runs, or an entry in flight may start one
   */
  private boolean mayPass(
      Iterable<CommandBatch> batches, List<CommandBatch> entry, boolean willShrink) {
    long nowNanos = nanoClock.getAsLong();
    boolean isOverdue = false;
    for (CommandBatch batch : batches) {
      boolean hasWaited = nowNanos - batch.arrivedNanos() >= MAX_DELAY_NANOS;
      if (batch.sliced() != null || (hasWaited && batch.arrivedNanos() - otherArrivedNanos <= 0)) {
        return true;
      }
      isOverdue |= hasWaited;
    }
    return isOverdue && (!willShrink || trySpend(entry));
  }

  /** Takes an entry's share of the evicted bytes, if enough are left. */
  private boolean trySpend(List<CommandBatch> entry) {
    long bytes = EVICTED_PER_WRITTEN * entry.stream().mapToLong(CommandBatch::bytes).sum();
    if (evictedBytes.get() - spentBytes < bytes) {
      return false;
    }
    spentBytes += bytes;
    return true;
  }

  /** The last result of {@link #shouldDelay}. */
  boolean isDelaying() {
    return isDelaying;
  }

  private static long bytesInFlight(Iterable<EntryProposal> proposed) {
    long bytes = 0;
    for (EntryProposal each : proposed) {
      bytes += each.hasClients() && !each.isApplied() ? each.payload().length : 0;
    }
    return bytes;
  }
}
