package heartwood.storage;

import heartwood.testsupport.Texts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A copy of a row, as it lies in its table. */
public record StoredRow(String table, ByteBuffer key, ByteBuffer value) {
  public static List<StoredRow> allOf(Tables tables) {
    return tables.names().stream().flatMap(name -> allOf(tables, name).stream()).toList();
  }

  public static List<StoredRow> allOf(Tables tables, String name) {
    Table table = tables.open(name);
    List<StoredRow> rows = new ArrayList<>();
    try (TablesReader reader = tables.read();
        TableCursor cursor = reader.cursor(table)) {
      for (boolean isOn = cursor.first(); isOn; isOn = cursor.next()) {
        ByteBuffer key = ByteBuffer.wrap(Texts.remaining(cursor.key()));
        rows.add(new StoredRow(name, key, ByteBuffer.wrap(Texts.remaining(cursor.value()))));
      }
    }
    return rows;
  }
}
