package heartwood.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.config.ConfigReader;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.testsupport.SingleNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The thread checks are on in tests, and know the threads of a real node. */
class WrongThreadTest {
  @Test
  void raftRefusesTheApplyThread(@TempDir Path directory) throws Exception {
    try (ServerNode node = ServerNode.start(ConfigReader.read(SingleNode.flags(directory)), null)) {
      NodeCore core = node.core();

      assertThatThrownBy(() -> NodeCore.await(core.threads.apply(), core.node::replicateNow))
          .hasRootCauseMessage("called outside the raft loop");
    }
  }

  @Test
  void theStateRefusesAnotherThread(@TempDir Path directory) throws Exception {
    try (ServerNode node = ServerNode.start(ConfigReader.read(SingleNode.flags(directory)), null)) {
      ReplicatedKeyspace state = node.core().engine.state();
      LogEntry entry = new LogEntry(1, 1, EntryKind.COMMANDS, new byte[0]);

      assertThatThrownBy(() -> state.reads().openView(() -> {}).close())
          .hasMessage("called outside the apply thread");
      assertThatThrownBy(() -> state.apply(entry, null))
          .hasMessage("called outside the apply thread");
    }
  }
}
