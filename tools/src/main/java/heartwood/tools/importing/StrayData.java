package heartwood.tools.importing;

import heartwood.server.config.RedisCommandLine;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.RedisFiles;
import heartwood.server.disk.export.DumpFiles;
import heartwood.storage.DirectoryLock;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the data that an empty node of the tag {@code VERSION-redis} would miss, because it has
 * another name, or is in another volume. Stateless.
 */
public final class StrayData {
  private StrayData() {}

  public static void requireNone(RedisCommandLine redis, boolean hasSource) throws IOException {
    List<Path> found = find(redis, hasSource);
    if (!found.isEmpty()) {
      throw Failure.failed(
          "the node would start in %s without the data in %s. To use that data, give its --dir, --dbfilename or --appendfilename. Otherwise move it away."
              .formatted(redis.directory(), found.get(0)));
    }
  }

  /**
   * @param hasSource whether the node has a file to import
   */
  public static List<Path> find(RedisCommandLine redis, boolean hasSource) throws IOException {
    List<Path> found = new ArrayList<>();
    List<Path> folders = new ArrayList<>(redis.config().container().volumes());
    // Another image's volume becomes dir by itself, although it may be outdated.
    if (!redis.config().container().isRedisTag()
        || (hasSource && !folders.contains(redis.directory()))) {
      return found;
    }
    folders.add(Path.of("").toAbsolutePath());
    for (Path folder : folders) {
      if (!Files.isSameFile(folder, redis.directory())) {
        if (Files.exists(NodeFile.LOG.in(folder).resolve(DirectoryLock.FILE_NAME))) {
          found.add(NodeFile.LOG.in(folder));
        }
        found.addAll(RedisFiles.in(folder));
      }
    }
    for (Path file : RedisFiles.withOtherNames(redis.dumpSettings())) {
      if (!hasSource && !(Files.isRegularFile(file) && DumpFiles.isByHeartwood(file))) {
        found.add(file);
      }
    }
    return found;
  }
}
