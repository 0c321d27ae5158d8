package heartwood.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.message.NodeId;
import heartwood.storage.Applied;
import heartwood.storage.Directories;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StreamedStateTest {
  private static final int ROWS = 3000;
  private static final NodeId NODE = new NodeId(1);

  private final Path parent;
  private final StateDirectory directory;
  private final LmdbTables tables;

  /** No disk has as much free space as it is at first. */
  private final AtomicLong reservedBytes = new AtomicLong(Long.MAX_VALUE);

  StreamedStateTest(@TempDir Path parent) {
    this.parent = parent;
    directory = StateDirectory.create(parent.resolve("sender"), LmdbOptions.forState());
    tables = directory.openTables();
    VersionedStore.initialize(tables, new Applied(7, 1, 9, 0, 0, new byte[0]));
    tables.open("empty");
    writeAll(1, 2);
  }

  @AfterEach
  void close() {
    tables.close();
    directory.close();
  }

  @Test
  void receiverGetsThePinnedRowsWithoutFreePagesDespiteLaterWrites() {
    List<Path> files = Directories.list(parent.resolve("sender"));
    try (StagedSnapshot offer = stream();
        StateDirectory receiver =
            StateDirectory.create(parent.resolve("receiver"), LmdbOptions.forState());
        IncomingSnapshot incoming = receiver.receive(offer.id())) {
      assertThat(Directories.list(parent.resolve("sender"))).hasSameElementsAs(files);
      assertThat(offer.id().byteCount()).isLessThan(tables.usedBytes() * 2 / 3);
      reservedBytes.set(0);
      writeAll(3, 4, 5);

      while (!incoming.isComplete()) {
        ByteBuffer chunk = ByteBuffer.allocate(10_001);
        offer.read(incoming.receivedBytes(), chunk);
        incoming.write(incoming.receivedBytes(), chunk.flip());
      }
      receiver.install(incoming);

      try (Tables received = new CheckedTables(receiver.openTablesAsTheyAre())) {
        Table current = received.open("current");
        try (TablesReader reader = received.read()) {
          for (int row = 0; row < ROWS; row++) {
            assertThat(reader.get(current, key(row))).isEqualTo(value(row, 2));
          }
        }
      }
    }
  }

  @Test
  void streamEndsWhenTheFileGrowsIntoTheReserve() {
    try (StateCopy copy = directory.copyOrStream(tables, reservedBytes::get)) {
      assertThat(copy.next(100)).hasSize(100);

      writeAll(3, 4, 5);
      long usedBytes = tables.usedBytes();
      writeAll(6, 7, 8);

      assertThatThrownBy(() -> copy.next(100)).isInstanceOf(StorageException.Full.class);
      assertThat(tables.usedBytes()).isLessThan(usedBytes * 5 / 4);
    }
  }

  @Test
  void repeatedStreamsDoNotUseUpTheReserve() {
    writeAll(3);
    long usedBytes = tables.usedBytes();
    Tables checked = new CheckedTables(tables);
    Table current = checked.open("current");
    for (int attempt = 0; attempt < 3; attempt++) {
      try (StateCopy copy = directory.copyOrStream(tables, reservedBytes::get)) {
        for (int slice = 0; slice < 30; slice++) {
          try (TablesWriter writer = checked.write()) {
            for (int row = 1; row < 300; row++) {
              writer.put(current, key(row), value(row, slice));
            }
            writer.commit();
          }
        }
        assertThatThrownBy(() -> copy.next(100)).isInstanceOf(StorageException.Full.class);
      }
      assertThat(tables.usedBytes()).isLessThanOrEqualTo(usedBytes);
    }
  }

  @Test
  void streamEndsWithItsTables() {
    try (StagedSnapshot offer = stream()) {
      tables.close();

      assertThatThrownBy(offer::isSound).hasMessageContaining("closed or replaced");
    }
  }

  @Test
  void stateWithAMissingRowIsNotStreamed() {
    CheckedTables checked = new CheckedTables(tables);
    do {
      try (TablesWriter writer = checked.write()) {
        checked.extendSums(writer, 1 << 30);
        writer.commit();
      }
    } while (checked.areSumsUnfinished());
    Table current = tables.open("current");
    try (TablesWriter writer = tables.write()) {
      writer.delete(current, key(5));
      writer.commit();
    }

    assertThatThrownBy(this::stream).hasMessageContaining("2999 rows (expected: 3000)");
  }

  private StagedSnapshot stream() {
    return directory.stageOrStream(tables, NODE, reservedBytes::get);
  }

  private void writeAll(int... versions) {
    Tables checked = new CheckedTables(tables);
    Table current = checked.open("current");
    for (int version : versions) {
      try (TablesWriter writer = checked.write()) {
        for (int row = 0; row < ROWS; row++) {
          writer.put(current, key(row), value(row, version));
        }
        writer.commit();
      }
    }
  }

  /** Long keys make the tree deep. */
  private static ByteBuffer key(int row) {
    return ByteBuffer.allocate(200).putInt(0, row);
  }

  private static ByteBuffer value(int row, int version) {
    byte[] bytes = new byte[row % 300 == 0 ? 40_000 : 30];
    new Random(row * 10L + version).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }
}
