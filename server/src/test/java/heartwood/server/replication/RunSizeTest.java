package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import org.junit.jupiter.api.Test;

/** A run of history is dropped only as a whole, so it must be a small part of the quota. */
class RunSizeTest {
  private static final long NOON = 1_700_000_000_000L;
  private static final int OVERLAY_BYTES = 64 << 20;

  @Test
  void newQuotaEndsARunBeforeTheNextMeasurement() {
    MemoryTables tables = new MemoryTables();
    VersionedStore store =
        VersionedStore.openStepped(
            tables, KeyspaceLifecycle.rowKinds(), OVERLAY_BYTES, () -> Long.MAX_VALUE);
    Replica replica = new Replica(tables, store, new Replica().table);
    CommandBatch batch = new CommandBatch();
    SharedSetting quota = SharedSetting.MAX_DATA_BYTES;
    batch.addWrite(replica.client("a"), quota.commandIn(replica.table), quota.request("32mb"));
    replica.lead(Replica.entry(NOON, batch));
    assertThat(replica.takeAnswers()).containsExactly("a +OK");
    store.checkpoint();
    replica.write(NOON, "a SET small 1");
    assertThat(store.isCheckpointPending()).isFalse();

    for (int i = 0; i < 100; i++) {
      replica.write(NOON, "a SET k" + i + " " + "v".repeat(20_000));
    }

    assertThat(store.isCheckpointPending()).isTrue();
  }
}
