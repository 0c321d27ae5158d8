package heartwood.server.disk.recovery;

import heartwood.raft.log.LogException;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.SalvageAdvice;
import heartwood.server.disk.directory.StartPlan;
import heartwood.server.disk.directory.StartPlan.Need;
import heartwood.server.disk.directory.StartPlan.Origin;
import heartwood.server.disk.directory.StartPlan.Step;
import heartwood.server.disk.directory.StateFiles;
import heartwood.server.disk.directory.UnusableDirectoryException;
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
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the data of a node for its start. It checks a copy first, and carries out those steps of
 * the {@link StartPlan} that a node takes without peers. Stateless.
 */
public final class SelfRepair {
  private static final Logger logger = LoggerFactory.getLogger(SelfRepair.class);

  private SelfRepair() {}

  /**
   * @throws UnusableDirectoryException if the node must not or cannot start
   */
  public static NodeData open(ServerConfig config, NodeData.Peers peers) {
    return NodeData.explained(config, () -> checkAndOpen(config, peers));
  }

  private static NodeData checkAndOpen(ServerConfig config, NodeData.Peers peers) {
    Path directory = NodeData.directoryOf(config);
    Origin origin = FileIdentity.originOf(directory, config.isDropIn());
    if (origin != Origin.OWN) {
      check(config, origin);
    }
    if (!origin.isCopy()) {
      // These are the node's own files, and a later copy must not explain further damage.
      FileIdentity.forget(directory);
    }
    NodeData data = openOrRepair(config, peers, origin);
    try {
      if (origin.isCopy()) {
        data.maybeSkipRevisions(config);
        FileIdentity.forget(directory);
      }
      return data;
    } catch (RuntimeException e) {
      data.onFailedStart();
      data.close();
      throw e;
    }
  }

  /** Lets the next start recognize a copy of a drop-in's files. Call it when the node runs. */
  public static void onStarted(ServerConfig config) {
    if (config.isDropIn()) {
      FileIdentity.record(NodeData.directoryOf(config));
    }
  }

  /** Whether the files are known to be a copy of a running node. Valid until they are opened. */
  public static boolean isLiveCopy(ServerConfig config) {
    return FileIdentity.originOf(NodeData.directoryOf(config), false) == Origin.LIVE_COPY;
  }

  /**
   * Makes the next start treat the files of a stopped node as a copy, whatever their metadata says.
   *
   * @throws UnusableDirectoryException if the node is running, or is not alone
   */
  public static void declareCopy(ServerConfig config) throws IOException {
    Path directory = NodeData.directoryOf(config);
    try (SalvageSource source = new SalvageSource(config, step -> {})) {
      if (source.need() == Need.OPERATOR) {
        throw new UnusableDirectoryException(
            directory,
            "its files do not prove that this node is the only member. A member must not return from a copy. "
                + StartPlan.replacement(config));
      }
      FileIdentity.note(directory, true);
    }
  }

  private static void check(ServerConfig config, Origin origin) {
    Path directory = NodeData.directoryOf(config);
    logger.info("data may be a copy, checking the whole log and state dir={}", directory);
    try {
      FileIdentity.note(directory, origin.isCopy());
    } catch (IOException e) { // The disk may be full.
      logger.warn(
          "file cannot be updated file={} reason=\"{}\"", NodeFile.ORIGIN, FileFault.describe(e));
    }
    RuntimeException damage = findDamage(config, origin == Origin.LIVE_COPY);
    if (damage != null) {
      if (!origin.isCopy()) {
        FileIdentity.forget(directory); // After a refusal, the next start must check again.
      }
      tryRepair(config, damage, origin);
    }
  }

  private static NodeData openOrRepair(ServerConfig config, NodeData.Peers peers, Origin origin) {
    try {
      return NodeData.open(config, peers);
    } catch (UnusableDirectoryException refusal) {
      if (!(refusal.getCause() instanceof RuntimeException damage)
          || !(damage instanceof StorageException.Corrupt || damage instanceof LogException.Corrupt)
          || !tryRepair(config, damage, origin)) {
        throw refusal;
      }
      return NodeData.open(config, peers);
    }
  }

  /** Reads all that a start would use, and returns the first damage, or null. */
  static @Nullable RuntimeException findDamage(ServerConfig config, boolean isLiveCopy) {
    Path state = NodeFile.STATE.in(NodeData.directoryOf(config));
    try {
      if (LostState.isMissing(state)) {
        return new StorageException.Corrupt(state + " holds no state");
      }
      StateFiles.readThrough(state, NodeData.stateOptions(config));
      try (StateDirectory directory = NodeData.openState(config);
          LmdbTables tables = directory.openTables();
          LmdbLogStore log = NodeData.openLog(config)) {
        long applied = VersionedStore.appliedOf(tables).index();
        if (applied < log.baseIndex()) {
          return new StorageException.Corrupt("the state ends before the log begins");
        }
        // In its own files, a running node drops a damaged entry that its state includes.
        NodeData.forEachEntry(
            log, isLiveCopy ? log.baseIndex() : applied, log.lastIndex(), entry -> {});
        return null;
      }
    } catch (StorageException.Corrupt | LogException.Corrupt damage) {
      if (DiskFault.mayPass(damage) && isLiveCopy) {
        throw damage;
      }
      return damage;
    }
  }

  /**
   * Repairs the files of a single node, or throws if it must not. Returns false if the node may
   * have peers, or the damage is not one that it may repair alone.
   */
  private static boolean tryRepair(ServerConfig config, RuntimeException damage, Origin origin) {
    if (!StartPlan.mayRepairAlone(damage)) {
      return false;
    }
    StartPlan plan;
    try (Salvage salvage =
        new Salvage(config, step -> logger.info("repair in progress step=\"{}\"", step))) {
      if (salvage.source.need() == Need.OPERATOR) {
        return false;
      }
      plan = StartPlan.of(damage, salvage.source.need(), origin, config);
      if (plan.step() != Step.REFUSE) {
        List<String> lines =
            salvage.prepare(new Recovery.Options(plan.step() == Step.TRUNCATE, Set.of(), false));
        logger.warn(
            "files repaired damage=\"{}\" oldFiles={} result=\"{}\"",
            damage.getMessage(),
            salvage.commit(),
            String.join(" ", lines));
        return true;
      }
    } catch (IOException
        | UncheckedIOException
        | LogException
        | StorageException
        | UnusableDirectoryException e) {
      Path directory = NodeData.directoryOf(config);
      String reason = FileFault.describe(e);
      throw new UnusableDirectoryException(
          "dir %s: %s. The repair has failed: %s".formatted(directory, damage.getMessage(), reason)
              + (reason.endsWith(SalvageSpace.DROP_HISTORY)
                  ? ""
                  : " " + SalvageAdvice.of(directory)),
          damage);
    }
    throw new UnusableDirectoryException(plan.refusal(), damage);
  }
}
