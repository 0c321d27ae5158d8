package heartwood.engine.search.vector;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a field's vectors for a range of document numbers. Thread-safe.
 *
 * <p>Invariant: for each document of the range that is not in {@code outdated}, the block has the
 * current vectors, and they have not changed after {@code version}.
 */
public final class Segment {
  /** With more than one outdated document in so many, a new block is cheaper. */
  private static final int OUTDATED_SHARE = 4;

  private static final int FEW_DOCUMENTS = 16;

  /** A block is built again when all vectors were replaced twice, or half of them deleted. */
  private static final int MAX_WEAR_A_VECTOR = 2;

  private static final int WEAR_OF_DELETION = 4;

  /**
   * Lower bounds of distances, as of a version of the copy.
   *
   * @param distances NaN for a deleted vector
   * @param outdated the documents for which the bounds are wrong or missing
   */
  public record Bounds(double[] distances, long[] outdated, long version) {}

  private final long to;
  private final VectorBlock block;

  /** Guards the block's vectors. Taken before the monitor, and never by the apply thread. */
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  /** The version of each one's last change. Guarded by the monitor, like the next two. */
  private final Map<Long, Long> outdated = new HashMap<>();

  private long version;
  private long wear;

  Segment(long to, VectorBlock block, long version) {
    this.to = to;
    this.block = block;
    this.version = version;
  }

  /** The first document number after the range. */
  public long to() {
    return to;
  }

  /** The document at each position, ascending. The caller must not change them. */
  public long[] numbers() {
    return block.numbers();
  }

  synchronized void onChange(long number, long changeVersion) {
    outdated.merge(number, changeVersion, Math::max);
  }

  synchronized boolean isWorn() {
    long count = numbers().length;
    return outdated.size() > FEW_DOCUMENTS + count / OUTDATED_SHARE
        || wear > FEW_DOCUMENTS + MAX_WEAR_A_VECTOR * count;
  }

  Bounds bounds(double[] target, int[] positions) {
    lock.readLock().lock();
    try {
      double[] distances = block.bounds(target, positions);
      synchronized (this) {
        long[] numbers = outdated.keySet().stream().mapToLong(Long::longValue).sorted().toArray();
        return new Bounds(distances, numbers, version);
      }
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Stores the row of an outdated document, unless it has changed since the reader's version. */
  void refresh(long number, @Nullable ByteBuffer row, long readerVersion, Points points) {
    lock.writeLock().lock();
    try {
      if (tryMarkCurrent(number, points.count(row), readerVersion)) {
        block.replace(number, row, points);
      }
    } finally {
      lock.writeLock().unlock();
    }
  }

  private synchronized boolean tryMarkCurrent(long number, int vectorCount, long readerVersion) {
    Long changeVersion = outdated.get(number);
    if (changeVersion == null || changeVersion > readerVersion) {
      return false;
    }
    int places = block.placesOf(number);
    wear += vectorCount == 0 ? WEAR_OF_DELETION * places : vectorCount;
    if (vectorCount > places) {
      return false;
    }
    outdated.remove(number);
    version = Math.max(version, changeVersion);
    return true;
  }
}
