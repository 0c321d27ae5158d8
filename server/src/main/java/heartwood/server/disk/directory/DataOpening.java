package heartwood.server.disk.directory;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.Sizing;
import heartwood.storage.Applied;
import heartwood.storage.DirectoryLock;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.lmdb.LogSalvage;
import heartwood.storage.snapshot.LogVerdict;
import heartwood.storage.snapshot.LostState;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a data directory, and carries out those steps of the {@link StartPlan} that need peers.
 * Confined to one thread.
 *
 * <pre>
 *   a doubtful RunningMark     check the whole state first
 *   a failed read              try once more, before it counts as damage
 *   log older than the state   become a suspect; without peers, warn
 *   sound state put aside      take it back
 * </pre>
 *
 * <p>{@link NodeData#noteDamage} leaves the marks for the next start. Raft's {@code LogRepair}
 * replaces single entries while the node runs, and {@link FileWatch} looks after what was put
 * aside.
 */
final class DataOpening {
  private static final Logger logger = LoggerFactory.getLogger(DataOpening.class);

  private final ServerConfig config;
  private final Path directory;
  private final Path statePath;
  private final RunningMark mark;

  /** Marks the directory as running. The caller must hold the lock of its log. */
  DataOpening(ServerConfig config) {
    this.config = config;
    directory = NodeData.directoryOf(config);
    statePath = NodeFile.STATE.in(directory);
    mark = RunningMark.set(directory);
  }

  static NodeData reopen(ServerConfig config, NodeData.Peers peers) {
    DirectoryModes.tighten(config);
    DataOpening opening;
    DirectoryLock lock = DirectoryLock.acquire(NodeFile.LOG.in(NodeData.directoryOf(config)));
    try (lock) {
      opening = new DataOpening(config);
    }
    try {
      return opening.open(opening.openLog(peers));
    } catch (RuntimeException | Error e) {
      opening.mark.withdraw();
      throw e;
    }
  }

  private LmdbLogStore openLog(NodeData.Peers peers) {
    if (mark.isCheckWanted()) {
      logger.warn(
          "last process crashed or ended during its start, checking the whole log and state dir={}",
          directory);
    }
    Path log = NodeFile.LOG.in(directory);
    try {
      return withSecondTry(
          () -> LmdbLogStore.open(log, this::requireOurs, NodeData.logOptions(config)));
    } catch (LogException.Corrupt damage) {
      return salvageLog(damage, peers);
    }
  }

  /** Retries once after an I/O error, because one failed read is no reason for a repair. */
  private static <T> T withSecondTry(Supplier<T> opening) {
    try {
      return opening.get();
    } catch (LogException.Corrupt | StorageException.Corrupt e) {
      if (!DiskFault.mayPass(e)) {
        throw e;
      }
      logger.warn("read failed, trying again reason=\"{}\"", e.getMessage());
      return opening.get();
    }
  }

  /**
   * Keeps the intact part of the log, if the other nodes can supply the rest. Until they have, this
   * node does not vote.
   */
  private LmdbLogStore salvageLog(LogException.Corrupt damage, NodeData.Peers peers) {
    LogSalvage salvage = LogSalvage.of(NodeFile.LOG.in(directory), NodeData.logOptions(config));
    StartPlan plan = planFor(damage, salvage != null && salvage.isRepairable());
    if (salvage == null || plan.step() != StartPlan.Step.REPAIR_LOG) {
      throw DiskFault.mayPass(damage)
          ? damage
          : new UnusableDirectoryException(plan.refusal(), damage);
    }
    requireOurs(salvage.identity());
    boolean isCopied = LogCopy.tryPutAside(NodeFile.LOG.in(directory), salvage.isSuspect());
    if ((DiskFault.mayPass(damage) || !isCopied)
        && !peers.haveLeader(salvage.identity(), membersInState())) {
      throw new UnusableDirectoryException(
          directory,
          damage.getMessage()
              + ". This log may have the last copy of some writes, so it stays unchanged. Start the node again when the disk works and has space for a copy of the log, or when the other nodes have a leader.",
          damage);
    }
    logger.warn(
        "log damaged, abstaining until the leader has repaired it dir={} damage=\"{}\"",
        directory,
        damage.getMessage());
    return salvage.open();
  }

  private Configuration membersInState() {
    try (StateDirectory state = NodeData.openState(config);
        LmdbTables tables = state.openTables()) {
      return ConfigurationCodec.decode(VersionedStore.appliedOf(tables).configuration());
    } catch (StorageException e) {
      return Configuration.NONE;
    }
  }

  /**
   * The plan for this damage. It assumes that the node has peers: if it refuses the start, {@code
   * SelfRepair} checks whether the node is alone and can repair itself.
   */
  private StartPlan planFor(RuntimeException damage, boolean canPeersRepair) {
    StartPlan.Need need = canPeersRepair ? StartPlan.Need.PEERS : StartPlan.Need.OPERATOR;
    return StartPlan.of(damage, need, StartPlan.Origin.OWN, config);
  }

  private void requireOurs(NodeIdentity identity) {
    String name = config.get(Directives.CLUSTER_ID);
    // NodeData.self checks the number of a possible last member, because that needs the open log.
    int number = NodeData.namesNoCluster(config) ? Directives.AUTO : config.get(Directives.NODE_ID);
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
    boolean isOurCluster = name.isEmpty() || ClusterIds.haveSameName(id, NodeData.clusterId(name));
    if (!isOurCluster || (number != Directives.AUTO && number != identity.nodeId().number())) {
      throw new UnusableDirectoryException(
          "dir "
              + directory
              + " belongs to node "
              + identity.nodeId().number()
              + (isOurCluster ? "" : " of another cluster")
              + (number == Directives.AUTO ? ", not to a node" : ", not to node " + number)
              + " of this one. Correct dir, node-id or cluster-id."
              + RecoveryMark.renamed(directory)
              + (ListenAddress.isUnnamed(config)
                  ? " " + SalvageAdvice.ofLastVolume(directory, identity)
                  : growthAdvice(name)));
    }
  }

  private String growthAdvice(String clusterName) {
    return config.isDropIn() && ListenAddress.hasPeers(config)
        ? " To make a cluster of a single node's data, run this on that node only, with the same HEARTWOOD_ variables: "
            + SalvageAdvice.command(
                "--if-needed --new-cluster-id " + clusterName + " --yes", directory)
        : "";
  }

  NodeData open(LmdbLogStore log) {
    StateFiles files = null;
    try {
      new FoundingFile(directory).delete();
      files = openState(log);
      Applied applied = files.store().applied();
      maybeSuspectStaleLog(files, log);
      if (!applied.isLost() && LogVerdict.reconcile(applied, log) == LogVerdict.DISCARD) {
        logger.info(
            "log was reset because it does not match the state's last entry baseIndex={}",
            log.baseIndex());
      }
      return new NodeData(directory, log, files, mark);
    } catch (StorageException.Corrupt damage) {
      String refusal = planFor(damage, canFetchState(config, log)).refusal();
      log.close();
      throw new UnusableDirectoryException(
          refusal.isEmpty() // Even an empty state cannot be opened.
              ? "dir %s: %s. %s"
                  .formatted(directory, damage.getMessage(), StartPlan.replacement(config))
              : refusal,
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
   * Marks the log as suspect if the state is ahead of it, because it may have lost entries. A
   * checkpoint waits until the log has its entries, so only a snapshot that was just installed can
   * be ahead of an intact log.
   */
  private void maybeSuspectStaleLog(StateFiles files, LmdbLogStore log) {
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
  private StateFiles openState(LmdbLogStore log) {
    try {
      return withSecondTry(() -> openCheckedFiles(log));
    } catch (StorageException.Corrupt damage) {
      if (planFor(damage, canFetchState(config, log)).step() != StartPlan.Step.FETCH_STATE) {
        throw damage;
      }
      logger.error(
          "damaged state moved aside, keeping the log and votes and fetching a snapshot damage=\"{}\"",
          damage.getMessage());
      LostState.setAside(
          statePath, NodeData.stateOptions(config), ConfigurationCodec.encode(Configuration.NONE));
      return openFiles(log);
    }
  }

  private StateFiles openCheckedFiles(LmdbLogStore log) {
    if (LostState.isMissing(statePath)) {
      throw new StorageException.Corrupt(statePath + " holds no state");
    }
    maybeTakeBack(log);
    if (mark.isCheckWanted()) {
      StateFiles.readThrough(statePath, NodeData.stateOptions(config));
      mark.enter(RunningMark.Phase.STARTING);
    }
    return openUsableFiles(log);
  }

  private void maybeTakeBack(LmdbLogStore log) {
    StateDirectory state = NodeData.openState(config);
    try (state) {
      if (state.tryTakeBack(log.baseIndex())) {
        logger.warn(
            "state that was put aside passed a full check, using it again dir={}", statePath);
      }
    } catch (RuntimeException e) { // A damaged page can cause any exception.
      logger.warn(
          "state that was put aside is still unusable reason=\"{}\"", FileFault.describe(e));
    }
  }

  private StateFiles openUsableFiles(LmdbLogStore log) {
    StateFiles files;
    try {
      files = openFiles(log);
    } catch (StorageException.Corrupt | StorageException.Full explained) {
      throw explained;
    } catch (RuntimeException | InternalError e) {
      StateFiles.readThrough(
          statePath, NodeData.stateOptions(config)); // A damaged page can cause any exception.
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

  private StateFiles openFiles(LmdbLogStore log) {
    return StateFiles.open(
        statePath,
        NodeData.stateOptions(config),
        overlaySize(),
        Sizing.of(config)::pageCacheBytes,
        log::lastIndex);
  }

  private OverlaySize overlaySize() {
    OverlaySize size = OverlaySize.of(config, MemoryBounds.MAX_OVERLAY_BYTES);
    if (size.minBytes() < config.get(Directives.OVERLAY_MAX_BYTES)) {
      logger.info("overlay-max-bytes is limited by the heap bytes={}", size.minBytes());
    }
    return size;
  }

  /**
   * Whether other nodes can supply a state, according to the last configuration in the log or, if
   * there is none, to the node's settings. The node must also know its own address, because without
   * a state it cannot look it up.
   */
  static boolean canFetchState(ServerConfig config, LmdbLogStore log) {
    boolean isOneOfSeveral =
        config.get(Directives.CLUSTER_MEMBERS).size() > 1
            || config.get(Directives.CLUSTER_PEERS).size() > 1
            || config.get(Directives.CLUSTER_JOIN);
    Configuration last = lastConfiguration(log, 0);
    return ListenAddress.own(config) != null
        && (last == null ? isOneOfSeveral : last.members().size() > 1);
  }

  static @Nullable Configuration lastConfiguration(LmdbLogStore log, long afterIndex) {
    AtomicReference<Configuration> last = new AtomicReference<>();
    try {
      NodeData.forEachEntry(
          log,
          Math.max(afterIndex, log.baseIndex()),
          log.lastIndex(),
          entry -> {
            if (entry.kind() == EntryKind.CONFIGURATION) {
              last.set(ConfigurationCodec.decode(entry.payload()));
            }
          });
      return last.get();
    } catch (LogException.Corrupt damage) {
      // The damaged entry may be a configuration. Other nodes, if any, can replace it.
      return null;
    }
  }
}
