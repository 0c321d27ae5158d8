package heartwood.server.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * A database as a flush found it, read from the history. Confined to the thread of its keyspace,
 * valid until the next write.
 *
 * @param revision that of the flush; above the horizon
 */
public record FlushedDatabase(Keyspace present, long revision, int number, int namespace) {
  private static final int SAMPLED_KEYS_PER_END = 16;
  private static final int FLUSHES_PER_DATABASE = 3;
  private static final int MAX_SCANNED_ROWS = 500;

  /**
   * The revisions above the horizon of the last flushes, and of each database's last few flushes or
   * swaps. The newest comes first.
   */
  public static List<Long> revisions(Keyspace present, int maxCount) {
    NavigableSet<Long> revisions = new TreeSet<>();
    // Only a flush takes a new namespace.
    addLast(present, KeyLayout.metaKey(KeyLayout.META_NEXT_NAMESPACE), maxCount, revisions);
    for (int number = 0; number < present.state().namespaces().databaseCount(); number++) {
      byte[] row = KeyLayout.metaKey(KeyLayout.META_DATABASE, number);
      addLast(present, row, FLUSHES_PER_DATABASE, revisions);
    }
    return List.copyOf(revisions.descendingSet());
  }

  private static void addLast(Keyspace present, byte[] row, int count, Set<Long> revisions) {
    Past past = present.past();
    try (Past.Versions versions = past.versions(row, past.horizon(), present.lastRevision())) {
      for (int i = 0; i < count && versions.next() && versions.born() > past.horizon(); i++) {
        revisions.add(versions.born());
      }
    }
  }

  /** The databases that a revision has flushed. */
  public static List<FlushedDatabase> at(Keyspace present, long revision) {
    Namespaces before = present.namespacesAt(revision - 1);
    Namespaces after = present.namespacesAt(revision);
    List<FlushedDatabase> flushed = new ArrayList<>();
    for (int number = 0; number < before.databaseCount(); number++) {
      if (after.databaseOf(before.namespace(number)) == Namespaces.NO_DATABASE) {
        flushed.add(new FlushedDatabase(present, revision, number, before.namespace(number)));
      }
    }
    return flushed;
  }

  public long keyCount() {
    Keyspace then = present.at(revision - 1, 0);
    then.budget().limitRows(Long.MAX_VALUE); // It reads the changes of about one entry.
    NamespaceCounts counts = then.state().namespaces().counted(number, then.reads());
    return counts.keys() + KeyCountDelta.keys(present.past(), counts, then);
  }

  /**
   * The raw keys of the first and the last few keys that an undo could restore now. Their order is
   * that of hashes, so the sample does not depend on prefixes.
   */
  public List<byte[]> sample() {
    ReadTxn then = present.past().at(revision - 1);
    byte[] from = KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
    List<byte[]> sample = take(then.scan(from, KeyLayout.after(from)));
    sample.addAll(take(then.scanReverse(from, KeyLayout.after(from))));
    return sample;
  }

  private List<byte[]> take(Cursor rows) {
    List<byte[]> keys = new ArrayList<>();
    try (rows) {
      MomentGuard guard = new MomentGuard(present, revision - 1);
      for (int i = 0;
          i < MAX_SCANNED_ROWS && keys.size() < SAMPLED_KEYS_PER_END && rows.next();
          i++) {
        if (!isExpired(rows.value()) && !guard.hides(rows.key(), rows.value())) {
          keys.add(KeyLayout.bytes(rows.key()));
        }
      }
    }
    return keys;
  }

  private boolean isExpired(ByteBuffer row) {
    long goneAt = MetadataRow.goneAtOf(row);
    return goneAt != KeyEntry.NO_EXPIRY && goneAt <= present.context().stampMillis();
  }
}
