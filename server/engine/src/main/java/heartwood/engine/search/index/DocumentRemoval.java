package heartwood.engine.search.index;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyIndexes;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.storage.Cursor;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the keys that are documents of an index, in the order of their raw keys. So it ends even
 * while clients add documents. Stateless.
 */
public final class DocumentRemoval {
  private DocumentRemoval() {}

  /**
   * Deletes some documents of an index of the selected database.
   *
   * @param from empty, or the result of the last call
   * @return where to go on; null if no document is left
   */
  public static byte @Nullable [] run(Keyspace keyspace, Index index, byte[] from, long maxBytes) {
    IndexRows rows = new IndexRows(keyspace.reads(), index, keyspace.budget()::onSteps);
    byte[] position = from.length > 0 ? from : KeyLayout.directoryPosition(index.namespace(), 0, 0);
    byte[] end = KeyLayout.after(IndexLayout.of(index, IndexLayout.KEY));
    RowMeter work = new RowMeter(keyspace);
    while (work.rows() <= maxBytes / KeyIndexes.ROW_BYTES) {
      long number;
      try (Cursor keys =
          keyspace.reads().scan(IndexLayout.of(index, IndexLayout.KEY, position), end)) {
        number = keys.next() ? IndexLayout.numberIn(keys.value()) : IndexRows.NONE;
      }
      if (number != IndexRows.NONE) {
        byte[] key = rows.key(number);
        delete(keyspace, keyspace.find(key));
        position = KeyLayout.after(keyspace.layout().metadataKey(index.namespace(), key));
      } else if (rows.head().position() != null) {
        Indexer.of(keyspace).metered(() -> new Backfill(keyspace).advance(index, 0));
      } else {
        return null;
      }
    }
    return position;
  }

  private static void delete(Keyspace keyspace, KeyEntry entry) {
    if (entry.exists()) {
      keyspace.writer().remove(entry);
      keyspace.events().ofKey(NotificationClass.GENERIC, "del", entry);
      keyspace.participants().indexes().update();
    }
  }
}
