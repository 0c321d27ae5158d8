package heartwood.server.directory;

import heartwood.storage.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the data files of a Redis that used a node's directory before. Stateless. */
public final class RedisFiles {
  private static final Logger logger = LoggerFactory.getLogger(RedisFiles.class);

  /** The file that marks a directory whose Redis files {@code heartwood redis-server} imported. */
  public static final String IMPORTED = "IMPORTED";

  private RedisFiles() {}

  public static boolean areImported(Path directory) {
    return Files.exists(directory.resolve(IMPORTED));
  }

  /** Call it when a node starts without keys, because Redis would have loaded these files. */
  public static void warnAbout(Path directory) {
    if (areImported(directory)) { // The keys were deleted since.
      return;
    }
    for (Path file : Directories.list(directory)) {
      if (String.valueOf(file.getFileName()).matches("appendonlydir|.*\\.(rdb|aof)")) {
        logger.warn(
            "node starts empty without this file of Redis, which heartwood import can load file=\"{}\"",
            file);
      }
    }
  }
}
