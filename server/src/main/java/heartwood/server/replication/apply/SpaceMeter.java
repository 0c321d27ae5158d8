package heartwood.server.replication.apply;

import heartwood.engine.cache.Cache;
import heartwood.engine.cache.CacheStatus;
import heartwood.engine.keyspace.Databases;
import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.server.replication.CurrentState;
import heartwood.server.space.Measurement;
import heartwood.server.space.StateSpace;
import heartwood.storage.version.HistorySize;
import heartwood.storage.version.VersionedStore;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Takes the {@link Measurement} of one store. Confined to the apply thread. */
final class SpaceMeter {
  /** The cache's size is sampled when it has changed by more than 1/SAMPLE_SHARE. */
  private static final int SAMPLE_SHARE = 256;

  /** Limits the sum over the deleted values behind the horizon to about a millisecond of work. */
  private static final GarbageSize.Bound PASSED_VALUES =
      new GarbageSize.Bound(4096, Long.MAX_VALUE);

  private final CurrentState state;
  private final Sweeper sweeper;
  private final Cache cache;

  /** {@link Sweeper#releasedBytes} after recent entries. */
  private final CheckpointSamples swept;

  /** The cache's size after recent entries; null unless the cache is counted and has a limit. */
  private @Nullable CheckpointSamples cacheSizes;

  private CacheSettings sampledSettings = CacheSettings.NONE;

  /** The last checkpoint that was measured, and the store's deleted bytes at that time. */
  private long checkpointIndex;

  private long deletedBytes;

  SpaceMeter(CurrentState state, Sweeper sweeper, Cache cache) {
    this.state = state;
    this.sweeper = sweeper;
    this.cache = cache;
    swept = new CheckpointSamples(state.appliedIndex(), sweeper.releasedBytes());
  }

  /**
   * To be called after each entry. Returns true if the cache's settings have changed so that its
   * last measurement is no longer valid.
   */
  boolean sample() {
    long index = state.appliedIndex();
    swept.add(index, sweeper.releasedBytes(), 0);
    CacheStatus status = cache.status();
    CacheSettings settings = status.settings();
    boolean hasLimit = settings.allowsEviction() && status.isCounted();
    boolean isGone = cacheSizes != null && !(hasLimit && settings.keepsKeysOf(sampledSettings));
    if (cacheSizes != null && !isGone) {
      cacheSizes.add(index, status.bytes(), status.bytes() / SAMPLE_SHARE);
    } else {
      cacheSizes = hasLimit ? new CheckpointSamples(index, status.bytes()) : null;
      sampledSettings = settings;
    }
    return isGone;
  }

  /** Null while the space is unknown. */
  @Nullable Measurement measure(SpaceLimiter.Disk disk, long nowNanos) {
    VersionedStore store = state.store();
    long durableIndex = store.durable().index(); // The sizes must not be older than this.
    OptionalLong tableBytes = store.bytesBeforeSlices();
    StateSpace space = state.isInitialized() ? disk.space().get() : null;
    if (space == null) {
      return null;
    }
    store.refresh();
    long quotaBytes = SharedLimit.MAX_DATA_BYTES.read(store.read());
    return new Measurement(
        nowNanos,
        quotaBytes > 0 ? Math.min(quotaBytes, Measurement.NO_QUOTA) : Measurement.NO_QUOTA,
        space.withTableBytes(tableBytes.orElse(space.tableBytes())),
        disk.isLow(),
        disk.hasRefused(),
        disk.draftBytes(),
        durableIndex < state.appliedIndex() ? store.overlayBytes() : 0,
        hasKeys(store),
        history(store, durableIndex),
        sweeper.retention().keeping(store.rules()),
        cache(store, durableIndex));
  }

  private boolean hasKeys(VersionedStore store) {
    Databases databases = state.keyspace().databases();
    return IntStream.range(0, databases.count())
        .anyMatch(each -> databases.rowCount(each, store.read()) > 0);
  }

  private Measurement.History history(VersionedStore store, long durableIndex) {
    HistorySize size = store.historySize();
    long horizon = store.horizon();
    GarbageSize.Sum passed =
        GarbageSize.sum(store.read(), 0, horizon, PASSED_VALUES, (revision, bytes) -> {});
    return new Measurement.History(
        size.storedBytes(),
        GarbageSize.bytes(store.read()),
        size.storedBytes() - size.keptBytes() + passed.bytes(),
        passed.bytes(),
        !passed.isComplete(),
        sweeper.releasedBytes() - swept.at(durableIndex),
        size.pendingBytes(),
        store.past().writtenBytes(store.applied().revision()),
        horizon,
        new StoredPieces(store, size.keptBytes()));
  }

  private Measurement.@Nullable Cache cache(VersionedStore store, long durableIndex) {
    if (durableIndex != checkpointIndex) {
      checkpointIndex = durableIndex;
      deletedBytes = store.deletedBytes();
    }
    return cacheSizes == null
        ? null
        : new Measurement.Cache(
            cache.status(),
            cacheSizes.at(durableIndex),
            durableIndex,
            store.deletedBytes() - deletedBytes,
            state.keyspace().participants().importMode().isOn());
  }
}
