package heartwood.server.disk.directory;

import static heartwood.server.disk.directory.NodeFile.IMPORT_WORK;
import static heartwood.server.disk.directory.NodeFile.LOG;
import static heartwood.server.disk.directory.NodeFile.RECOVERY_WORK;
import static heartwood.server.disk.directory.NodeFile.RESTORE_WORK;
import static heartwood.server.disk.directory.NodeFile.SALVAGE_WORK;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the log or the state of a stopped node. Every tool and repair does that through this
 * class. Closing removes what was not committed. Confined to one thread, but any may close it.
 *
 * <pre>
 *   dir/WORK/new    1. the caller builds the new files here. The lock of WORK keeps nodes out
 *   dir/NAME.ready  2. all of WORK but its lock moves here, with one rename: the commit
 *   dir/log, …      3. each old file moves into NAME.ready, and the new one takes its place
 *   dir/before-…    4. renamed from NAME.ready, if the kind keeps the old files
 * </pre>
 *
 * <p>The process may die between any two steps. Before the commit, the old files are untouched.
 * After it, {@link #finishInterrupted} does the rest. The new files get the owner of the old ones.
 *
 * <p>No folder is renamed or deleted while a file in it is open, because Windows' shared folders,
 * FUSE and NFS refuse that. So WORK stays in place, and locked, until the end.
 *
 * <p>If a file cannot be moved, the steps are taken back.
 *
 * <p>A recovery does not replace the state, and a rebuild does not replace the log. The folder that
 * is not replaced may be a link or a mount point.
 */
public final class Replacement implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(Replacement.class);

  /** A salvage that loses something writes this file beside {@link #folder}. */
  public static final String REPORT = "REPORT.txt";

  static final String NEW = "new";

  /** Who replaces the files. */
  public enum Kind {
    RECOVERY(RECOVERY_WORK, "log.ready", "recoveries.txt log"),
    RESTORE(
        RESTORE_WORK, "restore.ready", "state METERED PASSWORD PASSWORD.copy recoveries.txt log"),
    IMPORT(IMPORT_WORK, "import.ready", "IMPORTED DUMPED state log"),
    /** 0.7.0 has used the name {@code load.ready} for another layout. */
    LOAD(IMPORT_WORK, "loaded.ready", "IMPORTED DUMPED state log"),
    /** A restore in place. It commits as a load, so 0.8.0 too keeps its old files. */
    REPLACE(RESTORE_WORK, "loaded.ready", "IMPORTED DUMPED state log"),
    /** Also a rebuild of the state, which keeps the log. */
    SALVAGE(SALVAGE_WORK, "salvage.ready", "state log");

    private final NodeFile work;
    private final String ready;
    private final String parts;

    Kind(NodeFile work, String ready, String parts) {
      this.work = work;
      this.ready = ready;
      this.parts = parts;
    }

    /** Whether such a replacement is committed, and not finished. */
    public boolean isCommittedIn(Path directory) {
      return Files.exists(readyIn(directory));
    }

    Path readyIn(Path directory) {
      return directory.resolve(ready);
    }

    /**
     * The files that may move into the directory, in order. The log is last, because a directory
     * counts as a node's once it has one.
     */
    List<String> parts() {
      return List.of(parts.split(" ", -1));
    }

    private List<String> partsIn(Path folder) {
      return parts().stream().filter(name -> Files.exists(folder.resolve(name))).toList();
    }
  }

  private final Path directory;
  private final Kind kind;
  private final Path work;
  private final boolean isDirectoryNew;
  private final DirectoryLock lock;
  private boolean isClosed;

  private Replacement(Path directory, Kind kind, boolean isDirectoryNew, DirectoryLock lock) {
    this.directory = directory;
    this.kind = kind;
    this.isDirectoryNew = isDirectoryNew;
    this.lock = lock;
    work = kind.work.in(directory);
  }

  /**
   * Begins with an empty {@link #folder}. Creates the directory if it is missing.
   *
   * @throws UnusableDirectoryException if the files cannot be replaced
   */
  public static Replacement begin(Path directory, Kind kind) {
    boolean isDirectoryNew = Files.notExists(directory);
    if (kind == Kind.RESTORE && !isDirectoryNew) {
      requireEmpty(directory);
    }
    // A salvage learns only later whether the log stays.
    requireMovable(directory, kind, kind == Kind.SALVAGE ? List.of("state") : kind.parts());
    Directories.create(kind.work.in(directory));
    DirectoryLock lock = DirectoryLock.acquire(kind.work.in(directory));
    try {
      Replacement next = new Replacement(directory, kind, isDirectoryNew, lock);
      next.createEmptyFolder();
      return next;
    } catch (RuntimeException | Error e) {
      lock.close();
      throw e;
    }
  }

  private void createEmptyFolder() {
    if (kind == Kind.RESTORE) { // An interrupted one may have moved some files up.
      if (kind.isCommittedIn(directory)) {
        DirectoryLock.acquire(kind.readyIn(directory)).close();
        Directories.rename(kind.readyIn(directory), freeName(work, NEW));
      }
      kind.parts().forEach(name -> Directories.delete(directory.resolve(name)));
    }
    if (isDirectoryNew && kind.work == RESTORE_WORK) {
      FileOwner.inherit(directory);
    }
    contentsOf(work).forEach(Directories::delete);
    Directories.create(folder());
    FileOwner.keep(directory);
    ReplacementSteps.done(folder());
  }

  /**
   * Throws unless the directory is empty, apart from the files of an interrupted restore. No node
   * has seen those, so another restore may discard them.
   */
  private static void requireEmpty(Path directory) {
    Kind kind = Kind.RESTORE;
    Path work = kind.work.in(directory);
    boolean wasInterrupted =
        (Files.exists(work) || kind.isCommittedIn(directory)) && !LOG.isIn(directory);
    for (Path child : Directories.list(directory)) {
      String name = String.valueOf(child.getFileName());
      if (!name.equals("lost+found")
          && !child.equals(work)
          && !(wasInterrupted && (kind.parts().contains(name) || name.equals(kind.ready)))) {
        throw new UnusableDirectoryException(
            "dir %s is not empty: it has %s. A restore overwrites nothing. Choose a new directory, or move the contents away. To replace a stopped node's data and keep its old files, add --replace."
                .formatted(directory, name));
      }
    }
  }

  /**
   * Throws if one of the folders is a mount point. A salvage refuses a link too: it may run
   * unattended, and must not move the data off the disk that the link leads to.
   */
  private static void requireMovable(Path directory, Kind kind, List<String> names) {
    for (String name : names) {
      Path part = directory.resolve(name);
      if (Files.isDirectory(part)
          && (Files.isSymbolicLink(part) ? kind == Kind.SALVAGE : isMount(part))) {
        throw new UnusableDirectoryException(
            part
                + " is a link or a mount point, so it cannot be replaced. The files are unchanged. Copy the data folder with cp -aL, and use the copy.");
      }
    }
  }

  /** Where the caller builds the new files, under the names that they will have. */
  public Path folder() {
    return work.resolve(NEW);
  }

  /**
   * Takes the new files from the folder in which an earlier replacement has kept them. They stay
   * there until the commit, because {@link #folder} becomes a link.
   */
  public void takeFrom(Path kept) throws IOException {
    Files.delete(folder());
    Files.createSymbolicLink(folder(), Path.of("..").resolve(kept.getFileName()));
  }

  /**
   * Also replaces these files. If {@link #folder} lacks one of them now, the old one is only moved
   * away.
   */
  public void include(List<String> names) throws IOException {
    Swap.writePlan(work, names);
  }

  /** Checks that the new files can be committed. Call it before a prompt, which may never end. */
  public void requireCommittable() {
    requireMovable(directory, kind, kind.partsIn(folder()));
    FileOwner.keep(directory);
  }

  /**
   * Puts the new files in place. Their contents must be durable, and the old log must be closed.
   * Durable on return. After a failure the old files are in place, unless its message says
   * otherwise.
   *
   * @return where the old files are kept, or null if this kind keeps none
   */
  public synchronized @Nullable Path commit() {
    if (isClosed) {
      throw new UnusableDirectoryException("the command was interrupted.");
    }
    try (Swap swap = new Swap(directory, kind)) {
      swap.lockLog();
      requireCommittable();
      Directories.sync(folder());
      Path packed = pack();
      ReplacementSteps.done(packed);
      return swap.commit(packed);
    }
  }

  /**
   * Moves all that the caller has built into one folder, which has a lock file that nobody holds.
   */
  private Path pack() {
    List<Path> built = contentsOf(work);
    Path packed = work.resolve("packed");
    Directories.create(packed);
    DirectoryLock.acquire(packed).close();
    built.forEach(file -> rename(file, packed.resolve(file.getFileName())));
    FileOwner.keep(directory);
    return packed;
  }

  /**
   * Finishes a committed replacement, and deletes the files of one that was not committed. To be
   * called before anything else reads the directory.
   *
   * @return what it has finished, or null
   * @throws heartwood.storage.StorageException.WrongDirectory if a replacement is running
   */
  public static @Nullable Finished finishInterrupted(Path directory) {
    ReleasedReplacements.finish(directory);
    Finished finished = null;
    for (Kind kind : Kind.values()) {
      if (kind.isCommittedIn(directory)) {
        finished = finishInterrupted(directory, kind);
      }
      // Without a log, these folders explain why the node must not start empty.
      if (kind.work.isIn(directory) && (LOG.isIn(directory) || kind.work == IMPORT_WORK)) {
        discard(kind.work.in(directory));
      }
    }
    return finished;
  }

  private static @Nullable Finished finishInterrupted(Path directory, Kind kind) {
    Path work = kind.work.in(directory);
    Directories.create(work);
    DirectoryLock lock = DirectoryLock.acquire(work);
    try (Swap swap = new Swap(directory, kind)) {
      swap.lockReady();
      if (swap.tryWithdrawLoad(freeName(work, NEW))) {
        logger.warn("interrupted load discarded, because LOAD was removed");
        return null;
      }
      // Mounts may have changed.
      requireMovable(directory, kind, kind.partsIn(kind.readyIn(directory).resolve(NEW)));
      Path kept = swap.finish();
      logger.warn("interrupted replacement finished kind={} oldFiles={}", kind, kept);
      return new Finished(kind, kept);
    } finally {
      delete(work, lock);
    }
  }

  /**
   * @param oldFiles as {@link #commit} returns them
   */
  public record Finished(Kind kind, @Nullable Path oldFiles) {}

  /** Whether {@link #finishInterrupted} will move files into the directory. */
  static boolean isCommitted(Path directory) {
    return ReleasedReplacements.isCommitted(directory)
        || Stream.of(Kind.values()).anyMatch(kind -> kind.isCommittedIn(directory));
  }

  private static void discard(Path work) {
    try {
      delete(work, DirectoryLock.acquire(work));
    } catch (UncheckedIOException e) { // It may belong to root. The node needs nothing in it.
      logger.warn(
          "files of an interrupted command cannot be deleted reason=\"{}\"", FileFault.describe(e));
    }
  }

  /** Deletes a work folder, and holds its lock until only the lock's file is left. */
  private static void delete(Path work, DirectoryLock lock) {
    try (lock) {
      if (Files.exists(work)) {
        contentsOf(work).forEach(Directories::delete);
      }
    }
    Directories.delete(work);
  }

  private static List<Path> contentsOf(Path work) {
    return Directories.list(work).stream()
        .filter(child -> !child.endsWith(DirectoryLock.FILE_NAME))
        .toList();
  }

  /**
   * Deletes the old files of all replacements. It refuses a link to a folder, which a node may be
   * using again.
   */
  static void deleteOldFiles(Path directory) {
    for (Path old : NodeFile.list(directory, NodeFile::isDeletedByErasure)) {
      for (Path part : List.of(old, LOG.in(old), NodeFile.STATE.in(old))) {
        Path target = linkedFolder(directory, part);
        if (target != null) {
          throw new StorageException(
              "%s is a link to old files in %s. Delete that folder, or only the link if a node uses the folder again"
                  .formatted(part, target));
        }
      }
      Directories.delete(old);
    }
    Directories.sync(directory);
  }

  /** The folder that a link names, or named before it left the directory. Null if there is none. */
  static @Nullable Path linkedFolder(Path directory, Path link) {
    try {
      Path target = directory.resolve(Files.readSymbolicLink(link));
      return Files.isDirectory(target) ? target : null;
    } catch (IOException noLink) {
      return null;
    }
  }

  /** The name itself, or the first of NAME-2, NAME-3 and so on that is not in use. */
  public static Path freeName(Path directory, String name) {
    return firstFree(number -> directory.resolve(number == 1 ? name : name + "-" + number));
  }

  static Path firstFree(IntFunction<Path> names) {
    return IntStream.iterate(1, number -> number + 1)
        .mapToObj(names)
        .filter(path -> !Files.exists(path, NOFOLLOW_LINKS))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Moves a file, as one step for {@link ReplacementSteps}. Does nothing if the file is missing.
   */
  static void move(Path from, Path to) {
    if (Files.exists(from, NOFOLLOW_LINKS)) {
      rename(from, to);
      ReplacementSteps.done(to);
    }
  }

  /**
   * Durable on return. Overlayfs cannot rename a folder of its lower layer, so such a folder moves
   * file by file. A second call finishes that.
   */
  private static void rename(Path from, Path to) {
    try {
      Directories.rename(from, to);
    } catch (UncheckedIOException e) {
      if (!(e.getCause() instanceof AtomicMoveNotSupportedException)
          || !Files.isDirectory(from, NOFOLLOW_LINKS)) {
        throw e;
      }
      Directories.create(to);
      Directories.list(from).forEach(child -> rename(child, to.resolve(child.getFileName())));
      Directories.delete(from);
    }
    Directories.sync(from.resolveSibling(""));
  }

  /**
   * Whether a folder is a mount point. The kernel refuses a rename across mounts before it looks
   * for the file. So renaming a missing file changes nothing, and also finds a bind mount of the
   * same device.
   */
  private static boolean isMount(Path folder) {
    String missing = UUID.randomUUID().toString();
    try {
      Files.move(folder.resolve(missing), folder.resolveSibling(missing), ATOMIC_MOVE);
      throw new AssertionError(missing);
    } catch (IOException e) {
      return e instanceof AtomicMoveNotSupportedException;
    }
  }

  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    delete(work, lock);
    FileOwner.keep(directory);
    if (isDirectoryNew && Directories.list(directory).isEmpty()) {
      Directories.delete(directory);
    }
  }
}
