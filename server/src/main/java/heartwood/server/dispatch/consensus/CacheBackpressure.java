package heartwood.server.dispatch.consensus;

import heartwood.server.cache.CacheStatus;
import heartwood.server.keyspace.settings.CacheSettings;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryProposal;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Delays the leader's next entry while it would let the cache outgrow the eviction. No write is
 * refused, and an entry without cache keys is delayed only behind one that has them. The apply
 * thread calls {@link #follow}, and the raft loop {@link #shouldDelay}.
 *
 * <p>The cache may grow to a ceiling: a tenth of the limit above the limit. A cache that is larger,
 * as after a lower limit, may grow by that tenth above its lowest size so far. So it shrinks while
 * clients go on writing.
 */
public final class CacheBackpressure {
  private static final int SLACK_SHARE = 10;
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private record Headroom(CacheSettings settings, long bytes) {
    static final Headroom UNLIMITED = new Headroom(CacheSettings.NONE, Long.MAX_VALUE);
  }

  private final LongSupplier nanoClock;
  private volatile Headroom headroom = Headroom.UNLIMITED;

  /** Confined to the apply thread. */
  private long lowestBytes;

  // Confined to the raft loop.
  private boolean isDelaying;
  private long delayBeganNanos;

  public CacheBackpressure(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * @param canEvict whether waiting would help
   */
  @SuppressWarnings("ReferenceEquality") // Each change creates new settings.
  void follow(CacheStatus cache, boolean canEvict) {
    long maxBytes = cache.settings().maxBytes();
    if (maxBytes == 0 || !cache.isCounted() || !canEvict) {
      if (headroom != Headroom.UNLIMITED) {
        headroom = Headroom.UNLIMITED;
      }
      return;
    }
    boolean isNew = headroom.settings != cache.settings();
    lowestBytes = isNew ? cache.bytes() : Math.min(lowestBytes, cache.bytes());
    long belowBytes = Math.max(maxBytes, lowestBytes) - cache.bytes();
    long slackBytes = maxBytes / SLACK_SHARE;
    headroom =
        new Headroom(
            cache.settings(), Math.min(belowBytes, Long.MAX_VALUE - slackBytes) + slackBytes);
  }

  /**
   * @param count how many of the batches the next entry would have
   * @param proposed the earlier entries, whose bytes the cache's size may still lack
   */
  boolean shouldDelay(Iterable<CommandBatch> batches, int count, Iterable<EntryProposal> proposed) {
    Headroom present = headroom;
    boolean wasDelaying = isDelaying;
    isDelaying =
        present.bytes != Long.MAX_VALUE
            && bytesInFlight(proposed) >= present.bytes
            && mayWriteCache(batches, count, present.settings);
    if (isDelaying && !wasDelaying) {
      delayBeganNanos = nanoClock.getAsLong();
    } else if (isDelaying) {
      isDelaying = nanoClock.getAsLong() - delayBeganNanos < MAX_DELAY_NANOS;
    }
    return isDelaying;
  }

  /** Whether the last answer was to wait. */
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
