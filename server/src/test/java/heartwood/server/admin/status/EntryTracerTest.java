package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message.AppendEntries;
import heartwood.raft.message.NodeId;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryTracerTest {
  @Test
  void entryThatTheLeaderStoredBeforeSendingItShowsAsStoredBeforeItsCommit() {
    NodeId leader = new NodeId(1);
    NodeId follower = new NodeId(2);
    EntryTracer tracer = new EntryTracer(leader, Clock.systemUTC());
    LogEntry entry = new LogEntry(1, 1, EntryKind.NOOP, new byte[0]);

    tracer.stored(leader, 1);
    tracer.sent(follower, new AppendEntries(1, 0, 0, 0, List.of(entry)));
    tracer.stored(follower, 1);
    tracer.committed(leader, 1);
    tracer.stored(leader, 2);

    assertThat(tracer.entries().get(0).steps())
        .map(step -> step.what() + " " + step.node())
        .containsExactly("sent n2", "stored n1", "stored n2", "committed n1");
  }
}
