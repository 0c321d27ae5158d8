package heartwood.server.disk.directory;

import static heartwood.server.disk.directory.NodeFile.BEFORE_LOAD;
import static heartwood.server.disk.directory.NodeFile.BEFORE_REBUILD;
import static heartwood.server.disk.directory.NodeFile.BEFORE_RECOVERY;
import static heartwood.server.disk.directory.NodeFile.BEFORE_SALVAGE;
import static heartwood.server.disk.directory.NodeFile.LOG;
import static heartwood.server.disk.directory.NodeFile.STATE;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import heartwood.engine.command.Timeline;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.replication.EntryFormat;
import heartwood.storage.lmdb.FileRemains;
import heartwood.storage.lmdb.IntactEntries;
import heartwood.storage.snapshot.StateRemains;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * A folder in which a {@link Replacement} has put a node's files aside. It may have the only copy
 * of some writes, so messages name it with {@link #describe}. Immutable.
 *
 * @param lastWriteMillis the log time of its last write, or 0 if that cannot be read
 * @param clusterId 0 if it cannot be read
 */
public record OldFolder(Path path, long lastWriteMillis, long clusterId) {
  /** The latest write first. The names do not show the age, because a free name is used again. */
  public static final Comparator<OldFolder> LATEST_FIRST =
      Comparator.comparingLong(OldFolder::lastWriteMillis).reversed();

  /** All such folders in a node's directory, the latest write first. Reads their logs. */
  public static List<OldFolder> allIn(Path directory) {
    return pathsIn(directory, Set.of(BEFORE_LOAD, BEFORE_SALVAGE, BEFORE_REBUILD, BEFORE_RECOVERY))
        .stream()
        .map(OldFolder::read)
        .sorted(LATEST_FIRST)
        .toList();
  }

  /** The folders that {@code heartwood restore} can put back in place. Reads no file. */
  public static List<Path> returnableIn(Path directory) {
    return pathsIn(directory, Set.of(BEFORE_LOAD));
  }

  private static List<Path> pathsIn(Path directory, Set<NodeFile> kinds) {
    return Files.isDirectory(directory)
        ? NodeFile.list(directory, kinds::contains).stream()
            .filter(folder -> isOnlyLog(folder) || hasData(folder))
            .toList()
        : List.of();
  }

  public static boolean hasData(Path folder) {
    return Files.exists(LOG.in(folder), NOFOLLOW_LINKS)
        || Files.exists(STATE.in(folder), NOFOLLOW_LINKS);
  }

  private static boolean isOnlyLog(Path folder) {
    return NodeFile.of(folder) == BEFORE_RECOVERY;
  }

  /** Reads the whole log, and changes no file. The files may be damaged, but not in use. */
  public static OldFolder read(Path folder) {
    LongAccumulator lastWrite = new LongAccumulator(Math::max, 0);
    NodeIdentity identity = null;
    try (IntactEntries log = new IntactEntries(isOnlyLog(folder) ? folder : LOG.in(folder))) {
      identity = log.identity();
      log.forEach(entry -> lastWrite.accumulate(writeMillisOf(entry)));
    } catch (IOException | RuntimeException unreadable) {
      // Damage can cause any exception. The state may still have a time.
    }
    return new OldFolder(
        folder,
        lastWrite.get() > 0 ? lastWrite.get() : checkpointMillisOf(folder),
        identity == null ? 0 : identity.clusterId());
  }

  /**
   * The time of an entry with commands. Otherwise 0, because such an entry only moves the time or
   * deletes expired keys.
   */
  private static long writeMillisOf(LogEntry entry) {
    return entry.kind() == EntryKind.COMMANDS && EntryFormat.commandCount(entry.payload()) > 0
        ? EntryFormat.stampMillis(entry.payload())
        : 0;
  }

  /**
   * The time of the state's last checkpoint, for a folder whose log has no write; 0 if it is
   * unknown.
   */
  private static long checkpointMillisOf(Path folder) {
    try (FileRemains state = FileRemains.open(StateRemains.folderIn(STATE.in(folder)))) {
      return state == null ? 0 : StateRemains.appliedOf(state.commits().get(0)).stamp();
    } catch (IOException | RuntimeException unreadable) {
      return 0;
    }
  }

  /** Whether {@code heartwood restore} takes it as its source. */
  public boolean isReturnable() {
    return NodeFile.of(path) == BEFORE_LOAD;
  }

  public String lastWrite() {
    return lastWriteMillis == 0 ? "unknown" : Timeline.iso(lastWriteMillis);
  }

  /** Its path and its last write. */
  public String describe() {
    return path + " (last write: " + lastWrite() + ")";
  }
}
