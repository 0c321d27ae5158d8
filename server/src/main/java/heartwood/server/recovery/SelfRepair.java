package heartwood.server.recovery;

import heartwood.raft.log.LogException;
import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.SalvageMarks;
import heartwood.server.directory.StateFiles;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.founding.ClusterIds;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.LostState;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node, and repairs what a node without peers may repair unasked. Stateless.
 *
 * <pre>
 *   state damaged or missing, and the log has what it lacks   rebuild the state
 *   a copy of a running drop-in                               check everything first
 *     and only the end of its log is missing                  salvage it
 *   any other damage                                          refuse, and name the command
 * </pre>
 */
public final class SelfRepair {
  private static final Logger logger = LoggerFactory.getLogger(SelfRepair.class);

  private SelfRepair() {}

  /** Must run before anything else looks at the directory. */
  public static void finishInterrupted(ServerConfig config) {
    try {
      Path kept = Salvage.maybeFinish(config);
      if (kept != null) {
        logger.warn("interrupted repair finished oldFiles={}", kept);
      }
    } catch (InvalidPathException e) {
      return; // The start explains that.
    }
  }

  /**
   * @param start called once more after a repair
   * @throws StartException if the node must not or cannot start
   */
  public static ServerNode start(ServerConfig config, Supplier<ServerNode> start) {
    ServerNode.requireStartable(config);
    Path directory = NodeData.directoryOf(config);
    try {
      if (NodeData.exists(config) && FileIdentity.mayBeCopy(directory, config.isDropIn())) {
        logger.info("data may be a copy, checking the whole log and state dir={}", directory);
        if (!FileIdentity.isRecorded(directory)) {
          FileIdentity.record(
              directory); // A probe that kills a long check must not do so for ever.
        }
        RuntimeException damage = findDamage(config, FileIdentity.isCopy(directory));
        if (damage != null) {
          tryRepair(config, damage);
        }
      }
      FileIdentity.forget(
          directory); // Any further damage is damage in place, also in a later copy.
    } catch (LogException | StorageException | UncheckedIOException e) {
      throw new RecoveryFiles(directory).explain(e);
    }
    ServerNode node;
    try {
      node = start.get();
    } catch (StartException refusal) {
      Throwable cause =
          refusal.getCause() instanceof UnusableDirectoryException unusable
              ? unusable.getCause()
              : null;
      if (!(cause instanceof StorageException.Corrupt damage) || !tryRepair(config, damage)) {
        throw refusal;
      }
      node = start.get();
    }
    if (config.isDropIn()) {
      FileIdentity.record(directory);
    }
    return node;
  }

  private static @Nullable RuntimeException findDamage(ServerConfig config, boolean isCopy) {
    Path state = NodeData.directoryOf(config).resolve("state");
    try {
      if (LostState.isMissing(state)) {
        return new StorageException.Corrupt(state + " holds no state");
      }
      StateFiles.readThrough(state, NodeData.stateOptions(config));
      try (StateDirectory directory = StateDirectory.open(state, NodeData.stateOptions(config));
          LmdbTables tables = directory.openTables();
          LmdbLogStore log =
              LmdbLogStore.open(state.resolveSibling("log"), NodeData.logOptions(config))) {
        long applied = VersionedStore.appliedOf(tables).index();
        if (applied < log.baseIndex()) {
          return new StorageException.Corrupt("the state ends before the log begins");
        }
        // In place, the running node drops a damaged entry that its state includes.
        NewRecovery.forEachEntry(
            log, isCopy ? log.baseIndex() : applied, log.lastIndex(), entry -> {});
        return null;
      }
    } catch (StorageException.Corrupt | LogException.Corrupt damage) {
      if (DiskFault.mayPass(damage) && isCopy) {
        throw damage;
      }
      return damage;
    }
  }

  /** Returns false if the rules for a cluster apply. */
  private static boolean tryRepair(ServerConfig config, RuntimeException damage) {
    if (DiskFault.mayPass(damage) || damage instanceof StorageException.Condemned) {
      return false;
    }
    Path directory = NodeData.directoryOf(config);
    boolean isCopy = FileIdentity.isCopy(directory);
    String reason;
    try (Salvage salvage =
        new Salvage(config, step -> logger.info("repair in progress step=\"{}\"", step))) {
      Salvage.Need need = salvage.need();
      if (need == Salvage.Need.PEERS) {
        return false;
      }
      if (need == Salvage.Need.REBUILD
          || (need == Salvage.Need.TRUNCATION && isCopy && ClusterIds.expected(config).isEmpty())) {
        List<String> lines =
            salvage.prepare(new Recovery.Options(need == Salvage.Need.TRUNCATION, Set.of(), false));
        logger.warn(
            "files repaired damage=\"{}\" oldFiles={} result=\"{}\"",
            damage.getMessage(),
            salvage.commit(),
            String.join(" ", lines));
        return true;
      }
      reason =
          isCopy && need == Salvage.Need.CONSENT
              ? "This is a copy of a running node. "
                  + salvage.mismatch()
                  + ". Use another copy, or rename this copy's RDB dump to LOAD and start again."
              : "A repair may lose data, so the node does not start.";
    } catch (IOException
        | UncheckedIOException
        | LogException
        | StorageException
        | StartException e) {
      reason = "The repair has failed: " + FileFault.describe(e);
    }
    throw new StartException(
        "dir "
            + directory
            + ": "
            + damage.getMessage()
            + ". "
            + reason
            + (reason.endsWith(SalvageSpace.DROP_HISTORY)
                ? ""
                : " " + SalvageMarks.advice(directory)),
        damage);
  }
}
