package heartwood.server.directory;

import heartwood.storage.Directories;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the data files of a Redis that used a node's directory before. Stateless. */
public final class RedisFiles {
  private static final Logger logger = LoggerFactory.getLogger(RedisFiles.class);

  private RedisFiles() {}

  /** Call it when a node starts without keys, because Redis would have loaded these files. */
  public static void warnAbout(Path directory) {
    for (Path file : Directories.list(directory)) {
      if (String.valueOf(file.getFileName()).matches("appendonlydir|.*\\.(rdb|aof)")) {
        logger.warn(
            "node starts empty, and only heartwood import loads this file of Redis file=\"{}\"",
            file);
      }
    }
  }
}
