package heartwood.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Table;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageCheckTest {
  private static final int VALUE_BYTES = 200_000;
  private static final int VALUES = 10;

  @Test
  void stepEndsBetweenTheLongValuesOfOneLeaf(@TempDir Path directory) {
    try (LmdbTables tables = LmdbTables.open(directory, LmdbOptions.forState())) {
      Table table = tables.open("values");
      try (TablesWriter writer = tables.write()) {
        for (byte key = 0; key < VALUES; key++) {
          writer.put(table, ByteBuffer.wrap(new byte[] {key}), ByteBuffer.allocate(VALUE_BYTES));
        }
        writer.commit();
      }

      PageCheck check = tables.pageCheck();
      for (boolean hasMore = true; hasMore; ) {
        long before = check.bytes();
        hasMore = check.step(1, Long.MAX_VALUE);
        assertThat(check.bytes() - before).isLessThan(2 * VALUE_BYTES);
      }
      assertThat(check.bytes()).isGreaterThan(VALUES * VALUE_BYTES);
    }
  }
}
