package heartwood.server.dispatch.consensus;

import heartwood.raft.message.NodeId;
import heartwood.resp.Request;
import heartwood.server.cache.Cache;
import heartwood.server.cache.CacheStatus;
import heartwood.server.cache.SpaceLimit;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.command.spec.KeyPositions;
import heartwood.server.keyspace.settings.CacheSettings;
import heartwood.server.keyspace.settings.SharedLimit;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.apply.StateSpace;
import heartwood.storage.version.HistorySize;
import heartwood.storage.version.VersionedStore;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lowers the cache's limit before max-data-bytes or a voter's disk is full: see {@link CacheFit}.
 * Every node measures its own state and collects the limits of the others, so a new leader has
 * them. Confined to the apply thread, except where a method says "any thread".
 */
public final class CacheLimiter {
  /** The last report of a dead voter evicts nothing after this time. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Near the limit, a change by this part of the space is worth a checkpoint. */
  private static final int STEP_SHARE = 64;

  /** Keys that replace evicted ones change the pages in use by at most this part of their size. */
  private static final int CHURN_SHARE = 16;

  /** A change of the cache by this part of its size gets a sample. */
  private static final int SAMPLE_SHARE = 256;

  private static final int MAX_SAMPLES = 4096;
  private static final int MAX_BOOST = 64;

  private record Sample(long index, long cacheBytes) {}

  private record Report(long limitBytes, long heardNanos) {}

  private final ReplicatedKeyspace state;
  private final Cache cache;
  private final String self;
  private final Supplier<@Nullable StateSpace> disk;
  private final LongSupplier draftBytes;
  private final LongSupplier nanoClock;
  private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();

  /**
   * The cache's size since the last checkpoint, because pages show only that checkpoint. Invariant:
   * empty unless the cache is counted and has a limit.
   */
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();

  private @Nullable VersionedStore sampledStore;
  private CacheSettings sampledSettings = CacheSettings.NONE;
  private long judgedIndex;
  private long judgedDeletedBytes;
  private boolean hadReserve = true;

  /** Small values free their pages late, so each further step for one excess is twice as deep. */
  private int boost = 1;

  private volatile long diskLimitBytes = Long.MAX_VALUE;
  private volatile long refusedAboveBytes = Long.MAX_VALUE;
  private volatile boolean isRefusalOfDisk;

  /**
   * @param disk returns null while the space is unknown
   * @param draftBytes what an unfinished export takes of the disk
   */
  public CacheLimiter(
      ReplicatedKeyspace state,
      NodeId self,
      Supplier<@Nullable StateSpace> disk,
      LongSupplier draftBytes,
      LongSupplier nanoClock) {
    this.state = state;
    this.cache = state.cache();
    this.self = self.toString();
    this.disk = disk;
    this.draftBytes = draftBytes;
    this.nanoClock = nanoClock;
  }

  /** To be called after each entry. */
  @SuppressWarnings("ReferenceEquality") // A store has no other identity.
  public void sample() {
    CacheStatus status = cache.status();
    CacheSettings settings = status.settings();
    boolean hasLimit = settings.allowsEviction() && status.isCounted();
    if (!samples.isEmpty()
        && (!hasLimit || sampledStore != state.store() || !settings.keepsKeysOf(sampledSettings))) {
      forget();
    }
    Sample last = samples.peekLast();
    if (hasLimit && last == null) {
      sampledStore = state.store();
      sampledSettings = settings;
      samples.add(new Sample(state.appliedIndex(), status.bytes()));
    } else if (last != null
        && Math.abs(status.bytes() - last.cacheBytes) > last.cacheBytes / SAMPLE_SHARE) {
      if (samples.size() == MAX_SAMPLES) {
        samples.removeLast();
      }
      samples.add(new Sample(state.appliedIndex(), status.bytes()));
    }
  }

  private void forget() {
    samples.clear();
    sampledStore = null;
    hadReserve = true;
    diskLimitBytes = Long.MAX_VALUE;
    refusedAboveBytes = Long.MAX_VALUE;
    cache.limitTo(SpaceLimit.NONE);
  }

  /** Renews the limit. To be called after {@code DiskLimiter.measure}. */
  public void measure() {
    sample();
    VersionedStore store = state.store();
    long durableIndex = store.durable().index(); // The sizes must not be older than this.
    StateSpace space = samples.isEmpty() ? null : disk.get();
    if (space == null) {
      return;
    }
    store.refresh();
    HistorySize history = store.historySize();
    CacheFit.Use use =
        new CacheFit.Use(
            space.tableBytes() + history.storedBytes(),
            state.diskLimiter().share().bytes(),
            cacheBytesAt(durableIndex));
    long quotaBytes = state.applied().sharedLimits().get(SharedLimit.MAX_DATA_BYTES);
    CacheFit ofQuota = CacheFit.ofQuota(quotaBytes == 0 ? Long.MAX_VALUE / 2 : quotaBytes);
    CacheFit ofDisk = CacheFit.ofDisk(space, draftBytes.getAsLong());
    boolean isOverCeiling = use.usedBytes() > Math.min(ofQuota.hardBytes(), ofDisk.hardBytes());
    if (durableIndex != judgedIndex) {
      boolean hasStepped = cache.status().space().bytes() >= use.cacheBytes();
      boost = isOverCeiling ? Math.min(MAX_BOOST, hasStepped ? 2 * boost : boost) : 1;
      judgedIndex = durableIndex;
      judgedDeletedBytes = store.deletedBytes();
    }

    // Without its reserve, the disk refuses writes however small the state is. So the cache only
    // stops growing. A limit that followed its size would sink with each eviction.
    if (space.hasReserve()) {
      diskLimitBytes = ofDisk.limitBytes(use, boost);
    } else if (hadReserve) {
      diskLimitBytes = Math.min(diskLimitBytes, Math.max(1, cache.status().bytes()));
    }
    hadReserve = space.hasReserve();
    SpaceLimit own =
        new SpaceLimit(ofQuota.limitBytes(use, boost), "")
            .min(new SpaceLimit(diskLimitBytes, self));
    cache.limitTo(own.min(leastOfPeers()));
    isRefusalOfDisk = ofDisk.refusalBytes() < ofQuota.refusalBytes();
    // Nothing is evicted during an import, so a refusal would not pass.
    refusedAboveBytes =
        state.isImporting()
            ? Long.MAX_VALUE
            : (isRefusalOfDisk ? ofDisk : ofQuota).refusedAboveBytes(use, own.bytes());

    long changedBytes =
        Math.abs(cache.status().bytes() - use.cacheBytes())
            + history.pendingBytes()
            + (store.deletedBytes() - judgedDeletedBytes) / CHURN_SHARE;
    long stepBytes = Math.min(ofQuota.sharedBytes(), ofDisk.sharedBytes()) / STEP_SHARE;
    if (isNear(own.bytes(), use, history.pendingBytes())
        && changedBytes > (isOverCeiling ? 0 : stepBytes)
        && space.hasReserve()
        && !store.isCheckpointPending()) {
      state.requestDurable();
    }
  }

  /** Drops the samples that no later checkpoint needs. */
  private long cacheBytesAt(long index) {
    Sample found = samples.removeFirst();
    while (!samples.isEmpty() && samples.getFirst().index <= index) {
      found = samples.removeFirst();
    }
    samples.addFirst(found);
    return found.cacheBytes;
  }

  /** Whether the writes since the checkpoint have used half of what the limit has allowed. */
  private boolean isNear(long limitBytes, CacheFit.Use use, long pendingBytes) {
    CacheStatus status = cache.status();
    long halfwayBytes = Math.min(limitBytes - limitBytes / 8, (use.cacheBytes() + limitBytes) / 2);
    return status.bytes() + pendingBytes >= halfwayBytes;
  }

  private SpaceLimit leastOfPeers() {
    long nowNanos = nanoClock.getAsLong();
    reports.values().removeIf(each -> nowNanos - each.heardNanos > REPORT_NANOS);
    return reports.entrySet().stream()
        .map(each -> new SpaceLimit(each.getValue().limitBytes, each.getKey().toString()))
        .reduce(SpaceLimit.NONE, SpaceLimit::min);
  }

  /** The size of the cache that this node's disk allows; 0 if that is unknown. Any thread. */
  public long report() {
    long bytes = diskLimitBytes;
    return bytes == Long.MAX_VALUE ? 0 : bytes;
  }

  /** Takes the {@link #report} of another voter. Any thread. */
  public void heard(NodeId voter, long limitBytes) {
    if (limitBytes > 0) {
      reports.put(voter, new Report(limitBytes, nanoClock.getAsLong()));
    } else {
      reports.remove(voter);
    }
  }

  /**
   * The error for a command that adds only to the cache, while eviction lags so far that lasting
   * writes would soon be refused; otherwise null. Any thread.
   */
  public @Nullable String refusal(CommandSpec write, Request request, int database) {
    CacheStatus status = cache.status();
    if (status.bytes() <= refusedAboveBytes
        || !write.mayAddData()
        || !namesOnlyCacheKeys(write, request, database, status.settings())) {
      return null;
    }
    return isRefusalOfDisk
        ? "MISCONF The leader's disk is nearly full, and eviction has not made space yet. This write to the cache was not executed."
        : "OOM command not allowed on cache keys when 'max-data-bytes' is nearly reached, until eviction has made space";
  }

  /** A script or a transaction may write other keys than it names. */
  private static boolean namesOnlyCacheKeys(
      CommandSpec write, Request request, int database, CacheSettings settings) {
    KeyPositions keys = new KeyPositions();
    if (write.carried() != null
        || write.has(CommandTrait.RUNS_SCRIPT)
        || !write.findKeys(request, keys)) {
      return false;
    }
    Arguments args = Arguments.from(request);
    return keys.count() > 0
        && IntStream.range(0, keys.count())
            .allMatch(key -> settings.covers(database, args.bytes(keys.position(key))));
  }
}
