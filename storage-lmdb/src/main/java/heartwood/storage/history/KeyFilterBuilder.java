package heartwood.storage.history;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Builds the filter of a run, whose number of keys is known only at the end. A list of their hashes
 * takes up to twenty times the filter's memory. So a large merge fills a filter for all keys of its
 * sources instead, and shrinks that. Confined to the thread that writes.
 */
final class KeyFilterBuilder {
  private static final int MAX_LISTED = 1 << 17;

  private final long maxKeys;
  private long[] listed = new long[1024];
  private @Nullable KeyFilter large;
  private long keyCount;

  /**
   * @param maxKeys the most keys of a merged run. It is 0 for a checkpoint's run, whose keys are in
   *     memory anyway
   */
  KeyFilterBuilder(long maxKeys) {
    this.maxKeys = maxKeys;
  }

  void add(long keyHash) {
    if (keyCount == MAX_LISTED && maxKeys > 0) {
      large = withListed(KeyFilter.shrinkable(maxKeys));
    }
    if (large != null) {
      large.add(keyHash);
    } else {
      listed = keyCount < listed.length ? listed : Arrays.copyOf(listed, 2 * listed.length);
      listed[(int) keyCount] = keyHash;
    }
    keyCount++;
  }

  KeyFilter build() {
    return large != null ? large.shrunkFor(keyCount) : withListed(new KeyFilter(keyCount));
  }

  private KeyFilter withListed(KeyFilter filter) {
    Arrays.stream(listed, 0, (int) keyCount).forEach(filter::add);
    return filter;
  }
}
