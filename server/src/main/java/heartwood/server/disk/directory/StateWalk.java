package heartwood.server.disk.directory;

import heartwood.server.disk.directory.StateFiles.ScrubStep;
import heartwood.storage.StorageException;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.RowWalk;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.lmdb.PageCheck;
import heartwood.storage.snapshot.MovableTables;
import heartwood.storage.version.VersionedStore;
import org.jspecify.annotations.Nullable;

/**
 * One check of a state that is in use: first its pages, then its rows. In the other order, a
 * damaged page could crash LMDB before it is found. Guarded by the monitor of {@link StateFiles}.
 */
final class StateWalk {
  private record Position(LmdbTables file, PageCheck pages, RowWalk rows) {}

  private @Nullable Position position;
  private boolean hasPagesLeft;
  private boolean isOfCurrentRows;

  /** Checks only the table of current rows, most of whose pages an export has just read. */
  static StateWalk ofCurrentRows() {
    StateWalk walk = new StateWalk();
    walk.isOfCurrentRows = true;
    return walk;
  }

  /**
   * Continues for a while. Starts again after the last step, or if the state has another file.
   *
   * @throws StorageException.Corrupt if the state is damaged
   */
  ScrubStep step(MovableTables tables, VersionedStore store, long maxBytes, long maxNanos) {
    Position at = position;
    if (at == null || at.file != tables.file()) {
      abandon();
      at = new Position(tables.file(), tables.file().pageCheck(), store.walkRows());
      position = at;
      hasPagesLeft = !isOfCurrentRows;
      if (isOfCurrentRows) {
        at.rows.only(VersionedStore.CURRENT_TABLE);
      }
    }
    if (hasPagesLeft) {
      TablesWriter onlyWriter = tables.write(); // It keeps checkpoints out, and writes nothing.
      try (onlyWriter) {
        hasPagesLeft = at.pages.step(maxBytes, maxNanos);
      }
    } else if (!at.rows.step(maxBytes, maxNanos)) {
      position = null;
    }
    long bytes = (at.pages.bytes() + at.rows.bytes()) / 2; // Each is half of the work.
    return new ScrubStep(at.rows.rows(), bytes, position == null);
  }

  void abandon() {
    if (position != null) {
      position.rows.abandon();
      position = null;
    }
  }
}
