package heartwood.tools.node;

import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.RedisCommandLine;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.RedisFiles;
import heartwood.server.export.DumpFiles;
import heartwood.server.recovery.UnusedData;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.console.Failure;
import heartwood.tools.importing.FileImport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a new node the data of the Redis whose directory it takes over. Confined to one thread.
 *
 * <p>A private node imports into {@code dir/import.partial}. So no client, and no other command of
 * Heartwood, ever sees a part of the data. The marker {@link RedisFiles#IMPORTED} is the commit.
 *
 * <pre>
 *   marker   dir/log   a start
 *   no       no        imports from the beginning, if Redis has left a file
 *   no       yes       imports only if no client has written to the node
 *   yes      no        moves state and log up from import.partial; without them, the node refuses
 *   yes      yes       imports nothing; refuses if Redis has written its files since
 * </pre>
 */
final class FirstImport {
  private static final Logger logger = LoggerFactory.getLogger(FirstImport.class);

  static final String STAGING = "import.partial";

  private final RedisCommandLine redis;
  private final RedisVolume volume;
  private final Path directory;
  private final Path staging;
  private final Path marker;

  FirstImport(RedisCommandLine redis) {
    this.redis = redis;
    volume = new RedisVolume(redis);
    directory = redis.directory();
    staging = directory.resolve(STAGING);
    marker = directory.resolve(RedisFiles.IMPORTED);
  }

  /** Returns when the node may start. */
  void run() throws IOException {
    Path log = directory.resolve("log");
    for (Path folder : List.of(directory, log, staging)) {
      RedisVolume.require(Files.notExists(folder) || Files.isWritable(folder), "write to", folder);
    }
    if (Files.exists(log)
        && Files.notExists(directory.resolve("state"))
        && !Files.exists(log.resolve(DirectoryLock.FILE_NAME))) {
      throw Failure.failed(log + " is not a node's log, but the node needs that name. Rename it.");
    }
    if (Files.exists(staging)) {
      withStaging(() -> {}); // Finishes or discards what a crash has left.
    }
    maybeLoad();
    if (!Files.exists(marker) && !Files.exists(log)) {
      maybeImport();
      return;
    }
    if (!Files.exists(marker)) {
      maybeReplaceUnusedData();
    }
    volume.requireNothingPutBack(redis.config().container().isRedisTag());
  }

  private void maybeLoad() throws IOException {
    DumpLoad load = new DumpLoad(redis);
    if (!load.isCommitted() && Files.exists(load.source())) {
      RedisVolume.require(Files.isReadable(load.source()), "read", load.source());
      load.requireNoNode();
      try {
        importFrom(load.source(), () -> load.commit(staging));
      } catch (StartException | IOException e) {
        throw Failure.failed(
            "cannot load %s: %s\nIf the old data is damaged, or too large to copy, move log and state away. Users and settings then come only from the configuration."
                .formatted(load.source(), FileFault.describe(e)));
      }
    }
    if (load.isCommitted()) {
      load.requireNoNode();
      ConfigFile.replace(marker, fingerprints());
      new DumpFiles(redis.dumpSettings()).onImported(false);
      load.finish();
    }
  }

  /** An earlier start may have missed Redis' files, for example with another command. */
  private void maybeReplaceUnusedData() throws IOException {
    ServerConfig config = redis.config();
    List<Path> foreign = new ArrayList<>(volume.files());
    foreign.addAll(new DumpFiles(redis.dumpSettings()).putBack());
    if ((foreign.isEmpty() && StrayData.find(redis, false).isEmpty())
        || !ListenAddress.isAlone(config)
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

  /** The log goes last: until then, a start can rebuild the state and import again. */
  private void discardUnusedData() {
    if (!UnusedData.isIn(redis.config())) {
      throw Failure.failed("another process has used " + directory + " during the import.");
    }
    for (String name : List.of("state", "log")) {
      Directories.rename(directory.resolve(name), staging.resolve("unused-" + name));
      Directories.sync(directory);
    }
  }

  private void maybeImport() throws IOException {
    List<String> fingerprints = fingerprints();
    if (fingerprints.isEmpty()
        && !ListenAddress.isAlone(redis.config())
        && DumpFiles.hasRecord(directory)) {
      return; // A member that has lost its data gets it from the others, and not from its exports.
    }
    Path source = volume.source();
    StrayData.requireNone(redis, source != null);
    if (source == null) {
      return;
    }
    importFrom(
        source,
        () -> {
          if (!fingerprints().equals(fingerprints)) {
            throw Failure.failed(source + " has changed during the import. Stop Redis first.");
          }
          if (Files.exists(directory.resolve("log"))) {
            discardUnusedData();
          }
          ConfigFile.replace(marker, fingerprints);
          new DumpFiles(redis.dumpSettings()).onImported(true);
        });
  }

  private void importFrom(Path source, Work commit) throws IOException {
    if (!ListenAddress.isAlone(redis.config())) {
      throw Failure.failed(
          "only a single node can import %s. Start it without cluster-peers and cluster-members first, or move the file away."
              .formatted(source));
    }
    boolean isLoad = source.equals(directory.resolve(DumpFiles.LOAD));
    // Reports the usual mistakes before the long wait. A load may replace data that is unusable.
    if (isLoad) {
      ServerNode.requireUsableNetwork(redis.config());
    } else {
      ServerNode.requireStartable(redis.config());
    }
    logger.info("importing the data of Redis before the ports open file=\"{}\"", source);
    Directories.create(staging);
    withStaging(
        () -> {
          if (isLoad) {
            Directories.create(staging.resolve(DumpFiles.LOAD)); // An older marker commits nothing.
          }
          if (isLoad || Files.exists(directory.resolve("log"))) { // Unused data has settings too.
            new DumpLoad(redis).copyOldDataTo(staging);
          }
          copy(source);
          commit.run();
        });
    logger.info("import finished file=\"{}\"", source);
    System.gc(); // Collects the private node now, while no client waits.
  }

  private List<String> fingerprints() throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path file : volume.files()) {
      lines.add(volume.fingerprint(file));
    }
    return lines;
  }

  private interface Work {
    void run() throws IOException;
  }

  /** Does the work under the folder's lock. Then keeps the folder's data only if it is complete. */
  private void withStaging(Work work) throws IOException {
    DirectoryLock lock;
    try {
      lock = DirectoryLock.acquire(staging);
    } catch (StorageException.WrongDirectory e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
    try (lock) {
      try {
        work.run();
      } finally {
        if (Files.exists(marker)
            && Files.exists(staging.resolve("log"))
            && Files.notExists(staging.resolve(DumpFiles.LOAD))) {
          moveUp();
        }
        Directories.delete(staging.resolve("log")); // First, so that no rest looks complete.
        Directories.delete(staging);
      }
    }
  }

  /** The log comes last, because a directory with a log counts as a node's. */
  private void moveUp() {
    if (Files.exists(directory.resolve("log"))) {
      Directories.delete(marker); // heartwood server has created other data since the crash.
      return;
    }
    for (String name : List.of("state", "log")) {
      if (Files.exists(staging.resolve(name))) {
        Directories.rename(staging.resolve(name), directory.resolve(name));
        Directories.sync(staging);
      }
    }
  }

  private void copy(Path source) throws IOException {
    String password = UUID.randomUUID().toString();
    ServerConfig config = redis.configForImport(staging, password);
    boolean hasOldData = Files.exists(staging.resolve("log"));
    if (hasOldData) { // Its default user may be off.
      config = config.with(Directives.RESCUE_PASSWORD, password);
    }
    StringWriter report = new StringWriter();
    // An operator, or a script that waits for "ready", would take this node for the real one.
    LogSettings.onlyWarningsExcept(logger);
    try (ServerNode node = ServerNode.start(config, null)) {
      boolean mayBeTruncated = redis.dumpSettings().isAppendOnly() && redis.loadsTruncated();
      new FileImport(source, mayBeTruncated, redis.skipsUnsupported(), hasOldData)
          .run(
              node,
              ClientOptions.of("127.0.0.1", node.port())
                  .withLogin(hasOldData ? "rescue" : "", password),
              staging.resolve("spool"),
              new PrintWriter(report),
              line -> logger.info("import in progress text=\"{}\"", line));
    } finally {
      LogSettings.applyLevel(config);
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
