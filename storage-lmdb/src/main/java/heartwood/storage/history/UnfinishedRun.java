package heartwood.storage.history;

import heartwood.storage.ChecksummedRow;
import heartwood.storage.Table;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The run of a checkpoint that has committed some of its slices but not the last one. One row of
 * the table {@code runs}, framed by {@link ChecksummedRow}, big endian:
 *
 * <pre>
 *   "unfinished"   slot(4)
 * </pre>
 *
 * <p>Stateless.
 */
final class UnfinishedRun {
  private static final String NAME = "unfinished";
  private static final byte VERSION = 1;

  private UnfinishedRun() {}

  /**
   * The id of the unfinished run among the runs that a transaction sees. Valid runs have ids from 1
   * on.
   */
  static final long ID = 0;

  /** The slot of the unfinished run, or -1. */
  static int slot(TablesView view, Table table) {
    ByteBuffer row = view.get(table, key());
    return row == null ? -1 : slotIn(row);
  }

  static int slotIn(ByteBuffer row) {
    return ChecksummedRow.decode(NAME, VERSION, row).getInt();
  }

  static void put(TablesWriter writer, Table table, int slot) {
    byte[] body = ByteBuffer.allocate(4).putInt(0, slot).array();
    writer.put(table, key(), ByteBuffer.wrap(ChecksummedRow.encode(NAME, VERSION, body)));
  }

  static void delete(TablesWriter writer, Table table) {
    writer.delete(table, key());
  }

  private static ByteBuffer key() {
    return ByteBuffer.wrap(NAME.getBytes(StandardCharsets.UTF_8));
  }
}
