package heartwood.server.recovery;

import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.FileOwner;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.NodeFile;
import heartwood.server.directory.RecoveryMark;
import heartwood.server.directory.Replacement;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.founding.ClusterIds;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LogSalvage;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates a new cluster with a single member from the data of a surviving node, when the majority
 * of the old cluster is permanently lost. The node must be stopped.
 *
 * <p>Like etcd, it keeps all entries of the log and treats them as committed. A node learns only
 * later that an entry is committed, so dropping the others could lose acknowledged writes. The
 * price is that writes may take effect that were never committed. The plan contains the highest
 * possible number of these. Committed entries that this node never received are lost. A log is
 * dropped only if a normal start would also drop it, because it does not continue from the state.
 *
 * <p>The new log has the entries that the state lacks, a membership of this node alone, and a new
 * incarnation. Its new cluster id keeps the old members away. If a run is interrupted after its
 * commit, the next one finishes it, under the name from the first run.
 *
 * <p>Confined.
 */
public sealed interface Recovery permits NewRecovery, InterruptedRecovery {
  /**
   * What a recovery may give up.
   *
   * @param maySalvage whether to keep the intact part of a damaged log, instead of refusing it
   * @param skippedIndexes the entries to leave out
   * @param resetsTime whether to set log time back to this machine's clock, without the history
   */
  record Options(boolean maySalvage, Set<Long> skippedIndexes, boolean resetsTime) {}

  /**
   * Reads a node's data. Makes only the changes that a normal start makes, and changes no log
   * entry.
   *
   * @throws UnusableDirectoryException if the node is running, or its data cannot start a cluster
   */
  static Recovery of(ServerConfig config) {
    return of(config, new Options(false, Set.of(), false));
  }

  static Recovery of(ServerConfig config, Options options) {
    RecoveryFiles files =
        new RecoveryFiles(Path.of(config.get(Directives.DIR)).toAbsolutePath().normalize());
    try {
      Replacement.Finished finished = NodeData.finishInterrupted(config);
      RecoveryMark begun =
          finished != null && finished.kind() == Replacement.Kind.RECOVERY
              ? RecoveryMark.read(files.log())
              : files.cutShort(config.get(Directives.CLUSTER_ID));
      if (!NodeData.exists(config) && NodeFile.RECOVERY_WORK.isIn(files.directory())) {
        NodeData.requireAvailable(config); // It explains that.
      }
      return begun == null
          ? NewRecovery.of(config, files, options)
          : new InterruptedRecovery(files, begun, config, options);
    } catch (LogException.Corrupt e) {
      throw new UnusableDirectoryException(
          "dir "
              + files.directory()
              + ": "
              + e.getMessage()
              + ". Recover from another node that survived, or restore a backup."
              + (options.maySalvage()
                  ? ""
                  : " With --salvage, the entries before the damage are kept."),
          e);
    } catch (LogException | StorageException | UncheckedIOException e) {
      throw NodeData.unusable(files.directory(), e);
    } finally {
      FileOwner.keep(files.directory());
    }
  }

  /**
   * Whether the directory has the data of a cluster with another name, or an unfinished recovery.
   * Does not open the state, which a node that is not to be recovered may repair by itself.
   *
   * @throws UnusableDirectoryException if the node is running, or its log cannot be read
   */
  static boolean isNeeded(ServerConfig config, String newClusterId) {
    RecoveryFiles files = new RecoveryFiles(NodeData.directoryOf(config));
    try {
      if (Replacement.Kind.RECOVERY.isCommittedIn(files.directory())) {
        return true; // The recovery finishes it, and may have more to do.
      }
      NodeData.finishInterrupted(config);
      if (files.cutShort("") != null) {
        return true;
      }
      if (!NodeData.exists(config)) {
        return false;
      }
      long clusterId = identityOf(files, config).clusterId();
      return !ClusterIds.haveSameName(clusterId, NodeData.clusterId(newClusterId));
    } catch (LogException | StorageException | UncheckedIOException e) {
      throw NodeData.unusable(files.directory(), e);
    } finally {
      FileOwner.keep(files.directory());
    }
  }

  /** A damaged log is no reason to fail: the node's start may repair it. */
  private static NodeIdentity identityOf(RecoveryFiles files, ServerConfig config) {
    try (LmdbLogStore log = LmdbLogStore.open(files.log(), NodeData.logOptions(config))) {
      return log.identity();
    } catch (LogException.Corrupt damage) {
      LogSalvage salvage = LogSalvage.of(files.log(), NodeData.logOptions(config));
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
  @Nullable String begunAs();

  /**
   * Describes what was found and what the recovery will do, in sentences for the operator who must
   * decide.
   *
   * @throws UnusableDirectoryException if an earlier run used another name
   */
  List<String> plan(String newClusterId);

  /**
   * Carries out the plan. Durable on return.
   *
   * @param newClusterId the new cluster's name, which the node's configuration must contain from
   *     now on
   * @return what the operator must know in addition to the plan
   * @throws UnusableDirectoryException if the recovery is impossible, or impossible under this name
   */
  List<String> carryOut(String newClusterId);
}
