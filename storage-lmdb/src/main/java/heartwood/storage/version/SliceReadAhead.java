package heartwood.storage.version;

import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesView;
import java.util.List;
import java.util.function.Function;

/**
 * Requests all pages of the next slice at once, while slices find their pages on disk. Otherwise
 * the writer would wait for each page in turn. Confined to the thread that writes.
 */
final class SliceReadAhead {
  private final Tables tables;
  private final Table table;
  private final int sliceRows;
  private final Preloader preloader;

  /** The thread's disk reads at the previous call. The first call gives no hint. */
  private long diskReads = Long.MAX_VALUE;

  SliceReadAhead(Tables tables, Table table, int sliceRows, Preloader preloader) {
    this.tables = tables;
    this.table = table;
    this.sliceRows = sliceRows;
    this.preloader = preloader;
  }

  /**
   * Call it before a slice's transaction begins.
   *
   * @param keys lists the keys of the slice; called only if the thread has read enough pages from
   *     the disk since the previous call
   */
  void beforeSlice(Function<TablesView, List<byte[]>> keys) {
    try (TablesReader reader = tables.read()) {
      long before = diskReads;
      diskReads = reader.diskReads();
      long pages = Math.max(0, diskReads - before);
      if (TablesReader.isReadAheadWorthwhile(sliceRows, pages)) {
        preloader.onDiskReads(Math.min(pages, sliceRows)); // Further reads were not for these rows.
        reader.readAhead(table, keys.apply(reader));
      }
    }
  }
}
