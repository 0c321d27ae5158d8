package heartwood.server.disk.recovery;

import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.engine.command.script.ScriptThread;
import heartwood.engine.keyspace.limit.HeapTooSmallException;
import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.Directives;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.FileOwner;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.RecoveryMark;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.lmdb.LogSalvage;
import heartwood.storage.snapshot.LogVerdict;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.StampReset;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates a new cluster with a single member from the data of a surviving node, when the majority
 * of the old cluster is permanently lost. The node must be stopped.
 *
 * <p>Like etcd, it keeps all entries of the log and treats them as committed. A node learns only
 * later that an entry is committed, so dropping the others could lose acknowledged writes. The
 * trade-off is that writes may take effect that were never committed. The plan contains the highest
 * possible number of these. Committed entries that this node never received are lost. A log is
 * dropped only if a normal start would also drop it, because it does not continue from the state.
 *
 * <p>The new log has the entries that the state lacks, a membership of this node alone, and a new
 * incarnation. Its new cluster id keeps the old members away. If a run is interrupted after its
 * commit, the next one finishes it, under the name from the first run.
 *
 * <p>Confined to one thread at a time.
 */
public final class Recovery {
  /**
   * What a recovery may give up.
   *
   * @param maySalvage whether to keep the intact part of a damaged log, instead of refusing it
   * @param skippedIndexes the entries to leave out
   * @param resetsTime whether to set log time back to this machine's clock, without the history
   */
  public record Options(boolean maySalvage, Set<Long> skippedIndexes, boolean resetsTime) {}

  private final ServerConfig config;
  private final Path directory;
  private final Options options;

  /** The mark of an interrupted run. Invariant: exactly one of the next two fields is null. */
  private final @Nullable RecoveryMark begun;

  private final @Nullable NewRecovery fresh;

  /**
   * Reads a node's data. Makes only the changes that a normal start makes, and changes no log
   * entry.
   *
   * @throws UnusableDirectoryException if the node is running, or its data cannot start a cluster
   */
  public static Recovery of(ServerConfig config) {
    return of(config, new Options(false, Set.of(), false));
  }

  public static Recovery of(ServerConfig config, Options options) {
    return onFiles(config, () -> new Recovery(config, options));
  }

  private Recovery(ServerConfig config, Options options) {
    this.config = config;
    this.options = options;
    directory = NodeData.directoryOf(config);
    Replacement.Finished finished = NodeData.finishInterrupted(config);
    begun =
        finished != null && finished.kind() == Replacement.Kind.RECOVERY
            ? RecoveryMark.read(NodeFile.LOG.in(directory))
            : RecoveryMark.unfinished(directory, config.get(Directives.CLUSTER_ID));
    if (!NodeData.exists(config) && NodeFile.RECOVERY_WORK.isIn(directory)) {
      NodeData.requireAvailable(config); // This throws, with an explanation.
    }
    if (begun != null && !begun.line().endsWith(SkippedEntries.note(options.skippedIndexes()))) {
      throw new UnusableDirectoryException(
          "an earlier recovery is not finished. Finish it without --skip-entry and --reset-time, and then recover again. It did: "
              + begun.line());
    }
    fresh = begun == null ? NewRecovery.of(config, options) : null;
  }

  private static <T> T onFiles(ServerConfig config, Supplier<T> work) {
    try {
      return NodeData.explained(config, work);
    } finally {
      FileOwner.keep(NodeData.directoryOf(config));
    }
  }

  /**
   * Whether the directory has the data of a cluster with another name, or an unfinished recovery.
   * Does not open the state, which a node that is not to be recovered may repair by itself.
   *
   * @throws UnusableDirectoryException if the node is running, or its log cannot be read
   */
  public static boolean isNeeded(ServerConfig config, String newClusterId) {
    Path directory = NodeData.directoryOf(config);
    if (Replacement.Kind.RECOVERY.isCommittedIn(directory)) {
      return true; // The recovery finishes it, and may have more to do.
    }
    NodeData.finishInterrupted(config);
    long newId = NodeData.clusterId(newClusterId);
    return onFiles(
        config,
        () ->
            RecoveryMark.unfinished(directory, "") != null
                || (NodeData.exists(config)
                    && !ClusterIds.haveSameName(identityOf(config).clusterId(), newId)));
  }

  /** A damaged log is no reason to fail: the node's start may repair it. */
  private static NodeIdentity identityOf(ServerConfig config) {
    try (LmdbLogStore log = NodeData.openLog(config)) {
      return log.identity();
    } catch (LogException.Corrupt damage) {
      LogSalvage salvage =
          LogSalvage.of(NodeFile.LOG.in(NodeData.directoryOf(config)), NodeData.logOptions(config));
      if (salvage == null) {
        throw damage;
      }
      return salvage.identity();
    }
  }

  /**
   * The name that an interrupted earlier run gave the new cluster, or null if there was no such
   * run.
   */
  public @Nullable String begunAs() {
    return begun == null ? null : begun.clusterName();
  }

  /**
   * Drops the node's number and address, so that it can start with the settings of a single node.
   */
  public void dropAddress() {
    if (fresh != null) {
      fresh.dropAddress();
    }
  }

  /** Whether the data already is that of a single node without an address. */
  public boolean hasNoAddress() {
    return fresh != null && fresh.hasNoAddress();
  }

  /** The other members of the old cluster; none if an earlier run has replaced the log. */
  public List<PeerAddress> otherMembers() {
    return fresh == null ? List.of() : fresh.otherMembers();
  }

  /**
   * Describes what was found and what the recovery will do, in sentences for the operator who must
   * decide.
   *
   * @throws UnusableDirectoryException if an earlier run used another name
   */
  public List<String> plan(String newClusterId) {
    if (fresh != null) {
      return fresh.plan(newClusterId);
    }
    RecoveryMark mark = requireBegunAs(newClusterId);
    return List.of(
        String.format(
            "%s: an earlier run wrote the log of a new cluster, %s. It was interrupted, or the node's"
                + " configuration does not name that cluster yet.",
            directory, mark.clusterName()),
        String.format("It did: %s.", mark.line()),
        "This run only does the steps that are left."
            + (options.resetsTime()
                ? " If log time is still ahead, it goes back, and all history and pins are dropped."
                : ""));
  }

  /**
   * Carries out the plan. Durable on return.
   *
   * @param newClusterId the new cluster's name, which the node's configuration must contain from
   *     now on
   * @return what the operator must know in addition to the plan
   * @throws UnusableDirectoryException if the recovery is impossible, or impossible under this name
   */
  public List<String> carryOut(String newClusterId) {
    return onFiles(
        config,
        () -> {
          if (fresh != null) {
            fresh.replaceLog(newClusterId);
          } else {
            RecoveryMark mark = requireBegunAs(newClusterId);
            if (!mark.isNotedIn(directory)) {
              RecoveryMark.note(mark.line(), directory, directory);
            }
          }
          return options.resetsTime() || !options.skippedIndexes().isEmpty()
              ? applyLog()
              : List.of();
        });
  }

  private RecoveryMark requireBegunAs(String newClusterId) {
    RecoveryMark mark = Objects.requireNonNull(begun);
    if (newClusterId.equals(mark.clusterName())) {
      return mark;
    }
    String reason =
        RecoveryMark.unfinished(directory, config.get(Directives.CLUSTER_ID)) == null
            ? "this run has only finished an interrupted recovery, as cluster %1$s. To recover as %2$s, repeat this command."
            : "an earlier recovery, as cluster %1$s, is not finished. Run heartwood recover with"
                + " --new-cluster-id %1$s, and put cluster-id %1$s into the node's configuration,"
                + " before you choose another name.";
    throw new UnusableDirectoryException(
        directory, reason.formatted(mark.clusterName(), newClusterId));
  }

  /**
   * Applies the new log, as a start would. That shows what skipped entries have changed, and must
   * precede a {@link TimeReset}. Returns lines for the user.
   */
  private List<String> applyLog() {
    List<String> report = new ArrayList<>();
    try (LmdbLogStore log = NodeData.openLog(config);
        StateDirectory files = NodeData.openState(config)) {
      ScriptThread.run(() -> apply(log, files, report));
    } catch (UnusableDirectoryException | HeapTooSmallException e) {
      throw new UnusableDirectoryException(
          e.getMessage() + "\nThe new log is in place. Recover again, under another name.", e);
    }
    return report;
  }

  private void apply(LmdbLogStore log, StateDirectory files, List<String> report) {
    long nowMillis = System.currentTimeMillis();
    RestoredState state = new RestoredState(config, files.openTables(), new Moment.Now(), Set.of());
    try (VersionedStore store = state.store()) {
      MovedCuts cuts = new MovedCuts(options.skippedIndexes());
      NodeData.forEachEntry(
          log,
          store.applied().index(),
          log.lastIndex(),
          entry -> {
            state.apply(entry);
            cuts.onApplied(entry, state.replay().isCut());
          });
      report.addAll(cuts.lines());
      if (!options.resetsTime() || !new TimeReset(state, report).tryPrepare(nowMillis)) {
        return;
      }
      store.checkpoint();
    }
    LogVerdict.reconcile(state.applied(), log);
    try (LmdbTables tables = files.openTables()) {
      StampReset.run(tables, nowMillis);
    }
    String change =
        "from " + Timeline.iso(state.applied().stamp()) + " to " + Timeline.iso(nowMillis);
    RecoveryMark.note("RESET TIME " + change, directory, directory);
    report.add(0, "Log time went back " + change + ". History begins there.");
  }
}
