package heartwood.engine.search.index;

import heartwood.engine.keyspace.KeyIndexes;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.LostRows;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.storage.Cursor;
import heartwood.storage.Store;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds the keys that are older than an index, in slices, and then does its {@link Rebuild}. The
 * position is a row of the index, so any leader goes on with it. Confined to the thread of its
 * keyspace.
 *
 * <p>It waits for the end of an import, because the importer builds a large document by many edits.
 */
public final class Backfill {
  /** The work of the command that creates an index. A small database needs no more. */
  private static final int FIRST_SLICE_ROWS = 1024;

  private static final int PAGE_ROWS = 64;

  private final Keyspace keyspace;

  public Backfill(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Makes all indexes begin again, after a repair has deleted their rows. */
  public static void restartAll(Store store, LostRows.Editor editor) {
    for (Index index : Catalog.readAll(store.read())) {
      byte[] start = KeyLayout.directoryPosition(index.namespace(), 0, 0);
      editor.write(
          IndexLayout.of(index, IndexLayout.HEAD), new IndexSummary(0, 0, 0, 1, start).encode());
    }
  }

  /** Whether {@link #run} has work. */
  public boolean isDue() {
    return !keyspace.participants().indexes().isEmpty() && oldestUnfinished() != null;
  }

  /** Does about this many rows of work, and at least one key. */
  public void run(long maxRows) {
    Index index = oldestUnfinished();
    if (index != null) {
      advance(index, maxRows);
    }
  }

  /** Does the first slice of a new or altered index. */
  public void begin(Index index) {
    if (!keyspace.participants().importMode().isOn()) {
      Indexer.of(keyspace).metered(() -> advance(index, FIRST_SLICE_ROWS));
    }
  }

  private @Nullable Index oldestUnfinished() {
    if (keyspace.participants().importMode().isOn()) {
      return null;
    }
    // Indexes that lack documents or fields come first, because their queries are slow.
    return oldest(this::isIncomplete)
        .or(() -> oldest(each -> Rebuild.of(keyspace, each).position() != null))
        .orElse(null);
  }

  private Optional<Index> oldest(Predicate<Index> test) {
    return Indexer.of(keyspace).all().stream()
        .filter(test)
        .min(Comparator.comparingLong(Index::id));
  }

  private boolean isIncomplete(Index index) {
    return new IndexRows(keyspace.history().latest(), index, steps -> {}).head().position() != null
        || Rebuild.of(keyspace, index).readyFields() < index.definition().fields().size();
  }

  void advance(Index index, long maxRows) {
    IndexWriter writer = new IndexWriter(keyspace, index);
    RowMeter work = new RowMeter(keyspace);
    Rebuild rebuild = writer.head().position() == null ? Rebuild.of(keyspace, index) : null;
    byte[] position = rebuild == null ? writer.head().position() : rebuild.position();
    while (position != null && work.rows() <= maxRows) {
      position = step(index, position, writer);
    }
    writer.finish(rebuild == null ? position : null);
    if (rebuild != null) {
      Rebuild next =
          position == null ? Rebuild.finished(index) : new Rebuild(rebuild.readyFields(), position);
      next.write(keyspace, index);
    }
  }

  /** Indexes the next covered key, or skips a page of others. Returns the next position. */
  private byte @Nullable [] step(Index index, byte[] from, IndexWriter writer) {
    byte[] end =
        KeyLayout.after(KeyLayout.namespacePosition(KeyLayout.DIRECTORY, index.namespace()));
    byte[] key;
    byte[] rawKey;
    try (Cursor rows = keyspace.reads().scan(from, end)) {
      int count = 0;
      do {
        if (!rows.next()) {
          return null;
        }
        key = MetadataRow.keyOf(rows.key(), rows.value());
        keyspace.budget().willVisit(1 + key.length / KeyIndexes.ROW_BYTES);
      } while (++count < PAGE_ROWS && !index.definition().covers(key));
      rawKey = KeyLayout.bytes(rows.key());
    }
    if (index.definition().covers(key)) {
      writer.update(key, rawKey, true);
    }
    return KeyLayout.after(rawKey);
  }
}
