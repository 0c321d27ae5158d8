package heartwood.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.FileRoom;
import heartwood.storage.Table;
import heartwood.storage.TablesWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileRoomTest {
  private static final int ROWS = 1000;
  private static final int VALUE_BYTES = 10_000;

  private final Path directory;

  FileRoomTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void spaceOfDeletedRowsIsReusedWithoutGrowingTheFile() throws IOException {
    try (LmdbTables tables = LmdbTables.open(directory, LmdbOptions.forState())) {
      Table rows = tables.open("rows");
      fill(tables, rows);
      assertThat(tables.room().reusableBytes()).isLessThan(ROWS * VALUE_BYTES / 4);
      long fileBytes = Files.size(directory.resolve("data.mdb"));

      try (TablesWriter writer = tables.write()) {
        writer.clear(rows);
        writer.commit();
      }
      assertThat(tables.room().reusableBytes())
          .isBetween((long) ROWS * VALUE_BYTES, tables.usedBytes());

      fill(tables, rows);
      assertThat(tables.room().reusableBytes()).isLessThan(ROWS * VALUE_BYTES / 4);
      assertThat(Files.size(directory.resolve("data.mdb")))
          .isLessThan(fileBytes + ROWS * VALUE_BYTES / 4);
    }
  }

  /** With a fixed map, all nodes of a cluster would stop at about the same time. */
  @Test
  void aMapGrowsWithTheDiskAndOpensTheDataOfASmallerOne() throws IOException {
    LmdbOptions small = LmdbOptions.forState().withMapSizeBytes(1 << 20);
    try (LmdbTables tables = LmdbTables.open(directory, small)) {
      tables.open("rows");
      assertThat(tables.room().growableBytes()).isLessThan(1 << 20);
    }

    LmdbOptions configured = LmdbOptions.forState().withMinMapSizeBytes(1 << 20);
    try (LmdbTables tables = LmdbTables.open(directory, configured)) {
      fill(tables, tables.open("rows"));
      FileRoom room = tables.room();
      assertThat(room.growableBytes()).isGreaterThan(Files.getFileStore(directory).getTotalSpace());
    }
  }

  private static void fill(LmdbTables tables, Table table) {
    for (int i = 0; i < ROWS; i += 100) {
      try (TablesWriter writer = tables.write()) {
        for (int j = i; j < i + 100; j++) {
          writer.put(table, ByteBuffer.allocate(4).putInt(0, j), ByteBuffer.allocate(VALUE_BYTES));
        }
        writer.commit();
      }
    }
  }
}
