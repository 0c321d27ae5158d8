package heartwood.server.dispatch;

import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tables that report each lookup of a row by a reader. */
record CountingTables(Tables tables, Runnable onLookup) implements Tables {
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
    TablesReader reader = tables.read();
    return new TablesReader() {
      @Override
      public @Nullable ByteBuffer get(Table table, ByteBuffer key) {
        onLookup.run();
        return reader.get(table, key);
      }

      @Override
      public TableCursor cursor(Table table) {
        return reader.cursor(table);
      }

      @Override
      public void renew() {
        reader.renew();
      }

      @Override
      public void close() {
        reader.close();
      }
    };
  }

  @Override
  public TablesWriter write() {
    return tables.write();
  }

  @Override
  public void close() {
    tables.close();
  }
}
