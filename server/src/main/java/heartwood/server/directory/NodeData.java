package heartwood.server.directory;

import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.Sizing;
import heartwood.server.dispatch.consensus.MembershipRequests;
import heartwood.server.founding.ClusterIds;
import heartwood.server.keyspace.limit.MemoryBounds;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.storage.Applied;
import heartwood.storage.DirectoryLock;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.FileRoom;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LogSalvage;
import heartwood.storage.snapshot.LogVerdict;
import heartwood.storage.snapshot.LostState;
import heartwood.storage.version.VersionedStore;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's data directory: its identity, its log and its state.
 *
 * <pre>
 *   dir/log/            the journal: the newest records; LMDB: entries, votes, identity
 *   dir/state/          LMDB: the state at one applied index, and a file that names the current one
 *   dir/RUNNING         exists while a process uses the directory, and after a crash: {@link RunningMark}
 *   dir/METERED         exists if a heap below 1 GB is enough for the log: {@link MeteredMark}
 *   dir/PASSWORD        the last password that was set while the cluster was running
 *   dir/BACKUP          when the last backup was made, and how far the archive reaches
 *   dir/FOUNDING        exists only while the node founds a cluster: {@link FoundingFile}
 * </pre>
 *
 * <p>A directory is created once, with an explicit setting. An existing one is opened, or refused
 * if it belongs to another node.
 */
public final class NodeData {
  private static final Logger logger = LoggerFactory.getLogger(NodeData.class);

  private static final int SCAN_BYTES = 4 << 20;

  private final Path directory;
  private final NodeIdentity identity;
  private final LmdbLogStore log;
  private final StateFiles files;
  private final Configuration configuration;
  private final RunningMark mark;

  /** Whether the node has failed, and unnoticed damage may be the reason. */
  private volatile boolean isInDoubt;

  private NodeData(
      Path directory, NodeIdentity identity, LmdbLogStore log, StateFiles files, RunningMark mark) {
    this.directory = directory;
    this.identity = identity;
    this.log = log;
    this.files = files;
    this.configuration = ConfigurationCodec.decode(files.store().applied().configuration());
    this.mark = mark;
    MeteredMark.update(directory, files.store());
  }

  public static NodeData open(ServerConfig config) {
    Path directory = directoryOf(config);
    try {
      DirectoryModes.tighten(directory);
      return Files.exists(directory.resolve("log"))
          ? reopenMarked(config, directory)
          : create(config, directory);
    } catch (LogException | StorageException | UncheckedIOException e) {
      throw unusable(directory, e);
    }
  }

  /** Creates the data of a node that has founded or joined a cluster of {@code cluster-peers}. */
  public static NodeData create(
      ServerConfig config, NodeIdentity identity, Configuration configuration) {
    Path directory = directoryOf(config);
    try {
      DirectoryModes.tighten(directory);
      return create(config, directory, identity, configuration);
    } catch (LogException | StorageException | UncheckedIOException e) {
      throw unusable(directory, e);
    }
  }

  /** Whether the directory has a node's log. */
  public static boolean exists(ServerConfig config) {
    return Files.exists(directoryOf(config).resolve("log"));
  }

  /**
   * Checks that the directory is free or may be created, without opening its data.
   *
   * @throws UnusableDirectoryException if it is not
   */
  public static void requireAvailable(ServerConfig config) {
    Path directory = directoryOf(config);
    try {
      if (Files.exists(directory.resolve("log"))) {
        DirectoryLock.acquire(directory.resolve("log")).close();
      } else {
        requireMayCreate(config, directory);
        requireWritable(directory);
        StateFiles.requireUnused(directory.resolve("state"), stateOptions(config));
      }
    } catch (StorageException | UncheckedIOException e) {
      throw unusable(directory, e);
    }
  }

  private static void requireWritable(Path directory) {
    Path parent = directory.getParent();
    if (!Files.exists(directory) && parent != null) {
      requireWritable(parent);
    } else if (!Files.isDirectory(directory)) {
      throw new StorageException.WrongDirectory(directory + ": is a file, not a directory");
    } else if (!Files.isWritable(directory)) {
      throw new StorageException.WrongDirectory(directory + ": not a writable directory");
    }
  }

  /** The absolute path of {@code dir}. */
  public static Path directoryOf(ServerConfig config) {
    return Path.of(config.get(Directives.DIR)).toAbsolutePath().normalize();
  }

  private static UnusableDirectoryException unusable(Path directory, RuntimeException cause) {
    String disk = DiskFault.told(directory, cause);
    return new UnusableDirectoryException(
        "dir " + directory + ": " + (disk == null ? FileFault.told(cause) : disk), cause);
  }

  private static void requireMayCreate(ServerConfig config, Path directory) {
    RecoveryMark.requireNoneCutShort(directory);
    if (ListenAddress.hasPeers(config)) {
      return; // The peers decide.
    }
    if (config.get(Directives.CLUSTER_JOIN)) {
      requireJoinable(config);
    } else if (!config.get(Directives.CLUSTER_MEMBERS).isEmpty()
        && !config.get(Directives.CLUSTER_BOOTSTRAP)) {
      throw new UnusableDirectoryException(
          "dir "
              + directory
              + " holds no data. To start a new cluster, set cluster-bootstrap yes. To join an"
              + " existing one, set cluster-join yes. If this node has lost its disk, give it a new"
              + " node-id: its votes are lost with the disk, so the old id is not safe.");
    }
  }

  private static NodeData create(ServerConfig config, Path directory) {
    requireMayCreate(config, directory);
    List<MemberAddress> members = config.get(Directives.CLUSTER_MEMBERS);
    boolean joins = config.get(Directives.CLUSTER_JOIN);
    SecureRandom random = new SecureRandom();
    String name = config.get(Directives.CLUSTER_ID);
    long clusterId =
        ClusterIds.expected(config).orElse(name.isEmpty() ? random.nextLong() : clusterId(name));
    NodeIdentity identity =
        new NodeIdentity(
            clusterId,
            new NodeId(config.get(Directives.NODE_ID)),
            random.nextLong() & Long.MAX_VALUE);
    Configuration configuration = joins ? Configuration.NONE : configuration(config, members);
    return create(config, directory, identity, configuration);
  }

  private static NodeData create(
      ServerConfig config, Path directory, NodeIdentity identity, Configuration configuration) {
    StateFiles.create(
        directory.resolve("state"),
        new Applied(0, 0, 0, 0, 0, ConfigurationCodec.encode(configuration)),
        stateOptions(config));
    LmdbLogStore log = LmdbLogStore.create(directory.resolve("log"), identity, logOptions(config));
    return open(config, directory, identity, log, RunningMark.set(directory));
  }

  private static void requireJoinable(ServerConfig config) {
    if (config.get(Directives.CLUSTER_ID).isEmpty() || ListenAddress.own(config) == null) {
      throw new UnusableDirectoryException(
          "cluster-join needs the cluster-id, and the address of this node, "
              + config.get(Directives.NODE_ID)
              + ", in cluster-members.");
    }
  }

  /** The address of this node in the configuration, or null. */
  public static @Nullable Member addressOf(ServerConfig config, NodeId self) {
    MemberAddress told = ListenAddress.own(config);
    return told == null ? null : told.asMember(self);
  }

  private static NodeData reopenMarked(ServerConfig config, Path directory) {
    RunningMark mark;
    DirectoryLock lock = DirectoryLock.acquire(directory.resolve("log"));
    try {
      mark = RunningMark.set(directory);
    } finally {
      lock.close();
    }
    boolean isOpen = false;
    try {
      NodeData data = reopen(config, directory, mark);
      isOpen = true;
      return data;
    } finally {
      if (!isOpen) {
        mark.withdraw();
      }
    }
  }

  private static NodeData reopen(ServerConfig config, Path directory, RunningMark mark) {
    LmdbLogStore log;
    try {
      if (mark.isCheckWanted()) {
        logger.warn(
            "last process crashed or ended during its start, checking the whole log and state dir={}",
            directory);
      }
      log =
          LmdbLogStore.open(
              directory.resolve("log"),
              identity -> requireOurs(config, directory, identity),
              logOptions(config));
    } catch (LogException.Corrupt damage) {
      log = salvageLog(config, directory, damage);
    }
    return open(config, directory, log.identity(), log, mark);
  }

  /**
   * Keeps what is intact, if the other nodes can supply the rest. Until then, this one abstains.
   */
  private static LmdbLogStore salvageLog(
      ServerConfig config, Path directory, LogException.Corrupt damage) {
    LogSalvage salvage = LogSalvage.of(directory.resolve("log"), logOptions(config));
    if (salvage == null || !salvage.isRepairable()) {
      throw new UnusableDirectoryException(
          "dir "
              + directory
              + ": the log cannot be read ("
              + damage.getMessage()
              + "). Acknowledged writes may be missing, and no other nodes can repair this log, so"
              + " the node does not start. If it is the only node, "
              + (salvage == null ? "" : "keep what is intact with heartwood recover --salvage, or ")
              + "restore a backup. Otherwise replace it. "
              + replacement(config),
          damage);
    }
    requireOurs(config, directory, salvage.identity());
    logger.warn(
        "log damaged, abstaining until the leader has repaired it dir={} damage=\"{}\"",
        directory,
        damage.getMessage());
    return salvage.open();
  }

  /** Tells the operator how to replace this node. */
  private static String replacement(ServerConfig config) {
    if (ListenAddress.hasPeers(config)) {
      return "Move the contents of the directory away and start the node: it joins under a new number. If a majority of the cluster is lost, see heartwood recover.";
    }
    int number = config.get(Directives.NODE_ID);
    return "Remove the node with heartwood cluster remove "
        + number
        + " (or RAFT REMOVE "
        + number
        + " on another node), and add a new one with heartwood cluster add (or RAFT ADD). If a"
        + " majority of the cluster is lost, see heartwood recover.";
  }

  private static void requireOurs(ServerConfig config, Path directory, NodeIdentity identity) {
    String name = config.get(Directives.CLUSTER_ID);
    int number = config.get(Directives.NODE_ID);
    long id = identity.clusterId();
    if (id != ClusterIds.expected(config).orElse(id)) {
      throw new UnusableDirectoryException(
          "cluster-expect-id: dir "
              + directory
              + " belongs to cluster "
              + ClusterIds.text(id)
              + "; correct one of the two directives."
              + RecoveryMark.renamed(directory));
    }
    boolean isOurCluster = name.isEmpty() || ClusterIds.haveSameName(id, clusterId(name));
    if (!isOurCluster || (number != Directives.AUTO && number != identity.nodeId().number())) {
      throw new UnusableDirectoryException(
          "dir "
              + directory
              + " belongs to node "
              + identity.nodeId().number()
              + (isOurCluster ? "" : " of another cluster")
              + (number == Directives.AUTO ? ", not to a node" : ", not to node " + number)
              + " of this one. Correct dir, node-id or cluster-id."
              + RecoveryMark.renamed(directory));
    }
  }

  private static NodeData open(
      ServerConfig config,
      Path directory,
      NodeIdentity identity,
      LmdbLogStore log,
      RunningMark mark) {
    StateFiles files = null;
    try {
      new FoundingFile(directory).delete();
      files = openState(config, directory.resolve("state"), log, mark);
      Applied applied = files.store().applied();
      maybeSuspectStaleLog(directory, files, log);
      if (!applied.isLost() && LogVerdict.reconcile(applied, log) == LogVerdict.DISCARD) {
        logger.info(
            "log was reset because it does not match the state's last entry baseIndex={}",
            log.baseIndex());
      }
      return new NodeData(directory, identity, log, files, mark);
    } catch (StorageException.Corrupt damage) {
      boolean isReplaceable =
          damage instanceof StorageException.Condemned || hasOthers(config, log);
      log.close();
      throw new UnusableDirectoryException(
          "dir "
              + directory
              + ": the state cannot be used ("
              + damage.getMessage()
              + "), so the node does not start. The log and the votes are sound. "
              + (isReplaceable
                  ? replacement(config)
                  : "There is no other node to get it from: look for damage with heartwood verify,"
                      + " and restore a backup."),
          damage);
    } catch (RuntimeException e) {
      if (files != null) {
        files.close();
      }
      log.close();
      throw e;
    }
  }

  /**
   * A checkpoint waits until the log has its entries. So only a snapshot that was just installed
   * can be ahead of an intact log.
   */
  private static void maybeSuspectStaleLog(Path directory, StateFiles files, LmdbLogStore log) {
    Applied applied = files.store().applied();
    if (applied.index() > Math.max(log.lastIndex(), files.firstIndex())) {
      boolean isSuspect =
          log.tryMarkSuspect(Math.max(applied.term(), log.hardState().currentTerm()));
      logger.warn(
          "log is older than the state, later writes may be missing here dir={} lastIndex={} appliedIndex={} suspect={}",
          directory,
          log.lastIndex(),
          applied.index(),
          isSuspect);
    }
  }

  /**
   * Opens the state. If it is damaged and there are other nodes, the damaged files are moved aside.
   * The node then starts without a state and gets a snapshot from its leader. A state that differs
   * from that of the other nodes is not replaced, because an operator must find the reason.
   */
  private static StateFiles openState(
      ServerConfig config, Path path, LmdbLogStore log, RunningMark mark) {
    try {
      if (LostState.isMissing(path)) {
        throw new StorageException.Corrupt(path + " holds no state");
      }
      if (mark.isCheckWanted()) {
        StateFiles.readThrough(path, stateOptions(config));
        mark.enter(RunningMark.Phase.STARTING);
      }
      return openUsableFiles(config, path, log);
    } catch (StorageException.Condemned wrong) {
      throw wrong;
    } catch (StorageException.Corrupt damage) {
      if (!hasOthers(config, log)) {
        throw damage;
      }
      logger.error(
          "damaged state moved aside, keeping the log and votes and fetching a snapshot damage=\"{}\"",
          damage.getMessage());
      LostState.setAside(path, stateOptions(config), ConfigurationCodec.encode(Configuration.NONE));
      return openFiles(config, path, log);
    }
  }

  private static StateFiles openUsableFiles(ServerConfig config, Path path, LmdbLogStore log) {
    StateFiles files;
    try {
      files = openFiles(config, path, log);
    } catch (StorageException.Corrupt | StorageException.Full explained) {
      throw explained;
    } catch (RuntimeException | InternalError e) {
      StateFiles.readThrough(path, stateOptions(config)); // A damaged page can cause any exception.
      throw e;
    }
    Applied applied = files.store().applied();
    if (!applied.isLost() && applied.index() < log.baseIndex()) {
      files.close();
      throw new StorageException.Corrupt(
          "the log begins after entry "
              + log.baseIndex()
              + ", but the state ends at entry "
              + applied.index());
    }
    return files;
  }

  private static StateFiles openFiles(ServerConfig config, Path path, LmdbLogStore log) {
    return StateFiles.open(
        path,
        stateOptions(config),
        overlaySize(config),
        Sizing.of(config)::pageCacheBytes,
        log::lastIndex);
  }

  private static OverlaySize overlaySize(ServerConfig config) {
    OverlaySize size = OverlaySize.of(config, MemoryBounds.MAX_OVERLAY_BYTES);
    if (size.minBytes() < config.get(Directives.OVERLAY_MAX_BYTES)) {
      logger.info("overlay-max-bytes is limited by the heap bytes={}", size.minBytes());
    }
    return size;
  }

  /**
   * Whether the cluster has other nodes, according to the last configuration in the log or, if
   * there is none, to the node's settings. The node must also know its own address, because without
   * a state it cannot look it up.
   */
  private static boolean hasOthers(ServerConfig config, LmdbLogStore log) {
    boolean isOneOfSeveral =
        config.get(Directives.CLUSTER_MEMBERS).size() > 1
            || config.get(Directives.CLUSTER_PEERS).size() > 1
            || config.get(Directives.CLUSTER_JOIN);
    Configuration last = lastConfiguration(log);
    return ListenAddress.own(config) != null
        && (last == null ? isOneOfSeveral : last.members().size() > 1);
  }

  private static @Nullable Configuration lastConfiguration(LmdbLogStore log) {
    Configuration last = null;
    try {
      for (long index = log.baseIndex() + 1; index <= log.lastIndex(); ) {
        for (LogEntry entry : log.read(index, log.lastIndex(), SCAN_BYTES)) {
          index = entry.index() + 1;
          if (entry.kind() == EntryKind.CONFIGURATION) {
            last = ConfigurationCodec.decode(entry.payload());
          }
        }
      }
    } catch (LogException.Corrupt damage) {
      // The damaged entry may be a configuration. Other nodes, if any, can replace it.
      return null;
    }
    return last;
  }

  /** The number that represents a cluster's name in messages between nodes. */
  public static long clusterId(String name) {
    CRC32C crc = new CRC32C();
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    crc.update(bytes);
    return (long) name.hashCode() << 32 | crc.getValue();
  }

  private static Configuration configuration(ServerConfig config, List<MemberAddress> addresses) {
    if (addresses.isEmpty()) {
      return Configuration.of(List.of(placeholder(config)));
    }
    List<Member> members = new ArrayList<>();
    for (MemberAddress address : addresses) {
      members.add(MembershipRequests.member(address));
    }
    return Configuration.of(members);
  }

  /** The member for a node that starts alone: see {@link #hasPlaceholder}. */
  public static Member placeholder(ServerConfig config) {
    return new Member(
        new NodeId(config.get(Directives.NODE_ID)),
        "127.0.0.1",
        config.get(Directives.PORT),
        config.get(Directives.PROXY_PORT),
        0,
        0);
  }

  public static LmdbOptions logOptions(ServerConfig config) {
    return LmdbOptions.forLog().withMinMapSizeBytes(config.get(Directives.LOG_MAP_SIZE));
  }

  public static LmdbOptions stateOptions(ServerConfig config) {
    return LmdbOptions.forState().withMinMapSizeBytes(config.get(Directives.STATE_MAP_SIZE));
  }

  public Path directory() {
    return directory;
  }

  public NodeIdentity identity() {
    return identity;
  }

  public LmdbLogStore log() {
    return log;
  }

  public VersionedStore store() {
    return files.store();
  }

  /** Marks the state as wrong. No process of this node will open it again. */
  public void condemnState(String why) {
    files.condemn(why);
  }

  /** The used bytes in the state's file. */
  public long stateBytes() {
    return files.usedBytes();
  }

  /** The remaining room in the log's file. */
  public FileRoom logRoom() {
    return log.room();
  }

  /** Called when log and state are open and the log is replayed. */
  public void noteServing() {
    mark.enterServing();
  }

  /** Called when a scrub has found no damage. */
  public void noteSound() {
    mark.enter(RunningMark.Phase.SERVING);
  }

  /** The cluster's configuration in the state at the start. The log may contain a later one. */
  public Configuration configuration() {
    return configuration;
  }

  /** The address of this node: from its own settings, or from the cluster's configuration. */
  public Member self(ServerConfig config) {
    Member told = addressOf(config, identity.nodeId());
    Member self = told != null ? told : configuration.member(identity.nodeId());
    if (self == null) {
      throw new UnusableDirectoryException(
          identity.nodeId() + " is no longer a member of its cluster");
    }
    return self;
  }

  /** The settings, completed with the address that the cluster has for this node. */
  public ServerConfig complete(ServerConfig config) {
    Member self = self(config);
    return hasPlaceholder(config, self)
        ? config
        : ListenAddress.complete(config, MemberAddress.of(self));
  }

  /**
   * Marks the state as damaged if the failure was caused by corruption. Returns whether it was
   * marked.
   */
  public boolean noteDamage(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof StorageException.Corrupt) {
        files.markDamaged(String.valueOf(cause.getMessage()));
        return true;
      }
    }
    isInDoubt = DiskFault.told(directory, failure) == null;
    return false;
  }

  public StateFiles files() {
    return files;
  }

  public NodeSnapshots snapshots(
      LiveConfig config, ReplicatedKeyspace state, Consumer<Throwable> onDamage) {
    return new NodeSnapshots(
        identity.nodeId(),
        files,
        () -> config.get(Directives.DISK_MIN_FREE),
        () -> hasOthers(config.current(), log),
        state.reads()::stopReaders,
        state::load,
        onDamage);
  }

  /** Whether the last process died, possibly in the middle of a write. */
  public boolean wasInterrupted() {
    return mark.wasThere();
  }

  public void close() {
    MeteredMark.update(directory, files.store());
    files.close();
    log.close();
    if (isInDoubt) {
      mark.enter(RunningMark.Phase.FAILED);
    } else {
      mark.remove();
    }
  }

  /**
   * Whether the Raft configuration has a placeholder instead of the node's address, because the
   * node was started alone. A placeholder has no peer port.
   */
  public static boolean hasPlaceholder(ServerConfig config, Member self) {
    return self.peerPort() == 0 && ListenAddress.own(config) == null;
  }
}
