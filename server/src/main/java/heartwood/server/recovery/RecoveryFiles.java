package heartwood.server.recovery;

import heartwood.server.config.ConfigFile;
import heartwood.server.directory.NodeFile;
import heartwood.server.directory.RecoveryMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The paths of a recovery, and the file {@code recoveries.txt}, with a line for each. Immutable.
 */
final class RecoveryFiles {
  private static final Logger logger = LoggerFactory.getLogger("heartwood.audit");

  private final Path directory;

  RecoveryFiles(Path directory) {
    this.directory = directory;
  }

  Path directory() {
    return directory;
  }

  Path log() {
    return NodeFile.LOG.in(directory);
  }

  Path state() {
    return NodeFile.STATE.in(directory);
  }

  /**
   * The mark of a recovery whose log is in place, but that is not over: the node's configuration
   * lacks its name, or a release before 0.8.0 has not written its line. Null if there is none.
   *
   * @param configuredName the cluster's name in the node's configuration, or an empty string
   */
  @Nullable RecoveryMark cutShort(String configuredName) {
    RecoveryMark mark = RecoveryMark.read(log());
    boolean isNamed =
        mark == null || configuredName.isEmpty() || configuredName.equals(mark.clusterName());
    return mark == null || (isNamed && isNoted(mark)) ? null : mark;
  }

  boolean isNoted(RecoveryMark mark) {
    return notes().contains(" " + mark.line() + "\n");
  }

  /** Adds a line to recoveries.txt. Durable on return. */
  void note(String line) {
    note(line, directory);
  }

  /** Like {@link #note(String)}, but writes the longer file into a folder. */
  void note(String line, Path folder) {
    List<String> lines = new ArrayList<>(notes().lines().toList());
    lines.add(Instant.now() + " " + line);
    logger.info("audit recovery=\"{}\"", line);
    try {
      ConfigFile.replace(NodeFile.RECOVERIES.in(folder), lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String notes() {
    try {
      return Files.exists(file()) ? Files.readString(file()) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path file() {
    return NodeFile.RECOVERIES.in(directory);
  }
}
