package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.apply.Replay;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.SlowLog;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeteredMarkTest {
  private final ServerConfig config;

  MeteredMarkTest(@TempDir Path directory) throws ConfigException {
    config = ConfigReader.read(List.of("--port", "0", "--dir", directory.toString()));
  }

  @Test
  void aNewNodeMayHaveASmallHeap() {
    assertThat(MeteredMark.isMetered(config)).isTrue();
  }

  @Test
  void oldDataNeedsTheLargeHeapUntilItIsUpgraded() {
    NodeData old = NodeData.open(config);
    byte[] payload = new byte[EntryFormat.HEADER_BYTES];
    EntryFormat.seal(payload, 0, 2, 0, 0, 0);
    LogEntry entry = new LogEntry(1, 1, EntryKind.COMMANDS, payload);
    old.log().write(new LogBatch(List.of(entry), new HardState(1, null, 1)));
    SlowLog unused = new SlowLog(new LiveConfig(config, null), Clock.systemUTC());
    new Replay(old.store(), ReplayCommands.table(), new CommandObserver(unused))
        .apply(entry, Long.MAX_VALUE);
    old.store().checkpoint();
    old.close();
    assertThat(MeteredMark.isMetered(config)).isFalse();

    ServerNode.start(config, null).close();

    assertThat(MeteredMark.isMetered(config)).isTrue();
  }
}
