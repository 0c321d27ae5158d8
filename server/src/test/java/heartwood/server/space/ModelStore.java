package heartwood.server.space;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.cache.SpaceLimit;
import heartwood.engine.history.DiskLimit;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.server.space.HistoryPieces.Piece;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A store made of numbers. As in a real one, a run is freed as a whole, deleted values are swept at
 * a finite rate, and the pages change only at a checkpoint, which takes some ticks.
 */
final class ModelStore implements HistoryPieces {
  static final long NO_PIN = Long.MAX_VALUE;

  /** What a checkpoint stores. */
  private record Image(
      long revision,
      long tableBytes,
      long cacheBytes,
      long sweptBytes,
      long horizon,
      long runBytes) {}

  private final long runLimitBytes;
  private final long sweepBytes;
  private final int checkpointTicks;
  private final double pageFill;
  private final CacheSettings cacheSettings;

  /** The pages that a counted byte of the cache takes. */
  final double expansion;

  /** The written bytes up to each revision. */
  private long[] written = new long[1024];

  /** Every piece that history ever had, in the order of their revisions. */
  final TreeMap<Long, Long> everyPiece = new TreeMap<>();

  private final TreeMap<Long, Long> runs = new TreeMap<>();
  private final TreeMap<Long, Long> garbage = new TreeMap<>();

  long revision;
  long horizon;
  long lastingBytes;
  long cacheBytes;
  long limitBytes = Long.MAX_VALUE;
  long held = NO_PIN;
  long usersPin = NO_PIN;
  SpaceLimit cacheLimit = SpaceLimit.NONE;

  /** The old versions that no checkpoint has taken yet, and the last revision that left one. */
  long openRunBytes;

  private long lastDeath;
  private long sweptBytes;

  /** What is swept of the oldest deleted value. Its size counts until all of it is. */
  private long sweepCredit;

  private long deletedBytes;
  private boolean wantsCheckpoint;
  private Image durable = new Image(0, 0, 0, 0, 0, 0);
  private @Nullable Image sealed;
  private long sealedRunEnd;
  private int ticksLeft;

  ModelStore(long capBytes, CacheSettings cacheSettings, Random random) {
    this.cacheSettings = cacheSettings;
    runLimitBytes = capBytes / 32;
    sweepBytes = (10L << 20) * (1 + random.nextInt(4));
    checkpointTicks = 1 + random.nextInt(5);
    expansion = 1 + 1.8 * random.nextDouble();
    pageFill = 0.5 + 0.5 * random.nextDouble();
  }

  /**
   * One entry.
   *
   * @param grownBytes by how much the lasting keys grow
   * @param oldBytes the old versions that it leaves
   */
  void write(long writtenBytes, long grownBytes, long oldBytes) {
    if (++revision == written.length) {
      written = Arrays.copyOf(written, 2 * written.length);
    }
    written[(int) revision] = written[(int) revision - 1] + writtenBytes;
    lastingBytes += grownBytes;
    openRunBytes += oldBytes;
    lastDeath = oldBytes > 0 ? revision : lastDeath;
  }

  /** One entry that deletes lasting keys. It writes almost nothing. */
  void delete(long bytes) {
    write(bytes / 200 + 1, -bytes, 0);
    garbage.put(revision, bytes);
    everyPiece.put(revision, bytes);
  }

  void evict(long bytes) {
    cacheBytes -= bytes;
    deletedBytes += bytes;
  }

  void apply(DiskLimit entry) {
    if (entry.isCut()) {
      raiseHorizon(entry.cutRevision());
    } else {
      limitBytes = entry.spanBytes();
    }
  }

  private void raiseHorizon(long to) {
    horizon = Math.max(horizon, Math.min(to, held));
    wantsCheckpoint |= !runs.headMap(horizon, true).isEmpty();
  }

  void requestCheckpoint() {
    wantsCheckpoint |= sealed == null;
  }

  /** Sweeps, and works on the checkpoint. */
  void tick() {
    raiseHorizon(revisionKeeping(limitBytes));
    sweepCredit += sweepBytes;
    while (!garbage.isEmpty() && garbage.firstKey() <= horizon) {
      long bytes = garbage.firstEntry().getValue();
      if (bytes > sweepCredit) {
        break;
      }
      garbage.pollFirstEntry();
      sweepCredit -= bytes;
      sweptBytes += bytes;
    }
    sweepCredit = garbage.headMap(horizon, true).isEmpty() ? 0 : sweepCredit;
    if (sealed != null && --ticksLeft == 0) {
      durable = sealed;
      sealed = null;
      deletedBytes = 0;
      runs.headMap(durable.horizon, true).clear();
      if (durable.runBytes > 0) {
        runs.put(sealedRunEnd, durable.runBytes);
      }
    }
    if (sealed == null
        && (wantsCheckpoint || pendingBytes() >= runLimitBytes || unwrittenBytes() > 32 << 20)) {
      seal();
    }
  }

  private void seal() {
    long tableBytes = lastingBytes + cachePages() + sum(garbage) - sweepCredit;
    sealed = new Image(revision, tableBytes, cacheBytes, sweptBytes, horizon, openRunBytes);
    sealedRunEnd = lastDeath;
    if (openRunBytes > 0) {
      everyPiece.put(lastDeath, openRunBytes);
    }
    openRunBytes = 0;
    ticksLeft = checkpointTicks;
    wantsCheckpoint = false;
  }

  long cachePages() {
    return (long) (expansion * cacheBytes);
  }

  long pageBytes() {
    return durable.tableBytes + sum(runs);
  }

  long pendingBytes() {
    return spanAfter(durable.revision);
  }

  long unwrittenBytes() {
    return pendingBytes() + Math.max(0, cacheBytes - durable.cacheBytes);
  }

  /** The true size of the history after a revision, whether or not the pages show it. */
  long historyAfter(long from) {
    return sum(everyPiece.tailMap(from, false)) + openRunBytes;
  }

  Measurement measure(
      long nowNanos, long quotaBytes, long diskBytes, long marginBytes, boolean hasRefused) {
    long passedBytes = counted(sum(garbage.headMap(horizon, true)));
    Measurement.History history =
        new Measurement.History(
            sum(runs),
            counted(sum(garbage)),
            sum(runs.headMap(horizon, true)) + passedBytes,
            passedBytes,
            false,
            counted(sweptBytes - durable.sweptBytes),
            pendingBytes(),
            written[(int) revision],
            horizon,
            this);
    long pinned = usersPin >= horizon ? Math.min(held, usersPin) : held;
    Measurement.Keeping keeping =
        new Measurement.Keeping(
            true, limitBytes, 0, false, 0, horizon > 0, false, held, pinned, false, List.of());
    CacheStatus status = new CacheStatus(cacheSettings, cacheBytes, 1, 1, true, cacheLimit);
    return new Measurement(
        nowNanos,
        quotaBytes,
        new StateSpace(durable.tableBytes, diskBytes, marginBytes, true),
        hasRefused,
        hasRefused,
        0,
        unwrittenBytes(),
        lastingBytes + cacheBytes > 0,
        history,
        keeping,
        cacheSettings.allowsEviction()
            ? new Measurement.Cache(
                status, durable.cacheBytes, durable.revision, deletedBytes, false)
            : null);
  }

  @Override
  public Oldest oldest(long bytes) {
    List<Piece> pieces = new ArrayList<>();
    runs.tailMap(horizon, false).forEach((at, size) -> pieces.add(new Piece(at, size, false)));
    garbage
        .tailMap(horizon, false)
        .forEach((at, size) -> pieces.add(new Piece(at, counted(size), true)));
    pieces.sort(Comparator.comparingLong(Piece::revision));
    return new Oldest(pieces, true);
  }

  /** What the store knows of the size of deleted values: their rows, without the gaps in pages. */
  private long counted(long pageBytes) {
    return (long) (pageBytes * pageFill);
  }

  @Override
  public long spanAfter(long from) {
    return written[(int) revision] - written[(int) Math.min(revision, from)];
  }

  @Override
  public long revisionKeeping(long spanBytes) {
    long wanted = written[(int) revision] - spanBytes;
    int found = Arrays.binarySearch(written, 0, (int) revision + 1, wanted);
    return Math.max(horizon, found >= 0 ? found : -found - 1);
  }

  static long sum(Map<Long, Long> pieces) {
    long bytes = 0;
    for (long each : pieces.values()) {
      bytes += each;
    }
    return bytes;
  }
}
