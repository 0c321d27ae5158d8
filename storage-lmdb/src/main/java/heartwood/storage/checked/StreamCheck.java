package heartwood.storage.checked;

import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rows of one read transaction as they pass, table by table and in order. Its methods
 * throw {@link StorageException.Corrupt}. Confined to the thread of the transaction.
 */
public final class StreamCheck {
  private final TablesView plain;
  private final @Nullable StoredSums stored;
  private final RowChecksum checksum = new RowChecksum();
  private final Map<String, TableSum> passed = new HashMap<>();

  /**
   * @param tables the plain tables of a state, all open
   * @param plain a transaction of theirs
   */
  public StreamCheck(Tables tables, TablesView plain) {
    this.plain = plain;
    this.stored = StoredSums.read(plain, tables.open(StoredSums.TABLE));
  }

  /** Checks the next row, whose value includes its checksum. Moves no buffer's position. */
  public void accept(Table table, ByteBuffer key, ByteBuffer row) {
    checksum.require(table, key, row);
    passed.computeIfAbsent(table.name(), TableSum::new).add(KeyOrder.copyOf(key), row);
  }

  /** Checks that all rows of a table have passed. Needed for an empty table too. */
  public void end(Table table) {
    passed.computeIfAbsent(table.name(), TableSum::new).requireComplete(plain, table, stored);
  }
}
