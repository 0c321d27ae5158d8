package heartwood.server.recovery;

import heartwood.server.StartException;
import heartwood.server.directory.RecoveryMark;
import heartwood.server.threads.Daemons;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The files of a restore in a node's directory. They are built in {@code restore.partial}, and then
 * moved up, the log last. Until then a node refuses the directory, and another restore starts
 * afresh. Confined to one thread, but a signal that ends the process closes it.
 */
final class RestoreFiles implements AutoCloseable {
  /** What a restore moves into the directory, in this order. */
  private static final List<String> RESULTS =
      List.of("state", "METERED", "PASSWORD", "PASSWORD.copy", "recoveries.txt", "log");

  /** What an empty volume may contain. */
  private static final Set<String> IGNORED = Set.of("lost+found", RecoveryMark.RESTORING);

  private final Path directory;
  private final boolean isDirectoryNew;
  private final DirectoryLock lock;
  private final Thread cleaner = new Thread(this::close, "remove-partial-restore");
  private boolean isClosed;

  /**
   * @throws StartException if the directory has other files
   */
  RestoreFiles(Path directory) {
    this.directory = directory;
    isDirectoryNew = !Files.exists(directory);
    boolean wasInterrupted = Files.exists(partial()) && !Files.exists(directory.resolve("log"));
    for (Path child : isDirectoryNew ? List.<Path>of() : Directories.list(directory)) {
      String name = String.valueOf(child.getFileName());
      if (!IGNORED.contains(name) && !(wasInterrupted && RESULTS.contains(name))) {
        throw new StartException(
            "dir "
                + directory
                + " is not empty: it has "
                + name
                + ". A restore overwrites nothing. Choose a new directory, or move the contents away.");
      }
    }
    Directories.create(partial());
    lock = DirectoryLock.acquire(partial());
    Directories.delete(work());
    RESULTS.forEach(name -> Directories.delete(directory.resolve(name)));
    Directories.create(work());
    Runtime.getRuntime().addShutdownHook(cleaner);
  }

  private Path partial() {
    return directory.resolve(RecoveryMark.RESTORING);
  }

  /** Where the node's directory is built. */
  Path work() {
    return partial().resolve("node");
  }

  /** Durable on return. */
  synchronized void publish() {
    if (isClosed) {
      throw new StartException("the restore was interrupted.");
    }
    for (String name : RESULTS) {
      if (Files.exists(work().resolve(name))) {
        Directories.rename(work().resolve(name), directory.resolve(name));
      }
    }
  }

  /** Removes everything that was not published completely. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    Daemons.tryRemoveHook(cleaner);
    boolean isPublished = Files.exists(directory.resolve("log"));
    if (!isPublished) {
      RESULTS.forEach(name -> Directories.delete(directory.resolve(name)));
    }
    Directories.delete(work());
    lock.close();
    Directories.delete(partial());
    if (!isPublished && isDirectoryNew && Directories.list(directory).isEmpty()) {
      Directories.delete(directory);
    }
  }
}
