package heartwood.server.disk.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.server.config.ConfigFile;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.StartPlan.Origin;
import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import heartwood.storage.lmdb.BirthTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a copy of a drop-in's files from those that the node itself has left. The answer is a hint:
 * it may miss a copy, and the operator can then declare one. Stateless.
 *
 * <pre>
 *   dir/ORIGIN.anchor   empty, created at each start
 *   dir/ORIGIN          four lines: the anchor's ctime, its mtime, some inode numbers, a checksum;
 *                       or one word during a start: "copy" or "checking"
 * </pre>
 *
 * No tool can copy a ctime, but chown changes it too. An anchor that was created after its record
 * is a copy. Where the file system has no birth times, new inode numbers stand in for that. A copy
 * into the emptied folder may get the old ones, and is then missed.
 */
final class FileIdentity {
  private static final Logger logger = LoggerFactory.getLogger(FileIdentity.class);
  private static final String FILE = NodeFile.ORIGIN.fileName();
  private static final List<String> COPY = List.of("copy");
  private static final List<String> CHECKING = List.of("checking");

  private static final String ANCHOR = "ORIGIN.anchor";

  private FileIdentity() {}

  /** A failure is only logged, because the node works without the record. */
  static void record(Path directory) {
    try {
      forget(directory);
      PrivateFiles.createIfMissing(directory.resolve(ANCHOR));
      Directories.sync(directory.resolve(ANCHOR));
      List<String> lines = describe(directory);
      PrivateFiles.write(
          directory.resolve(FILE), String.join("\n", lines) + "\n" + lines.hashCode() + "\n");
    } catch (IOException | UncheckedIOException e) {
      logger.warn("file cannot be updated file={} reason=\"{}\"", FILE, FileFault.describe(e));
    }
  }

  /**
   * Records whether the files are a copy, until {@link #forget}. A repair or a crash must not hide
   * a copy. And if a health probe kills the long check of the node's own files, the next start must
   * not repeat it. Durable on return.
   */
  static void note(Path directory, boolean isCopy) throws IOException {
    ConfigFile.replace(directory.resolve(FILE), isCopy ? COPY : CHECKING);
  }

  static void forget(Path directory) {
    Directories.delete(directory.resolve(FILE));
    Directories.delete(directory.resolve(ANCHOR));
  }

  /**
   * @param isDropIn whether a running node would have left a record, so that its absence is a sign
   */
  static Origin originOf(Path directory, boolean isDropIn) {
    List<String> then = recorded(directory);
    List<String> now = describe(directory);
    if (then.equals(COPY)
        || (then.size() > 1 && !now.isEmpty() && provesCopy(directory, then, now))) {
      return wasRunning(directory) ? Origin.LIVE_COPY : Origin.STOPPED_COPY;
    }
    boolean hasChanged = then.isEmpty() ? isDropIn : !then.equals(now) && !then.equals(CHECKING);
    return hasChanged && wasRunning(directory) ? Origin.UNSURE : Origin.OWN;
  }

  private static boolean provesCopy(Path directory, List<String> then, List<String> now) {
    Instant recordedAt = Instant.parse(then.get(0));
    if (!Instant.parse(now.get(0)).isAfter(recordedAt)) {
      return false;
    }
    Instant born = BirthTime.of(directory.resolve(ANCHOR));
    boolean hasOtherInodes = !now.get(2).equals(then.get(2));
    boolean isTruncatedByTar = Instant.parse(now.get(1)).isBefore(Instant.parse(then.get(1)));
    return born == null ? hasOtherInodes || isTruncatedByTar : born.isAfter(recordedAt);
  }

  private static boolean wasRunning(Path directory) {
    try {
      return !Files.readString(NodeFile.RUNNING.in(directory), ISO_8859_1).contains("failed");
    } catch (IOException missing) {
      return false;
    }
  }

  private static List<String> recorded(Path directory) {
    try {
      List<String> lines = Files.readAllLines(directory.resolve(FILE));
      if (lines.equals(COPY) || lines.equals(CHECKING)) {
        return lines;
      }
      return lines.size() == 4 && lines.get(3).equals("" + lines.subList(0, 3).hashCode())
          ? lines.subList(0, 3)
          : List.of();
    } catch (IOException missingOrDamaged) {
      return List.of();
    }
  }

  private static List<String> describe(Path directory) {
    try {
      Path anchor = directory.resolve(ANCHOR);
      StringJoiner identity = new StringJoiner(" ");
      for (String name : List.of(ANCHOR, "log", "state", "log/SYNCED-0")) {
        identity.add(Files.getAttribute(directory.resolve(name), "unix:ino").toString());
      }
      return List.of(
          Files.getAttribute(anchor, "unix:ctime").toString(),
          Files.getLastModifiedTime(anchor).toString(),
          identity.toString());
    } catch (IOException missing) {
      return List.of();
    }
  }
}
