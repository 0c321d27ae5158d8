package heartwood.engine.history;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;

/**
 * How many written bytes history may cover, so that it fits on the disk of every voter. The leader
 * logs it, since cluster version 8. Since version 10, history must also fit into max-data-bytes.
 * Immutable.
 *
 * <pre>
 *   42 │ 34   →   value 8
 * </pre>
 *
 * @param value the limit in bytes, unless this is one of the constants or comes from {@link #cutAt}
 */
public record DiskLimit(long value) {
  /** No limit has been logged yet. */
  public static final DiskLimit UNSET = new DiskLimit(0);

  /** An operator has set history-max-bytes, and so prefers refused writes to a shorter history. */
  public static final DiskLimit FORBIDDEN = new DiskLimit(-1);

  /** An operator has set history-max-bytes back to {@code auto}. */
  public static final DiskLimit ALLOWED = new DiskLimit(Long.MAX_VALUE);

  /**
   * Logged from cluster version 11 on, and never stored: a voter's disk is full, so the oldest
   * {@link UndoHold} ends.
   */
  public static final DiskLimit FULL = new DiskLimit(-2);

  /**
   * Logged from cluster version 12 on, and never stored: history before this revision is dropped.
   */
  public static DiskLimit cutAt(long revision) {
    return new DiskLimit(FULL.value - revision);
  }

  public boolean isCut() {
    return value < FULL.value;
  }

  public long cutRevision() {
    return FULL.value - value;
  }

  public static DiskLimit read(ReadTxn txn) {
    if (HistorySettings.read(txn).maxBytes() != HistorySettings.DEFAULT.maxBytes()) {
      return FORBIDDEN; // Before version 8, setting history-max-bytes did not write this row.
    }
    Row row = txn.get(KeyLayout.diskLimitKey());
    return row == null ? UNSET : new DiskLimit(row.value().slice().getLong());
  }

  public void write(WriteTxn txn) {
    txn.put(KeyLayout.diskLimitKey(), ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  public boolean isForbidden() {
    return equals(FORBIDDEN);
  }

  /** The limit in written bytes, or Long.MAX_VALUE if there is none. */
  public long spanBytes() {
    return value > 0 ? value : Long.MAX_VALUE;
  }
}
