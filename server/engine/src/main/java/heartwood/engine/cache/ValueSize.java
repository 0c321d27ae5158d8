package heartwood.engine.cache;

import heartwood.engine.keyspace.KeyLayout;
import java.util.Arrays;

/**
 * The stored size of a value's element rows, or of those that were measured so far. Immutable.
 *
 * @param workRows approximately how much work it takes to measure these rows: see {@link RowMeter}
 * @param metadataKey the key that has the value; empty once the size is complete
 * @param next the first raw key that was not measured; empty once the size is complete
 */
@SuppressWarnings("ArrayRecordComponent") // Sizes are never compared.
record ValueSize(long bytes, double workRows, byte[] metadataKey, byte[] next) {
  private static final byte[] NONE = {};

  /** A size of 0, to be measured from the given raw key on. */
  static ValueSize from(byte[] metadataKey, byte[] first) {
    return new ValueSize(0, 0, metadataKey, first);
  }

  /** A size of 0, to be measured from the value's first row on. */
  static ValueSize unmeasured(byte[] metadataKey, long objectId) {
    return from(metadataKey, KeyLayout.objectPosition(objectId));
  }

  boolean isComplete() {
    return next.length == 0;
  }

  /** What the value adds to the size of the cache. It adds nothing while it is being measured. */
  long countedBytes() {
    return isComplete() ? bytes : 0;
  }

  /**
   * Whether the row with this raw key was measured already, so that a change of it changes the
   * size.
   */
  boolean includes(byte[] elementKey) {
    return isComplete() || Arrays.compareUnsigned(elementKey, next) < 0;
  }

  ValueSize plus(long moreBytes, double moreRows) {
    return new ValueSize(bytes + moreBytes, workRows + moreRows, metadataKey, next);
  }

  ValueSize pausedAt(byte[] rawKey) {
    return new ValueSize(bytes, workRows, metadataKey, rawKey);
  }

  ValueSize complete() {
    return new ValueSize(bytes, workRows, NONE, NONE);
  }
}
