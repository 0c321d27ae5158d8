package heartwood.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogStore;
import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.NodeId;
import heartwood.testsupport.Proxies;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DamageScanTest {
  @Test
  void scanSkipsEntriesDeletedByAConcurrentCompaction() {
    MemoryLog log = new MemoryLog(new NodeIdentity(1, new NodeId(1), 1));
    List<LogEntry> entries = new ArrayList<>();
    for (long index = 1; index <= 5; index++) {
      entries.add(new LogEntry(index, 1, EntryKind.COMMANDS, new byte[1]));
    }
    log.write(new LogBatch(entries, new HardState(1, null, 5)));
    log.compact(3);
    List<Long> read = new ArrayList<>();

    DamageScan.of(withFormerBase(log), 1 << 20, entry -> read.add(entry.index()));

    assertThat(read).containsExactly(4L, 5L);
  }

  /** The same log, as long as the compaction has not ended. */
  private static LogStore withFormerBase(LogStore log) {
    return Proxies.answering(LogStore.class, log, "baseIndex", () -> 0L);
  }
}
