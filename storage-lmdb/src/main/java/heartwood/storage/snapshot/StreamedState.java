package heartwood.storage.snapshot;

import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.storage.Applied;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.TablesReader;
import heartwood.storage.checked.StreamCheck;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.lmdb.PinnedCommit;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The last checkpoint, read from the state's own file because the disk cannot hold a copy. The
 * receiver gets the same kind of file as from a copy. Confined to one thread at a time.
 */
final class StreamedState implements StateBytes {
  private final PinnedCommit commit;
  private final Applied applied;

  private StreamedState(PinnedCommit commit, Applied applied) {
    this.commit = commit;
    this.applied = applied;
  }

  /**
   * Pins the checkpoint, and checks all of its pages and rows.
   *
   * @throws StorageException.Corrupt when it is damaged or incomplete
   */
  static StreamedState open(LmdbTables tables, LongSupplier reservedBytes) {
    while (true) {
      List<String> names = tables.names();
      List<Table> all = names.stream().map(tables::open).toList();
      Applied applied = VersionedStore.appliedOf(tables);
      PinnedCommit commit = tables.pin(reservedBytes);
      boolean isOpen = false;
      try {
        // Try again if a checkpoint has ended or a table was created at that very moment.
        if (VersionedStore.appliedOf(tables).index() == applied.index()
            && tables.names().equals(names)) {
          commit.checkPages();
          commit.withReader(
              reader -> checkRows(commit, reader, new StreamCheck(tables, reader), all));
          isOpen = true;
          return new StreamedState(commit, applied);
        }
      } finally {
        if (!isOpen) {
          commit.close();
        }
      }
    }
  }

  private static void checkRows(
      PinnedCommit commit, TablesReader reader, StreamCheck check, List<Table> all) {
    for (Table table : all) {
      try (TableCursor rows = reader.cursor(table)) {
        for (boolean isOn = rows.first(); isOn; isOn = rows.next()) {
          commit.requirePinned();
          check.accept(table, rows.key(), rows.value());
        }
      }
      check.end(table);
    }
  }

  StagedSnapshot asSnapshot(NodeId node) {
    try {
      SnapshotId id =
          new SnapshotId(node, applied.index(), applied.term(), commit.byteCount(), digest());
      return new StagedSnapshot(this, null, id);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  StateCopy asCopy() {
    return new StateCopy(this, applied.index(), commit.byteCount());
  }

  @Override
  public void read(long offset, ByteBuffer target) throws IOException {
    commit.read(offset, target);
  }

  @Override
  public void close() {
    commit.close();
  }
}
