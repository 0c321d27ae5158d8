package heartwood.engine.search;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryProposal;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexedWritesTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  @Test
  void onlyWritesThatMayIndexLeaveTheRaftLoop() {
    rig.ask(client, "FT.CREATE i PREFIX 2 d: d:a SCHEMA t TEXT", "HSET d:1 t x", "PEXPIRE d:1 5");

    assertThat(staysOnLoop("other")).isTrue();
    assertThat(staysOnLoop("d:b")).isFalse();

    rig.clockMillis += 5;
    assertThat(staysOnLoop("other")).as("its entry may sweep a document").isFalse();
  }

  private boolean staysOnLoop(String key) {
    Arguments write = Arguments.of("HSET", key, "t", "x");
    CommandBatch batch = new CommandBatch();
    batch.addWrite(client.atNode(), requireNonNull(rig.engine.table().lookup(write)), write);
    return rig.state.isUnburdened()
        && rig.state.appliesQuickly(
            new EntryProposal(List.of(batch), 0, ClusterVersion.LATEST, 0, 0, entry -> {}));
  }
}
