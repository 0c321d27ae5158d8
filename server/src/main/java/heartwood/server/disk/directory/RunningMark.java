package heartwood.server.disk.directory;

import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that exists while a process uses the node's directory. If a node finds it when it starts,
 * the last process has crashed, and the file contains the phase in which it did.
 *
 * <pre>
 *   dir/RUNNING    "4711 starting\n": process id and phase; empty if an older version wrote it
 * </pre>
 *
 * <p>A damaged or unreadable page can crash the process, and crash it again after every start.
 * LMDB's abort() leaves no more trace than a kill. So after any crash the scrub begins at once. If
 * the process ends again before that has passed, the next one checks the state before it maps it:
 * see {@link #isCheckWanted}. So it does after a crash report of the JVM, a crash during the start,
 * or an unexplained failure. This may take minutes. If the process is killed during this time, the
 * next start skips the check. Confined to one thread at a time.
 */
final class RunningMark {
  private static final Logger logger = LoggerFactory.getLogger(RunningMark.class);

  enum Phase {
    /** The process reads the files completely, to find damage. */
    CHECKING,
    /** The process opens the files and replays the log. */
    STARTING,
    /** The process serves after a crash, and nothing has checked the state since. */
    UNCHECKED,
    SERVING,
    /** The process has stopped for a reason that damage may explain. */
    FAILED
  }

  private final Path file;
  private final @Nullable String found;
  private final boolean isCheckWanted;

  private RunningMark(Path file, @Nullable String found, boolean isCheckWanted) {
    this.file = file;
    this.found = found;
    this.isCheckWanted = isCheckWanted;
  }

  /** Creates the file. The process must already own the directory. */
  static RunningMark set(Path directory) {
    Path file = NodeFile.RUNNING.in(directory);
    try {
      String found = Files.exists(file) ? read(file) : null;
      boolean isCheckWanted = found != null && (endedInDoubt(found) || hasCrashed(file, found));
      RunningMark mark = new RunningMark(file, found, isCheckWanted);
      mark.enter(isCheckWanted ? Phase.CHECKING : Phase.STARTING);
      if (found == null) {
        Directories.sync(directory);
      }
      return mark;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The text that the last process wrote. Empty if it is incomplete, for example after a power cut.
   */
  private static String read(Path file) throws IOException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).strip();
    return text.matches("\\d+ [a-z]+") ? text : "";
  }

  private static boolean endedInDoubt(String found) {
    return Stream.of(Phase.STARTING, Phase.UNCHECKED, Phase.FAILED)
        .anyMatch(phase -> found.endsWith(" " + phase.name().toLowerCase(Locale.ROOT)));
  }

  /** Whether the JVM has left a crash report at the default location. */
  private static boolean hasCrashed(Path file, String found) throws IOException {
    String report = "hs_err_pid" + found.split(" ", 2)[0] + ".log";
    FileTime since = Files.getLastModifiedTime(file);
    for (Path directory : new Path[] {Path.of(""), Path.of(System.getProperty("java.io.tmpdir"))}) {
      Path reported = directory.resolve(report);
      if (Files.exists(reported) && Files.getLastModifiedTime(reported).compareTo(since) >= 0) {
        return true;
      }
    }
    return false;
  }

  /** Whether the last process crashed. */
  boolean wasThere() {
    return found != null;
  }

  /** Whether damaged files may have crashed the last process. */
  boolean isCheckWanted() {
    return isCheckWanted;
  }

  /** Records the phase of this process. */
  void enter(Phase phase) {
    write(ProcessHandle.current().pid() + " " + phase.name().toLowerCase(Locale.ROOT));
  }

  void enterServing() {
    enter(wasThere() && !isCheckWanted ? Phase.UNCHECKED : Phase.SERVING);
  }

  /** Puts the file back as it was found, for a process that has not served. */
  void withdraw() {
    if (found == null) {
      remove();
    } else {
      write(found);
    }
  }

  /**
   * Writes the file's text. On a full disk the file stays empty, which still shows that a process
   * is running.
   */
  private void write(String text) {
    try {
      PrivateFiles.write(file, text + "\n");
    } catch (IOException e) {
      logger.warn(
          "cannot update the crash marker file={} error=\"{}\"", file, FileFault.describe(e));
    }
  }

  /** Removes the file when the process ends normally. */
  void remove() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
