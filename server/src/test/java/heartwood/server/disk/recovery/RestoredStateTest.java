package heartwood.server.disk.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Moment;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.replication.EntryFormat;
import heartwood.storage.Applied;
import heartwood.storage.WriteTxn;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredStateTest {
  private static final long BUDGET_BYTES = 3L << 20;

  private final Path directory;

  RestoredStateTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void revisionThatARecoverySkippedAfterTheBackupIsRefused() {
    RestoredState state = open(ClusterVersion.LATEST, new Moment.Revision(50));
    try {
      state.apply(new LogEntry(2, 2, EntryKind.COMMANDS, EntryFormat.newIncarnation(0, 7)));

      assertThatThrownBy(() -> state.settle(false, () -> {}))
          .isInstanceOf(UnusableDirectoryException.class)
          .hasMessageContaining("@50 is a revision of another cluster");
    } finally {
      state.store().close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "sweep", "incarnation"})
  void eachChangeRaisesAnOldStateWithABudget(String change) {
    RestoredState state = open(0, new Moment.Now());
    try (VersionedStore store = state.store()) {
      switch (change) {
        case "write" ->
            state.write(keyspace -> assertThat(store.rules()).isEqualTo(ClusterVersion.FLOOR));
        case "sweep" -> state.sweep();
        default -> state.renewIncarnation(2);
      }

      assertThat(store.rules()).isEqualTo(ClusterVersion.FLOOR);
      assertThat(RestoredState.keyspaceAt(store, 0).meter().budgetBytes()).isEqualTo(BUDGET_BYTES);
    }
  }

  @Test
  void raiseTakesNoRevisionThatTheLostClusterMayHaveUsed() {
    RestoredState state = open(0, new Moment.Now());
    try (VersionedStore store = state.store()) {
      long lostRevision = store.applied().revision() + 1;

      state.renewIncarnation(2);

      assertThat(RestoredState.keyspaceAt(store, 0).history().gaps().around(lostRevision))
          .isNotNull();
    }
  }

  @Test
  void stateAtTheFloorKeepsItsVersionAndBudget() {
    RestoredState state = open(ClusterVersion.FLOOR, new Moment.Now());
    try (VersionedStore store = state.store()) {
      state.renewIncarnation(2);

      assertThat(store.rules()).isEqualTo(ClusterVersion.FLOOR);
      assertThat(RestoredState.keyspaceAt(store, 0).meter().budgetBytes())
          .isEqualTo(RevisionMeter.DEFAULT_BUDGET_BYTES);
    }
  }

  private RestoredState open(int version, Moment moment) {
    writeEmptyState(version);
    return new RestoredState(
        ServerConfig.defaults().with(Directives.COMMAND_BUDGET, BUDGET_BYTES),
        LmdbTables.open(directory, LmdbOptions.forState()),
        moment,
        Set.of());
  }

  private void writeEmptyState(int version) {
    LmdbTables tables = LmdbTables.open(directory, LmdbOptions.forState());
    VersionedStore.initialize(tables, new Applied(0, 0, 0, 0, 0, new byte[0]));
    try (VersionedStore store =
        VersionedStore.open(tables, KeyspaceLifecycle.rowKinds(), 1 << 24, () -> Long.MAX_VALUE)) {
      store.takeRules(version);
      WriteTxn txn = store.write(1);
      KeyspaceLifecycle.initialize(txn, new byte[16], 16);
      txn.commit();
      store.applied(new Applied(1, 1, 1, 0, store.digest(), new byte[0]));
      store.checkpoint();
    }
  }
}
