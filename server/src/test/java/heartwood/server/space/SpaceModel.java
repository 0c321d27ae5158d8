package heartwood.server.space;

import heartwood.engine.history.DiskLimit;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.raft.message.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One seeded life of a {@link ModelStore} under a policy. The judge knows the true sizes, and of
 * the policy only what the manual promises.
 */
final class SpaceModel {
  interface Policy extends BiFunction<Measurement, @Nullable Decision, Decision> {}

  private static final long MB = 1 << 20;
  private static final long TICK_NANOS = 100_000_000;
  private static final int EVENTS = 12;
  private static final int STEADY_TICKS = 200;

  /** After a pin or a deletion has made space, a quota's refusal lasts until the cut is applied. */
  private static final int QUOTA_LAG_TICKS = 2;

  /** That of a disk lasts until the pages are really free. */
  private static final int DISK_LAG_TICKS = 100;

  /** A disk is full only for a burst that exceeds its margin within a checkpoint. */
  private static final long MAX_TICK_BYTES = 2 * MB;

  private final long seed;
  private final Random random;
  private final Policy policy;
  private final boolean isDisk;
  private final long capBytes;
  private final long targetBytes;
  private final long cacheTickBytes;
  private final ModelStore store;
  private final VoterOffers voters = new VoterOffers();

  /** The entries that the leader has proposed in the last tick. */
  private List<DiskLimit> inFlight = List.of();

  private @Nullable Decision decision;
  private long nowNanos;

  /** When the data that cannot give way last filled the space. */
  private long fullNanos = -1000 * TICK_NANOS;

  private boolean hasRefused;
  private long deletedBytes;
  private long deletedAfter;

  /** The lowest horizon that would always have left the margin free. */
  private long neededHorizon;

  /** What this life has met, so that a test can see that the seeds reach it. */
  int cutCount;

  int refusalCount;

  SpaceModel(long seed, Policy policy) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.seed = seed;
    this.policy = policy;
    isDisk = random.nextInt(3) == 0;
    capBytes = (isDisk ? 768 * MB : 20 * MB) << random.nextInt(isDisk ? 2 : 6);
    targetBytes = capBytes - (isDisk ? Math.max(128 * MB, capBytes / 8) : capBytes / 8);
    boolean hasCache = random.nextBoolean();
    cacheTickBytes = hasCache ? Math.min(MAX_TICK_BYTES, capBytes / 128) : 0;
    store = new ModelStore(capBytes, hasCache ? cacheOf(capBytes / 2) : CacheSettings.NONE, random);
  }

  private static CacheSettings cacheOf(long maxBytes) {
    return CacheSettings.NONE.withDatabases(List.of(1)).withMaxBytes(maxBytes);
  }

  /**
   * @throws AssertionError if the policy breaks a promise
   */
  void run() {
    for (int i = 0; i < EVENTS; i++) {
      switch (random.nextInt(8)) {
        case 0, 1 -> grow(Math.min(share(0.4), capBytes * 3 / 4 - store.lastingBytes));
        case 2 -> rewrite(share(0.5), 0.05 + random.nextDouble());
        case 3 -> delete(1 + random.nextInt(200));
        case 4 -> delete(1); // A flush.
        case 5, 6 -> undo();
        default -> movePins();
      }
      pass(random.nextInt(10));
    }
    store.held = ModelStore.NO_PIN;
    store.usersPin = ModelStore.NO_PIN;
    pass(100);
    judgeLoss();
    judgeSteadyLoad();
    judgeLoss();
  }

  private long share(double most) {
    return (long) (most * random.nextDouble() * capBytes);
  }

  private long tickBytes() {
    return Math.min(MAX_TICK_BYTES * (1 + random.nextInt(2)), capBytes / (16 << random.nextInt(3)));
  }

  private void grow(long bytes) {
    long step = tickBytes();
    for (long left = bytes; left > 0 && mayWrite(); left -= step) {
      store.write(step * 2 / 3, step, 0);
      tick();
    }
  }

  private void rewrite(long bytes, double storedShare) {
    long step = tickBytes();
    for (long left = bytes; left > 0 && mayWrite(); left -= step) {
      store.write(step, 0, (long) (step * storedShare));
      tick();
    }
  }

  private void delete(int entries) {
    deletedAfter = store.revision;
    deletedBytes = (long) (store.lastingBytes * random.nextDouble());
    for (int i = 0; i < entries && deletedBytes >= entries; i++) {
      store.delete(deletedBytes / entries);
    }
    tick();
  }

  private void undo() {
    if (deletedAfter >= store.horizon) {
      long pin = store.held;
      store.held = Math.min(pin, deletedAfter);
      grow(Math.min(deletedBytes, capBytes * 3 / 4 - store.lastingBytes));
      store.held = pin;
    }
    deletedBytes = 0;
  }

  private void movePins() {
    store.held = random.nextBoolean() ? store.revision : ModelStore.NO_PIN;
    store.usersPin = random.nextInt(3) == 0 ? store.revision : ModelStore.NO_PIN;
  }

  private void pass(int ticks) {
    for (int i = 0; i < ticks; i++) {
      if (mayWrite()) {
        store.write(100, 0, 100);
      }
      tick();
    }
  }

  /** A refusal is right only if the data would not fit after all that may give way has. */
  private boolean mayWrite() {
    boolean isRefused = isDisk ? isDiskLow() : decision != null && decision.isOverQuota(capBytes);
    hasRefused = isDisk && isRefused;
    if (isRefused) {
      refusalCount++;
      require(
          nowNanos - fullNanos <= (isDisk ? DISK_LAG_TICKS : QUOTA_LAG_TICKS) * TICK_NANOS,
          "a lasting write was refused, although only %d MB cannot give way",
          fixedBytes() / MB);
    }

    return !isRefused;
  }

  private boolean isDiskLow() {
    return store.pageBytes() + store.unwrittenBytes() > capBytes;
  }

  private long pin() {
    return isDisk || store.usersPin < store.horizon
        ? store.held
        : Math.min(store.held, store.usersPin);
  }

  private long fixedBytes() {
    long pin = pin();
    return store.lastingBytes
        + (pin == ModelStore.NO_PIN ? 0 : store.historyAfter(Math.max(pin, store.horizon)));
  }

  private void tick() {
    nowNanos += TICK_NANOS;
    fullNanos =
        fixedBytes() > (isDisk ? targetBytes : capBytes - capBytes / 32) ? nowNanos : fullNanos;
    useCache();
    for (DiskLimit entry : inFlight) {
      cutCount += entry.isCut() ? 1 : 0;
      store.apply(entry);
    }
    store.tick();
    followNeededHorizon();
    long diskBytes = isDisk ? capBytes : 1L << 40;
    Measurement now =
        store.measure(
            nowNanos,
            isDisk ? Measurement.NO_QUOTA : capBytes,
            diskBytes,
            isDisk ? capBytes - targetBytes : 2048 * MB,
            hasRefused);
    Decision next = policy.apply(now, decision);
    decision = next;
    inFlight = voters.toLog(now, next.offer(), List.of());
    store.cacheLimit = voters.cacheLimit(next.cacheLimits(), new NodeId(1), nowNanos);
    if (next.wantsCheckpoint()) {
      store.requestCheckpoint();
    }
  }

  private void useCache() {
    if (decision == null || cacheTickBytes == 0) {
      return;
    }
    boolean isFull = isDisk ? isDiskLow() : decision.isOverQuota(capBytes);
    if (!isFull && store.cacheBytes <= decision.cacheLimits().refusedAboveBytes()) {
      store.write(cacheTickBytes / 100, 0, cacheTickBytes / 100);
      store.cacheBytes += cacheTickBytes;
    }
    long excessBytes = store.cacheBytes - Math.min(capBytes / 2, store.cacheLimit.bytes());
    store.evict(Math.max(0, Math.min(excessBytes, 4 * MAX_TICK_BYTES)));
  }

  /** The cache may have as many counted bytes as history has pages, but it takes more pages. */
  private void followNeededHorizon() {
    long leftBytes = targetBytes - store.lastingBytes;
    double cacheShare = store.expansion / (1 + store.expansion);
    long allowedBytes = leftBytes - Math.min(store.cachePages(), (long) (leftBytes * cacheShare));
    long historyBytes = store.historyAfter(neededHorizon);
    for (Map.Entry<Long, Long> piece : store.everyPiece.tailMap(neededHorizon, false).entrySet()) {
      if (historyBytes <= allowedBytes || piece.getKey() > pin()) {
        break;
      }
      neededHorizon = piece.getKey();
      historyBytes -= piece.getValue();
    }
  }

  private void judgeLoss() {
    long lostBytes = store.historyAfter(neededHorizon) - store.historyAfter(store.horizon);
    require(
        lostBytes <= capBytes / 10, "history has lost %d MB more than was needed", lostBytes / MB);
  }

  /**
   * Under a constant load, no size may fall by a tenth of the limit, rise by one, and fall again.
   */
  private void judgeSteadyLoad() {
    Swings cacheLimit = new Swings(capBytes / 10);
    Swings history = new Swings(capBytes / 10);
    long step = Math.min(MAX_TICK_BYTES, capBytes / 256);
    long firstRevision = store.revision;
    for (int i = 0; i < STEADY_TICKS; i++) {
      if (mayWrite()) {
        store.write(step, 0, step);
      }
      tick();
      // An old deletion leaves as a whole, which is no oscillation.
      if (store
          .everyPiece
          .subMap(store.horizon, false, Math.max(store.horizon, firstRevision), true)
          .values()
          .stream()
          .allMatch(bytes -> bytes < capBytes / 20)) {
        cacheLimit.add(Math.min(capBytes / 2, store.cacheLimit.bytes()));
        history.add(store.historyAfter(store.horizon));
      }
    }
    require(cacheLimit.count < 3, "the cache's limit has swung %d times", cacheLimit.count);
    require(history.count < 3, "the size of history has swung %d times", history.count);
  }

  /** Counts the rises and falls of at least some size, in turn. */
  private static final class Swings {
    private final long leastBytes;
    private long low = Long.MAX_VALUE;
    private long high;
    private int direction;
    int count;

    Swings(long leastBytes) {
      this.leastBytes = leastBytes;
    }

    void add(long bytes) {
      low = Math.min(low, bytes);
      high = Math.max(high, bytes);
      int turned = direction <= 0 && bytes - low > leastBytes ? 1 : 0;
      turned = direction >= 0 && high - bytes > leastBytes ? -1 : turned;
      if (turned != 0) {
        direction = turned;
        count++;
        low = bytes;
        high = bytes;
      }
    }
  }

  private void require(boolean isKept, String promise, long number) {
    if (!isKept) {
      throw new AssertionError(
          "seed %d: %s (%s of %d MB, %s, tick %d)"
              .formatted(
                  seed,
                  promise.replace("%d", Long.toString(number)),
                  isDisk ? "disk" : "quota",
                  capBytes / MB,
                  cacheTickBytes > 0 ? "with a cache" : "no cache",
                  nowNanos / TICK_NANOS));
    }
  }
}
