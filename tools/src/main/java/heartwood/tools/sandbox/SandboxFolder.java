package heartwood.tools.sandbox;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The temporary folder of a sandbox, which only its owner can read. A running sandbox holds a lock
 * in it. So a folder without a lock is left over from a killed one, and the next run deletes it.
 * Thread-safe.
 */
final class SandboxFolder implements AutoCloseable {
  private static final String PREFIX = "heartwood-sandbox-";

  private final Path path;
  private final FileChannel lock;

  private SandboxFolder(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  static SandboxFolder createIn(Path parent) throws IOException {
    SandboxFolder folder = null;
    while (folder == null) { // Another run may take a new folder for a leftover.
      folder = tryLock(Files.createTempDirectory(parent, PREFIX));
    }
    folder.deleteLeftovers(parent);
    return folder;
  }

  /** Null if a sandbox has the folder, or if it is gone. */
  private static @Nullable SandboxFolder tryLock(Path path) throws IOException {
    Path file = path.resolve("lock");
    FileChannel channel;
    try {
      channel = PrivateFiles.open(file, CREATE, WRITE);
    } catch (NoSuchFileException e) {
      return null;
    }
    boolean isLocked;
    try {
      isLocked = channel.tryLock() != null && Files.exists(file);
    } catch (OverlappingFileLockException inThisProcess) {
      isLocked = false;
    }
    if (!isLocked) {
      channel.close();
      return null;
    }
    return new SandboxFolder(path, channel);
  }

  private void deleteLeftovers(Path parent) throws IOException {
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent, PREFIX + "[0-9]*")) {
      for (Path each : folders) {
        SandboxFolder leftover = !each.equals(path) && hasSameOwner(each) ? tryLock(each) : null;
        if (leftover != null) {
          leftover.close();
          Stdio.err().println("heartwood: deleted " + each + ", which an earlier sandbox had left");
        }
      }
    }
  }

  private boolean hasSameOwner(Path other) throws IOException {
    try {
      return Files.isDirectory(other, NOFOLLOW_LINKS)
          && Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(path));
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  Path path() {
    return path;
  }

  @Override
  public synchronized void close() throws IOException {
    try (lock) {
      Directories.delete(path);
    }
  }
}
