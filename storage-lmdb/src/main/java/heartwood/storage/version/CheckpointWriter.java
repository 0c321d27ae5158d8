package heartwood.storage.version;

import heartwood.storage.RowKinds;
import heartwood.storage.Table;
import heartwood.storage.TablesWriter;
import heartwood.storage.history.ChangeList;
import heartwood.storage.history.HistoryWriter;
import heartwood.storage.history.StampList;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a checkpoint to the tables: the newest version of every row, in key order; the versions
 * that died in the meantime and are still in the history; the changes and stamps of the revisions;
 * and, with the last slice, the log position that the checkpoint covers.
 *
 * <p>It writes in slices, each in its own transaction. A single commit would keep disk and
 * processor busy for half a second and delay every other sync. Until the last slice is committed,
 * the state is that of the previous checkpoint, and {@link UnfinishedCheckpoint} can restore it.
 * Readers do not see the slices. Reads of the present find the rows in the sealed overlay first,
 * until the checkpoint is complete. Reads of the past include the unfinished run. Changes and
 * stamps beyond the revision up to which the tables are complete are ignored.
 *
 * <p>Confined to the checkpoint thread.
 */
final class CheckpointWriter implements AutoCloseable {
  private static final byte[] FIRST = new byte[0];

  /**
   * About how much one commit writes. The last row or version may be of any size.
   *
   * @param rows the maximum number of rows; in the worst case each changes another page
   * @param bytes of keys, values and versions
   * @param listed the maximum number of changes or stamps; hundreds of them fit into a page
   * @param forgotten the maximum number of pages of old changes or stamps that are deleted
   */
  record SliceSize(int rows, long bytes, int listed, int forgotten) {
    static final SliceSize USUAL = new SliceSize(4096, 4 << 20, 32_768, 4096);

    /** For the simulation: small slices give it more places to crash in between. */
    static final SliceSize STEPPED = new SliceSize(16, 16 << 10, 64, 2);
  }

  /** The cost of a row or version in addition to its bytes, when work is measured. */
  private static final int PIECE_BYTES = 256;

  /** The writer may rest after this many bytes. */
  private static final long BYTES_PER_REST = 256 * (PIECE_BYTES + 128);

  /** The approximate size of a stamp. */
  private static final int STAMP_BYTES = 4;

  private static final int LISTED_PER_REST = 4096;

  /** The approximate share of the rows in the whole work. The rest is changes and stamps. */
  private static final double ROWS_SHARE = 0.9;

  private final Checkpoint checkpoint;
  private final Target target;
  private final SliceSize sliceSize;
  private final WorkThrottle pace;
  private final Overlay overlay;
  private final long horizon;

  /** The horizon of the previous checkpoint, which is restored after a crash. */
  private final long durableHorizon;

  /**
   * Whether this checkpoint keeps any old version, because its horizon is below its last revision.
   */
  private final boolean keepsVersions;

  /**
   * The floors (oldest readable revisions of keys) that this checkpoint writes. Older floors cannot
   * cover its versions, which died after them.
   */
  private final FloorWalk floors;

  private boolean hasRaisedUrgentFloor;

  /**
   * Whether there is more than one slice. Then the overwritten rows are saved in the undo table.
   */
  private final boolean isSliced;

  private final OverlayCursor rows;
  private final Prefetch prefetch = new Prefetch(Prefetch.ROWS);
  private final NewRows newRows;
  private boolean isOnRow;
  private int rowsWritten;
  private int nextListingRow;

  /**
   * The versions of the present row, the newest first; the first {@code versionsLeft} remain to be
   * written.
   */
  private int[] versions = new int[16];

  private int versionsLeft;
  private boolean isRowBegun;

  /** Whether the tables are known not to have the present row. */
  private boolean isRowNew;

  /** Progress: bytes in this slice, bytes since the last rest, and versions in total. */
  private long sliceBytes;

  private long bytesSinceRest;
  private int versionsWritten;
  private byte[] old = new byte[256];

  // The changes and the stamps, and the next one of each to write.
  private final OverlayLog log;
  private final ChangeList.Appender changes;
  private final boolean shortensKeys;
  private int changeAt;
  private final StampList.Appender stamps;
  private int stampAt;

  /** The tables to which a checkpoint is written. */
  record Target(
      Table current,
      Table meta,
      UndoTable undo,
      RowKinds kinds,
      HistoryWriter history,
      ChangeList changes,
      StampList stamps) {}

  /**
   * @param durableHorizon the horizon of the previous checkpoint
   * @param shortensKeys whether the list of changes gets {@link RowKinds#shorten short} keys
   */
  CheckpointWriter(
      Checkpoint checkpoint,
      long durableHorizon,
      boolean shortensKeys,
      Target target,
      SliceSize sliceSize,
      WorkThrottle pace) {
    this.checkpoint = checkpoint;
    this.target = target;
    this.sliceSize = sliceSize;
    this.pace = pace;
    this.overlay = checkpoint.overlay();
    this.horizon = checkpoint.history().horizon();
    this.durableHorizon = durableHorizon;
    this.log = overlay.log();
    this.changes = target.changes.appender();
    this.shortensKeys = shortensKeys;
    this.changeAt = log.firstChangeAfter(horizon);
    this.stamps = target.stamps.appender();
    this.keepsVersions = horizon < checkpoint.applied().revision();
    this.isSliced =
        overlay.rowCount() > sliceSize.rows()
            || overlay.filledBytes() > sliceSize.bytes()
            || log.changeCount() > sliceSize.listed()
            || log.stampCount() > sliceSize.listed();
    this.rows = overlay.cursor(Long.MAX_VALUE);
    this.newRows = new NewRows(target.current);
    this.floors = new FloorWalk(overlay.cursor(Long.MAX_VALUE), target.kinds);
    this.isOnRow = rows.seek(FIRST);
  }

  /** Whether older runs may now have more versions that must leave the disk soon. */
  boolean hasRaisedUrgentFloor() {
    return hasRaisedUrgentFloor;
  }

  Checkpoint checkpoint() {
    return checkpoint;
  }

  /**
   * The keys of as many rows as a slice can write. Slices of large rows end early, so the list is
   * empty until half of the rows that were listed last are written.
   */
  List<byte[]> nextKeys() {
    if (rowsWritten < nextListingRow) {
      return List.of();
    }
    nextListingRow = rowsWritten + sliceSize.rows() / 2;
    int[] next = new int[Math.min(sliceSize.rows(), overlay.rowCount())];
    return Arrays.stream(next, 0, rows.peekRows(next)).mapToObj(overlay::keyBytes).toList();
  }

  /** Writes the next slice. The caller commits it. True if it is the last one. */
  boolean writeSlice(TablesWriter writer) {
    sliceBytes = 0;
    boolean isWritten =
        forget(writer) && writeRows(writer) && writeChanges(writer) && writeStamps(writer);
    if (!isWritten) {
      target.history.endSlice(writer);
      return false;
    }
    target.history.endCheckpoint(writer, horizon);
    if (isSliced) {
      target.undo.clear(writer);
    }
    MetaRows.putFormat(writer, target.meta, checkpoint.rules());
    MetaRows.putHistory(writer, target.meta, checkpoint.history());
    MetaRows.putApplied(writer, target.meta, checkpoint.applied());
    return true;
  }

  // Each of these methods continues where it stopped. It returns true if it has finished and the
  // slice has room for more.

  /**
   * Deletes changes and stamps below the horizon of the previous checkpoint. Those between that
   * horizon and the new one must stay until the next checkpoint, because a crash restores the
   * previous state. The limit is generous, so deletion keeps up with writing.
   */
  private boolean forget(TablesWriter writer) {
    int limit = sliceSize.forgotten();
    return target.changes.forget(writer, durableHorizon, limit) < limit
        && target.stamps.forget(writer, durableHorizon, limit) < limit;
  }

  private boolean writeRows(TablesWriter writer) {
    int untilRow = rowsWritten + sliceSize.rows();
    while (isOnRow && hasRoom(untilRow) && writeRow(writer)) {
      isOnRow = rows.next();
      rowsWritten++;
      if (rowsWritten % Prefetch.ROWS == 0) {
        prefetch.allVersions(overlay, rows);
      }
    }
    newRows.endSlice(writer);
    return !isOnRow && mayContinue();
  }

  /** Whether the slice may continue with the next kind of data. The last slice must be small. */
  private boolean mayContinue() {
    return !isSliced || sliceBytes == 0;
  }

  private boolean hasRoom(int untilRow) {
    return !isSliced || (rowsWritten < untilRow && sliceBytes < sliceSize.bytes());
  }

  /** Counts the written bytes, and rests now and then. */
  private void wrote(int bytes) {
    sliceBytes += bytes;
    bytesSinceRest += bytes + PIECE_BYTES;
    if (bytesSinceRest >= BYTES_PER_REST) {
      bytesSinceRest = 0;
      double ofRows = (double) rowsWritten / overlay.rowCount();
      double ofVersions = (double) versionsWritten / overlay.versionCount();
      rest(ROWS_SHARE * Math.max(ofRows, ofVersions));
    }
  }

  /**
   * Writes the present row, or continues it. False if the slice is full before the row is complete.
   */
  private boolean writeRow(TablesWriter writer) {
    byte[] key = overlay.keyBytes(rows.row());
    if (!isRowBegun) {
      beginRow(writer, key);
    }
    while (versionsLeft > 1) {
      if (!hasRoom(Integer.MAX_VALUE)) {
        return false;
      }
      int each = versions[--versionsLeft];
      versionsWritten++;
      if (!overlay.isDeletion(each)) {
        int endedBy = versions[versionsLeft - 1];
        writeDead(writer, endedBy, key, overlay.born(each), overlay.value(each));
      }
    }
    isRowBegun = false;
    versionsWritten++;
    if (rows.isDeletion()) {
      if (!isRowNew) {
        writer.delete(target.current, rows.key());
      }
      wrote(key.length);
    } else {
      ByteBuffer value = rows.bornAndValue();
      wrote(key.length + value.remaining());
      if (isRowNew) {
        newRows.insert(writer, key, value);
      } else {
        writer.put(target.current, rows.key(), value);
      }
    }
    return true;
  }

  /**
   * Preserves the version of the row that the tables hold, and collects its versions from the
   * overlay.
   */
  private void beginRow(TablesWriter writer, byte[] key) {
    boolean hasPast = keepsVersions && target.kinds.hasPast(key);
    versionsLeft = 0;
    isRowNew = false;
    if (hasPast) {
      listVersions();
    }
    if (isSliced || hasPast) {
      ByteBuffer before = copyOfRow(writer, key);
      isRowNew = before == null;
      boolean isKept =
          hasPast
              && before != null
              && writeDead(
                  writer,
                  versions[versionsLeft - 1],
                  key,
                  CurrentRow.born(before),
                  CurrentRow.value(before.duplicate()));
      boolean staysAbsent = isRowNew && rows.isDeletion();
      if (isSliced && !isKept && !staysAbsent) {
        noteUndo(writer, key, before);
      }
    }
    if (key[0] == target.kinds.floors() && !hasRaisedUrgentFloor && !rows.isDeletion()) {
      hasRaisedUrgentFloor = raisesUrgentFloor(writer, key);
    }
    isRowBegun = true;
  }

  private boolean raisesUrgentFloor(TablesWriter writer, byte[] key) {
    long urgent = target.kinds.urgentFloorOf(rows.value());
    ByteBuffer before = urgent == 0 ? null : copyOfRow(writer, key);
    return urgent > (before == null ? 0 : target.kinds.urgentFloorOf(CurrentRow.value(before)));
  }

  private void listVersions() {
    versionsLeft = overlay.countUpTo(rows.version());
    if (versions.length < versionsLeft) {
      versions = new int[Math.max(versionsLeft, 2 * versions.length)];
    }
    overlay.listUpTo(rows.version(), versions);
  }

  private void noteUndo(TablesWriter writer, byte[] key, @Nullable ByteBuffer before) {
    if (before == null) {
      target.undo.appendAbsent(writer, key);
    } else {
      target.undo.append(writer, key, before);
      wrote(before.remaining());
    }
  }

  /**
   * Copies a row, because the tables' buffer is valid only until the next write; null if there is
   * none.
   */
  private @Nullable ByteBuffer copyOfRow(TablesWriter writer, byte[] key) {
    ByteBuffer row = writer.get(target.current, ByteBuffer.wrap(key));
    if (row == null) {
      return null;
    }
    int length = row.remaining();
    if (old.length < length) {
      old = new byte[Math.max(length, 2 * old.length)];
    }
    row.get(row.position(), old, 0, length);
    return ByteBuffer.wrap(old, 0, length);
  }

  /**
   * Writes a version that another one has replaced, if the history keeps it. Returns whether it was
   * written.
   */
  private boolean writeDead(
      TablesWriter writer, int endedBy, byte[] key, long born, ByteBuffer value) {
    long died = overlay.born(endedBy);
    boolean isKept = died > horizon && overlay.isFormerKept(endedBy) && !floors.covers(key, died);
    if (isKept) {
      int bytes = key.length + value.remaining();
      target.history.add(writer, key, born, died, value);
      wrote(bytes);
    }
    return isKept;
  }

  private boolean writeChanges(TablesWriter writer) {
    int until = changeAt + sliceSize.listed();
    for (; changeAt < log.changeCount(); changeAt++) {
      if (isSliced && (changeAt == until || sliceBytes >= sliceSize.bytes())) {
        return false;
      }
      if (changeAt % Prefetch.ROWS == 0) {
        prefetch.changedKeys(overlay, changeAt);
      }
      byte[] key = overlay.keyBytes(log.changeRow(changeAt));
      sliceBytes += key.length;
      changes.add(
          writer,
          log.changeRevision(changeAt),
          log.changeOperation(changeAt),
          log.changeAuthor(changeAt),
          log.changeSender(changeAt),
          shortensKeys ? target.kinds.shorten(key) : key);
      maybeRest(changeAt);
    }
    changes.end(writer);
    return mayContinue();
  }

  private boolean writeStamps(TablesWriter writer) {
    int until = stampAt + sliceSize.listed();
    for (; stampAt < log.stampCount(); stampAt++) {
      if (isSliced && stampAt == until) {
        return false;
      }
      StampList.Stamp stamp = log.stamp(stampAt);
      if (stamp.revision() >= horizon) {
        sliceBytes += STAMP_BYTES;
        stamps.add(writer, stamp);
      }
      maybeRest(stampAt);
    }
    stamps.end(writer);
    return mayContinue();
  }

  private void maybeRest(int at) {
    if (at % LISTED_PER_REST == 0) {
      double ofListed = (double) (changeAt + stampAt) / (log.changeCount() + log.stampCount());
      rest(ROWS_SHARE + (1 - ROWS_SHARE) * ofListed);
    }
  }

  private void rest(double done) {
    checkpoint.setDone(done);
    pace.rest(done);
  }

  @Override
  public void close() {
    rows.close();
    floors.close();
  }
}
