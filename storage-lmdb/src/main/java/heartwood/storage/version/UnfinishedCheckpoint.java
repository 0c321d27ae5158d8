package heartwood.storage.version;

import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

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
 * <p>Stateless.
 */
final class UnfinishedCheckpoint {
  private UnfinishedCheckpoint() {}

  /** Rolls back an interrupted checkpoint, if there is one. Durable on return. */
  static void rollBack(
      Tables tables, CheckpointWriter.Target target, CheckpointWriter.SliceSize sliceSize) {
    if (!isThere(tables, target)) {
      return;
    }
    long revision;
    try (TablesView view = tables.read()) {
      revision = MetaRows.applied(view, target.meta()).revision();
    }
    int rows = sliceSize.rows();
    inSlices(tables, (writer, from) -> putBackFromRun(writer, target, revision, from, rows));
    inSlices(tables, (writer, from) -> target.undo().putBack(writer, target.current(), from, rows));
    try (TablesWriter writer = tables.write()) {
      target.history().forgetUnfinished(writer);
      target.undo().clear(writer);
      target.changes().truncate(writer, revision);
      target.stamps().truncate(writer, revision);
      writer.commit();
    }
  }

  private interface Slice {
    /** Restores some rows from a key on, and returns the next key; null after the last row. */
    byte @Nullable [] write(TablesWriter writer, byte[] from);
  }

  private static void inSlices(Tables tables, Slice slice) {
    for (byte[] from = new byte[0]; from != null; ) {
      try (TablesWriter writer = tables.write()) {
        from = slice.write(writer, from);
        writer.commit();
      }
    }
  }

  private static byte @Nullable [] putBackFromRun(
      TablesWriter writer, CheckpointWriter.Target target, long revision, byte[] from, int rows) {
    return target
        .history()
        .forEachUnfinished(
            writer,
            from,
            rows,
            (key, born, value) -> {
              // Newer versions were written and replaced after that checkpoint.
              if (born <= revision) {
                writer.put(target.current(), ByteBuffer.wrap(key), CurrentRow.of(born, value));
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
