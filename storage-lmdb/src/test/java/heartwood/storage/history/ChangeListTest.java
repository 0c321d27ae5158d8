package heartwood.storage.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Past;
import heartwood.storage.StoredRow;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.memory.MemoryTables;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares the change list with a plain list, with revisions that fill many segments. */
class ChangeListTest {
  private static final int STRIDE = Sizes.of("changes.stride", 5, 1);

  private final MemoryTables tables = new MemoryTables();
  private final ChangeList changes = new ChangeList(tables);
  private final SplittableRandom random = new SplittableRandom(Long.getLong("seed", 7));

  private record Change(long revision, int operation, int author, String key) {}

  private final List<Change> all = new ArrayList<>();
  private long revision;

  @Test
  void changesAreFoundFromAnyRevisionOnEvenIfOneFillsManySegments() {
    for (int checkpoint = 0; checkpoint < 30; checkpoint++) {
      checkpoint();
    }
    assertThat(segments()).isGreaterThan(40);
    for (long after = 0; after <= revision; after += STRIDE) {
      assertThat(read(after)).isEqualTo(later(after));
    }
  }

  @Test
  void changesAboveTheHorizonAreKept() {
    for (int checkpoint = 0; checkpoint < 30; checkpoint++) {
      checkpoint();
    }
    long before = segments();
    long horizon = revision / 2;

    try (TablesWriter writer = tables.write()) {
      changes.forget(writer, horizon, Integer.MAX_VALUE);
      writer.commit();
    }

    assertThat(segments()).isLessThan(before);
    for (long after = horizon; after <= revision; after += STRIDE) {
      assertThat(read(after)).isEqualTo(later(after));
    }
  }

  private void checkpoint() {
    try (TablesWriter writer = tables.write()) {
      ChangeList.Appender appender = changes.appender();
      for (int i = random.nextInt(8); i > 0; i--) {
        revision += random.nextInt(1, 4);
        int rows = random.nextInt(6) == 0 ? random.nextInt(3000) : random.nextInt(1, 5);
        int author = random.nextBoolean() ? random.nextInt(2) : Past.MAX_AUTHOR;
        for (int row = 0; row < rows; row++) {
          String key = String.format(Locale.ROOT, "a common beginning %06d", row * 7);
          Change change = new Change(revision, random.nextInt(65536), author, key);
          all.add(change);
          byte[] bytes = key.getBytes(ISO_8859_1);
          appender.add(writer, change.revision, change.operation, author, bytes);
        }
      }
      appender.end(writer);
      writer.commit();
    }
  }

  private List<Change> read(long after) {
    List<Change> read = new ArrayList<>();
    try (TablesReader view = tables.read();
        ChangeList.Reader reader = changes.reader(view, after, Long.MAX_VALUE)) {
      while (reader.next()) {
        byte[] key = new byte[reader.key().remaining()];
        reader.key().get(key);
        read.add(
            new Change(
                reader.revision(),
                reader.operation(),
                reader.author(),
                new String(key, ISO_8859_1)));
      }
    }
    return read;
  }

  private List<Change> later(long after) {
    return all.stream().filter(change -> change.revision > after).toList();
  }

  private long segments() {
    return StoredRow.allOf(tables, "changes").size();
  }
}
