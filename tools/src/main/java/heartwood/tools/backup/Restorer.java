package heartwood.tools.backup;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import heartwood.raft.message.MalformedException;
import heartwood.server.StartException;
import heartwood.server.backup.EntryBlock;
import heartwood.server.command.Moment;
import heartwood.server.command.Timeline;
import heartwood.server.command.node.Backups.Point;
import heartwood.server.command.script.ScriptThread;
import heartwood.server.config.PasswordChange;
import heartwood.server.config.ServerConfig;
import heartwood.server.keyspace.HeapTooSmallException;
import heartwood.server.recovery.Restore;
import heartwood.server.recovery.RestoredState;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import heartwood.storage.StorageException;
import heartwood.tools.backup.BackupReader.Block;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Waiting;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Reads a backup or an archive into a {@link Restore}. Confined to one thread. */
final class Restorer {
  private final Storage storage;
  private final ServerConfig config;
  private final Moment moment;
  private final PrintWriter err;
  private final Function<Restore, Restore.Result> lastStep;

  /**
   * @param config of the node; names the directory
   * @param moment a revision, a time, or now for the end
   * @param err receives warnings
   * @param lastStep founds a cluster on the replayed state, or checks it
   */
  Restorer(
      Storage storage,
      ServerConfig config,
      Moment moment,
      PrintWriter err,
      Function<Restore, Restore.Result> lastStep) {
    this.storage = storage;
    this.config = config;
    this.moment = moment;
    this.err = err;
    this.lastStep = lastStep;
  }

  /** Whether a location is one file. Otherwise it may be an archive. */
  static boolean isFile(Storage storage) throws IOException {
    try {
      return storage.exists("");
    } catch (IOException e) {
      // Rights for the objects below a prefix do not cover an object with the prefix as its name.
      if (Catalog.of(storage).isEmpty()) {
        throw e;
      }
      return false;
    }
  }

  /** Lists the archive at a location that is not a file. */
  static SortedMap<String, Catalog> requireArchive(Storage storage) throws IOException {
    SortedMap<String, Catalog> catalogs = Catalog.of(storage);
    if (catalogs.isEmpty()) {
      throw Failure.failed("there is no backup and no archive at " + storage.describe("") + ".");
    }
    return catalogs;
  }

  /** Restores from the one backup that a stream has. */
  Restore.Result fromBackup(String name, InputStream in) throws IOException {
    BackupReader backup = new BackupReader(name, new BufferedInputStream(in));
    Point end = backup.manifest().end();
    if (!(moment instanceof Moment.Now)
        && !Catalog.reaches(end.revision(), end.completeMillis(), moment)) {
      throw Failure.failed(
          name
              + " does not reach that moment: it ends at @"
              + end.revision()
              + " ("
              + Timeline.iso(end.completeMillis())
              + "). Without --at, all of it is restored.");
    }
    return restore(backup, List.of(), end.password());
  }

  /** Restores from the archive in the storage. */
  Restore.Result fromArchive() throws IOException {
    return fromCatalog(choose(requireArchive(storage)));
  }

  Restore.Result fromCatalog(Catalog catalog) throws IOException {
    Catalog.Chain chain = catalog.plan(moment);
    PasswordChange password = lastPassword(catalog);
    try (InputStream in = new BufferedInputStream(storage.open(chain.base().name()))) {
      return restore(reader(storage, chain.base(), in), chain.segments(), password);
    }
  }

  /**
   * A password is not in the log, so the files that lead to a moment may have a replaced one. A
   * damaged later file does not prevent the restore of that moment.
   */
  private PasswordChange lastPassword(Catalog catalog) throws IOException {
    for (ArchiveFile file : catalog.newestFirst()) {
      try (InputStream in = new BufferedInputStream(storage.open(file.name()))) {
        return reader(storage, file, in).manifest().end().password();
      } catch (Failure e) {
        err.println("heartwood: " + e.getMessage() + " The password comes from an earlier file.");
      }
    }
    throw Failure.failed("no file of the archive can be read.");
  }

  /** The newest cluster may be an empty one that was started after a loss, so the user chooses. */
  private Catalog choose(SortedMap<String, Catalog> catalogs) {
    if (catalogs.size() == 1) {
      return Objects.requireNonNull(catalogs.get(catalogs.firstKey()));
    }
    StringJoiner choices = new StringJoiner("\n  ", "\n  ", "");
    catalogs.forEach(
        (folder, catalog) -> choices.add(storage.describe(folder) + "  " + catalog.ranges()));
    throw Failure.failed(
        "the archive has several clusters. Name one of them as the source:" + choices);
  }

  /** Begins to read a file of an archive, which must contain what its name says. */
  static BackupReader reader(Storage storage, ArchiveFile file, InputStream in) throws IOException {
    BackupReader reader = new BackupReader(storage.describe(file.name()), in);
    String ownName = ArchiveFile.of(reader.manifest(), 0).name();
    if (!ownName.endsWith(file.name())) {
      throw Failure.failed(reader.name() + " has the contents of another file: " + ownName);
    }
    return reader;
  }

  /** Runs on one thread with the stack for scripts, so that no script call needs its own. */
  private Restore.Result restore(
      BackupReader base, List<ArchiveFile> segments, PasswordChange password) {
    AtomicReference<Restore.Result> result = new AtomicReference<>();
    ScriptThread.run(
        () -> {
          try {
            result.set(build(base, segments, password));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return Objects.requireNonNull(result.get());
  }

  private Restore.Result build(
      BackupReader base, List<ArchiveFile> segments, PasswordChange password) throws IOException {
    Manifest manifest = base.manifest();
    if (manifest.stateBytes() == 0) {
      throw Failure.failed(
          base.name() + " is only a segment of the log. Name the folder of the archive.");
    }
    if (moment instanceof Moment.Revision asked && asked.isForeign(manifest.incarnation())) {
      throw Failure.failed(
          "the revision belongs to another cluster: "
              + base.name()
              + " is of "
              + Moment.incarnationText(manifest.incarnation())
              + ".");
    }
    try (Restore restore = new Restore(config, manifest.clusterId())) {
      unpack(base, restore);
      RestoredState state = restore.open(moment);
      long logBytes =
          Files.size(restore.scratchFile()) + segments.stream().mapToLong(ArchiveFile::bytes).sum();
      try (Progress progress = Progress.begin("replaying the log", logBytes)) {
        try (InputStream in =
            new BufferedInputStream(Files.newInputStream(restore.scratchFile()))) {
          replay(new BackupReader(base.name(), in), state, progress);
        }
        for (ArchiveFile segment : segments) {
          try (InputStream in = new BufferedInputStream(storage.open(segment.name()))) {
            replay(reader(storage, segment, in), state, progress);
          }
        }
      }
      restore.keepPassword(password);
      return Waiting.during("completing the state", () -> lastStep.apply(restore));
    } catch (StorageException | HeapTooSmallException e) {
      throw Failure.failed("cannot restore " + base.name() + ": " + FileFault.told(e));
    }
  }

  /** Writes the state's file, and keeps the entries as a segment until the state is complete. */
  private static void unpack(BackupReader base, Restore restore) throws IOException {
    Manifest manifest = base.manifest();
    try (OutputStream state = create(restore.stateFile());
        OutputStream scratch = create(restore.scratchFile());
        Progress progress = Progress.begin("reading the state", manifest.stateBytes())) {
      long freeBytes = Files.getFileStore(restore.stateFile()).getUsableSpace();
      if (freeBytes < manifest.stateBytes()) {
        throw Failure.failed(
            "the state needs "
                + Progress.bytesText(manifest.stateBytes())
                + ", but the disk has "
                + Progress.bytesText(freeBytes)
                + " free.");
      }
      BackupWriter entries =
          new BackupWriter(scratch, new Manifest(manifest.afterIndex(), 0, manifest.end()));
      for (Block block = base.next(); block != null; block = base.next()) {
        if (block.kind() == BackupFormat.STATE) {
          state.write(block.payload());
          progress.add(block.payload().length);
        } else {
          entries.write(block.kind(), block.payload());
        }
      }
      entries.finish();
    }
  }

  private static OutputStream create(Path file) throws IOException {
    return new BufferedOutputStream(
        Channels.newOutputStream(PrivateFiles.open(file, CREATE_NEW, WRITE)));
  }

  private static void replay(BackupReader segment, RestoredState state, Progress progress)
      throws IOException {
    try {
      for (Block block = segment.next(); block != null; block = segment.next()) {
        EntryBlock.decode(block.payload()).forEach(state::apply);
        progress.add(block.payload().length);
      }
      Point end = segment.manifest().end();
      state.requireDigest(end.index(), end.revision(), end.digest());
    } catch (MalformedException | StartException e) {
      throw Failure.failed(
          segment.name() + ", after entry " + state.applied().index() + ": " + e.getMessage());
    }
  }
}
