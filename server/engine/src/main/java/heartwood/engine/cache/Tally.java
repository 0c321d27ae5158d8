package heartwood.engine.cache;

import heartwood.engine.keyspace.KeyLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The number and size of the cache keys in one namespace, which holds the rows of one database. An
 * initial count scans the namespace once. Writes adjust the totals only for the keys that it has
 * passed, because it will still see the others. Confined to the apply thread.
 *
 * <p>Invariant, between two revisions: {@link #amount} is exactly that of the cache keys that the
 * count has passed, without the element rows of values whose size is incomplete. {@link
 * #largeValues} has only values of these keys, and {@link #positions} has exactly the evictable
 * ones. {@link #isSound} checks what follows from that without reading a row, and the simulation
 * compares the amount with the rows.
 */
final class Tally {
  final int namespace;
  final LargeValues largeValues = new LargeValues();

  /**
   * The key at which the next {@link VictimSearch} continues, like the hand of the CLOCK algorithm.
   */
  byte[] hand;

  /**
   * Where the evictable keys are. Null if all keys are evictable, or if they are too many to
   * remember.
   */
  @Nullable KeyPositions positions;

  private final Amount amount = new Amount();

  /** The changes of the current revision, which {@link #keep} adds to the amount. */
  private final Amount pending = new Amount();

  /** The first key that the count has not passed; null once it has passed all. */
  private byte @Nullable [] next;

  /** Whether the initial count has finished, with all keys and all their values. */
  private boolean isCounted;

  /**
   * @param isEmpty whether the namespace has no keys, so that it needs no count
   */
  Tally(int namespace, boolean isEmpty, @Nullable KeyPositions positions) {
    this.namespace = namespace;
    this.positions = positions;
    hand = start();
    next = isEmpty ? null : start();
    isCounted = isEmpty;
  }

  byte[] start() {
    return KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
  }

  byte[] end() {
    return KeyLayout.after(start());
  }

  Amount amount() {
    return amount;
  }

  boolean isCounted() {
    return isCounted;
  }

  /** Whether the count, or the size of a value, needs another page. */
  boolean isCounting() {
    return next != null || largeValues.incompleteCount() > 0;
  }

  boolean hasPassed(byte[] metadataKey) {
    return next == null || Arrays.compareUnsigned(metadataKey, next) < 0;
  }

  /** Adds a key, or with a sign of -1 removes it. {@link #addBytes} adds its bytes. */
  void addKey(byte[] metadataKey, boolean isEvictable, int sign) {
    pending.keys += sign;
    if (isEvictable) {
      pending.evictableKeys += sign;
      if (positions != null) {
        positions.add(metadataKey, sign);
      }
    }
  }

  void addBytes(long bytes) {
    pending.bytes += bytes;
  }

  void keep() {
    amount.add(pending);
    pending.clear();
    largeValues.keep();
    if (positions != null) {
      positions.keep();
    }
  }

  void discard() {
    pending.clear();
    largeValues.discard();
    if (positions != null) {
      positions.discard();
    }
  }

  byte @Nullable [] next() {
    return next;
  }

  /**
   * Keeps what a page of the count has added.
   *
   * @param afterPage the first key that it has not counted; null at the end
   */
  void endPage(byte @Nullable [] afterPage) {
    keep();
    next = afterPage;
    isCounted |= !isCounting();
  }

  int positionCount() {
    return positions == null ? 0 : positions.count();
  }

  /** Whether the sums agree with each other, between two revisions. */
  boolean isSound() {
    long restBytes = amount.bytes - largeValues.countedBytes();
    return amount.evictableKeys >= 0
        && amount.evictableKeys <= amount.keys
        && largeValues.count() <= amount.keys
        && (positions == null || positions.count() == amount.evictableKeys)
        && (amount.keys == 0
            ? amount.bytes == 0
            : restBytes >= amount.keys * KeyLayout.DIRECTORY_HEAD);
  }
}
