package heartwood.tools.backup;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.limit.HeapTooSmallException;
import heartwood.engine.users.PasswordChange;
import heartwood.raft.message.MalformedException;
import heartwood.server.disk.backup.Backups.Point;
import heartwood.server.disk.backup.EntryBlock;
import heartwood.server.disk.directory.OldFolder;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.disk.recovery.Restore;
import heartwood.server.disk.recovery.RestoredState;
import heartwood.storage.Applied;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import heartwood.storage.StorageException;
import heartwood.tools.backup.BackupReader.Block;
import heartwood.tools.console.DiskGuard;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Waiting;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds {@link NewFiles} from a backup or an archive. Confined to one thread. */
final class Restorer {
  /** A segment does not continue the state before it. */
  static final class Seam extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient ArchiveFile segment;

    Seam(ArchiveFile segment, String message) {
      super(message);
      this.segment = segment;
    }
  }

  private final Storage storage;
  private final Restore.Target target;
  private final Moment moment;
  private final boolean isRelative;
  private final Set<Long> skippedIndexes;
  private final PrintWriter err;
  private final Function<Restore, Restore.Result> lastStep;

  /**
   * @param err receives warnings
   * @param lastStep founds a cluster on the replayed state, or checks it
   */
  Restorer(
      Storage storage,
      Restore.Target target,
      RestoreSource.At at,
      Set<Long> skippedIndexes,
      PrintWriter err,
      Function<Restore, Restore.Result> lastStep) {
    this.storage = storage;
    this.target = target;
    moment = at.moment();
    isRelative = at.isRelative();
    this.skippedIndexes = skippedIndexes;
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
      throw Failure.failed(
          "there is no backup and no archive at "
              + storage.describe("")
              + "."
              + adviceFor(storage));
    }
    return catalogs;
  }

  private static String adviceFor(Storage storage) {
    return storage instanceof FolderStorage && OldFolder.hasData(Path.of(storage.describe("")))
        ? " It has a node's files. To check them, run: heartwood verify --dir "
            + ShellWord.of(storage.describe(""))
        : "";
  }

  /** Restores from the one backup that a stream has. */
  NewFiles fromBackup(String name, InputStream in) throws IOException {
    BackupReader backup = new BackupReader(name, new BufferedInputStream(in));
    Point end = backup.manifest().end();
    requireTimeOfClocks(end.completeMillis() - System.currentTimeMillis());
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
    return restore(backup, List.of(), moment, restore -> finish(restore, end.password()));
  }

  /** Restores from the archive in the storage. */
  NewFiles fromArchive() throws IOException {
    try {
      return fromCatalog(choose(requireArchive(storage)));
    } catch (Seam e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }

  /**
   * @throws Seam if the files that lead to the moment are of two histories
   */
  NewFiles fromCatalog(Catalog catalog) throws IOException {
    Catalog.Chain chain = catalog.plan(moment);
    requireTimeOfClocks(catalog.last().completeMillis() - System.currentTimeMillis());
    PasswordChange password = passwordFor(chain, lastPassword(catalog));
    // Only the end of a segment has a digest, and the replay will stop before it.
    if (!(moment instanceof Moment.Now)
        && chain.segments().contains(chain.end())
        && !isProved(chain.end())) {
      replayAsTest(chain);
    }
    if (moment instanceof Moment.Revision asked && mayRepeat(catalog, chain, asked)) {
      err.println(
          "heartwood: the archive does not prove that it has one history. If the nodes were ever"
              + " started from old copies, @"
              + asked.revision()
              + " may name two states. Check the restored time, or give a time to --at.");
    }
    return restore(chain, moment, restore -> finish(restore, password));
  }

  /**
   * Replays a chain as a test, unless the archiver has proved all of it.
   *
   * @throws Seam if its files are of two histories
   */
  void requireContinuous(Catalog.Chain chain) throws IOException {
    if (!areProved(chain.segments())) {
      replayAsTest(chain);
    }
  }

  private boolean areProved(List<ArchiveFile> segments) throws IOException {
    try (FetchAhead ahead = new FetchAhead(storage, segments)) {
      for (ArchiveFile segment : segments) {
        try (InputStream in = ahead.next()) {
          if (reader(storage, segment, in).manifest().afterDigest().isEmpty()) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private boolean mayRepeat(Catalog catalog, Catalog.Chain chain, Moment.Revision revision)
      throws IOException {
    ArchiveFile next = catalog.segmentAfter(chain.end());
    try {
      return catalog.mayRepeat(chain, revision) || (next != null && !isProved(next));
    } catch (Failure e) {
      return true; // A damaged later file proves nothing, but does not prevent this restore.
    }
  }

  private boolean isProved(ArchiveFile segment) throws IOException {
    return manifest(segment).afterDigest().isPresent();
  }

  private Manifest manifest(ArchiveFile file) throws IOException {
    try (InputStream in = new BufferedInputStream(storage.open(file.name()))) {
      return reader(storage, file, in).manifest();
    }
  }

  /**
   * A password is not in the log, so the files that lead to a moment may have a replaced one. A
   * damaged later file does not prevent the restore of that moment.
   */
  private PasswordChange lastPassword(Catalog catalog) throws IOException {
    for (ArchiveFile file : catalog.newestFirst()) {
      try {
        return manifest(file).end().password();
      } catch (Failure e) {
        err.println("heartwood: " + e.getMessage() + " The password comes from an earlier file.");
      }
    }
    throw Failure.failed("no file of the archive can be read.");
  }

  /**
   * Users may have taken over from the password after the moment, and they are not restored. So
   * without a last password, that of the two files around the moment counts.
   */
  private PasswordChange passwordFor(Catalog.Chain chain, PasswordChange last) throws IOException {
    if (moment instanceof Moment.Now || !last.requirepass().isEmpty()) {
      return last;
    }
    ArchiveFile before = chain.base();
    for (ArchiveFile segment : chain.segments()) {
      before = segment.equals(chain.end()) ? before : segment;
    }
    for (ArchiveFile file : List.of(chain.end(), before)) {
      PasswordChange password = manifest(file).end().password();
      if (!password.requirepass().isEmpty()) {
        return password;
      }
    }
    return last;
  }

  /**
   * The newest cluster may be an empty one that was started after a loss, and the newest fork may
   * be an accident. So the user chooses, unless only one history of one cluster has the moment.
   */
  private Catalog choose(SortedMap<String, Catalog> catalogs) {
    if (catalogs.size() == 1) {
      return Objects.requireNonNull(catalogs.get(catalogs.firstKey()));
    }
    boolean isOneCluster =
        catalogs.keySet().stream().map(ArchiveFile::originOf).distinct().count() == 1;
    List<Catalog> fitting =
        catalogs.values().stream().filter(each -> each.mayHave(moment)).toList();
    if (isOneCluster && fitting.size() == 1) {
      err.println(
          "heartwood: the cluster's history has forked. Only "
              + storage.describe(fitting.get(0).last().folder())
              + " reaches this moment.");
      return fitting.get(0);
    }
    StringJoiner choices = new StringJoiner("\n  ", "\n  ", "");
    catalogs.forEach(
        (folder, catalog) -> choices.add(storage.describe(folder) + "  " + catalog.ranges()));
    throw Failure.failed(
        (isOneCluster
                ? "the cluster's history has forked, and a moment may name a different state in each fork."
                : "the archive has several clusters.")
            + " Name one of them as the source:"
            + choices);
  }

  /** Begins to read a file of an archive, which must contain what its name says. */
  static BackupReader reader(Storage storage, ArchiveFile file, InputStream in) throws IOException {
    BackupReader reader = new BackupReader(storage.describe(file.name()), in);
    String origin = reader.manifest().end().origin();
    String folder = file.folder().startsWith(origin) ? file.folder() : origin + "/";
    String ownName = ArchiveFile.of(folder, reader.manifest(), 0).name();
    if (!ownName.endsWith(file.name())) {
      throw Failure.failed(reader.name() + " has the contents of another file: " + ownName);
    }
    return reader;
  }

  /** Refuses a relative time if log time, by which the replay stops, is ahead of the clocks. */
  private void requireTimeOfClocks(long aheadMillis) {
    if (isRelative
        && aheadMillis > ClockOffset.BEGIN_MILLIS
        && moment instanceof Moment.Time time) {
      throw Failure.failed(
          "log time is ahead of the clocks, so a relative time could restore too early a moment."
              + " Give --at a revision, or a time as history shows it. That is "
              + Timeline.iso(time.millis())
              + " if the moment is before the wrong date began, and otherwise about "
              + Timeline.iso(time.millis() + aheadMillis)
              + " or later.");
    }
  }

  private NewFiles finish(Restore restore, PasswordChange password) {
    requireTimeOfClocks(restore.clockOffsetMillis());
    restore.keepPassword(password);
    return new NewFiles(
        restore, Waiting.during("completing the state", () -> lastStep.apply(restore)));
  }

  private void replayAsTest(Catalog.Chain chain) throws IOException {
    restore(
        chain,
        new Moment.Now(),
        restore -> {
          restore.close();
          return restore;
        });
  }

  private <T> T restore(Catalog.Chain chain, Moment until, Function<Restore, T> last)
      throws IOException {
    List<ArchiveFile> segments = new ArrayList<>(chain.segments());
    if (!chain.end().isBase() && !segments.contains(chain.end())) {
      segments.add(chain.end()); // It has no entries, but its digest vouches for its time.
    }
    try (InputStream in = new BufferedInputStream(storage.open(chain.base().name()))) {
      return restore(reader(storage, chain.base(), in), segments, until, last);
    }
  }

  private <T> T restore(
      BackupReader base, List<ArchiveFile> segments, Moment until, Function<Restore, T> last) {
    requireBase(base);
    return NewFiles.onScriptThread(
        () -> {
          try {
            Restore restore = Restore.begin(target, base.manifest().clusterId());
            return NewFiles.closingOnFailure(
                restore,
                () -> {
                  DiskGuard guard = NewFiles.guardOf(target);
                  replayAll(base, segments, until, restore, guard);
                  T result = last.apply(restore);
                  guard.requireMarginAfter(0); // The last checkpoint's size was an estimate.
                  return result;
                });
          } catch (StorageException | HeapTooSmallException e) {
            throw Failure.failed("cannot restore " + base.name() + ": " + FileFault.describe(e));
          }
        });
  }

  private void requireBase(BackupReader base) {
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
  }

  private void replayAll(
      BackupReader base, List<ArchiveFile> segments, Moment until, Restore restore, DiskGuard guard)
      throws IOException {
    unpack(base, restore, guard);
    RestoredState state = restore.open(until, skippedIndexes);
    state.reportGrowthTo(guard::requireMarginAfter);
    long logBytes =
        Files.size(restore.scratchFile()) + segments.stream().mapToLong(ArchiveFile::bytes).sum();
    try (Progress progress = Progress.begin("replaying the log", logBytes);
        FetchAhead ahead = new FetchAhead(storage, segments)) {
      try (InputStream in = new BufferedInputStream(Files.newInputStream(restore.scratchFile()))) {
        replay(new BackupReader(base.name(), in), state, progress);
        requireDigest(base, state);
      }
      for (ArchiveFile segment : segments) {
        try (InputStream in = ahead.next()) {
          replayNext(segment, reader(storage, segment, in), state, progress);
        }
      }
    }
  }

  /** Writes the state's file, and keeps the entries as a segment until the state is complete. */
  private static void unpack(BackupReader base, Restore restore, DiskGuard guard)
      throws IOException {
    Manifest manifest = base.manifest();
    guard.require(manifest.stateBytes());
    try (OutputStream state = create(restore.stateFile(), guard);
        OutputStream scratch = create(restore.scratchFile(), guard);
        Progress progress = Progress.begin("reading the state", manifest.stateBytes())) {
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

  private static OutputStream create(Path file, DiskGuard guard) throws IOException {
    return new BufferedOutputStream(
        guard.watch(Channels.newOutputStream(PrivateFiles.open(file, CREATE_NEW, WRITE))));
  }

  /** Replays a segment that must continue the state. */
  private static void replayNext(
      ArchiveFile file, BackupReader segment, RestoredState state, Progress progress)
      throws IOException {
    Applied before = state.applied();
    OptionalLong afterDigest = segment.manifest().afterDigest();
    if (afterDigest.isPresent()
        && !state.hasSkipped()
        && before.index() == file.afterIndex()
        && before.digest() != afterDigest.getAsLong()) {
      throw seam(file, segment, before);
    }
    replay(segment, state, progress);
    if (afterDigest.isEmpty() && difference(segment, state) != null) {
      throw seam(file, segment, before);
    }
    requireDigest(segment, state);
  }

  private static Seam seam(ArchiveFile file, BackupReader segment, Applied before) {
    return new Seam(
        file,
        segment.name()
            + " does not continue the files before it: the digests differ. The archive joins two"
            + " histories, as it could before release 0.3.0 if nodes were started from old copies."
            + " The first one ends at @"
            + before.revision()
            + " ("
            + Timeline.iso(before.stamp())
            + "), which --at can restore. For the second one, name a later base backup as the source.");
  }

  private static void replay(BackupReader segment, RestoredState state, Progress progress)
      throws IOException {
    try {
      for (Block block = segment.next(); block != null; block = segment.next()) {
        EntryBlock.decode(block.payload()).forEach(state::apply);
        progress.add(block.payload().length);
      }
    } catch (MalformedException | UnusableDirectoryException e) {
      throw Failure.failed(
          segment.name() + ", after entry " + state.applied().index() + ": " + e.getMessage());
    }
  }

  private static void requireDigest(BackupReader file, RestoredState state) {
    String difference = difference(file, state);
    if (difference != null) {
      throw Failure.failed(file.name() + ": " + difference);
    }
  }

  private static @Nullable String difference(BackupReader file, RestoredState state) {
    Point end = file.manifest().end();
    return state.differenceFrom(end.index(), end.revision(), end.digest());
  }
}
