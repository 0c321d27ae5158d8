package heartwood.storage.checked;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import java.util.List;

/**
 * Wraps other tables and stores a checksum after the value of every row: see {@link RowChecksum}.
 * It checks a row before it returns any part of it.
 *
 * <p>Reads throw {@link StorageException.DamagedRow} if a checksum does not match. Thread-safe.
 */
public final class CheckedTables implements Tables {
  private final Tables tables;

  /**
   * @param tables owned by this object from now on; all their rows must have checksums
   */
  public CheckedTables(Tables tables) {
    this.tables = tables;
  }

  @Override
  public Table open(String name) {
    return tables.open(name);
  }

  @Override
  public List<String> names() {
    return tables.names();
  }

  @Override
  public TablesReader read() {
    return new CheckedReader(tables.read());
  }

  @Override
  public TablesWriter write() {
    return new CheckedWriter(tables.write());
  }

  @Override
  public void close() {
    tables.close();
  }
}
