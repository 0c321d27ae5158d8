package heartwood.server.disk.recovery;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Moment;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.LostRows;
import heartwood.engine.keyspace.RuleChanges;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.NodeId;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.replication.EntryAction.SetBudget;
import heartwood.server.replication.EntryCommands;
import heartwood.server.replication.EntryFormat;
import heartwood.storage.Applied;
import heartwood.storage.Directories;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.snapshot.StateRemains;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Builds a node without keys that has the identity, users and settings of a stopped one. A dump has
 * none of these, and without its users a node could be open to anyone. The old files may be
 * damaged, as long as they prove the users. Confined to one thread.
 */
public final class KeptSettings {
  private static final Set<String> COMMANDS =
      Set.of("config|set", "timeline|set", "acl|load", "acl|setuser", "acl|deluser");

  private static final String WITHOUT_USERS =
      "move log and state away. The dump is then loaded with only the users and settings of the configuration.";

  private final ServerConfig config;
  private final SalvageSource source;
  private final SecureRandom random = new SecureRandom();
  private final Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);

  private KeptSettings(ServerConfig config, SalvageSource source) {
    this.config = config;
    this.source = source;
  }

  /**
   * Writes a log and a state into an empty folder.
   *
   * @param skipsRevisions whether clients may have stored revisions of the old data
   * @throws UnusableDirectoryException if the node is not alone, or its users are lost
   */
  public static void write(
      ServerConfig config, Path folder, boolean skipsRevisions, Consumer<String> progress)
      throws IOException {
    try (SalvageSource old = new SalvageSource(config, progress)) {
      Configuration members = old.soleMember();
      if (members == null) {
        throw new UnusableDirectoryException(
            "only a single node can load a dump, but this node's data may belong to a cluster with other members. If it does, move the dump away, and use heartwood import. If the node was alone, "
                + WITHOUT_USERS);
      }
      KeptSettings kept = new KeptSettings(config, old);
      kept.readRows();
      kept.build(folder, members, skipsRevisions);
    }
  }

  /**
   * Like {@link #write}, but also from the files of a member. The new node is alone.
   *
   * @param alone the configuration of the new node, which names its folder
   */
  public static void writeAlone(ServerConfig config, ServerConfig alone) throws IOException {
    try (SalvageSource old = new SalvageSource(config, step -> {})) {
      NodeIdentity identity = old.log.identity();
      NodeId self = identity == null ? new NodeId(1) : identity.nodeId();
      KeptSettings kept = new KeptSettings(alone, old);
      kept.readRows();
      kept.build(NodeData.directoryOf(alone), NodeData.alone(alone, self), true);
    }
  }

  private void readRows() {
    StateRemains state = source.state();
    boolean areUsersInDoubt = false;
    if (state != null) {
      LostRows lost = new LostRows();
      state.holes().forEach(lost::add);
      areUsersInDoubt =
          lost.mayInclude(KeyLayout.USER)
              || (state.mayBeStale() && !source.isCopy)
              || state.lostRowCount() == Long.MAX_VALUE;
      state.forEachCurrent(
          (key, value) -> {
            if (isKept(key)) {
              rows.put(key, KeyLayout.bytes(value));
            }
          });

      areUsersInDoubt |= state.hasLaterRow(KeptSettings::isKept);
    }
    // A change of the users is acknowledged only when a checkpoint has it.
    areUsersInDoubt |=
        !source.includesLastCheckpoint()
            && (source.hasGap() || (!source.isLogSound && !source.isCopy));
    if (areUsersInDoubt) {
      throw new UnusableDirectoryException(
          "the old files do not prove its users and settings. If the node still starts on them, remove any LOAD, and start and stop it once. Otherwise, "
              + WITHOUT_USERS);
    }
  }

  private static boolean isKept(byte[] key) {
    return key[0] == KeyLayout.USER
        || (key[0] == KeyLayout.META
            && Stream.of(SettingRow.values()).anyMatch(row -> Arrays.equals(row.rawKey(), key)));
  }

  private void build(Path folder, Configuration members, boolean skipsRevisions) {
    StateRemains remains = source.state();
    Applied old = remains == null ? new Applied(0, 0, 0, 0, 0, new byte[0]) : remains.applied();
    try (StateDirectory directory =
        StateDirectory.create(NodeFile.STATE.in(folder), NodeData.stateOptions(config))) {
      try (LmdbTables tables = directory.openTables()) {
        long index = Math.max(old.index(), source.lastIndex());
        VersionedStore.initialize(
            tables, new Applied(index, old.term(), 0, 0, 0, ConfigurationCodec.encode(members)));
      }
      RestoredState state =
          new RestoredState(config, directory.openTables(), new Moment.Now(), Set.of());
      try (VersionedStore store = state.store()) {
        // The first entry creates the state. Each replayed entry then brings its own version.
        byte[] first = new byte[EntryFormat.HEADER_BYTES];
        EntryFormat.seal(first, 0, 0, 0, random.nextLong(), 0);
        state.append(old.term() + 1, EntryKind.COMMANDS, first);
        source.log.forEach(this::keepTraits);
        state.putOldRows(rows);
        CommandTable table = ReplayCommands.table();
        source.log.forEach(entry -> replaySettings(entry, table, state));
        // This derives the exclusions, whose old row refers to revisions and objects.
        state.write(
            keyspace -> new RuleChanges(keyspace).change(HistorySettings.read(keyspace.reads())));
        if (rows.containsKey(SettingRow.CACHE.rawKey())) {
          state.write(
              keyspace -> new RuleChanges(keyspace).change(CacheSettings.read(keyspace.reads())));
        }
        // A gap ends at the clock's number. Only earlier gaps of a wrong clock can be above that.
        while (skipsRevisions
            && store.applied().revision() <= Math.max(old.revision(), Integer.MAX_VALUE)) {
          state.renewIncarnation(store.applied().term());
        }
        NodeIdentity fresh = NodeData.newIdentity(config, members.members().iterator().next().id());
        state.writeWithLog(folder, Objects.requireNonNullElse(source.log.identity(), fresh));
      }
      Directories.sync(directory.current());
    }
  }

  /** The node may have died before a checkpoint had its first entry. */
  private void keepTraits(LogEntry entry) {
    if (entry.kind() == EntryKind.COMMANDS
        && EntryFormat.action(entry.payload()) instanceof SetBudget budget
        && !budget.traits().equals(DataTraits.NONE)) {
      rows.putIfAbsent(SettingRow.TRAITS.rawKey(), budget.traits().encode());
    }
  }

  /** Applies the changes that the last checkpoint lacks, each as an entry of its own. */
  private void replaySettings(LogEntry entry, CommandTable table, RestoredState state) {
    if (entry.index() > source.stateIndex() && entry.kind() == EntryKind.COMMANDS) {
      EntryCommands commands = new EntryCommands(entry.payload());
      while (commands.next()) {
        CommandSpec spec = table.byId(commands.id());
        if (spec != null && COMMANDS.contains(spec.name())) {
          byte[] alone = EntryFormat.replaceCommands(entry.payload(), commands.bytes(), 1);
          state.append(
              Math.max(entry.term() + 1, state.applied().term()), EntryKind.COMMANDS, alone);
        }
      }
    }
  }
}
