package heartwood.engine.keyspace;

import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/**
 * Corrects key counts for revisions within an entry. Counts are written once, at the end of an
 * entry, so at earlier revisions of the entry they are still those of the previous one. Stateless.
 */
final class KeyCountDelta {
  private KeyCountDelta() {}

  /**
   * The difference between the keys that a {@linkplain Namespaces namespace} has at a view's
   * revision and its stored count. Reads the changes since the previous stamp, usually those of one
   * entry.
   */
  static long keys(Past past, NamespaceCounts counts, RunningCommand view) {
    long revision = view.context().revision();
    long stampMillis = past.stampOf(revision);
    if (past.revisionAt(stampMillis) == revision) {
      // Counts are exact at the end of an entry. A moment given as a time is always at one.
      return 0;
    }
    long before = entryEndBefore(past, revision);
    ReadTxn then = past.at(before);
    byte[] directory = KeyLayout.namespacePosition(KeyLayout.DIRECTORY, counts.namespace);
    Set<ByteBuffer> seen = new HashSet<>();
    long more = 0;
    try (Past.Changes changes = past.changes(before, revision)) {
      while (changes.next()) {
        byte[] rawKey = KeyLayout.bytes(changes.key());
        if (startsWith(rawKey, directory) && seen.add(ByteBuffer.wrap(rawKey))) {
          more += (view.reads().get(rawKey) == null ? 0 : 1) - (then.get(rawKey) == null ? 0 : 1);
        }
      }
    }
    Row row = then.get(KeyLayout.metaKey(KeyLayout.META_COUNTS, counts.namespace));
    NamespaceCounts counted = new NamespaceCounts(counts.namespace);
    if (row != null) {
      counted.load(row.value());
    }
    return counted.keys() + more - counts.keys();
  }

  /** The last revision that has an earlier stamp than a given revision. */
  static long entryEndBefore(Past past, long revision) {
    return Math.max(past.horizon(), past.revisionAt(past.stampOf(revision) - 1));
  }

  private static boolean startsWith(byte[] rawKey, byte[] prefix) {
    for (int i = 0; i < prefix.length; i++) {
      if (i >= rawKey.length || rawKey[i] != prefix[i]) {
        return false;
      }
    }
    return true;
  }
}
