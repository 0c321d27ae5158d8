package heartwood.tools.init;

import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A hidden folder in which files are written and checked before they get their names. So a run that
 * fails leaves nothing that blocks the next one. Confined to one thread.
 */
final class Draft implements AutoCloseable {
  private final Path directory;
  private final Path path;

  Draft(Path directory) throws IOException {
    this.directory = directory;
    PrivateFiles.createDirectories(directory);
    path = Files.createTempDirectory(directory, ".init-");
  }

  Path path() {
    return path;
  }

  /**
   * Writes a private file without a final newline, which would become part of a Kubernetes secret.
   */
  void writeSecret(String name, String secret) throws IOException {
    PrivateFiles.write(path.resolve(name), secret);
    Directories.sync(path.resolve(name));
  }

  /** Puts one secret into the directory at once. A reader finds the old or the new one. */
  void replaceSecret(String name, String secret) throws IOException {
    writeSecret(name, secret);
    PrivateFiles.keepOwner(directory.resolve(name), path.resolve(name));
    Files.move(path.resolve(name), directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    Directories.sync(directory);
  }

  /** Moves everything into the directory. Fails rather than replace a file. */
  void publish() throws IOException {
    for (Path entry : Directories.list(path)) {
      Files.move(entry, directory.resolve(path.relativize(entry)));
    }
    Directories.sync(directory);
  }

  @Override
  public void close() {
    Directories.delete(path);
  }
}
