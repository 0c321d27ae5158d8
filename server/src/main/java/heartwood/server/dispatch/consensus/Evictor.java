package heartwood.server.dispatch.consensus;

import heartwood.engine.cache.Cache;
import heartwood.engine.cache.Eviction;
import heartwood.engine.cache.VictimSearch;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.storage.version.VersionedStore;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cache's work in pages, between the entries. Every node counts its cache. The leader also
 * searches for victims and logs them, one batch at a time. If writes outrun that, it does more in
 * each turn, because backpressure cannot always hold them. Nothing runs while the cache is counted
 * and within its limit. Confined to the apply thread.
 */
public final class Evictor {
  /**
   * After a search has found too few evictable keys, the next one waits this long, or ten times as
   * long as that search took.
   */
  private static final long MIN_REST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int REST_FACTOR = 10;

  /**
   * The most batches of victims that one task of the apply thread proposes. It may read {@link
   * #PAGES_A_BATCH} pages for each.
   */
  private static final int MAX_BATCHES = 8;

  private static final int PAGES_A_BATCH = 6;

  /** Eviction counts as lagging only if the cache exceeds its limit by more than this fraction. */
  private static final int LAG_SHARE = 32;

  private final ReplicatedKeyspace state;
  private final Cache cache;
  private final LeadershipView leadership;
  private final CacheBackpressure backpressure;
  private final Executor apply;
  private final LongSupplier nanoClock;
  private final BooleanSupplier mayDelete;
  private final BiConsumer<byte[], Runnable> log;

  /** Whether a page is scheduled, or a batch is in flight. */
  private boolean isBusy;

  private int batchesInFlight;

  /**
   * How many batches of victims the next task may propose; 0 while eviction keeps up, so that a
   * task reads only one page.
   */
  private int effort;

  /** By how much the cache exceeded its limit when the last batches had been applied. */
  private long lastExcessBytes;

  private @Nullable VictimSearch search;

  /** The store that the search reads. A snapshot from a leader replaces it. */
  private @Nullable VersionedStore searchedStore;

  private long searchBeganNanos;
  private long restEndNanos;
  private volatile boolean isExhausted;

  /**
   * @param mayDelete whether writes are not paused, and the disk has space to delete rows
   * @param log proposes victims, and runs the action when their entry is applied or has failed
   */
  public Evictor(
      ReplicatedKeyspace state,
      LeadershipView leadership,
      CacheBackpressure backpressure,
      Executor apply,
      LongSupplier nanoClock,
      BooleanSupplier mayDelete,
      BiConsumer<byte[], Runnable> log) {
    this.state = state;
    this.cache = state.cache();
    this.leadership = leadership;
    this.backpressure = backpressure;
    this.apply = apply;
    this.nanoClock = nanoClock;
    this.mayDelete = mayDelete;
    this.log = log;
  }

  /**
   * Whether this leader has too few evictable keys to bring the cache within its limit. Any thread.
   */
  public boolean isExhausted() {
    return isExhausted;
  }

  /** To be called after each entry, and about once a second. */
  public void maybeStart() {
    if (isExhausted && (cache.excessBytes() == 0 || !leadership.present().isSelf())) {
      isExhausted = false;
    }
    boolean isStopped = state.isImporting() || cache.status().settings().isMisread();
    backpressure.follow(cache.status(), !isExhausted && !isStopped);
    if (!isBusy && (cache.isCounting() || search != null || shouldEvict())) {
      isBusy = true;
      apply.execute(this::runPage);
    }
    backpressure.setEvicting(isBusy);
  }

  /**
   * Whether this node should search for victims now. A new leader first applies its predecessor's
   * evictions, or it would evict too much.
   */
  private boolean shouldEvict() {
    Leadership present = leadership.present();
    return cache.excessBytes() > 0
        && !cache.status().settings().isMisread()
        && present.isSelf()
        && present.term() == state.appliedTerm()
        && !state.isImporting()
        && (!isExhausted || nanoClock.getAsLong() - restEndNanos >= 0)
        && mayDelete.getAsBoolean();
  }

  private void runPage() {
    isBusy = false;
    if (cache.isCounting()) {
      cache.countPage(state.store().read());
    }
    if (shouldEvict()) {
      searchAndLog();
    } else {
      search = null;
      effort = 0;
    }
    maybeStart();
  }

  @SuppressWarnings("ReferenceEquality") // A store has no other identity.
  private void searchAndLog() {
    long excessBytes = cache.excessBytes();
    int batchesLeft = Math.max(1, effort);
    for (int page = 0; page < Math.max(1, effort * PAGES_A_BATCH); page++) {
      if (search == null || searchedStore != state.store()) {
        search = cache.searchVictims(state.store().read());
        searchedStore = state.store();
        searchBeganNanos = nanoClock.getAsLong();
      }
      VictimSearch running = search;
      if (running.advance(state.store().read(), state.stampMillis())) {
        finish(running, excessBytes);
        excessBytes -= running.freedBytes();
        if (--batchesLeft == 0 || excessBytes <= 0 || running.isComplete()) {
          return;
        }
      }
    }
  }

  private void finish(VictimSearch finished, long excessBytes) {
    search = null;
    searchedStore = null;
    List<byte[]> victims = finished.victims(excessBytes, state.store().read());
    isExhausted = finished.isExhausted();
    long nowNanos = nanoClock.getAsLong();
    restEndNanos = nowNanos + Math.max(MIN_REST_NANOS, REST_FACTOR * (nowNanos - searchBeganNanos));
    if (!victims.isEmpty()) {
      isBusy = true;
      batchesInFlight++;
      long index = state.appliedIndex();
      long freedBytes = finished.freedBytes();
      log.accept(Eviction.encode(victims), () -> onBatchEnded(index, freedBytes));
    }
  }

  /**
   * Adjusts the {@link #effort} once all batches have ended. If they were refused, as by a full
   * log, the next attempt waits for another entry.
   */
  private void onBatchEnded(long indexBefore, long freedBytes) {
    backpressure.onEvicted(freedBytes);
    if (--batchesInFlight > 0) {
      return;
    }
    isBusy = false;
    long excessBytes = cache.excessBytes();
    boolean isLagging =
        excessBytes >= lastExcessBytes && excessBytes > cache.status().limitBytes() / LAG_SHARE;
    effort = isLagging ? Math.min(MAX_BATCHES, Math.max(1, 2 * effort)) : Math.max(0, effort - 1);
    lastExcessBytes = excessBytes;
    if (state.appliedIndex() != indexBefore) {
      maybeStart();
    } else {
      backpressure.setEvicting(false);
    }
  }
}
