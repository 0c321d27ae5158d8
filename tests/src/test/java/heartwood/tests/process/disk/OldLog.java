package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.StateFiles;
import heartwood.server.replication.EntryAction;
import heartwood.server.replication.EntryCommands;
import heartwood.server.replication.EntryFormat;
import heartwood.storage.Applied;
import heartwood.storage.Directories;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Makes data of a cluster version at which no node serves any more. Stateless. */
@NullMarked
final class OldLog {
  /** The flag of an entry whose commands are followed by their clients' names and senders. */
  private static final int NAMES = 8;

  private OldLog() {}

  /**
   * Gives all entries of a stopped node an old version, and empties its state. Its next start
   * replays the same commands by the old rules.
   */
  static void relabel(Path directory, int version) {
    ServerConfig config = ServerConfig.defaults().with(Directives.DIR, directory.toString());
    byte[] members;
    try (StateDirectory state = NodeData.openState(config);
        LmdbTables tables = state.openTables()) {
      members = VersionedStore.appliedOf(tables).configuration();
    }
    List<LogEntry> entries = new ArrayList<>();
    NodeIdentity identity;
    HardState hardState;
    try (LmdbLogStore log = NodeData.openLog(config)) {
      assertThat(log.baseIndex()).isZero();
      NodeData.forEachEntry(log, 0, log.lastIndex(), each -> entries.add(relabel(each, version)));
      identity = log.identity();
      hardState = log.hardState();
    }
    Path state = NodeFile.STATE.in(directory);
    Directories.delete(state);
    StateFiles.create(state, new Applied(0, 0, 0, 0, 0, members), NodeData.stateOptions(config));
    Directories.delete(NodeFile.LOG.in(directory));
    try (LmdbLogStore log =
        LmdbLogStore.create(NodeFile.LOG.in(directory), identity, NodeData.logOptions(config))) {
      log.write(new LogBatch(entries, hardState));
    }
  }

  /** Drops what follows the commands, because old entries have no such parts. */
  private static LogEntry relabel(LogEntry entry, int version) {
    if (entry.kind() != EntryKind.COMMANDS) {
      return entry;
    }
    byte[] payload = entry.payload();
    int count = EntryFormat.commandCount(payload);
    EntryCommands commands = new EntryCommands(payload);
    for (int i = 0; i < count; i++) {
      commands.next();
    }
    // In place of a clock check, an old leader logged an entry that only moves the time.
    boolean isCheck = EntryFormat.action(payload) instanceof EntryAction.CheckClocks;
    byte[] old = Arrays.copyOf(payload, isCheck ? EntryFormat.HEADER_BYTES : commands.end());
    int flags = payload[1] & ~NAMES & ~(count > 0 ? EntryFormat.SWEEP : 0);
    EntryFormat.seal(
        old, flags, version, EntryFormat.stampMillis(payload), EntryFormat.seed(payload), count);
    return new LogEntry(entry.index(), entry.term(), EntryKind.COMMANDS, old);
  }
}
