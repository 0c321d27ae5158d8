package heartwood.server.cache;

import heartwood.server.keyspace.KeyLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The size of the cache keys in one namespace. Confined to the apply thread.
 *
 * <p>Writes add their changes. A count walks over the namespace meanwhile, so it takes only the
 * changes of the keys that it has passed: it will see the others. At its end it replaces the sum.
 * Before the first count has ended, the sum has only the keys that were passed.
 */
final class Tally {
  final int namespace;

  /** The key at which the next {@link VictimSearch} goes on. */
  byte[] hand;

  private Amount sum = new Amount();
  private Amount counted = new Amount();

  /** The first key that the running count has not passed; null if no count runs. */
  private byte @Nullable [] position;

  private boolean isKnown = true;

  /** How many bytes of the changes were estimates, since the last count began. */
  private long doubtfulBytes;

  // The changes of the present revision.
  private final Amount pending = new Amount();
  private final Amount pendingCounted = new Amount();

  /** The tally of an empty namespace. */
  Tally(int namespace) {
    this.namespace = namespace;
    hand = start();
  }

  byte[] start() {
    return KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
  }

  byte[] end() {
    return KeyLayout.after(start());
  }

  Amount amount() {
    return isKnown ? sum : counted;
  }

  /** Whether the amount has all keys. */
  boolean isKnown() {
    return isKnown;
  }

  /** Drops the sum, because it may be far too high, or has never been counted. */
  void forget() {
    isKnown = false;
    if (position == null) {
      beginCount();
    } else {
      doubtfulBytes = Long.MAX_VALUE / 2; // The running count may have the same error.
    }
  }

  void add(byte[] metadataKey, Amount change) {
    pending.add(change);
    if (position != null && Arrays.compareUnsigned(metadataKey, position) < 0) {
      pendingCounted.add(change);
    }
  }

  void doubt(long bytes) {
    doubtfulBytes += bytes;
  }

  void keep() {
    sum.add(pending);
    counted.add(pendingCounted);
    discard();
  }

  void discard() {
    pending.clear();
    pendingCounted.clear();
  }

  /** Counts again once the errors of the estimates may have added up. */
  void maybeRecount(long minDoubtfulBytes) {
    if (position == null && doubtfulBytes > Math.max(minDoubtfulBytes, sum.bytes / 2)) {
      beginCount();
    }
  }

  private void beginCount() {
    position = start();
    counted = new Amount();
    doubtfulBytes = 0;
  }

  byte @Nullable [] position() {
    return position;
  }

  /**
   * @param next the key after the page; null at the end
   */
  void onPage(Amount page, byte @Nullable [] next) {
    counted.add(page);
    position = next;
    if (next == null) {
      sum = counted;
      counted = new Amount();
      isKnown = true;
    }
  }
}
