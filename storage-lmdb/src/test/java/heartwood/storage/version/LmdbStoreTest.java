package heartwood.storage.version;

import static heartwood.storage.TestKinds.KINDS;
import static heartwood.storage.version.RowText.applied;
import static heartwood.storage.version.RowText.get;
import static heartwood.storage.version.RowText.put;
import static heartwood.storage.version.RowText.rows;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Directories;
import heartwood.storage.Tables;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.testsupport.Sizes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract of the versioned store, with the tables of LMDB. */
@Tag("slow")
class LmdbStoreTest {
  @Nested
  class Rows extends RowsContract {
    Rows(@TempDir Path temp) {
      super(new Source(temp));
    }
  }

  @Nested
  class Checkpoints extends CheckpointContract {
    Checkpoints(@TempDir Path temp) {
      super(new Source(temp));
    }
  }

  @Nested
  class Snapshots extends SnapshotContract {
    Snapshots(@TempDir Path temp) {
      super(new Source(temp));
    }
  }

  @Nested
  class Timeline extends TimelineContract {
    Timeline(@TempDir Path temp) {
      super(new Source(temp));
    }
  }

  @Nested
  class FormerVersions extends FormerVersionsContract {
    FormerVersions(@TempDir Path temp) {
      super(new Source(temp));
    }
  }

  /** What only real threads and files can show. */
  @Nested
  class ThreadsAndFiles extends StoreContract {
    private final Path temp;

    ThreadsAndFiles(@TempDir Path temp) {
      super(new Source(temp));
      this.temp = temp;
    }

    /** With a checkpoint thread, as in a server, so that checkpoints run at any time. */
    @Test
    void checkpointsRunConcurrentlyWithTheApplyThread() {
      VersionedStore store =
          kept(
              VersionedStore.open(
                  TestVersions.latest(tables()), KINDS, LIMIT, durableLogIndex::get));
      SplittableRandom random = new SplittableRandom(5);
      String[] model = new String[2000];
      for (int index = 1; index <= 30_000; index++) {
        int key = random.nextInt(model.length);
        model[key] = "value " + index + " " + "x".repeat(100);
        put(store, index, "key " + key, model[key]);
        applied(store, index);
      }
      assertThat(store.durable().index()).isPositive();
      store.checkpoint();
      assertThat(store.durable().index()).isEqualTo(30_000);
      long digest = store.digest();

      store = crash(store);

      assertThat(store.digest()).isEqualTo(digest);
      for (int key = 0; key < model.length; key++) {
        String found = get(store.read(), "key " + key);
        assertThat(found == null ? "" : found.replaceAll("@.*", ""))
            .isEqualTo(model[key] == null ? "" : model[key]);
      }
    }

    /** A snapshot or backup that is opened later has the last complete checkpoint. */
    @Test
    void aFileCopiedBetweenTwoSlicesHasThePreviousCheckpoint() {
      Tables tables = tables();
      VersionedStore store =
          kept(
              VersionedStore.openStepped(
                  TestVersions.latest(tables), KINDS, LIMIT, durableLogIndex::get));
      for (int round = 1; round <= 2; round++) {
        String[] rows = new String[200];
        for (int i = 0; i < rows.length; i += 2) {
          rows[i] = "k" + (100 + round * i);
          rows[i + 1] = "round" + round;
        }
        put(store, round, rows);
        store.requestCheckpoint();
        applied(store, round);
        if (round == 1) {
          store.checkpoint();
        }
      }
      List<String> before = rows(store.past().at(1));
      assertThat(store.maybeCheckpoint()).isTrue();
      assertThat(store.isCheckpointPending()).isTrue();

      Path copy = temp.resolve("copy");
      Directories.create(copy);
      ((LmdbTables) tables).copyTo(copy);

      Tables copied = LmdbTables.open(copy, LmdbOptions.forState());
      assertThat(VersionedStore.appliedOf(copied).index()).isEqualTo(1);
      VersionedStore opened =
          kept(VersionedStore.openStepped(copied, KINDS, LIMIT, durableLogIndex::get));
      assertThat(opened.applied().index()).isEqualTo(1);
      assertThat(rows(opened.read())).isEqualTo(before);
    }

    /**
     * Readers run on separate threads, while another thread writes checkpoints in slices and merges
     * runs.
     */
    @Test
    void concurrentReadersSeeTheirRevisionAndItsHistory() throws Exception {
      VersionedStore store =
          kept(
              VersionedStore.open(
                  TestVersions.latest(tables()), KINDS, 8 * LIMIT, durableLogIndex::get));
      ExecutorService readers = Executors.newFixedThreadPool(2);
      List<Future<?>> checked = new ArrayList<>();
      SplittableRandom random = new SplittableRandom(7);
      TreeMap<String, String> model = new TreeMap<>();
      List<String> earlier = List.of();
      long earlierRevision = 0;
      int entries = Sizes.of("readers.entries", 4_000, 20_000);
      for (int index = 1; index <= entries; index++) {
        String[] writes = new String[20];
        for (int i = 0; i < writes.length; i += 2) {
          writes[i] = "k" + (100_000 + random.nextInt(12_000));
          writes[i + 1] = "x".repeat(100) + index;
          model.put(writes[i], writes[i] + "=" + writes[i + 1] + "@" + index);
        }
        put(store, index, writes);
        applied(store, index);
        if (index % 200 == 0) {
          List<String> now = List.copyOf(model.values());
          List<String> then = earlier;
          long thenRevision = earlierRevision;
          StoreSnapshot snapshot = store.snapshot();
          checked.add(
              readers.submit(
                  () -> {
                    try (snapshot) {
                      assertThat(rows(snapshot)).isEqualTo(now);
                      assertThat(rows(snapshot.past().at(thenRevision))).isEqualTo(then);
                    }
                  }));
          if (random.nextInt(4) == 0) {
            earlier = now;
            earlierRevision = index;
          }
        }
        if (index % (entries / 16) == 0) {
          store.checkpoint(); // On a busy machine, the writes would outrun the checkpoints.
        }
      }
      for (Future<?> each : checked) {
        each.get();
      }
      readers.shutdown();
      assertThat(store.checkpointCount()).as("checkpoints, enough for a merge").isGreaterThan(8);
    }
  }

  private static final class Source implements TestTables {
    private final Path temp;
    private int created;

    Source(Path temp) {
      this.temp = temp;
    }

    @Override
    public Tables create() {
      created++;
      Directories.create(directory());
      return afterCrash();
    }

    @Override
    public Tables afterCrash() {
      return LmdbTables.open(directory(), LmdbOptions.forState());
    }

    private Path directory() {
      return temp.resolve("state-" + created);
    }
  }
}
