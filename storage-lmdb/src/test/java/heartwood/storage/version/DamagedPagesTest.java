package heartwood.storage.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.testsupport.Sizes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Seeded faults in a real file. Each is found without a crash, or leaves every row readable. */
class DamagedPagesTest {
  private enum Fault {
    BIT,
    HEADER_BIT,
    BRANCH_BIT,
    META_BIT,
    ZEROED_PAGE,
    OTHER_PAGE,
    OLDER_PAGE,
    TRUNCATION
  }

  private final Path temp;
  private final SplittableRandom random = new SplittableRandom(1);

  /** The rows of the last two commits. The log can be replayed from either. */
  private final List<List<Object>> commits = new ArrayList<>();

  private byte[] older = {};
  private byte[] sound = {};
  private int pageBytes;

  DamagedPagesTest(@TempDir Path temp) {
    this.temp = temp;
  }

  private void create(int rules) throws IOException {
    try (RandomState state = new RandomState(temp.resolve("state"), 1, rules)) {
      state.checkpoints(3, 150);
      state.finishBackgroundWork();
      older = Files.readAllBytes(state.directory.dataFile());
      for (int i = 0; i < 2; i++) {
        state.checkpoints(1, 8);
        commits.add(rowsOf(state.tables));
      }
      sound = Files.readAllBytes(state.directory.dataFile());
      pageBytes = ByteBuffer.wrap(sound).order(ByteOrder.nativeOrder()).getInt(40);
    }
  }

  @Test
  void eachFaultIsFoundOrHarmless() throws IOException {
    create(VersionedStore.LAST_RULES);
    for (Fault fault : Fault.values()) {
      int found = 0;
      for (int round = 0; round < Sizes.of("damage.rounds", 40, 400); round++) {
        Files.write(temp.resolve("data.mdb"), damaged(fault));
        try {
          assertThat(commits.contains(checkedRows())).as("%s, round %d", fault, round).isTrue();
        } catch (StorageException.Corrupt expected) {
          found++;
        }
      }
      assertThat(found).as("%s", fault).isPositive();
    }
  }

  @Test
  void hiddenRowsAreFoundWithoutSums() throws IOException {
    create(4);
    for (int leaf : leavesOfKeys()) {
      sound[leaf + 12] = (byte) (sound[leaf + 12] - 2);
    }
    Files.write(temp.resolve("data.mdb"), sound);

    assertThatThrownBy(() -> LmdbTables.readThrough(temp)).hasMessageContaining("is damaged");
    try (LmdbTables tables = LmdbTables.open(temp, RandomState.OPTIONS)) {
      assertThatThrownBy(() -> StateCheck.requireComplete(tables))
          .hasMessageContainingAll("table current: ", " rows (expected: ");
    }
  }

  @Test
  void aScanDoesNotGoBackOnAMisplacedPage() throws IOException {
    create(4);
    int[] leaves = leavesOfKeys();
    for (int leaf : leaves) {
      System.arraycopy(sound, leaves[0], sound, leaf, pageBytes);
    }
    Files.write(temp.resolve("data.mdb"), sound);

    try (Tables tables = new CheckedTables(LmdbTables.open(temp, RandomState.OPTIONS))) {
      assertThatThrownBy(() -> rowsOf(tables)).hasMessageContaining("out of order");
    }
  }

  @Test
  void aMisplacedPageDoesNotMakeTheKeysOfOtherPagesUnused() throws IOException {
    create(4);
    int[] leaves = leavesOfKeys();
    ByteBuffer file = ByteBuffer.wrap(sound).order(ByteOrder.nativeOrder());
    IntFunction<String> firstKey =
        at -> RowText.text(file.slice(at + file.getShort(at + 16) + 8, 2));
    int early =
        IntStream.of(leaves).filter(at -> firstKey.apply(at).equals("k1")).max().orElseThrow();
    for (int late : pages(at -> sound[at + 10] == 2 && firstKey.apply(at).matches("k[789]"))) {
      System.arraycopy(sound, early, sound, late, pageBytes);
    }
    Files.write(temp.resolve("data.mdb"), sound);

    try (Tables tables = new CheckedTables(LmdbTables.open(temp, RandomState.OPTIONS))) {
      Table current = tables.open("current");
      try (TablesReader reader = tables.read()) {
        UnusedKeys unused = new UnusedKeys((byte) 'k', () -> reader.cursor(current));
        assertThat(unused.contains(RowText.key("k50"))).isFalse();
      }
    }
  }

  @Test
  void aSkipDoesNotFollowADamagedKey() throws IOException {
    create(4);
    ByteBuffer file = ByteBuffer.wrap(sound).order(ByteOrder.nativeOrder());
    for (int leaf : leavesOfKeys()) {
      int lastPointer = leaf + file.getShort(leaf + 12) - 2;
      sound[leaf + file.getShort(lastPointer) + 8] = 'N';
    }
    Files.write(temp.resolve("data.mdb"), sound);

    try (Tables tables = LmdbTables.open(temp, RandomState.OPTIONS)) {
      Table current = tables.open("current");
      try (TablesReader reader = tables.read();
          TableCursor rows = reader.cursor(current)) {
        assertThatThrownBy(
                () -> {
                  for (int i = 0; i < 100 && (i == 0 ? rows.first() : rows.next()); i++) {
                    rows.skip(1000, null);
                  }
                })
            .isInstanceOf(StorageException.Corrupt.class);
      }
    }
  }

  /** The leaves that have at least ten rows, and begin with a key that has a history. */
  private int[] leavesOfKeys() {
    ByteBuffer file = ByteBuffer.wrap(sound).order(ByteOrder.nativeOrder());
    return pages(
        at ->
            sound[at + 10] == 2
                && file.getShort(at + 12) >= 36
                && sound[at + file.getShort(at + 16) + 8] == 'k');
  }

  private List<Object> checkedRows() {
    LmdbTables.readThrough(temp);
    try (LmdbTables tables = LmdbTables.open(temp, RandomState.OPTIONS)) {
      StateCheck.requireComplete(tables);
      return rowsOf(tables);
    }
  }

  /** Each key that a scan finds, with the value that a search finds. */
  private static List<Object> rowsOf(Tables tables) {
    List<Object> found = new ArrayList<>();
    for (Table table : tables.names().stream().map(tables::open).toList()) {
      try (TablesReader reader = tables.read();
          TableCursor rows = reader.cursor(table)) {
        for (boolean isOn = rows.first(); isOn; isOn = rows.next()) {
          ByteBuffer key = rows.key();
          found.add(
              List.of(table.name(), key.hashCode(), Objects.hashCode(reader.get(table, key))));
        }
      }
    }
    return found;
  }

  private byte[] damaged(Fault fault) {
    int page = anyPage(at -> true);
    return switch (fault) {
      case BIT -> flipped(page + random.nextInt(pageBytes));
      case HEADER_BIT -> flipped(page + random.nextInt(20));
      case BRANCH_BIT ->
          flipped(anyPage(at -> sound[at + 10] == 1) + pageBytes - 1 - random.nextInt(150));
      case META_BIT -> flipped(random.nextInt(2) * pageBytes + random.nextInt(152));
      case ZEROED_PAGE -> replaced(page, new byte[pageBytes], 0);
      case OTHER_PAGE -> replaced(page, sound, anyPage(at -> true));
      case OLDER_PAGE -> {
        int changed = anyPage(this::hasChanged);
        yield replaced(changed, older, changed);
      }
      case TRUNCATION -> Arrays.copyOf(sound, page + random.nextInt(2) * random.nextInt(pageBytes));
    };
  }

  private boolean hasChanged(int at) {
    return at < older.length
        && !Arrays.equals(sound, at, at + pageBytes, older, at, at + pageBytes);
  }

  private int[] pages(IntPredicate isWanted) {
    return IntStream.range(0, sound.length / pageBytes)
        .map(page -> page * pageBytes)
        .filter(isWanted)
        .toArray();
  }

  private int anyPage(IntPredicate isWanted) {
    int[] offsets = pages(isWanted);
    return offsets[random.nextInt(offsets.length)];
  }

  private byte[] flipped(int at) {
    byte[] file = sound.clone();
    file[at] ^= (byte) (1 << random.nextInt(8));
    return file;
  }

  private byte[] replaced(int page, byte[] source, int from) {
    byte[] file = sound.clone();
    System.arraycopy(source, from, file, page, pageBytes);
    return file;
  }
}
