package heartwood.server.disk.directory;

import heartwood.server.config.ConfigFile;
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
 * A file in the log's directory that describes the recovery that wrote the log. The same line goes
 * into {@link NodeFile#RECOVERIES}. Immutable.
 *
 * <pre>
 *   log/RECOVERY   UTF-8: the new cluster's name, and below it the line for recoveries.txt
 * </pre>
 *
 * @param clusterName the name of the new cluster, because it cannot be computed from the cluster's
 *     id
 * @param line a description of the recovery
 */
public record RecoveryMark(String clusterName, String line) {

  private static final Logger logger = LoggerFactory.getLogger("heartwood.audit");
  private static final String FILE = "RECOVERY";

  /** Reads the mark. Returns null unless a recovery has written this log completely. */
  public static @Nullable RecoveryMark read(Path log) {
    String[] lines = textOf(log.resolve(FILE)).split("\n", -1);
    return lines.length == 3 && lines[2].isEmpty() ? new RecoveryMark(lines[0], lines[1]) : null;
  }

  /**
   * The mark of a recovery whose new log is in place, but that is not finished: the node's
   * configuration lacks the new cluster's name, or a release before 0.8.0 has not added the line to
   * recoveries.txt. Null if there is none.
   *
   * @param configuredName the cluster's name in the node's configuration, or an empty string
   */
  public static @Nullable RecoveryMark unfinished(Path directory, String configuredName) {
    RecoveryMark mark = read(NodeFile.LOG.in(directory));
    boolean isNamed =
        mark == null || configuredName.isEmpty() || configuredName.equals(mark.clusterName);
    return mark == null || (isNamed && mark.isNotedIn(directory)) ? null : mark;
  }

  /** Writes the mark. It is durable on return. */
  public void write(Path log) {
    replace(log.resolve(FILE), List.of(clusterName, line));
  }

  public boolean isNotedIn(Path directory) {
    return textOf(NodeFile.RECOVERIES.in(directory)).contains(" " + line + "\n");
  }

  /**
   * Writes a copy of the directory's recoveries.txt, with one more line, into a folder. Durable on
   * return.
   */
  public static void note(String line, Path directory, Path folder) {
    List<String> lines =
        new ArrayList<>(textOf(NodeFile.RECOVERIES.in(directory)).lines().toList());
    lines.add(Instant.now() + " " + line);
    logger.info("audit recovery=\"{}\"", line);
    replace(NodeFile.RECOVERIES.in(folder), lines);
  }

  /**
   * Explains why a log belongs to a different cluster from the configured one. Empty if the reason
   * is unknown.
   */
  static String renamed(Path directory) {
    RecoveryMark mark = RecoveryMark.read(NodeFile.LOG.in(directory));
    return mark == null
        ? ""
        : " A recovery has made cluster "
            + mark.clusterName()
            + " of it; run heartwood recover again to finish the recovery.";
  }

  private static String textOf(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void replace(Path file, List<String> lines) {
    try {
      ConfigFile.replace(file, lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
