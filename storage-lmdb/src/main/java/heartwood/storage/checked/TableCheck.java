package heartwood.storage.checked;

import heartwood.storage.Table;
import heartwood.storage.TablesView;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a table which no longer changes is complete. Work that derives other rows from a
 * table needs that proof, or it would give incomplete data a valid sum.
 *
 * <p>Its methods throw {@link StorageException.Corrupt} if a row is damaged, missing, stale or out
 * of order. They check only transactions of {@link CheckedTables}, because other rows have no
 * checksums. Confined to one thread at a time.
 */
public final class TableCheck {
  private final Table table;
  private final TableSum sum;
  private final RowChecksum checksum = new RowChecksum();

  public TableCheck(Table table) {
    this.table = table;
    this.sum = new TableSum(table.name());
  }

  /** Reads on, up to a key; null: to the end. Each call may use another transaction. */
  public void advance(TablesView view, byte @Nullable [] until) {
    if (view instanceof CheckedView checked) {
      sum.walk(
          checked.plain(),
          table,
          (key, row) -> {
            checksum.require(table, ByteBuffer.wrap(key), row);
            return until == null || Arrays.compareUnsigned(key, until) < 0;
          });
    }
  }

  /** Reads the remaining rows, and compares the count and the sum. */
  public void finish(TablesView view) {
    advance(view, null);
    if (view instanceof CheckedView checked) {
      sum.requireComplete(checked.plain(), table, checked.sums());
    }
  }
}
