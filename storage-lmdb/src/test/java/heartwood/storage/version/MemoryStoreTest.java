package heartwood.storage.version;

import static heartwood.storage.version.RowText.applied;
import static heartwood.storage.version.RowText.get;
import static heartwood.storage.version.RowText.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.storage.StorageException;
import heartwood.storage.Tables;
import heartwood.storage.TestKinds;
import heartwood.storage.memory.MemoryTables;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The contract of the versioned store, with tables in memory. */
class MemoryStoreTest {
  private final Source source = new Source();

  @Nested
  class Rows extends RowsContract {
    Rows() {
      super(source);
    }
  }

  @Nested
  class Checkpoints extends CheckpointContract {
    Checkpoints() {
      super(source);
    }
  }

  @Nested
  class Snapshots extends SnapshotContract {
    Snapshots() {
      super(source);
    }
  }

  @Nested
  class Timeline extends TimelineContract {
    Timeline() {
      super(source);
    }
  }

  @Nested
  class FormerVersions extends FormerVersionsContract {
    FormerVersions() {
      super(source);
    }
  }

  @Nested
  class Failures extends StoreContract {
    Failures() {
      super(source);
    }

    @Test
    void aRollbackThatIsInterruptedStartsAgain() {
      VersionedStore store = store();
      SampleRows.writeOldRows(store);
      List<String> before = SampleRows.asOf(store, 1, 2);
      SampleRows.writeNewRows(store);
      for (int slice = 0; slice < 12; slice++) {
        store.maybeCheckpoint();
      }
      assertThat(store.isCheckpointPending()).isTrue();
      close(store);

      Tables tables = source.afterCrash();
      source.failNextCommit(true);
      assertThatThrownBy(() -> VersionedStore.openStepped(tables, TestKinds.KINDS, LIMIT, () -> 0))
          .isInstanceOf(StorageException.class);

      assertThat(SampleRows.asOf(crash(store), 1, 2)).isEqualTo(before);
    }

    @Test
    void failedCheckpointStopsTheStoreAndIsAtomic() {
      for (MemoryTables.Fault fault : MemoryTables.Fault.values()) {
        VersionedStore store = store();
        put(store, 1, "a", "1");
        applied(store, 1);
        store.checkpoint();
        put(store, 2, "a", "2");
        store.requestCheckpoint();
        applied(store, 2);
        source.newest.failNextCommit(fault);

        assertThatThrownBy(store::maybeCheckpoint).isInstanceOf(StorageException.class);
        VersionedStore failed = store;
        assertThatThrownBy(() -> applied(failed, 3))
            .isInstanceOf(StorageException.class)
            .hasMessageContaining("a checkpoint has failed");

        store = crash(store);
        boolean present = fault == MemoryTables.Fault.AFTER_COMMIT;
        assertThat(store.applied().index()).isEqualTo(present ? 2 : 1);
        assertThat(get(store.read(), "a")).isEqualTo(present ? "2@2" : "1@1");
      }
    }
  }

  private static final class Source implements TestTables {
    private MemoryTables newest = new MemoryTables();

    @Override
    public Tables create() {
      newest = new MemoryTables();
      return newest;
    }

    @Override
    public Tables afterCrash() {
      newest = newest.restart();
      return newest;
    }

    @Override
    public boolean failNextCommit(boolean isCommitted) {
      newest.failNextCommit(
          isCommitted ? MemoryTables.Fault.AFTER_COMMIT : MemoryTables.Fault.BEFORE_COMMIT);
      return true;
    }
  }
}
