package heartwood.tools.node;

import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.ImportConfig;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.RedisCommandLine;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.OldFolder;
import heartwood.server.disk.directory.ReleasedReplacements;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.disk.export.DumpFiles;
import heartwood.server.disk.recovery.KeptSettings;
import heartwood.server.disk.recovery.SalvageSpace;
import heartwood.server.disk.recovery.SelfRepair;
import heartwood.server.disk.recovery.UnusedData;
import heartwood.storage.Directories;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.tools.console.Failure;
import heartwood.tools.console.ShellWord;
import heartwood.tools.importing.FileImport;
import heartwood.tools.importing.RedisVolume;
import heartwood.tools.importing.StrayData;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a new node the data of the Redis whose directory it takes over. Confined to one thread.
 *
 * <p>A private node imports into the folder of a {@link Replacement}. So no client, and no other
 * command of Heartwood, ever sees a part of the data. The marker {@link NodeFile#IMPORTED} comes
 * with the data. A file named {@link NodeFile#LOAD} is imported in any case, in place of the data.
 *
 * <pre>
 *   marker   dir/log   a start
 *   no       no        imports, if Redis has left a file
 *   no       yes       imports only if no client has written to the node
 *   yes      no        imports nothing, and the node refuses to start
 *   yes      yes       imports nothing; refuses if Redis has changed the data since
 * </pre>
 */
final class FirstImport {
  private static final Logger logger = LoggerFactory.getLogger(FirstImport.class);

  private static final String WAY_BACK =
      "\nRedis' files are unchanged. To correct the data, start Redis on them again. If they are"
          + " damaged, put a backup in their place.";

  private final Jvm jvm;
  private final RedisCommandLine redis;
  private final RedisVolume volume;
  private final Path directory;

  FirstImport(Jvm jvm, RedisCommandLine redis) {
    this.jvm = jvm;
    this.redis = redis;
    volume = new RedisVolume(redis);
    directory = redis.directory();
  }

  /** Returns when the node may start. */
  void run() throws IOException {
    Path log = NodeFile.LOG.in(directory);
    for (Path folder : List.of(directory, log, NodeFile.IMPORT_WORK.in(directory))) {
      RedisVolume.require(Files.notExists(folder) || Files.isWritable(folder), "write to", folder);
    }
    try {
      if (ReleasedReplacements.hasLoad(directory)) { // 0.7.0 wrote these after its commit.
        writeMarks(directory, false);
        ReleasedReplacements.finishLoad(directory);
      }
      NodeData.finishInterrupted(redis.config());
      volume.requireNoForeignLog();
      maybeLoad();
      if (!NodeFile.IMPORTED.isIn(directory)) {
        if (!Files.exists(log)) {
          maybeImport();
          return;
        }
        maybeReplaceUnusedData();
      }
    } catch (UnusableDirectoryException | StorageException.WrongDirectory e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
    if (SelfRepair.isLiveCopy(redis.config())) {
      new DumpFiles(redis.dumpSettings()).onLiveCopy();
    }
    if (volume.requireNothingPutBack(redis.config().container().isRedisTag())) {
      logger.info("files of Redis have no new writes, so the node keeps its data");
      writeMarks(directory, false);
    }
  }

  private void maybeLoad() throws IOException {
    Path source = NodeFile.LOAD.in(directory);
    if (!Files.exists(source)) {
      return;
    }
    RedisVolume.require(Files.isReadable(source), "read", source);
    try {
      Path kept = importFrom(source, Replacement.Kind.LOAD);
      logger.warn("data replaced, delete the old data when it is not needed old=\"{}\"", kept);
      if (kept != null && OldFolder.hasData(kept)) {
        logger.warn(
            "to return to the old data, stop the node and run this command=\"{}\" lastWrite={}",
            "heartwood restore %s --replace --dir %s"
                .formatted(ShellWord.of(kept), ShellWord.of(directory)),
            OldFolder.read(kept).lastWrite());
      }
    } catch (StartException
        | UnusableDirectoryException
        | StorageException
        | IOException
        | UncheckedIOException
        | Failure e) {
      String reason = FileFault.describe(e);
      if (DiskFault.isFull(e)) { // Its advice is for a running node.
        reason =
            "its data does not fit into the %d MB that are free. %s"
                .formatted(
                    DiskFault.freeBytes(directory) >> 20, SalvageSpace.advice(redis.config()));
      }
      String advice =
          Replacement.Kind.LOAD.isCommittedIn(directory) || !Files.exists(source)
              ? ""
              : "\nTo give the load up, remove %s. heartwood restore --replace reads a dump from any place."
                  .formatted(source);
      throw Failure.failed("cannot load %s: %s%s".formatted(source, reason, advice));
    }
  }

  /** An earlier start may have missed Redis' files, for example with another command. */
  private void maybeReplaceUnusedData() throws IOException {
    ServerConfig config = redis.config();
    List<Path> foreign = new ArrayList<>(volume.files());
    foreign.addAll(new DumpFiles(redis.dumpSettings()).putBack());
    if ((foreign.isEmpty() && StrayData.find(redis, false).isEmpty())
        || !ListenAddress.isStandalone(config)
        || !UnusedData.isIn(config)) {
      return;
    }
    try {
      Path source = volume.source(); // It may be the node's own empty export.
      if (source != null && foreign.stream().anyMatch(source::startsWith)) {
        maybeImport();
      } else {
        StrayData.requireNone(redis, false);
      }
    } catch (Failure e) {
      if (config.container().isRedisTag()) {
        throw e;
      }
      logger.warn("import failed, so the node stays empty reason=\"{}\"", e.getMessage());
    }
  }

  private void maybeImport() throws IOException {
    if (volume.files().isEmpty()
        && !ListenAddress.isStandalone(redis.config())
        && DumpFiles.hasRecord(directory)) {
      return; // A member that has lost its data gets it from the others, and not from its exports.
    }
    Path source = volume.firstSource();
    if (source != null) {
      importFrom(source, Replacement.Kind.IMPORT);
    }
  }

  /** Returns the folder with the old data, if that is kept. */
  private @Nullable Path importFrom(Path source, Replacement.Kind kind) throws IOException {
    ServerConfig config = redis.config();
    if (!ListenAddress.isStandalone(config)) {
      throw Failure.failed(
          "only a single node can import %s. Start it without cluster-peers and cluster-members first, or move the file away."
              .formatted(source));
    }
    boolean isLoad = kind == Replacement.Kind.LOAD;
    // Reports the usual mistakes before the long wait. A load may replace data that is unusable.
    if (isLoad) {
      ServerNode.requireUsableNetwork(config);
    } else {
      ServerNode.requireStartable(config);
    }
    logger.info("importing the data of Redis before the ports open file=\"{}\"", source);
    List<String> fingerprints = fingerprints();
    Path kept;
    // An operator, or a script that waits for "ready", would take a private node for the real one.
    jvm.logOnlyWarningsExcept(logger);
    try (Replacement next = Replacement.begin(directory, kind)) {
      boolean hasOldData = NodeFile.LOG.isIn(directory) || NodeFile.STATE.isIn(directory);
      if (hasOldData || isLoad) {
        KeptSettings.write(
            hasOldData ? config : emptyNode(next.folder().resolve("empty")),
            next.folder(),
            isLoad,
            step -> logger.info("reading the old users and settings step=\"{}\"", step));
      }
      try {
        copy(source, next.folder());
      } catch (Failure e) {
        throw isLoad ? e : Failure.failed(e.getMessage() + WAY_BACK, e);
      }
      if (!isLoad && !fingerprints().equals(fingerprints)) {
        throw Failure.failed(source + " has changed during the import. Stop Redis first.");
      } else if (!isLoad && NodeData.exists(config) && !UnusedData.isIn(config)) {
        throw Failure.failed("another process has used " + directory + " during the import.");
      }
      writeMarks(next.folder(), !isLoad);
      if (isLoad && Files.isDirectory(source)) { // Exports keep the layout that Redis had.
        Directories.create(redis.dumpSettings().appendOnlyFolder());
      }
      kept = next.commit();
    } finally {
      jvm.applyLogLevel(config);
    }
    logger.info("import finished file=\"{}\"", source);
    jvm.collectGarbage(); // Collects the private node now, while no client waits.
    return kept;
  }

  /** Stands in for old data that the operator has moved away. It has the configured settings. */
  private ServerConfig emptyNode(Path folder) {
    ServerConfig config = ImportConfig.of(redis.config(), folder, UUID.randomUUID().toString());
    ServerNode.start(config, null).close();
    return config;
  }

  /** Notes that the node knows all present files of Redis. */
  private void writeMarks(Path folder, boolean isDumpCurrent) throws IOException {
    ConfigFile.replace(NodeFile.IMPORTED.in(folder), fingerprints());
    new DumpFiles(redis.dumpSettings()).onImported(folder, isDumpCurrent);
  }

  private List<String> fingerprints() throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path file : volume.files()) {
      lines.add(volume.fingerprint(file));
    }
    return lines;
  }

  private void copy(Path source, Path staging) throws IOException {
    StringWriter report = new StringWriter();
    try {
      FileImport.ofDropIn(source, redis)
          .runInPrivateNode(
              ImportConfig.of(redis.config(), staging, UUID.randomUUID().toString()),
              new PrintWriter(report),
              line -> logger.info("import in progress text=\"{}\"", line));
    } finally {
      log(report.toString());
    }
  }

  private static void log(String report) {
    for (String line : report.lines().toList()) {
      if (line.matches("(Warning|Skipped|\\s).*")) {
        logger.warn("import warning text=\"{}\"", line.strip());
      } else {
        logger.info("import report text=\"{}\"", line);
      }
    }
  }
}
