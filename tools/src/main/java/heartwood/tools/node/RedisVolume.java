package heartwood.tools.node;

import heartwood.server.config.RedisCommandLine;
import heartwood.server.export.NodeExports;
import heartwood.storage.Directories;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that a Redis has left in a node's directory. It only reads them. A file that cannot be
 * read never counts as missing, because the node would then start empty. Immutable.
 */
final class RedisVolume {
  private static final Logger logger = LoggerFactory.getLogger(RedisVolume.class);

  private static final int TAIL_BYTES = 4096;

  private final RedisCommandLine redis;

  RedisVolume(RedisCommandLine redis) {
    this.redis = redis;
  }

  /** The file that Redis would load with this configuration; null if there is no data. */
  @Nullable Path source() {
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

  /** All data files of Redis, of both kinds. The dump of a node's own SAVE is not among them. */
  List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>(List.of(redis.rdbFile(), redis.singleAppendOnlyFile()));
    Path parts = Objects.requireNonNull(redis.manifest().getParent());
    if (!Files.notExists(redis.manifest())) {
      require(Files.isReadable(parts) && Files.isExecutable(parts), "read", parts);
      String prefix = redis.singleAppendOnlyFile().getFileName() + ".";
      Directories.list(parts).stream()
          .filter(part -> String.valueOf(part.getFileName()).startsWith(prefix))
          .forEach(files::add);
    }
    files.removeIf(Files::notExists);
    for (Path file : files) {
      require(Files.isReadable(file), "read", file);
    }
    if (files.contains(redis.rdbFile()) && NodeExports.isOwn(redis.rdbFile())) {
      files.remove(redis.rdbFile());
    }
    return files;
  }

  /**
   * A line that changes when Redis writes the file, but not when the volume is copied. An RDB file
   * ends with its checksum, and an append-only file grows.
   */
  String fingerprint(Path file) throws IOException {
    long size = Files.size(file);
    CRC32C tail = new CRC32C();
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, size - TAIL_BYTES));
      tail.update(in.readNBytes(TAIL_BYTES));
    }
    return "%s %s %08x".formatted(redis.directory().relativize(file), size, tail.getValue());
  }

  /** Fails with the way out if a file belongs to another user, as those of Redis' image do. */
  static void require(boolean isAllowed, String action, Path file) throws IOException {
    if (!isAllowed) {
      String owner =
          Files.getAttribute(file, "unix:uid") + ":" + Files.getAttribute(file, "unix:gid");
      throw Failure.failed(
          "cannot %s %s, which belongs to %s. Run the node as that user (in Compose: user: \"%3$s\"), and check that the volume is not read-only."
              .formatted(action, file, owner));
    }
  }
}
