package heartwood.tools.backup;

import heartwood.engine.command.Moment;
import heartwood.engine.command.script.ScriptThread;
import heartwood.engine.users.PasswordChange;
import heartwood.raft.message.LogEntry;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.backup.Backups.Point;
import heartwood.server.disk.backup.EntryBlock;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.recovery.Restore;
import heartwood.server.disk.recovery.RestoredState;
import heartwood.storage.Applied;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Packs the files of a stopped node as a backup or a log archive. A running node would raise them
 * first, but here the state and the entries stay as their release wrote them. It is in this package
 * because the writers are not public.
 */
@NullMarked
public final class StoppedNodeBackups {
  private final byte[] state;
  private final List<LogEntry> entries = new ArrayList<>();
  private final Point checkpoint;
  private final Point end;

  /**
   * @param scratch a directory that does not exist
   */
  public StoppedNodeBackups(ServerConfig node, Path scratch) throws IOException {
    try (StateDirectory files = NodeData.openState(node)) {
      state = Files.readAllBytes(files.dataFile());
    }
    Restore.Target target = Restore.Target.empty(node.with(Directives.DIR, scratch.toString()));
    try (LmdbLogStore log = NodeData.openLog(node);
        Restore restore = Restore.begin(target, 0)) {
      Files.write(restore.stateFile(), state);
      RestoredState replayed = restore.open(new Moment.Now(), Set.of());
      String origin = "i00000000-%016x".formatted(log.identity().clusterId());
      checkpoint = pointOf(origin, replayed.applied());
      NodeData.forEachEntry(log, checkpoint.index(), log.lastIndex(), entries::add);
      ScriptThread.run(() -> entries.forEach(replayed::apply));
      end = pointOf(origin, replayed.applied());
    }
  }

  private static Point pointOf(String origin, Applied at) {
    return new Point(
        origin,
        at.index(),
        at.revision(),
        at.digest(),
        at.stamp(),
        new PasswordChange(0, 0, 0, ""));
  }

  public long checkpointRevision() {
    return checkpoint.revision();
  }

  public void writeBackup(Path file) throws IOException {
    write(file, new Manifest(checkpoint.index(), state.length, end));
  }

  /** The base has only the state, and a segment has all later entries. */
  public void writeArchive(Path folder) throws IOException {
    Files.createDirectories(folder.resolve(end.origin()));
    for (Manifest manifest :
        List.of(
            new Manifest(checkpoint.index(), state.length, checkpoint),
            new Manifest(checkpoint.index(), 0, end, OptionalLong.of(checkpoint.digest())))) {
      write(folder.resolve(ArchiveFile.of(end.origin() + "/", manifest, 0).name()), manifest);
    }
  }

  private void write(Path file, Manifest manifest) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      BackupWriter writer = new BackupWriter(out, manifest);
      if (manifest.end().index() > manifest.afterIndex()) {
        writer.write(BackupFormat.ENTRIES, EntryBlock.encode(entries));
      }
      if (manifest.stateBytes() > 0) {
        writer.write(BackupFormat.STATE, state);
      }
      writer.finish();
    }
  }
}
