package heartwood.server.disk.directory;

import static heartwood.server.disk.directory.NodeFile.IMPORTED;
import static heartwood.server.disk.directory.NodeFile.IMPORT_WORK;
import static heartwood.server.disk.directory.NodeFile.LOG;
import static heartwood.server.disk.directory.NodeFile.RECOVERY_WORK;
import static heartwood.server.disk.directory.NodeFile.STATE;

import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Finishes a recovery, an import or a load that 0.7.0 or an earlier release has committed. Each had
 * a layout of its own. Their salvages and restores need no other rules than today's. Stateless.
 */
public final class ReleasedReplacements {
  private ReleasedReplacements() {}

  /** Whether a load has its new files in {@code load.ready}. */
  public static boolean hasLoad(Path directory) {
    return Files.exists(directory.resolve("load.ready"));
  }

  /** Whether an old release has committed a recovery, which it did by moving the old log away. */
  private static boolean hasRecovery(Path directory) {
    return !LOG.isIn(directory) && RecoveryMark.read(RECOVERY_WORK.in(directory)) != null;
  }

  /**
   * Whether an old release has committed an import, which it did by writing IMPORTED. A load wrote
   * that too, but also has a folder named LOAD.
   */
  private static boolean hasImport(Path directory) {
    Path work = IMPORT_WORK.in(directory);
    return IMPORTED.isIn(directory) && LOG.isIn(work) && !NodeFile.LOAD.isIn(work);
  }

  static boolean isCommitted(Path directory) {
    return hasRecovery(directory) || hasImport(directory);
  }

  static void finish(Path directory) {
    if (hasRecovery(directory)) {
      Replacement.move(RECOVERY_WORK.in(directory), LOG.in(directory));
    }
    if (hasImport(directory)) {
      DirectoryLock.acquire(IMPORT_WORK.in(directory)).close();
      if (LOG.isIn(directory)) { // heartwood server has created other data since the crash.
        Directories.delete(IMPORTED.in(directory));
      } else {
        move(IMPORT_WORK.in(directory), directory, STATE, LOG);
      }
    }
  }

  /**
   * Finishes an old release's load. Only a drop-in calls this, because it must first record its
   * files for Redis.
   */
  public static void finishLoad(Path directory) {
    Path ready = directory.resolve("load.ready");
    if (LOG.isIn(directory)) {
      DirectoryLock.acquire(LOG.in(directory)).close();
    }
    Path old = ready.resolve("old");
    if (STATE.isIn(ready)) { // Otherwise the directory has the new state.
      Directories.create(old);
      move(directory, old, LOG, STATE, NodeFile.BACKUP, NodeFile.RUNNING, NodeFile.LOAD);
    }
    move(ready, directory, STATE, LOG);
    Replacement.move(old, Replacement.freeName(directory, NodeFile.BEFORE_LOAD.fileName()));
    Directories.delete(ready);
  }

  private static void move(Path from, Path to, NodeFile... files) {
    List.of(files).forEach(file -> Replacement.move(file.in(from), file.in(to)));
  }
}
