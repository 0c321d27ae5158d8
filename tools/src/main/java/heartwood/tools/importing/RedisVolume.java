package heartwood.tools.importing;

import heartwood.engine.command.script.ScriptThread;
import heartwood.server.config.DumpSettings;
import heartwood.server.config.RedisCommandLine;
import heartwood.server.disk.directory.FileOwner;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.RedisFiles;
import heartwood.server.disk.export.DumpFiles;
import heartwood.server.disk.export.StoppedExport;
import heartwood.server.disk.recovery.SelfRepair;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.FileFault;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that a Redis has left in a node's directory. It changes none of them. A file that
 * cannot be read never counts as missing, because the node would then start empty. Immutable.
 */
public final class RedisVolume {
  private static final Logger logger = LoggerFactory.getLogger(RedisVolume.class);

  private final RedisCommandLine commandLine;
  private final DumpSettings redis;

  public RedisVolume(RedisCommandLine commandLine) {
    this.commandLine = commandLine;
    redis = commandLine.dumpSettings();
  }

  /** Fails if something else has the name of the node's log. */
  public void requireNoForeignLog() {
    Path log = NodeFile.LOG.in(redis.directory());
    if (Files.exists(log)
        && !NodeFile.STATE.isIn(redis.directory())
        && !Files.exists(log.resolve(DirectoryLock.FILE_NAME))) {
      throw Failure.failed(log + " is not a node's log, but the node needs that name. Rename it.");
    }
  }

  /** The {@link #source} of a new node. Fails if that node would miss other data. */
  public @Nullable Path firstSource() throws IOException {
    Path source = source();
    StrayData.requireNone(commandLine, source != null);
    return source;
  }

  /** The file that Redis would load with this configuration; null if there is no data. */
  public @Nullable Path source() {
    Path rdb = ifPresent(redis.rdbFile());
    Path aof = ifPresent(redis.manifest());
    aof = aof != null ? aof : ifPresent(redis.singleAppendOnlyFile());
    Path source = redis.isAppendOnly() ? aof : rdb;
    Path other = redis.isAppendOnly() ? rdb : aof;
    String advice = "--appendonly " + (redis.isAppendOnly() ? "no" : "yes");
    if (source == null && other != null) {
      throw Failure.failed(
          "with this configuration Redis would ignore %s, and start empty. To import it, start once with %s. To start empty, move it away."
              .formatted(other, advice));
    }
    if (other != null && !redis.isAppendOnly()) {
      logger.warn("append-only file is not imported, because appendonly is no file=\"{}\"", other);
    }
    return source;
  }

  private static @Nullable Path ifPresent(Path file) {
    return Files.notExists(file) ? null : file;
  }

  /** All data files of Redis, of both kinds. Those that a node has written are not among them. */
  public List<Path> files() throws IOException {
    Path parts = redis.appendOnlyFolder();
    if (!Files.notExists(redis.manifest())) {
      require(Files.isReadable(parts) && Files.isExecutable(parts), "read", parts);
    }
    List<Path> files = new ArrayList<>();
    for (Path file : DumpFiles.filesOf(redis)) {
      require(Files.isReadable(file), "read", file);
      if (!DumpFiles.isByHeartwood(file)) {
        files.add(file);
      }
    }
    return files;
  }

  public String fingerprint(Path file) throws IOException {
    return RedisFiles.fingerprint(redis.directory().relativize(file), file);
  }

  /**
   * Fails if a node with data must not start beside these files. Otherwise the running node warns.
   * A copy of a running node can have any of its dumps, so those count only after an orderly stop.
   *
   * @param isStrict whether to refuse more than files that Redis has written since the import
   * @return whether Redis has rewritten them, but with the data that the node had exported
   */
  public boolean requireNothingPutBack(boolean isStrict) throws IOException {
    Path directory = redis.directory();
    List<Path> places = new ArrayList<>();
    for (Path file : files()) {
      if ((isStrict || RedisFiles.areImported(directory))
          && !RedisFiles.isImported(directory, file)) {
        Path place = file.startsWith(redis.appendOnlyFolder()) ? redis.appendOnlyFolder() : file;
        places.add(redis.isAppendOnly() ? 0 : places.size(), place);
      }
    }
    boolean isByRedis = !places.isEmpty() && RedisFiles.areImported(directory);
    if (isStrict && Files.notExists(NodeFile.RUNNING.in(directory))) {
      places.addAll(new DumpFiles(redis).putBack());
    }
    if (!places.isEmpty() && !haveExportedData(places)) {
      throw Failure.failed(
          "%s %s. %s To replace the node's data with it, rename it to %s. Redis does not read that name. To keep the node's data, move Redis' files away."
              .formatted(
                  places.get(0),
                  isByRedis
                      ? "has changed since the import, so Redis and this node may both have writes that the other lacks"
                      : "is not this node's last export, and is not loaded",
                  DumpFiles.ages(places.get(0), lastWrittenMillis(NodeFile.LOG.in(directory))),
                  NodeFile.LOAD.in(directory)));
    }
    return !places.isEmpty();
  }

  /** Redis rewrites its dump at each stop, and adds files to its folder at each start. */
  private boolean haveExportedData(List<Path> places) throws IOException {
    if (files().stream().noneMatch(file -> places.stream().anyMatch(file::startsWith))
        || SelfRepair.isLiveCopy(redis.config())) {
      return false;
    }
    logger.info("comparing the files of Redis with the last export");
    AtomicBoolean isSame = new AtomicBoolean();
    ScriptThread.run(
        () -> {
          try {
            isSame.set(matchExport(Set.copyOf(places), System.currentTimeMillis()));
          } catch (IOException | RuntimeException e) { // Damage can cause any exception.
            logger.warn("files of Redis cannot be compared reason=\"{}\"", FileFault.describe(e));
          }
        });
    return isSame.get();
  }

  private boolean matchExport(Set<Path> places, long nowMillis) throws IOException {
    List<FileDigest> found = new ArrayList<>();
    for (Path place : places) {
      found.add(new FileDigest(place, nowMillis));
    }
    return StoppedExport.passes(
        redis.config(),
        found.stream().mapToLong(FileDigest::exportedRevision).max().orElse(0),
        file -> {
          FileDigest export = new FileDigest(file, nowMillis);
          return found.stream().allMatch(digest -> digest.matches(export));
        });
  }

  private static long lastWrittenMillis(Path log) {
    List<Path> files = Files.isDirectory(log) ? Directories.list(log) : List.of();
    return files.stream()
        .filter(file -> String.valueOf(file.getFileName()).startsWith("journal"))
        .mapToLong(file -> file.toFile().lastModified())
        .max()
        .orElse(log.toFile().lastModified());
  }

  /** Fails with the way out if a file belongs to another user, as those of Redis' image do. */
  public static void require(boolean isAllowed, String action, Path file) throws IOException {
    if (!isAllowed) {
      throw Failure.failed("cannot " + action + " " + file + FileOwner.advice(file));
    }
  }
}
