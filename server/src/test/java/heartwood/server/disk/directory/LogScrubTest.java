package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogScrubTest {
  private long nanos;

  @Test
  void findsADamagedEntryAfterTheStartAndOncePerInterval() {
    MemoryLog log = new MemoryLog(new NodeIdentity(1, new NodeId(1), 1));
    for (int index = 1; index <= 5; index++) {
      LogEntry entry = new LogEntry(index, 1, EntryKind.NOOP, new byte[1 << 20]);
      log.write(new LogBatch(List.of(entry), new HardState(1, null, 0)));
    }
    log.compact(1);
    log.rot(5);
    List<Long> found = new ArrayList<>();
    LogScrub scrub = new LogScrub(log, () -> 10, () -> nanos, damage -> found.add(damage.index()));

    for (int second = 0; second < 18; second++) {
      nanos = second * 1_000_000_000L;
      scrub.step();
    }

    assertThat(found).containsExactly(5L, 5L);
  }
}
