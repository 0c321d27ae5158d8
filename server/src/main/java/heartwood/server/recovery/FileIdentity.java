package heartwood.server.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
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
 * Tells a copy of a running drop-in from the files that the node itself has left. Stateless.
 *
 * <pre>
 *   dir/ORIGIN.anchor   empty, created at each start
 *   dir/ORIGIN          four lines: the anchor's ctime, its mtime, some inode numbers, a checksum
 * </pre>
 *
 * No tool can copy a ctime, but chown changes it too. Inode numbers change in a copy, but on some
 * file systems also with a remount. So only both together prove a copy. Devices and paths do not
 * count, because they change with a reboot or a new container.
 */
final class FileIdentity {
  private static final Logger logger = LoggerFactory.getLogger(FileIdentity.class);
  private static final String FILE = "ORIGIN";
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

  static void forget(Path directory) {
    try {
      Files.deleteIfExists(directory.resolve(FILE));
      Files.deleteIfExists(directory.resolve(ANCHOR));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static boolean isCopy(Path directory) {
    List<String> then = recorded(directory);
    List<String> now = describe(directory);
    return wasRunning(directory)
        && !then.isEmpty()
        && !now.isEmpty()
        && Instant.parse(now.get(0)).isAfter(Instant.parse(then.get(0)))

        // tar may get the old inodes, but it truncates the mtime.
        && (!now.get(2).equals(then.get(2))
            || Instant.parse(now.get(1)).isBefore(Instant.parse(then.get(1))));
  }

  /** Whether the files need the full check. The source may have stopped during the copy. */
  static boolean mayBeCopy(Path directory, boolean isDropIn) {
    List<String> then = recorded(directory);
    return then.isEmpty() ? isDropIn && wasRunning(directory) : !then.equals(describe(directory));
  }

  static boolean isRecorded(Path directory) {
    return !recorded(directory).isEmpty();
  }

  private static boolean wasRunning(Path directory) {
    try {
      return !Files.readString(directory.resolve("RUNNING"), ISO_8859_1).contains("failed");
    } catch (IOException missing) {
      return false;
    }
  }

  private static List<String> recorded(Path directory) {
    try {
      List<String> lines = Files.readAllLines(directory.resolve(FILE));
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
