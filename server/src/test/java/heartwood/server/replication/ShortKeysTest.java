package heartwood.server.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.storage.Past;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.TablesReader;
import heartwood.storage.version.StateCheck;
import heartwood.storage.version.StoreSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The stored list of changes omits slot and hash from format 7 on. No reader can see that. */
class ShortKeysTest {
  private static final int KEYS = 200;

  private Replica replica = new Replica();

  /** Never checkpoints, so its changes have whole keys. */
  private final Replica inMemory = new Replica();

  private long stampMillis = 1_700_000_000_000L;

  @Test
  void everyKindOfNameIsReadBackFromBothForms() {
    String[] writes = {
      " SET  empty",
      " MSET {tag}a 1 {tag}b 2 {}c 3 \0 4 a\0\0b\0 5 \u00e9 6",
      " SET " + "w".repeat(KeyLayout.MAX_WHOLE_BYTES) + " 1",
      " SET " + "h".repeat(KeyLayout.MAX_WHOLE_BYTES + 1) + " 1",
      " SET " + "\0".repeat(KeyLayout.MAX_WHOLE_BYTES / 2) + " 1",
      " SET " + "\0".repeat(KeyLayout.MAX_WHOLE_BYTES / 2 + 1) + " 1",
      " MOVE {tag}a 3",
      " FLUSHALL"
    };

    for (int version : new int[] {3, 4, 4, 4}) {
      write(version, writes);
      replica.store.checkpoint();
    }
    replica = replica.restarted();

    List<String> expected = changes(inMemory.store.past());
    assertThat(inMemory.store.checkpointCount()).isZero();
    assertThat(changes(replica.store.past())).isEqualTo(expected);
    try (StoreSnapshot snapshot = replica.store.snapshot()) {
      assertThat(changes(snapshot.past())).isEqualTo(expected);
    }
    assertThat(StateCheck.of(replica.tables, rows -> {}).changes()).isEqualTo(expected.size());
    assertThat(replica.state.digest()).isEqualTo(inMemory.state.digest());
  }

  /** Until then release 0.2.0 may open the state, or get it as a snapshot. */
  @Test
  void keysAreShortOnlyOnceFormat7IsDurable() {
    assertThat(bytesOfAChange(3)).isGreaterThan(30);
    assertThat(bytesOfAChange(3)).isGreaterThan(30);
    assertThat(bytesOfAChange(4)).isGreaterThan(30);

    assertThat(bytesOfAChange(4)).isLessThan(8);
    replica = replica.restarted();
    assertThat(bytesOfAChange(4)).isLessThan(8);
  }

  private long bytesOfAChange(int version) {
    long before = storedBytes();
    write(
        version,
        IntStream.range(0, KEYS)
            .mapToObj(i -> " SET a:common:beginning:" + i + " v")
            .toArray(String[]::new));
    replica.store.checkpoint();
    return (storedBytes() - before) / KEYS;
  }

  /** The clients have no names, because version 3 logged none. */
  private void write(int version, String... operations) {
    EntryProposal entry =
        new EntryProposal(
            List.of(replica.batch(operations)), 0, version, ++stampMillis, 42, outcome -> {});
    replica.lead(entry);
    inMemory.follow(entry);
  }

  private long storedBytes() {
    Table table = replica.tables.open("changes");
    long bytes = 0;
    try (TablesReader reader = replica.tables.read();
        TableCursor rows = reader.cursor(table)) {
      for (boolean isOn = rows.first(); isOn; isOn = rows.next()) {
        bytes += rows.value().remaining();
      }
    }
    return bytes;
  }

  private static List<String> changes(Past past) {
    List<String> all = new ArrayList<>();
    try (Past.Changes changes = past.changes(0, Long.MAX_VALUE)) {
      while (changes.next()) {
        all.add(changes.revision() + " " + new String(KeyLayout.bytes(changes.key()), ISO_8859_1));
      }
    }
    return all;
  }
}
