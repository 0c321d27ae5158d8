package heartwood.tools.node;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends to the log file, and rotates it by size. One thread at a time calls it: see {@link
 * LoopSafeAppender}.
 *
 * <p>It also opens the file again when another program has renamed or deleted it. Redis does so
 * too, and logrotate's rules for Redis rely on that. Logback's RollingFileAppender does not, and it
 * would create files that other users can read.
 */
final class LogFileAppender extends FileAppender<ILoggingEvent> {
  private final Path file;
  private final long maxBytes;
  private final int backupCount;

  /** Identifies the file that is open: on Unix, its device and inode. */
  private @Nullable Object openKey;

  /**
   * @param maxBytes 0: the file is not rotated
   */
  LogFileAppender(Path file, long maxBytes, int backupCount) {
    this.file = file;
    this.maxBytes = maxBytes;
    this.backupCount = backupCount;
    setFile(file.toString());
  }

  @Override
  public void openFile(String name) throws IOException {
    PrivateFiles.append(file, "");
    super.openFile(name);
    openKey = currentKey();
  }

  @Override
  protected void subAppend(ILoggingEvent line) {
    try {
      // A link or a device, such as /dev/stdout, must not be renamed.
      if (maxBytes > 0
          && Files.isRegularFile(file, NOFOLLOW_LINKS)
          && Files.size(file) >= maxBytes) {
        rotate();
      }
      if (!Files.exists(file) || !Objects.equals(openKey, currentKey())) {
        openFile(file.toString());
      }
    } catch (IOException e) {
      addWarn("cannot rotate the log file", e); // The line goes to the file that is open.
    }
    super.subAppend(line);
  }

  private @Nullable Object currentKey() throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  private void rotate() throws IOException {
    for (int number = backupCount; number > 0; number--) {
      Path newer = number == 1 ? file : backup(number - 1);
      if (Files.exists(newer)) {
        Files.move(newer, backup(number), REPLACE_EXISTING);
      }
    }
  }

  private Path backup(int number) {
    return file.resolveSibling(file.getFileName() + "." + number);
  }
}
