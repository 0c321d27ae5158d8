package heartwood.storage.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.storage.Directories;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesContract;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MovableTablesTest extends TablesContract {
  private static final byte[] KEY = {1};

  private final Path temp;
  private int created;

  MovableTablesTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @Override
  protected MovableTables tables() {
    created++;
    Directories.create(newest());
    return new MovableTables(openNewest());
  }

  @Override
  protected MovableTables reopen(Tables tables) {
    tables.close();
    return new MovableTables(openNewest());
  }

  @Test
  void aReaderKeepsTheFormerFileUntilItIsRenewed() {
    try (MovableTables tables = tables()) {
      tables.open("z"); // The files number their tables in different orders.
      Table table = tables.open("a");
      write(tables, table, "before");
      try (TablesReader reader = tables.read()) {
        tables.move(this::copy, () -> {});
        write(tables, table, "after");
        assertThat(read(reader, table)).isEqualTo("before");
        assertThat(tables.closeFormerFiles()).isFalse();

        reader.renew();

        assertThat(tables.closeFormerFiles()).isTrue();
        assertThat(read(reader, table)).isEqualTo("after");
      }
    }
  }

  @Test
  void aWriteDuringTheCopyWaitsAndGoesToTheNewFile() throws Exception {
    try (MovableTables tables = tables()) {
      Table table = tables.open("a");
      FutureTask<?> written = new FutureTask<>(() -> write(tables, table, "during"), true);
      Thread writer = new Thread(written);

      tables.move(
          this::copy,
          () -> {
            writer.start();
            while (writer.isAlive() && writer.getState() != Thread.State.WAITING) {
              LockSupport.parkNanos(1_000_000);
            }
          });
      written.get(120, SECONDS);

      try (TablesReader reader = tables.read()) {
        assertThat(read(reader, table)).isEqualTo("during");
      }
    }
  }

  @Test
  void writesGoOnAfterAFailedCopyButNotAfterAFailedCommit() {
    try (MovableTables tables = tables()) {
      Table table = tables.open("a");
      Runnable fail =
          () -> {
            throw new IllegalStateException("broken disk");
          };

      assertThatThrownBy(
              () ->
                  tables.move(
                      file -> {
                        fail.run();
                        return file;
                      },
                      () -> {}))
          .hasMessage("broken disk");
      write(tables, table, "1");

      assertThatThrownBy(() -> tables.move(this::copy, fail)).hasMessage("broken disk");
      assertThatThrownBy(tables::write).isInstanceOf(StorageException.class);
    }
  }

  @Test
  void aReaderForwardsTheMethodsThatHaveADefault() {
    try (MovableTables tables = tables();
        TablesReader reader = tables.read()) {
      assertThat(reader.getClass().getMethods()).noneMatch(method -> method.isDefault());
    }
  }

  private LmdbTables copy(LmdbTables file) {
    created++;
    Directories.create(newest());
    file.copyTo(newest());
    return openNewest();
  }

  private Path newest() {
    return temp.resolve("tables-" + created);
  }

  private LmdbTables openNewest() {
    return LmdbTables.open(newest(), LmdbOptions.forState());
  }

  private static void write(Tables tables, Table table, String value) {
    try (TablesWriter writer = tables.write()) {
      writer.put(table, KEY, value.getBytes(UTF_8));
      writer.commit();
    }
  }

  private static String read(TablesReader reader, Table table) {
    return UTF_8.decode(Objects.requireNonNull(reader.get(table, ByteBuffer.wrap(KEY)))).toString();
  }
}
