package heartwood.engine.command.data.history;

import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.Keyspace;

/**
 * Counts the names of keys that a page gathers, so that a page of long names ends before its COUNT.
 * Confined to one command.
 */
final class PageNames {
  private static final int PAGE_BYTES = 4 << 20;

  private final boolean counts;
  private final FoundBytes found;
  private long bytes;

  PageNames(Keyspace keyspace) {
    counts = keyspace.meter().countsHistory();
    found = new FoundBytes(keyspace);
  }

  void add(byte[] name) {
    if (counts) {
      found.add(name.length);
      bytes += name.length;
    }
  }

  boolean isFull() {
    return bytes >= PAGE_BYTES;
  }
}
