package heartwood.storage.version;

import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import heartwood.storage.history.HistoryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a checkpoint that a crash has interrupted: some slices are committed, but not the last
 * one. Before anything else uses the tables, they are restored to the previous checkpoint. Then the
 * log is replayed:
 *
 * <pre>
 *   rows                 are restored from the table undo, or from the unfinished run
 *   the unfinished run   is dropped
 *   changes and stamps   that are later than the state are deleted
 *   deleted history      needs nothing: it was below the previous checkpoint's horizon
 * </pre>
 *
 * <p>Rows are restored in slices too, because one transaction would need a second copy of every
 * page, in memory and in the file. Only the last commit drops the run and the table undo, so a
 * rollback that is interrupted starts again.
 *
 * <p>A rollback writes as many pages as the checkpoint had written, so a long one logs its
 * progress.
 */
final class UnfinishedCheckpoint {
  private static final Logger logger = LoggerFactory.getLogger(UnfinishedCheckpoint.class);

  /** This many slices take a few seconds on a large state. */
  private static final int SLICES_PER_LOG_LINE = 64;

  private final Tables tables;
  private final Table current;
  private int slices;
  private long restoredRows;

  private UnfinishedCheckpoint(Tables tables, Table current) {
    this.tables = tables;
    this.current = current;
  }

  /** Rolls back an interrupted checkpoint, if there is one. Durable on return. */
  static void rollBack(
      Tables tables,
      CheckpointWriter.Target target,
      CheckpointWriter.SliceSize sliceSize,
      Preloader preloader) {
    if (!isThere(tables, target)) {
      return;
    }
    long revision;
    try (TablesView view = tables.read()) {
      revision = MetaRows.applied(view, target.meta()).revision();
    }
    int rows = sliceSize.rows();
    UnfinishedCheckpoint unfinished = new UnfinishedCheckpoint(tables, target.current());
    unfinished.putBack(
        new SliceReadAhead(tables, target.current(), rows, preloader),
        (view, from, visitor) ->
            forEachInRun(target.history(), view, revision, from, rows, visitor));
    unfinished.putBack(
        new SliceReadAhead(tables, target.current(), rows, preloader),
        (view, from, visitor) -> target.undo().forEach(view, from, rows, visitor));
    try (TablesWriter writer = tables.write()) {
      // Once these tables are dropped, nothing would show that a row was not restored.
      target.history().checkUnfinished(writer);
      target.undo().check(writer);
      target.history().forgetUnfinished(writer);
      target.undo().clear(writer);
      target.changes().truncate(writer, revision);
      target.stamps().truncate(writer, revision);
      writer.commit();
    }
    if (unfinished.slices >= SLICES_PER_LOG_LINE) {
      logger.info("interrupted checkpoint rolled back restoredRows={}", unfinished.restoredRows);
    }
  }

  private interface FormerRows {
    /**
     * Visits one slice of rows from a key on, and returns the next key; null after the last row.
     */
    byte @Nullable [] forEach(TablesView view, byte[] from, UndoTable.Visitor visitor);
  }

  /** Restores rows in slices. It reads ahead, because no page is cached after a power failure. */
  private void putBack(SliceReadAhead readAhead, FormerRows former) {
    for (byte[] next = new byte[0]; next != null; ) {
      byte[] from = next;
      readAhead.beforeSlice(view -> keysOf(former, view, from));
      try (TablesWriter writer = tables.write()) {
        next = former.forEach(writer, from, (key, row) -> putBack(writer, key, row));
        writer.commit();
      }
      if (++slices % SLICES_PER_LOG_LINE == 0) {
        logger.info("rolling back an interrupted checkpoint restoredRows={}", restoredRows);
      }
    }
  }

  private void putBack(TablesWriter writer, byte[] key, @Nullable ByteBuffer row) {
    restoredRows++;
    if (row == null) {
      writer.delete(current, ByteBuffer.wrap(key));
    } else {
      writer.put(current, ByteBuffer.wrap(key), row);
    }
  }

  private static List<byte[]> keysOf(FormerRows former, TablesView view, byte[] from) {
    List<byte[]> keys = new ArrayList<>();
    former.forEach(view, from, (key, row) -> keys.add(key));
    return keys;
  }

  private static byte @Nullable [] forEachInRun(
      HistoryWriter history,
      TablesView view,
      long revision,
      byte[] from,
      int rows,
      UndoTable.Visitor visitor) {
    return history.forEachUnfinished(
        view,
        from,
        rows,
        (key, born, value) -> {
          // Newer versions were written and replaced after that checkpoint.
          if (born <= revision) {
            visitor.visit(key, CurrentRow.of(born, value));
          }
        });
  }

  /**
   * Whether a checkpoint was interrupted. Checks every kind of data, because the first slices may
   * have written only one kind.
   */
  private static boolean isThere(Tables tables, CheckpointWriter.Target target) {
    try (TablesView view = tables.read()) {
      long revision = MetaRows.applied(view, target.meta()).revision();
      return target.history().hasUnfinished(view)
          || !target.undo().isEmpty(view)
          || target.changes().reachesBeyond(view, revision)
          || target.stamps().reachesBeyond(view, revision);
    }
  }
}
