package heartwood.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.RowBatch;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.CheckedTables;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rows that a cursor copies from its leaf. */
class LeafRowsTest {
  private static final int ROWS = 600;
  private static final int DAMAGED = 300;

  private final RowBatch rows = new RowBatch();
  private final SplittableRandom random = new SplittableRandom(3);

  @Test
  void peekedRowsAreTheNextOnesAndEndBeforeDamage(@TempDir Path temp) {
    LmdbTables plain = LmdbTables.open(temp, LmdbOptions.forState());
    try (Tables tables = new CheckedTables(plain)) {
      Table table = tables.open("t");
      List<byte[]> values = new ArrayList<>();
      try (TablesWriter writer = tables.write()) {
        for (int i = 0; i < ROWS; i++) {
          values.add(new byte[i % 97 == 0 ? 40_000 : random.nextInt(100)]);
          random.nextBytes(values.get(i));
          writer.put(table, key(i), values.get(i));
        }
        writer.commit();
      }
      try (TablesWriter writer = plain.write()) {
        writer.put(table, key(DAMAGED), new byte[8]);
        writer.commit();
      }

      int peeked = 0;
      try (TablesReader reader = tables.read();
          TableCursor cursor = reader.cursor(table)) {
        for (int i = 0; i < ROWS; i += i + 1 == DAMAGED ? 2 : 1) {
          cursor.seek(ByteBuffer.wrap(key(i)));
          cursor.peek(rows);
          for (int row = 0; row < rows.count(); row++) {
            assertThat(rows.key(row)).isEqualTo(ByteBuffer.wrap(key(i + 1 + row)));
            assertThat(rows.value(row)).isEqualTo(ByteBuffer.wrap(values.get(i + 1 + row)));
            peeked++;
          }
        }
      }
      assertThat(peeked).isGreaterThan(10 * ROWS);
    }
  }

  @Test
  void rowsOfADamagedLeafLieWithinIt() {
    int found = 0;
    for (int round = 0; round < 20_000; round++) {
      ByteBuffer page = ByteBuffer.wrap(rows.reset(256)).order(ByteOrder.nativeOrder());
      while (page.hasRemaining()) {
        page.putShort((short) (random.nextBoolean() ? 0 : random.nextInt(-2, 300)));
      }
      page.clear().putShort(10, (short) 2);

      new TreePage(page, false).listRowsAfter(page.getShort(16) + 8, rows);
      for (int row = 0; row < rows.count(); row++) {
        assertThat(rows.key(row).remaining() + rows.value(row).remaining())
            .isLessThan(page.limit());
        found++;
      }
    }
    assertThat(found).isPositive();
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
