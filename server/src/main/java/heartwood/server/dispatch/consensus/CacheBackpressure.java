package heartwood.server.dispatch.consensus;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryProposal;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Delays the leader's next entry while it would let the cache outgrow the eviction. No write is
 * refused, and an entry without cache keys is delayed only behind one that has them. No write waits
 * longer than {@link #MAX_DELAY_NANOS} from its arrival, however many entries come before it. The
 * apply thread calls {@link #follow}, and the raft loop {@link #shouldDelay}.
 *
 * <p>The cache may grow to a ceiling: a tenth of the limit above the limit. A cache that is larger,
 * as after a lower limit, may grow by that tenth above its lowest size so far. So it shrinks while
 * clients go on writing.
 */
public final class CacheBackpressure {
  private static final int SLACK_SHARE = 10;

  /**
   * The cache may exceed its limit by at most this fraction of the space that it has, because a
   * tenth more would make writes fail.
   */
  private static final int TIGHT_SLACK_SHARE = 32;

  /**
   * A write must be delayed by at most 250 ms in all. The rest is for applying the writes that have
   * queued up meanwhile.
   */
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private record Headroom(CacheSettings settings, long bytes) {
    static final Headroom UNLIMITED = new Headroom(CacheSettings.NONE, Long.MAX_VALUE);
  }

  private final LongSupplier nanoClock;
  private volatile Headroom headroom = Headroom.UNLIMITED;

  /** Confined to the apply thread. */
  private long lowestBytes;

  // Confined to the raft loop.
  private boolean isDelaying;

  public CacheBackpressure(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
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

  /** Notes that a batch has reached the raft loop. */
  void onArrived(CommandBatch batch) {
    batch.arrivedNanos(nanoClock.getAsLong());
  }

  /**
   * Whether the next entry must wait for eviction.
   *
   * @param count how many of the batches the next entry would have
   * @param proposed the earlier entries, whose bytes the cache's size may not include yet
   */
  boolean shouldDelay(Iterable<CommandBatch> batches, int count, Iterable<EntryProposal> proposed) {
    Headroom present = headroom;
    isDelaying =
        present.bytes != Long.MAX_VALUE
            && bytesInFlight(proposed) >= present.bytes
            && mayWriteCache(batches, count, present.settings)
            && !hasOverdue(batches);
    return isDelaying;
  }

  /**
   * Whether a batch must not wait any longer. The steps of a sliced write never wait, because their
   * delays would add up.
   */
  private boolean hasOverdue(Iterable<CommandBatch> batches) {
    long nowNanos = nanoClock.getAsLong();
    for (CommandBatch batch : batches) {
      if (batch.sliced() != null || nowNanos - batch.arrivedNanos() >= MAX_DELAY_NANOS) {
        return true;
      }
    }
    return false;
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

  private static boolean mayWriteCache(
      Iterable<CommandBatch> batches, int count, CacheSettings settings) {
    int left = count;
    for (CommandBatch batch : batches) {
      if (left-- == 0) {
        break;
      }
      for (int i = 0; i < batch.count(); i++) {
        if (batch.isWrite(i) && settings.mayCover(batch.database(i))) {
          int key = batch.spec(i).onlyKey();
          if (key < 0 || settings.covers(batch.database(i), batch.arguments(i).bytes(key))) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
