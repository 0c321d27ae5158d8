package heartwood.server.disk.directory;

import static java.util.Objects.requireNonNull;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.ServerConfig;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.StandingWarnings;
import heartwood.storage.DirectoryLock;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.FileRoom;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.VersionedStore;
import java.io.File;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's data directory: its identity, its log and its state. {@link NodeFile} lists its files.
 *
 * <p>A directory is created once, with an explicit setting ({@link DataCreation}). An existing one
 * is opened, or refused if it belongs to another node ({@link DataOpening}).
 */
public final class NodeData {
  private static final Logger logger = LoggerFactory.getLogger(NodeData.class);

  /** How much of a log a start or a tool reads at once. */
  public static final int READ_BYTES = 4 << 20;

  private final Path directory;
  private final NodeIdentity identity;
  private final LmdbLogStore log;
  private final StateFiles files;
  private volatile @Nullable NodeSnapshots snapshots;
  private final Configuration configuration;

  /** The last entry that {@link #configuration} includes. */
  private final long configurationIndex;

  private final RunningMark mark;
  private final StandingWarnings warnings;

  /** Whether the node has failed, and unnoticed damage may be the reason. */
  private volatile boolean isInDoubt;

  private volatile boolean hasStartFailed;

  NodeData(Path directory, LmdbLogStore log, StateFiles files, RunningMark mark) {
    this.directory = directory;
    this.identity = log.identity();
    this.log = log;
    this.files = files;
    this.configuration = ConfigurationCodec.decode(files.store().applied().configuration());
    this.configurationIndex = files.store().applied().index();
    this.mark = mark;
    this.warnings = new StandingWarnings(identity.nodeId().toString());
    MeteredMark.update(directory, files.store());
  }

  /** Opens or creates a directory without asking any peer. */
  public static NodeData open(ServerConfig config) {
    return open(config, (self, members) -> false);
  }

  /** Asks the other nodes during a start. */
  public interface Peers {
    /**
     * Whether they have a leader while this node is down. That proves an intact majority. Blocks.
     *
     * @param members those of the last checkpoint; none if the state cannot be read
     */
    boolean haveLeader(NodeIdentity self, Configuration members);
  }

  public static NodeData open(ServerConfig config, Peers peers) {
    return explained(
        config,
        () -> exists(config) ? DataOpening.reopen(config, peers) : DataCreation.create(config));
  }

  /** Creates the data of a node that has founded or joined a cluster of {@code cluster-peers}. */
  public static NodeData create(
      ServerConfig config, NodeIdentity identity, Configuration configuration) {
    return explained(config, () -> DataCreation.create(config, identity, configuration));
  }

  /** Whether the directory has a node's log. */
  public static boolean exists(ServerConfig config) {
    return Files.exists(NodeFile.LOG.in(directoryOf(config)));
  }

  /**
   * See {@link Replacement#finishInterrupted}.
   *
   * @throws UnusableDirectoryException if a replacement is running, or cannot be finished
   */
  public static Replacement.@Nullable Finished finishInterrupted(ServerConfig config) {
    return explained(config, () -> Replacement.finishInterrupted(directoryOf(config)));
  }

  /** Opens only the log. */
  public static LmdbLogStore openLog(ServerConfig config) {
    return LmdbLogStore.open(NodeFile.LOG.in(directoryOf(config)), logOptions(config));
  }

  /** Locks and opens only the state's directory. */
  public static StateDirectory openState(ServerConfig config) {
    return StateDirectory.open(NodeFile.STATE.in(directoryOf(config)), stateOptions(config));
  }

  /** Visits the entries after one index, up to and including another. */
  public static void forEachEntry(
      LogStore log, long afterIndex, long lastIndex, Consumer<LogEntry> action) {
    for (long index = afterIndex + 1; index <= lastIndex; ) {
      for (LogEntry entry : log.read(index, lastIndex, READ_BYTES)) {
        action.accept(entry);
        index = entry.index() + 1;
      }
    }
  }

  /**
   * Checks that the directory is free or may be created, without opening its data.
   *
   * @throws UnusableDirectoryException if it is not
   */
  public static void requireAvailable(ServerConfig config) {
    Path directory = directoryOf(config);
    try {
      if (Replacement.isCommitted(directory)) {
        return; // The start will finish that replacement first.
      }
      if (Files.exists(NodeFile.LOG.in(directory))) {
        DirectoryLock.acquire(NodeFile.LOG.in(directory)).close();
      } else {
        DataCreation.requireMayCreate(config, directory);
        DataCreation.requireWritable(directory);
        StateFiles.requireUnused(NodeFile.STATE.in(directory), stateOptions(config));
      }
    } catch (StorageException | UncheckedIOException e) {
      throw unusable(directory, e);
    }
  }

  public StandingWarnings warnings() {
    return warnings;
  }

  /** The absolute path of {@code dir}. */
  public static Path directoryOf(ServerConfig config) {
    return Path.of(config.get(Directives.DIR)).toAbsolutePath().normalize();
  }

  /** Works on a directory, and explains any failure of its files to the operator. */
  public static <T extends @Nullable Object> T explained(ServerConfig config, Supplier<T> work) {
    try {
      return work.get();
    } catch (LogException | StorageException | UncheckedIOException e) {
      throw unusable(directoryOf(config), e);
    }
  }

  private static UnusableDirectoryException unusable(Path directory, RuntimeException cause) {
    String disk = DiskFault.describe(directory, cause);
    String reason = disk == null ? FileFault.describe(cause) : disk;
    if (cause.getCause() instanceof AccessDeniedException denied && denied.getFile() != null) {
      Path file = Path.of(denied.getFile());
      // The file's folder may be the one that the node cannot enter.
      while (!Files.exists(file) && file.getParent() != null) {
        file = file.getParent();
      }
      reason += ". The node cannot use " + file + FileOwner.advice(file);
    }
    return new UnusableDirectoryException(directory, reason, cause);
  }

  /** The address of this node in the configuration, or null. */
  public static @Nullable Member addressOf(ServerConfig config, NodeId self) {
    MemberAddress told = ListenAddress.own(config);
    return told == null ? null : told.asMember(self);
  }

  /** The number that represents a cluster's name in messages between nodes. */
  public static long clusterId(String name) {
    CRC32C crc = new CRC32C();
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    crc.update(bytes);
    return (long) name.hashCode() << 32 | crc.getValue();
  }

  /**
   * The identity of a new directory in the cluster that the settings name, or else in a new one.
   */
  public static NodeIdentity newIdentity(ServerConfig config, NodeId self) {
    String name = config.get(Directives.CLUSTER_ID);
    long clusterId = name.isEmpty() ? new SecureRandom().nextLong() : clusterId(name);
    return newIdentity(ClusterIds.expected(config).orElse(clusterId), self);
  }

  public static NodeIdentity newIdentity(long clusterId, NodeId self) {
    return new NodeIdentity(clusterId, self, new SecureRandom().nextLong() & Long.MAX_VALUE);
  }

  /**
   * The membership of a single node. If its settings name no address, see {@link #hasPlaceholder}.
   */
  public static Configuration alone(ServerConfig config, NodeId self) {
    int port = config.get(Directives.PORT);
    Member placeholder =
        new Member(self, "127.0.0.1", port, config.get(Directives.PROXY_PORT), 0, 0);
    return Configuration.of(
        List.of(Objects.requireNonNullElse(addressOf(config, self), placeholder)));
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

  /** The size of the log's files, which keep space for more entries. May block. */
  public long logFileBytes() {
    return bytesOf(NodeFile.LOG.in(directory()).toFile());
  }

  /** A file that is deleted meanwhile counts as empty. */
  private static long bytesOf(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(NodeData::bytesOf).sum();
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

  /** Whether the newest membership in the files has no other member. Reads the log. */
  public boolean isAlone() {
    return isAlone(newestConfiguration(), identity.nodeId());
  }

  private Configuration newestConfiguration() {
    Configuration logged = DataOpening.lastConfiguration(log, configurationIndex);
    return logged == null ? configuration : logged;
  }

  /**
   * Whether a membership has this node and no other, which is what "alone" means in this package.
   *
   * @param self null if damage has destroyed the node's identity
   */
  public static boolean isAlone(Configuration members, @Nullable NodeId self) {
    return members.members().size() == 1 && (self == null || members.isMember(self));
  }

  /**
   * Makes a single node that starts from a copy of its files skip revisions. The original may have
   * gone on, and clients may have stored its later revisions as fencing tokens. A member of a
   * cluster gets those revisions from its leader instead. Durable on return.
   */
  public void maybeSkipRevisions(ServerConfig config) {
    if (isAlone()) {
      long term = Math.max(log.hardState().currentTerm(), store().applied().term()) + 1;
      List<LogEntry> entries = new ArrayList<>();
      for (byte[] payload : new OfflineEntries(config, store().rules()).revisionGap()) {
        long index = log.lastIndex() + 1 + entries.size();
        entries.add(new LogEntry(index, term, EntryKind.COMMANDS, payload));
      }
      log.write(new LogBatch(entries, new HardState(term, null, log.hardState().commitIndex())));
      logger.info("skipping the revisions that earlier data may have used dir={}", directory);
    }
  }

  /** The address of this node: from its own settings, or from the cluster's configuration. */
  public Member self(ServerConfig config) {
    Member told = addressOf(config, identity.nodeId());
    Member self = told != null ? told : configuration.member(identity.nodeId());
    if (told == null && (self == null || self.peerPort() != 0)) {
      Member newest = newestConfiguration().member(identity.nodeId());
      if (newest != null && newest.peerPort() == 0) { // A recovery has made it a single node.
        return newest;
      }
    }
    if (namesNoCluster(config) && (self == null || self.peerPort() != 0)) {
      if (isAlone()) { // The last member of a cluster. Its host name may be gone.
        return requireNonNull(alone(config, identity.nodeId()).member(identity.nodeId()));
      } else if (identity.nodeId().number() != config.get(Directives.NODE_ID)
          || (!NetworkRules.allowsRemotePeers(config)
              && newestConfiguration().members().stream()
                  .anyMatch(member -> !NetworkRules.isLoopback(member.host())))) {
        throw new UnusableDirectoryException(
            "dir %s belongs to node %s of a cluster with other members. Start it with that cluster's settings. To make it a single node, first remove the others with RAFT REMOVE. %s"
                .formatted(
                    directory,
                    identity.nodeId().number(),
                    SalvageAdvice.ofLastVolume(directory, identity)));
      }
    }
    if (self == null) {
      throw new UnusableDirectoryException(
          identity.nodeId() + " is no longer a member of its cluster");
    }
    return self;
  }

  /**
   * Whether a drop-in has the settings of a single Redis. It then takes the data of any node that
   * is alone, without that node's address. So does the private node on a free port that loads its
   * dumps.
   */
  public static boolean namesNoCluster(ServerConfig config) {
    return (config.isDropIn() || config.get(Directives.PORT) == 0)
        && ListenAddress.isUnnamed(config)
        && !config.isGiven(Directives.NODE_ID);
  }

  /** The settings, completed with the address that the cluster has for this node. */
  public ServerConfig complete(ServerConfig config) {
    Member self = self(config);
    return hasPlaceholder(config, self)
        ? config
        : ListenAddress.complete(config, MemberAddress.of(self));
  }

  /**
   * Marks the state as damaged if the failure was caused by wrong or missing bytes. Returns whether
   * it was marked.
   */
  public boolean noteDamage(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof StorageException.Corrupt) {
        isInDoubt = true; // The doubt remains if the state cannot be marked, as on a full disk.
        if (DiskFault.mayPass(cause)) {
          return false;
        }
        files.markDamaged(String.valueOf(cause.getMessage()));
        isInDoubt = false;
        return true;
      }
    }
    isInDoubt = DiskFault.describe(directory, failure) == null;
    return false;
  }

  /**
   * Advice on damage for the operator of a single node, beginning with a space. Empty for other
   * nodes and other failures.
   */
  public String adviceFor(Throwable failure, boolean isAlone) {
    for (Throwable cause = failure; isAlone && cause != null; cause = cause.getCause()) {
      if (cause instanceof StorageException.Corrupt) {
        return " The next start rebuilds the state if that loses nothing. "
            + SalvageAdvice.of(directory);
      }
      if (cause instanceof LogException.Corrupt) {
        return " " + SalvageAdvice.of(directory);
      }
    }
    return "";
  }

  public StateFiles files() {
    return files;
  }

  public NodeSnapshots snapshots(
      LiveConfig config, ReplicatedKeyspace state, Consumer<Throwable> onDamage) {
    snapshots =
        new NodeSnapshots(
            identity.nodeId(),
            files,
            () -> DiskSpace.minFreeBytes(config.current(), directory()),
            () -> DataOpening.canFetchState(config.current(), log),
            state.reads()::stopReaders,
            state::load,
            onDamage);
    return snapshots;
  }

  /**
   * Deletes the snapshots, and the old files of repairs and replacements. Returns the copies of the
   * state that are still in use.
   */
  List<Path> discardOldCopies() {
    if (log.suspectTerm() != 0) {
      throw new StorageException("its log is being repaired");
    }
    NodeSnapshots present = snapshots;
    if (present != null) {
      present.withdraw();
      present.discardReceived();
    }
    LogCopy.discard(NodeFile.LOG.in(directory));
    Replacement.deleteOldFiles(directory);
    return files.discardStatesAside();
  }

  /** Whether the last process died, possibly in the middle of a write. */
  public boolean wasInterrupted() {
    return mark.wasThere();
  }

  /** The node will not serve, so the next start must still learn of an earlier crash. */
  public void onFailedStart() {
    hasStartFailed = true;
  }

  public void close() {
    VersionedStore last = files.store();
    if (last.durable().index() == last.applied().index()) { // Otherwise old entries may replay.
      MeteredMark.update(directory, last);
    }
    files.close();
    log.close();
    if (isInDoubt) {
      mark.enter(RunningMark.Phase.FAILED);
    } else if (hasStartFailed) {
      mark.withdraw();
    } else {
      mark.remove();
    }
  }

  /** Closes the files as the end of the process would: the next start sees an interruption. */
  public void abandon() {
    files.close();
    log.close();
  }

  /**
   * Whether the Raft configuration has a placeholder instead of the node's address, because the
   * node was started alone. A placeholder has no peer port.
   */
  public static boolean hasPlaceholder(ServerConfig config, Member self) {
    return self.peerPort() == 0 && ListenAddress.own(config) == null;
  }
}
