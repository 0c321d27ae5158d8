package heartwood.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TablesWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFileCheckTest {
  private static final int PAGE_BYTES = 4096;

  private final Path directory;
  private final Path file;

  DataFileCheckTest(@TempDir Path directory) {
    this.directory = directory;
    this.file = directory.resolve("data.mdb");
  }

  /** Without the check LMDB would read beyond the end of the file, and the process would end. */
  @Test
  void truncatedFileIsRefusedBeforeItIsMapped() throws IOException {
    write(2000, 300);
    cutTo(Files.size(file) / 2);

    assertThatThrownBy(this::open)
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining(file + " is damaged")
        .hasMessageContaining("the file was cut short");
  }

  @Test
  void theSecondMetaPageIsFoundWithPagesOf16Kilobytes() throws IOException {
    int largeBytes = 16 << 10;
    write(1, 1);
    ByteBuffer pages = ByteBuffer.allocate(2 * largeBytes).order(ByteOrder.nativeOrder());
    pages.put(largeBytes, Files.readAllBytes(file), 0, PAGE_BYTES);
    Files.write(file, pages.putInt(largeBytes + DataFileCheck.META_TABLES, largeBytes).array());

    try (FileChannel channel = FileChannel.open(file)) {
      DataFileCheck check = new DataFileCheck(file, channel);

      assertThat(check.intactMetas()).containsExactly(check.anyMeta());
      assertThat(check.pageBytes()).isEqualTo(largeBytes);
    }
  }

  @Test
  void aTruncatedLargeValueIsNoticed() throws IOException {
    write(1, 1 << 20);
    cutTo(Files.size(file) - PAGE_BYTES);

    assertThatThrownBy(this::open).isInstanceOf(StorageException.Corrupt.class);
  }

  /** LMDB never writes a page that it allocated and freed in one transaction. */
  @Test
  void aFileThatLacksOnlyFreePagesIsSound() throws IOException {
    write(200, 300);
    try (LmdbTables tables = open()) {
      Table table = tables.open("rows-of-300");
      try (TablesWriter writer = tables.write()) {
        writer.clear(table); // This frees pages for the last commit to use.
        writer.commit();
      }
      for (int i = 1; i <= 3; i++) {
        try (TablesWriter writer = tables.write()) {
          writer.put(table, key(1), ByteBuffer.allocate(i));
          writer.put(table, key(2), ByteBuffer.allocate(1 << 20));
          writer.delete(table, key(2));
          writer.commit();
        }
      }
      assertThat(Files.size(file)).isLessThan(tables.usedBytes());
    }

    assertThatCode(() -> open().close()).doesNotThrowAnyException();
    assertThatCode(() -> LmdbTables.readThrough(directory)).doesNotThrowAnyException();
  }

  @Test
  void aSoundFileAndItsCopyPassTheCheck() throws IOException {
    write(2000, 300);
    write(20, 100_000);
    Path copy = Files.createDirectory(directory.resolve("copy"));
    try (LmdbTables tables = open()) {
      tables.copyTo(copy);
    }

    assertThatCode(() -> LmdbTables.readThrough(directory)).doesNotThrowAnyException();
    assertThatCode(() -> LmdbTables.readThrough(copy)).doesNotThrowAnyException();
  }

  @Test
  void aDamagedPageIsFoundByAFullCheck() throws IOException {
    write(2000, 300);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      long half = Files.size(file) / 2 / PAGE_BYTES * PAGE_BYTES;
      channel.write(ByteBuffer.allocate(10 * PAGE_BYTES), half);
    }

    assertThatThrownBy(() -> LmdbTables.readThrough(directory))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("is damaged");
  }

  /**
   * The first page of a process's memory does not exist, so reading it causes an input/output
   * error.
   */
  @Test
  void anUnreadableSectorCausesAnExceptionInsteadOfASignal() throws IOException {
    Path unreadable = Path.of("/proc/self/mem");
    assumeTrue(Files.exists(unreadable), "needs the /proc of Linux");
    Files.createSymbolicLink(file, unreadable);

    assertThatThrownBy(() -> LmdbTables.readThrough(directory))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining(file + " cannot be read: at byte 0: Input/output error");
    Files.delete(file);
  }

  private LmdbTables open() {
    return LmdbTables.open(directory, LmdbOptions.forState());
  }

  private void write(int rows, int valueBytes) {
    try (LmdbTables tables = open()) {
      Table table = tables.open("rows-of-" + valueBytes);
      try (TablesWriter writer = tables.write()) {
        for (int i = 0; i < rows; i++) {
          writer.put(table, key(i), ByteBuffer.allocate(valueBytes));
        }
        writer.commit();
      }
    }
  }

  private static ByteBuffer key(int number) {
    return ByteBuffer.allocate(4).putInt(0, number);
  }

  private void cutTo(long bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes);
    }
  }
}
