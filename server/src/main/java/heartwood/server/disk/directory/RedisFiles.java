package heartwood.server.disk.directory;

import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;

import heartwood.server.config.DumpSettings;
import heartwood.server.config.ServerConfig;
import heartwood.storage.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the data files of a Redis that used a node's directory before. Stateless. */
public final class RedisFiles {
  private static final Logger logger = LoggerFactory.getLogger(RedisFiles.class);

  private static final int TAIL_BYTES = 4096;

  private RedisFiles() {}

  /** Whether a file was imported, and has not changed since. */
  public static boolean isImported(Path directory, Path file) throws IOException {
    return areImported(directory)
        && Files.readAllLines(NodeFile.IMPORTED.in(directory))
            .contains(fingerprint(directory.relativize(file), file));
  }

  /**
   * A line that changes when Redis writes the file, but not when the volume is copied. An RDB file
   * ends with its checksum, and an append-only file grows.
   */
  public static String fingerprint(Path name, Path file) throws IOException {
    long size = Files.size(file);
    CRC32C tail = new CRC32C();
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, size - TAIL_BYTES));
      tail.update(in.readNBytes(TAIL_BYTES));
    }
    return "%s %s %08x".formatted(name, size, tail.getValue());
  }

  public static boolean areImported(Path directory) {
    return NodeFile.IMPORTED.isIn(directory);
  }

  /** The files in a folder that look like Redis' data, whatever the configuration calls them. */
  public static List<Path> in(Path folder) {
    return Directories.list(folder).stream()
        .filter(file -> String.valueOf(file.getFileName()).matches("appendonlydir|.*\\.(rdb|aof)"))
        .toList();
  }

  /**
   * Redis' data files in a drop-in's directory that have other names than it imports and writes.
   */
  public static List<Path> withOtherNames(DumpSettings dump) {
    List<Path> known =
        List.of(dump.rdbFile(), dump.singleAppendOnlyFile(), dump.appendOnlyFolder());
    return in(dump.directory()).stream().filter(file -> !known.contains(file)).toList();
  }

  /** Warns of the files that Redis would have loaded, and of another image's unused volume. */
  public static void warnAbout(NodeData data, ServerConfig config, boolean hasKeys) {
    Path directory = data.directory();
    for (Path volume : config.container().volumes()) {
      if (!directory.startsWith(volume)) {
        data.warnings()
            .put(
                "VolumeUnused",
                WARNING,
                "The node keeps its data in " + directory + ", and does not use " + volume + ".",
                "If that is the service's volume, give it as dir to heartwood redis-server.");
      }
    }
    if (hasKeys || areImported(directory)) {
      return;
    }
    for (Path file : config.isDropIn() ? withOtherNames(new DumpSettings(config)) : in(directory)) {
      logger.warn(
          "node starts empty without this file of Redis, which heartwood import can load file=\"{}\"",
          file);
      data.warnings()
          .put(
              "RedisDataNotLoaded",
              WARNING,
              "The node has started empty beside Redis' files in " + directory + ".",
              "Before a client writes, heartwood redis-server with Redis' flags imports them. Later, use heartwood import.");
    }
  }
}
