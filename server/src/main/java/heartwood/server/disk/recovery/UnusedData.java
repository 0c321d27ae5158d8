package heartwood.server.disk.recovery;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.MalformedException;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.replication.EntryCommands;
import heartwood.server.replication.EntryFormat;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import java.util.Set;

/** Recognizes the data of a stopped single node that no client has written to. Stateless. */
public final class UnusedData {
  /** A node logs these by itself, for the settings and users in its configuration. */
  private static final Set<String> OF_CONFIGURATION =
      Set.of("config|set", "timeline|set", "acl|load");

  private UnusedData() {}

  /**
   * Whether the directory has such data. Only a complete log proves it: a state without keys may be
   * the result of FLUSHALL.
   */
  public static boolean isIn(ServerConfig config) {

    try {
      long lastIndex;
      try (LmdbLogStore log = NodeData.openLog(config)) {
        if (log.baseIndex() > 0 || hasWrites(log)) {
          return false;
        }
        lastIndex = log.lastIndex();
      }
      NodeData data = NodeData.open(config);
      try {
        return data.isAlone() && data.store().applied().index() <= lastIndex;
      } finally {
        data.close();
      }
    } catch (LogException | StorageException | MalformedException | UnusableDirectoryException e) {
      return false; // The node's start reports it.
    }
  }

  private static boolean hasWrites(LogStore log) {
    CommandTable table = ReplayCommands.table();
    for (long index = 1; index <= log.lastIndex(); index++) {
      LogEntry entry = log.read(index, index, Integer.MAX_VALUE).get(0);
      if (entry.kind() == EntryKind.CONFIGURATION
          || (entry.kind() == EntryKind.COMMANDS && hasWrites(entry.payload(), table))) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasWrites(byte[] payload, CommandTable table) {
    EntryFormat.requireIntact(payload);
    EntryCommands commands = new EntryCommands(payload);
    while (commands.next()) {
      CommandSpec spec = table.byId(commands.id());
      if (spec == null || !OF_CONFIGURATION.contains(spec.name())) {
        return true;
      }
    }
    return false;
  }
}
