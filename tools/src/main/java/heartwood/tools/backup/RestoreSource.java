package heartwood.tools.backup;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Moment;
import heartwood.server.disk.recovery.Restore;
import heartwood.tools.console.Failure;
import heartwood.tools.console.PackedInput;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a restore reads, and up to which moment. It finds out whether that is a backup, an archive
 * or a dump. Immutable.
 *
 * @param location a path, an S3 address, or - for standard input
 */
record RestoreSource(
    String location,
    S3Options s3,
    At at,
    boolean mayMissKeys,
    Set<Long> skippedIndexes,
    boolean skipsUnsupported) {

  /**
   * @param moment a revision, a time, or now for the end
   * @param isRelative whether the time was counted back from this machine's clock
   */
  record At(Moment moment, boolean isRelative) {
    static final At END = new At(new Moment.Now(), false);
  }

  /** Reads the option --at. */
  static At momentOf(String at) {
    Moment moment;
    try {
      moment = Moment.parsePlausible(at);
    } catch (CommandException e) {
      throw Failure.usage("--at: " + e.reply().replaceFirst("^ERR ", ""));
    }
    if (moment instanceof Moment.Pin) {
      throw Failure.usage("--at takes no pin. Give its revision, which TIMELINE PINS shows");
    }
    return moment instanceof Moment.Ago ago
        ? new At(new Moment.Time(System.currentTimeMillis() - ago.millis()), true)
        : new At(moment, false);
  }

  NewFiles build(Restore.Target target) throws IOException {
    try (Storage storage = s3.storage(location)) {
      boolean isLocal = storage instanceof FolderStorage;
      if (location.equals("-")) {
        return fromFile(storage, target, "standard input", Stdio.in(), false);
      } else if (isLocal && DumpRestore.hasManifest(Path.of(location)) && !isArchive(storage)) {
        return fromDump(target, location, null);
      } else if (!Restorer.isFile(storage)) {
        return restorer(storage, target).fromArchive();
      }
      try (InputStream in = storage.open("")) {
        return fromFile(
            storage, target, location, in, isLocal && Files.isRegularFile(Path.of(location)));
      }
    }
  }

  /** Reads the location as a backup that is open already. Messages call it by the given name. */
  NewFiles buildFrom(String name, InputStream backup, Restore.Target target) throws IOException {
    try (Storage storage = s3.storage(location)) {
      return restorer(storage, target).fromBackup(name, backup);
    }
  }

  /** Only a backup and an archive have moments and entries. */
  void requireNoMoment() {
    if (!(at.moment() instanceof Moment.Now) || mayMissKeys || !skippedIndexes.isEmpty()) {
      throw Failure.usage("--at, --allow-missing and --skip-entry need a backup or an archive");
    }
  }

  private static boolean isArchive(Storage storage) throws IOException {
    return !Restorer.isFile(storage) && !Catalog.of(storage).isEmpty();
  }

  /** The first bytes tell a backup from a dump. */
  private NewFiles fromFile(
      Storage storage, Restore.Target target, String name, InputStream packed, boolean canReopen)
      throws IOException {
    PushbackInputStream in = new PushbackInputStream(PackedInput.unpack(name, packed), Long.BYTES);
    byte[] start = in.readNBytes(Long.BYTES);
    in.unread(start);
    return DumpRestore.beginsLikeDump(start)
        ? fromDump(target, name, canReopen ? null : in)
        : restorer(storage, target).fromBackup(name, in);
  }

  private NewFiles fromDump(Restore.Target target, String name, @Nullable InputStream in)
      throws IOException {
    requireNoMoment();
    return new DumpRestore(target, skipsUnsupported).build(name, in);
  }

  private Restorer restorer(Storage storage, Restore.Target target) {
    return new Restorer(
        storage,
        target,
        at,
        skippedIndexes,
        Stdio.errWriter(),
        restore -> restore.found(System.currentTimeMillis(), mayMissKeys));
  }
}
