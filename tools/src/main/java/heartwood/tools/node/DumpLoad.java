package heartwood.tools.node;

import heartwood.raft.log.LogException;
import heartwood.raft.message.MalformedException;
import heartwood.server.config.RedisCommandLine;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.export.DumpFiles;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.StorageException;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a drop-in's data by what was imported from {@link DumpFiles#LOAD}. The old data and that
 * file end in {@code before-load}. After a crash at any step, the next start continues. Immutable.
 */
final class DumpLoad {
  private static final Logger logger = LoggerFactory.getLogger(DumpLoad.class);

  private final RedisCommandLine redis;
  private final Path directory;

  /** Has the complete new data. Its appearance is the commit. */
  private final Path ready;

  DumpLoad(RedisCommandLine redis) {
    this.redis = redis;
    directory = redis.directory();
    ready = directory.resolve("load.ready");
  }

  Path source() {
    return directory.resolve(DumpFiles.LOAD);
  }

  boolean isCommitted() {
    return Files.exists(ready);
  }

  void requireNoNode() {
    try {
      if (Files.isDirectory(directory.resolve("log"))) {
        DirectoryLock.acquire(directory.resolve("log")).close();
      }
    } catch (StorageException.WrongDirectory e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }

  /**
   * A dump has no users and settings, and without them the node could be open to anyone. So the
   * import replaces the keys in a copy of the old data.
   */
  void copyOldDataTo(Path staging) throws IOException {
    for (String name : List.of("log", "state", "METERED")) {
      copy(directory.resolve(name), staging.resolve(name));
    }
    if (Files.exists(staging.resolve("log")) && hasPeers(staging)) {
      throw Failure.failed(
          "only a single node can load %s, but this node's data belongs to a cluster with other members. Move the file away, and use heartwood import."
              .formatted(source()));
    }
  }

  private boolean hasPeers(Path staging) {
    try {
      NodeData data = NodeData.open(redis.configForImport(staging, ""));
      try {
        return data.configuration().members().size() > 1;
      } finally {
        data.close();
      }
    } catch (LogException | StorageException | MalformedException | UnusableDirectoryException e) {
      return false; // The import reports it.
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      Files.copy(from, to);
      for (Path child : Files.isDirectory(from) ? Directories.list(from) : List.<Path>of()) {
        copy(child, to.resolve(from.relativize(child)));
      }
      Directories.sync(to);
    }
  }

  void commit(Path staging) {
    Directories.rename(staging, ready);
  }

  void finish() throws IOException {
    Path old = ready.resolve("old");
    if (Files.exists(ready.resolve("state"))) { // Otherwise the directory has the new state.
      Directories.create(old);
      if (Files.isDirectory(source())) { // Exports keep the layout that Redis had.
        Directories.create(redis.dumpSettings().appendOnlyFolder());
      }
      move(List.of("log", "state", "BACKUP", "RUNNING", DumpFiles.LOAD), directory, old);
    }
    move(List.of("state", "log"), ready, directory);
    if (Files.exists(old)) {
      Path kept = DumpFiles.freeName(directory, "before-load");
      Directories.rename(old, kept);
      logger.warn("data replaced, delete the old data when it is not needed old=\"{}\"", kept);
    }
    Directories.delete(ready);
  }

  private static void move(List<String> names, Path from, Path to) {
    for (String name : names) {
      if (Files.exists(from.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
        Directories.rename(from.resolve(name), to.resolve(name));
        Directories.sync(from);
      }
    }
  }
}
