package heartwood.storage.version;

import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;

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
 * <p>Stateless.
 */
final class UnfinishedCheckpoint {
  private UnfinishedCheckpoint() {}

  /** Rolls back an interrupted checkpoint, if there is one. Durable on return. */
  static void rollBack(Tables tables, CheckpointWriter.Target target) {
    if (!isThere(tables, target)) {
      return;
    }
    try (TablesWriter writer = tables.write()) {
      long revision = MetaRows.applied(writer, target.meta()).revision();
      target
          .history()
          .forEachUnfinished(
              writer,
              (key, born, value) -> {
                // Newer versions were written and replaced after that checkpoint.
                if (born <= revision) {
                  writer.put(target.current(), ByteBuffer.wrap(key), CurrentRow.of(born, value));
                }
              });
      target.history().forgetUnfinished(writer);
      target.undo().putBack(writer, target.current());
      target.undo().clear(writer);
      target.changes().truncate(writer, revision);
      target.stamps().truncate(writer, revision);
      writer.commit();
    }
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
