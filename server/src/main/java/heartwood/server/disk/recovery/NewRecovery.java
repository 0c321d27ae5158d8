package heartwood.server.disk.recovery;

import heartwood.engine.version.ClusterVersion;
import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.OfflineEntries;
import heartwood.server.disk.directory.RecoveryMark;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.directory.SalvageAdvice;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.disk.recovery.Recovery.Options;
import heartwood.server.replication.EntryFormat;
import heartwood.storage.Applied;
import heartwood.storage.DiskAccount;
import heartwood.storage.StorageException;
import heartwood.storage.journal.Journal;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.LogVerdict;
import heartwood.storage.snapshot.LostState;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Plans and writes the new log of a {@link Recovery}. Confined to one thread. */
final class NewRecovery {

  private final Path directory;
  private final ServerConfig config;
  private final NodeIdentity identity;
  private final Applied applied;
  private final OfflineEntries offline;
  private Configuration before;
  private final HardState hardState;

  /** The last index of the log when the recovery was planned. */
  private final long foundLastIndex;

  /** Whether the log is kept, or only the state. */
  private final LogVerdict verdict;

  /** The last index that is kept. Invariant: not below the applied index. */
  private final long lastIndex;

  private final Options options;
  private final SkippedEntries skipped;

  /** The log time after the last entry that is kept. */
  private long stampMillis;

  /** The size of the entries that are kept. */
  private long entryBytes;

  /** Why the log may lack acknowledged entries, or null. */
  private final @Nullable String loss;

  /** See {@link Recovery#dropAddress}. */
  private boolean dropsAddress;

  /** The last checkpoint of the node. */
  private record FoundState(Applied applied, int clusterVersion) {}

  private NewRecovery(
      ServerConfig config, FoundState state, SurvivingLog survivor, Options options) {
    LmdbLogStore log = survivor.store();
    this.options = options;
    this.skipped = new SkippedEntries(options.skippedIndexes());
    this.directory = NodeData.directoryOf(config);
    this.config = config;
    this.identity = log.identity();
    this.applied = state.applied();
    this.offline = new OfflineEntries(config, state.clusterVersion());
    this.hardState = log.hardState();
    this.foundLastIndex = log.lastIndex();
    this.verdict = LogVerdict.judge(applied, log);
    if (verdict == LogVerdict.REFUSE) {
      throw new UnusableDirectoryException(
          String.format(
              "dir %s: entries are missing between the state and the log: the state ends with entry"
                  + " %d, the log begins after entry %d. Recover from another surviving node, or"
                  + " restore a backup.",
              directory, applied.index(), log.baseIndex()));
    }
    long intactIndex =
        options.maySalvage() ? survivor.lastIntactIndex(applied.index()) : log.lastIndex();
    this.lastIndex = verdict == LogVerdict.KEEP ? intactIndex : applied.index();
    this.loss = survivor.loss(intactIndex);
    this.before = ConfigurationCodec.decode(applied.configuration());
    this.stampMillis = applied.stamp();
    NodeData.forEachEntry(log, applied.index(), lastIndex, entry -> examine(skipped.filter(entry)));
    skipped.requireAllFound(applied.index(), lastIndex);
    // An empty journal has two files. The disk's margin is meant for the log, so this may use it.
    long bytes = Math.max(entryBytes, 2L * Journal.DEFAULT_FILE_BYTES);
    String shortage = DiskAccount.refusal(directory, bytes - DiskAccount.marginBytes(directory));
    if (shortage != null) {
      throw new UnusableDirectoryException(shortage + " " + SalvageSpace.MORE_SPACE);
    }
  }

  /**
   * Reads a node's data. Makes only the changes that a normal start makes, and changes no log
   * entry.
   */
  static NewRecovery of(ServerConfig config, Options options) {
    Path directory = NodeData.directoryOf(config);
    FoundState state = stateOf(config);
    if (state.applied().isLost()) {
      throw new UnusableDirectoryException(
          directory,
          "the state is lost, and the node was waiting for a snapshot from its leader. Recover from another surviving node, or restore a backup.");
    }
    try (SurvivingLog log = SurvivingLog.open(config, state.applied(), options.maySalvage())) {
      return new NewRecovery(config, state, log, options);
    } catch (LogException.Corrupt e) {
      throw new UnusableDirectoryException(
          directory,
          e.getMessage()
              + ". Recover from another node that survived, or restore a backup."
              + (options.maySalvage()
                  ? ""
                  : " With --salvage, the entries before the damage are kept."),
          e);
    }
  }

  private void examine(LogEntry entry) {
    entryBytes += entry.payload().length;
    if (entry.kind() == EntryKind.CONFIGURATION) {
      before = ConfigurationCodec.decode(entry.payload());
    } else if (entry.kind() == EntryKind.COMMANDS && options.resetsTime()) {
      stampMillis = Math.max(stampMillis, EntryFormat.stampMillis(entry.payload()));
    }
  }

  /** A state that was marked as damaged, or put aside, is used if it passes a full check. */
  private static FoundState stateOf(ServerConfig config) {
    Path path = NodeFile.STATE.in(NodeData.directoryOf(config));
    if (NodeData.exists(config) && LostState.isMissing(path)) {
      throw unusable(config, new StorageException.Corrupt(path + " holds no state"));
    }
    try (StateDirectory state = NodeData.openState(config)) {
      state.recheck();
      state.tryTakeBack(0);
      try (LmdbTables tables = state.openTables()) {
        return new FoundState(VersionedStore.appliedOf(tables), VersionedStore.rulesOf(tables));
      }
    } catch (StorageException.Corrupt damage) {
      throw unusable(config, damage);
    }
  }

  private static UnusableDirectoryException unusable(
      ServerConfig config, StorageException.Corrupt damage) {
    Path directory = NodeData.directoryOf(config);
    return new UnusableDirectoryException(
        "dir %s: the state cannot be used (%s). Recover from another surviving node, or restore a backup."
                .formatted(directory, damage.getMessage())
            + (ListenAddress.isStandalone(config) ? " " + SalvageAdvice.of(directory) : ""),
        damage);
  }

  void dropAddress() {
    dropsAddress = true;
  }

  boolean hasNoAddress() {
    return NodeData.isAlone(before, identity.nodeId()) && before.members().get(0).peerPort() == 0;
  }

  List<PeerAddress> otherMembers() {
    return before.members().stream()
        .filter(member -> !member.id().equals(identity.nodeId()))
        .map(member -> MemberAddress.of(member).peer())
        .toList();
  }

  List<String> plan(String newClusterId) {
    List<String> lines = new ArrayList<>(planOfTheCluster(newClusterId));
    lines.addAll(skipped.lines());
    if (options.resetsTime()) {
      lines.add(TimeReset.plan(stampMillis));
    }
    return lines;
  }

  private List<String> planOfTheCluster(String newClusterId) {
    String found =
        String.format(
            "%s holds %s of cluster %016x, whose voters were %s.",
            directory, identity.nodeId(), identity.clusterId(), new TreeSet<>(before.voters()));
    if (loss == null && verdict == LogVerdict.KEEP && NodeData.isAlone(before, identity.nodeId())) {
      return List.of(
          found,
          "Its log ends with entry %s. Its files list no other member. The log of a single node has all acknowledged writes."
              .formatted(lastIndex),
          "%s becomes the only member of a new cluster, %s."
              .formatted(identity.nodeId(), newClusterId),
          planOfTheIncarnation());
    }
    return List.of(
        found,
        planOfTheLog(),
        String.format(
            "%s becomes the only member of a new cluster, %s. No node of the old one can come"
                + " back. Make sure that none of them runs: otherwise there are two clusters, and"
                + " their data drifts apart.",
            identity.nodeId(), newClusterId),
        planOfTheIncarnation());
  }

  private String planOfTheIncarnation() {
    return "The cluster gets a new incarnation, so it refuses revisions that name the old one."
        + (offline.isBelowFloor()
            ? " Its cluster version rises to at least %d, which older releases cannot open."
                .formatted(ClusterVersion.FLOOR)
            : "");
  }

  private String planOfTheLog() {
    if (loss != null) {
      return String.format(
          "Its log is damaged (%s). The entries up to %d are kept, committed or not. Later writes are LOST, even acknowledged ones. Prefer a node with an intact log that reaches further.",
          loss, lastIndex);
    }
    if (verdict != LogVerdict.KEEP) {
      return planWithoutTheLog();
    }
    return String.format(
        "Its log ends with entry %d. The node does not know whether the last %d were committed."
            + " All are kept, so writes that were never committed may take effect. Later entries"
            + " that only the other nodes had are lost.",
        lastIndex, Math.max(0, lastIndex - knownCommitted()));
  }

  private String planWithoutTheLog() {
    return String.format(
        "A snapshot brought its state to entry %d, and its log does not continue from there. The"
            + " state is kept and the log is not. Later entries that only the other nodes had are"
            + " lost.",
        lastIndex);
  }

  private long knownCommitted() {
    return Math.max(hardState.commitIndex(), applied.index());
  }

  void replaceLog(String newClusterId) {
    long newId = RestoredCluster.clusterId(config, newClusterId);
    if (ClusterIds.haveSameName(newId, identity.clusterId())) {
      throw new UnusableDirectoryException(
          "the new cluster needs a name that differs from the old one");
    }
    if (newClusterId.isBlank() || newClusterId.indexOf('\n') >= 0) {
      throw new UnusableDirectoryException(
          "the new cluster's name must be one line, and not empty");
    }
    try (Replacement next = Replacement.begin(directory, Replacement.Kind.RECOVERY)) {
      Path log = NodeFile.LOG.in(next.folder());
      write(newId, log);
      RecoveryMark mark =
          new RecoveryMark(newClusterId, line(newClusterId, newId) + skipped.note());
      mark.write(log);
      RecoveryMark.note(mark.line(), directory, next.folder());
      next.commit();
    }
  }

  private void write(long newId, Path target) {
    NodeIdentity renewed = NodeData.newIdentity(newId, self().id());
    long term = Math.max(hardState.currentTerm(), applied.term()) + 1;
    long index = lastIndex + 1;
    List<LogEntry> founding = foundingEntries(index, term);
    try (SurvivingLog survivor = SurvivingLog.open(config, applied, options.maySalvage())) {
      LmdbLogStore old = survivor.store();
      requireAsFound(old);
      try (LmdbLogStore fresh = LmdbLogStore.create(target, renewed, NodeData.logOptions(config))) {
        fresh.reset(applied.index(), applied.term());
        HardState meanwhile = new HardState(term, null, applied.index());
        for (long next = applied.index() + 1; next < index; next = fresh.lastIndex() + 1) {
          List<LogEntry> entries = old.read(next, index - 1, NodeData.READ_BYTES);
          fresh.write(new LogBatch(entries.stream().map(skipped::filter).toList(), meanwhile));
        }
        fresh.write(new LogBatch(founding, new HardState(term, null, lastIndex + founding.size())));
      }
    }
  }

  /**
   * The new cluster's first entries. The incarnation and the version change through the log, so
   * nodes that join later get the same ones.
   */
  private List<LogEntry> foundingEntries(long index, long term) {
    byte[] alone = ConfigurationCodec.encode(Configuration.of(List.of(self())));
    List<LogEntry> entries = new ArrayList<>();
    entries.add(new LogEntry(index, term, EntryKind.CONFIGURATION, alone));
    for (byte[] payload : offline.newIncarnation()) {
      entries.add(new LogEntry(index + entries.size(), term, EntryKind.COMMANDS, payload));
    }
    return entries;
  }

  /**
   * Checks that the node has not run since the plan was made. The operator may take a long time to
   * decide, and newer entries must not be lost.
   */
  private void requireAsFound(LmdbLogStore log) {
    if (log.lastIndex() != foundLastIndex || !log.hardState().equals(hardState)) {
      throw new UnusableDirectoryException(
          String.format(
              "dir %s: the node has run since the plan was made: its log ends with entry %d"
                  + " (expected: %d). Stop the node, and run heartwood recover again.",
              directory, log.lastIndex(), foundLastIndex));
    }
  }

  /** The node's address from its configuration or, if there is none, from the old cluster. */
  private Member self() {
    if (dropsAddress) {
      return NodeData.alone(config, RestoredCluster.firstNode(config)).members().get(0);
    }
    @Nullable Member told = NodeData.addressOf(config, identity.nodeId());
    Member self = told == null ? before.member(identity.nodeId()) : told;
    if (self == null) {
      throw new UnusableDirectoryException(
          "cluster-members must have the address of node " + identity.nodeId().number());
    }
    return self;
  }

  private String line(String newClusterId, long newId) {
    return String.format(
        "RECOVER %s from cluster %016x, voters %s, %s to %d committed to %d, as cluster %s (%016x)",
        identity.nodeId(),
        identity.clusterId(),
        new TreeSet<>(before.voters()),
        verdict == LogVerdict.KEEP ? "log" : "state without log",
        lastIndex,
        knownCommitted(),
        newClusterId,
        newId);
  }
}
