package heartwood.server.recovery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.command.Moment;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.keyspace.Keyspace;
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

class RestoredStateTest {
  @Test
  void revisionThatARecoverySkippedAfterTheBackupIsRefused(@TempDir Path directory) {
    writeEmptyState(directory);
    RestoredState state =
        new RestoredState(
            LmdbTables.open(directory, LmdbOptions.forState()), new Moment.Revision(50), Set.of());
    try {
      state.apply(new LogEntry(2, 2, EntryKind.COMMANDS, EntryFormat.newIncarnation(4, 0, 7)));

      assertThatThrownBy(() -> state.settle(false, () -> {}))
          .isInstanceOf(UnusableDirectoryException.class)
          .hasMessageContaining("@50 is a revision of another cluster");
    } finally {
      state.store().close();
    }
  }

  private static void writeEmptyState(Path directory) {
    LmdbTables tables = LmdbTables.open(directory, LmdbOptions.forState());
    VersionedStore.initialize(tables, new Applied(0, 0, 0, 0, 0, new byte[0]));
    try (VersionedStore store =
        VersionedStore.open(tables, Keyspace.rowKinds(), 1 << 24, () -> Long.MAX_VALUE)) {
      store.takeRules(VersionedStore.LAST_RULES);
      WriteTxn txn = store.write(1);
      Keyspace.initialize(txn, new byte[16], 16);
      txn.commit();
      store.applied(new Applied(1, 1, 1, 0, store.digest(), new byte[0]));
      store.checkpoint();
    }
  }
}
