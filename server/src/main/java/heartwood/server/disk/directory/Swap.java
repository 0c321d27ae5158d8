package heartwood.server.disk.directory;

import static heartwood.server.disk.directory.NodeFile.BEFORE_LOAD;
import static heartwood.server.disk.directory.NodeFile.BEFORE_REBUILD;
import static heartwood.server.disk.directory.NodeFile.BEFORE_RECOVERY;
import static heartwood.server.disk.directory.NodeFile.LOAD;
import static heartwood.server.disk.directory.NodeFile.LOG;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import heartwood.server.config.ConfigFile;
import heartwood.server.disk.directory.Replacement.Kind;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The renames of a {@link Replacement}, from its commit on. Each step shows by its files whether it
 * is done, so any number of runs may share the work. Confined to one thread.
 *
 * <pre>
 *   NAME.ready/LOCK   held while files move. 0.8.0 looks at this lock before that of WORK
 *   NAME.ready/PLAN   further files, one a line: "+name" is replaced, and "-name" only moves away.
 *                     0.8.0 ignores the plan, so it comes first
 * </pre>
 */
final class Swap implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(Replacement.class);

  private static final String PLAN = "PLAN";

  /** The files that a load moves away. The dump is first, because it may be a mount point. */
  private static final List<NodeFile> OF_OLD_DATA =
      List.of(LOAD, NodeFile.BACKUP, NodeFile.RUNNING);

  private record Move(Path from, Path to) {}

  private final Path directory;
  private final Kind kind;
  private final boolean isLoad;
  private final Path ready;
  private final Path fresh;

  /** The moves that this run has begun, the last one first. */
  private final Deque<Move> moves = new ArrayDeque<>();

  private final Map<Path, DirectoryLock> locks = new HashMap<>();

  Swap(Path directory, Kind kind) {
    this.directory = directory;
    this.kind = kind;
    isLoad = kind == Kind.LOAD || kind == Kind.REPLACE;
    ready = kind.readyIn(directory);
    fresh = ready.resolve(Replacement.NEW);
  }

  static void writePlan(Path work, List<String> names) throws IOException {
    Path built = work.resolve(Replacement.NEW);
    ConfigFile.replace(
        work.resolve(PLAN),
        names.stream()
            .map(name -> (Files.exists(built.resolve(name)) ? "+" : "-") + name)
            .toList());
  }

  /** Fails if the node is running. */
  void lockLog() {
    if (LOG.isIn(directory)) {
      locks.put(LOG.in(directory), DirectoryLock.acquire(LOG.in(directory)));
    }
  }

  void lockReady() {
    locks.put(ready, DirectoryLock.acquire(ready));
  }

  /** Commits a folder, and finishes. If a file cannot move, it takes all steps back. */
  @Nullable Path commit(Path packed) {
    RuntimeException failure;
    try {
      Directories.rename(packed, ready);
      moves.push(new Move(packed, ready));
      lockReady();
      ReplacementSteps.done(ready);
      failure = tryMoveFiles();
      if (failure == null) {
        return keepOldFiles();
      }
      List.copyOf(moves).forEach(done -> move(done.to(), done.from()));
    } catch (UncheckedIOException | StorageException e) {
      throw Files.exists(packed)
          ? e
          : new UnusableDirectoryException(
              directory,
              FileFault.describe(e)
                  + ". The new files are committed, so the next start uses them. Remove the cause, and start the node.",
              e);
    }
    throw new UnusableDirectoryException(
        directory,
        "a file cannot be moved, and may be a mount point: %s. The files are unchanged."
            .formatted(FileFault.describe(failure)),
        failure);
  }

  private @Nullable RuntimeException tryMoveFiles() {
    try {
      moveFiles();
      return null;
    } catch (UncheckedIOException e) {
      return e;
    }
  }

  /**
   * Takes back the commit of a load whose dump the operator has removed before it could be moved.
   * An empty file or folder counts as removed, because Docker leaves one where a mount was.
   */
  boolean tryWithdrawLoad(Path discarded) {
    Path dump = LOAD.in(directory);
    if (!isLoad
        || !LOG.isIn(fresh)
        || !NodeFile.IMPORTED.isIn(fresh)
        || NodeFile.IMPORTED.isIn(ready)
        || Files.exists(ready.resolve(PLAN))
        || Files.exists(LOAD.in(ready), NOFOLLOW_LINKS)
        || (Files.isDirectory(dump)
            ? !Directories.list(dump).isEmpty()
            : dump.toFile().length() > 0)) {
      return false;
    }
    OF_OLD_DATA.forEach(file -> move(file.in(ready), file.in(directory)));
    move(ready, discarded);
    return true;
  }

  /** Returns where the old files are kept, or null. */
  @Nullable Path finish() {
    moveFiles();
    return keepOldFiles();
  }

  private void moveFiles() {
    for (String line : plan()) {
      if (line.startsWith("+")) {
        replace(line.substring(1));
      } else {
        moveAway(line.substring(1));
      }
    }
    if (isLoad) {
      OF_OLD_DATA.stream()
          .filter(file -> Files.notExists(file.in(ready), NOFOLLOW_LINKS))
          .forEach(file -> moveAway(file.fileName()));
    }
    kind.parts().forEach(this::replace);
  }

  /**
   * The lines of PLAN that have a plain file name. Root may finish a plan that the node's user has
   * written, so no line may lead out of the directory.
   */
  private List<String> plan() {
    try {
      return Files.readAllLines(ready.resolve(PLAN)).stream()
          .filter(line -> line.matches("[+-]\\w[\\w.]*"))
          .toList();
    } catch (NoSuchFileException none) {
      return List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void replace(String name) {
    if (Files.exists(fresh.resolve(name))) {
      moveAway(name);
      move(fresh.resolve(name), directory.resolve(name));
    }
  }

  private void moveAway(String name) {
    Path old = directory.resolve(name);
    Path target = Replacement.linkedFolder(directory, old);
    if (target != null && !name.equals(LOAD.fileName())) {
      logger.warn(
          "link replaced by a folder, delete its old files when they are not needed, and the link to them in before-load or log-before-recovery link={} old={}",
          old,
          target);
    }
    move(old, ready.resolve(name));
  }

  private void move(Path from, Path to) {
    if (Files.exists(from, NOFOLLOW_LINKS)) {
      unlock(from);
      moves.push(new Move(from, to));
      Replacement.move(from, to);
    }
  }

  private @Nullable Path keepOldFiles() {
    Directories.delete(fresh);
    Directories.delete(ready.resolve(PLAN));
    Path kept = placeOfOldFiles();
    if (kept != null) {
      move(kind == Kind.RECOVERY ? LOG.in(ready) : ready, kept);
    }
    unlock(ready);
    Directories.delete(ready);
    return kept;
  }

  private @Nullable Path placeOfOldFiles() {
    if (kind == Kind.RECOVERY || isLoad) {
      return Replacement.freeName(directory, (isLoad ? BEFORE_LOAD : BEFORE_RECOVERY).fileName());
    } else if (kind != Kind.SALVAGE) {
      return null;
    } else if (Files.exists(ready.resolve(Replacement.REPORT))) {
      return Replacement.firstFree(number -> directory.resolve("before-salvage-" + number));
    }
    // A bad disk must not fill up with the states of its rebuilds.
    Directories.delete(BEFORE_REBUILD.in(directory));
    return BEFORE_REBUILD.in(directory);
  }

  private void unlock(Path folder) {
    Optional.ofNullable(locks.remove(folder)).ifPresent(DirectoryLock::close);
  }

  @Override
  public void close() {
    List.copyOf(locks.keySet()).forEach(this::unlock);
  }
}
