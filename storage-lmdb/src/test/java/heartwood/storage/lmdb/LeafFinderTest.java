package heartwood.storage.lmdb;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Table;
import heartwood.storage.TablesWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which pages a reader requests for a list of keys. */
@EnabledOnOs(OS.LINUX)
class LeafFinderTest implements ReadAhead.Posix {
  private final int pageBytes = new ReadAhead().pageBytes();
  private final SplittableRandom random = new SplittableRandom(7);
  private final List<byte[]> keys = new ArrayList<>();
  private final List<Long> requested = new ArrayList<>();
  private final Path file;
  @AutoClose private final LmdbTables tables;
  private final Table table;

  LeafFinderTest(@TempDir Path directory) {
    file = directory.resolve(DataFileCheck.FILE_NAME);
    tables = LmdbTables.open(directory, LmdbOptions.forState());
    table = tables.open("rows");
  }

  /** With pages of 4 KB, these trees have one, two and four levels. */
  @ParameterizedTest
  @ValueSource(ints = {3, 100, 5000})
  void theRequestedPageIsTheOneThatHoldsTheRow(int rows) {
    add(rows);

    try (LmdbReader reader = (LmdbReader) tables.read()) {
      for (byte[] key : keys) {
        assertThat(request(reader, List.of(key))).containsExactly(pageOf(reader, key));
      }
      assertThat(request(reader, keys))
          .isEqualTo(keys.stream().map(key -> pageOf(reader, key)).distinct().sorted().toList());
    }
  }

  @Test
  void aReaderRequestsThePagesOfItsOwnCommit() {
    add(500);
    byte[] key = keys.get(0);
    try (LmdbReader reader = (LmdbReader) tables.read()) {
      long before = pageOf(reader, key);
      add(2000);

      assertThat(request(reader, List.of(key))).containsExactly(before);
      reader.renew();
      assertThat(request(reader, List.of(key))).containsExactly(pageOf(reader, key));
      assertThat(pageOf(reader, key)).isNotEqualTo(before);
    }
  }

  @Test
  void anEmptyTableRequestsNothing() {
    try (LmdbReader reader = (LmdbReader) tables.read()) {
      assertThat(request(reader, List.of(new byte[] {1}))).isEmpty();
    }
  }

  @Test
  void damagedPageNumbersTurnTheHintsOff() throws IOException {
    add(500);
    try (LmdbReader reader = (LmdbReader) tables.read()) {
      damagePages(2, page -> page.putLong(0, 1));

      assertThat(request(reader, keys)).isEmpty();
    }
  }

  /** The first child stays intact, because LMDB itself follows it to the first row. */
  @Test
  void damagedBranchesLeadToNoAddressOutsideTheFile() throws IOException {
    add(2000);
    try (LmdbReader reader = (LmdbReader) tables.read()) {
      long someLeaf = pageOf(reader, keys.get(0));
      int sound = request(reader, keys).size();
      damagePages(DataFileCheck.BRANCH, this::damageLaterChildren);

      List<Long> pages = request(reader, keys);

      long fileBytes = Files.size(file);
      assertThat(pages).hasSizeLessThan(sound).allMatch(at -> Math.abs(at - someLeaf) < fileBytes);
    }
  }

  private void damageLaterChildren(ByteBuffer page) {
    for (int i = 1; i < DataFileCheck.nodeCount(page); i++) {
      int entry = DataFileCheck.HEADER_BYTES + 2 * i;
      int node = page.getShort(entry) & 0xFFFF;
      switch (random.nextInt(6)) {
        case 0 -> page.putShort(entry, (short) -1); // The node is outside the page.
        case 1 -> page.putShort(node + 6, (short) -1); // So is its key.
        case 2 -> page.putInt(node, Integer.MAX_VALUE); // Its child is outside the file.
        case 3 -> page.putInt(node, 0); // Its child is a meta page.
        default -> {}
      }
    }
  }

  /** Changes each page with a flag in the file, and so in the map. */
  private void damagePages(int flag, Consumer<ByteBuffer> damage) throws IOException {
    ByteBuffer whole = ByteBuffer.wrap(Files.readAllBytes(file));
    for (int at = 0; at < whole.capacity(); at += pageBytes) {
      ByteBuffer page = whole.slice(at, pageBytes).order(ByteOrder.nativeOrder());
      if (page.getShort(10) == flag) {
        damage.accept(page);
      }
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      while (whole.hasRemaining()) {
        channel.write(whole);
      }
    }
  }

  /** Long keys with a common beginning make a deep tree of few rows. */
  private void add(int rows) {
    try (TablesWriter writer = tables.write()) {
      for (int i = 0; i < rows; i++) {
        byte[] key = new byte[random.nextInt(100, 300)];
        ByteBuffer.wrap(key).putLong(90, random.nextLong());
        keys.add(key);
        writer.put(table, key, new byte[8]);
      }
      writer.commit();
    }
  }

  private List<Long> request(LmdbReader reader, List<byte[]> wanted) {
    requested.clear();
    reader.readAhead(table, wanted, new ReadAhead(this));
    return List.copyOf(requested);
  }

  private long pageOf(LmdbReader reader, byte[] key) {
    return ReadAhead.addressOf(requireNonNull(reader.get(table, ByteBuffer.wrap(key))))
        & -pageBytes;
  }

  @Override
  public int getpagesize() {
    return pageBytes;
  }

  @Override
  public int posix_madvise(long address, long bytes, int advice) {
    for (long at = address; at < address + bytes; at += pageBytes) {
      requested.add(at);
    }
    return 0;
  }

  @Override
  public int getrusage(int who, long[] usage) {
    return -1;
  }
}
