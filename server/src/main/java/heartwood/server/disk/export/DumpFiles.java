package heartwood.server.disk.export;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import heartwood.rdb.RdbFormat;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.DumpSettings;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.DiskSpace;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.RedisFiles;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.export.DumpRecord.Kind;
import heartwood.server.space.StateSpace.Dumps;
import heartwood.storage.Directories;
import heartwood.storage.DiskAccount;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dump and the append-only file in a drop-in's directory. A <i>place</i> is one of them: a
 * file, or the folder of Redis 7. Confined to one thread.
 *
 * <p>Two rules hold after a crash at any step. Redis finds whole data in each place that had some.
 * A file that this node has not written gets a second name before it is replaced.
 *
 * <p>A file counts as <i>put back</i> if the {@link DumpRecord} does not know it, as when an
 * operator has copied a backup there.
 */
public final class DumpFiles {
  private static final Logger logger = LoggerFactory.getLogger(DumpFiles.class);

  /** The next start replaces the node's data by the file or folder with this name. */
  public static final String LOAD = "LOAD";

  private static final String PUT_BACK = ".put-back";
  private static final String OF_REDIS = ".before-heartwood";
  private static final String DRAFT = "dump.rdb.copy.partial";
  private static final String BASE = ".heartwood.base.rdb";

  /** The field with the time of a dump: a 32-bit integer as Redis writes it, or digits. */
  private static final Pattern SAVED =
      Pattern.compile("(?s)\372\5ctime(?:\302(.{4})|\12(\\d{10}))");

  private static final int HEAD_BYTES = 1024;
  private static final int REDIS_6_VERSION = 9;

  private final DumpSettings settings;
  private final Path directory;
  private final Path folder;
  private final Path base;
  final DumpRecord record;

  /** Runs after each change on the disk. Tests copy the directory there, as a crash leaves it. */
  Runnable afterStep = () -> {};

  /** Reads the record and the files, and changes nothing. */
  public DumpFiles(DumpSettings settings) throws IOException {
    this.settings = settings;
    directory = settings.directory();
    folder = settings.appendOnlyFolder();
    base = baseOf(settings);
    record = new DumpRecord(directory);
    if (!record.tryRead()) {
      adopt(false);
      noteOrigin(directory.resolve(NodeExports.FILE + OF_REDIS));
    }
  }

  /** Records the files that were imported, and the dump of an earlier release, as known. */
  private void adopt(boolean isAllImported) throws IOException {
    List<Path> files = new ArrayList<>(filesOf(settings));
    files.add(directory.resolve(NodeExports.FILE));
    for (Path file : files.stream().distinct().filter(Files::isReadable).toList()) {
      if (isByHeartwood(file)
          || (isAllImported
              ? filesOf(settings).contains(file)
              : RedisFiles.isImported(directory, file))) {
        if (record.kindOf(file) == null) {
          record.add(Kind.FOUND, file, file);
        }
        noteOrigin(file);
      }
    }
  }

  private void noteOrigin(Path file) throws IOException {
    String head = Files.isRegularFile(file) && Files.isReadable(file) ? headOf(file) : "";
    if (head.matches("(?s)VALKEY.*|REDIS.{6}valkey-ver.*")) {
      record.origin = RdbFormat.VALKEY;
    } else if (head.matches("(?s)REDIS00[1-9].{3}redis-ver.*")) {
      record.origin = RdbFormat.REDIS;
    }
    if (!head.contains(RdbExport.MARK)) {
      boolean isOldLog = !head.isEmpty() && file.equals(settings.singleAppendOnlyFile());
      record.originVersion =
          Math.max(record.originVersion, Math.max(versionOf(head), isOldLog ? REDIS_6_VERSION : 0));
    }
  }

  /** The RDB version in a file's header; 0 if the file is not a dump. */
  private static int versionOf(String head) {
    return head.matches("(?s)(REDIS0|VALKEY)\\d{3}.*") ? Integer.parseInt(head, 6, 9, 10) : 0;
  }

  /**
   * The format that an export aims at: that of the server that the data came from. Redis 6's format
   * lacks the counters of streams. SAVE keeps them, and so do later exports, unless the volume is
   * from Redis 6.
   */
  RdbFormat chooseOrigin(boolean isSave) {
    if (isSave && record.origin == RdbFormat.REDIS_6) {
      record.origin = RdbFormat.REDIS;
    }
    boolean isOld = record.originVersion > 0 && record.originVersion <= REDIS_6_VERSION;
    return isOld && !isSave ? RdbFormat.REDIS_6 : record.origin;
  }

  /** Whether an export has a later format than the server that the data came from. */
  boolean hasTooNewExport() throws IOException {
    for (Path file : record.originVersion == 0 ? List.<Path>of() : filesOf(settings)) {
      if (record.kindOf(file) == Kind.OWN && versionOf(headOf(file)) > record.originVersion) {
        return true;
      }
    }
    return false;
  }

  /** Whether a place has this node's last export to it, and nothing else. */
  boolean isIntact(Path place) throws IOException {
    return kindsIn(place)
        .equals(place.equals(folder) ? List.of(Kind.OWN, Kind.OWN) : List.of(Kind.OWN));
  }

  /** The space that a node's configuration asks for its exports. May block. */
  public static Dumps spaceOf(ServerConfig config) {
    DumpSettings redis = new DumpSettings(config);
    if (!config.isDropIn() || !(redis.hasSavePoints() || redis.isAppendOnly())) {
      return Dumps.NONE;
    }
    Path partial = redis.directory().resolve(NodeExports.PARTIAL_FILE);
    Stream<Path> files =
        Stream.of(partial, redis.rdbFile(), redis.singleAppendOnlyFile(), baseOf(redis));
    return new Dumps(
        redis.isAppendOnly() ? 3 : 2,
        files.mapToLong(file -> file.toFile().length()).sum(),
        DiskAccount.marginBytes(redis.directory()));
  }

  /** The size of the export that is being written in a directory, or 0. May block. */
  public static long draftBytes(Path directory) {
    return directory.resolve(NodeExports.PARTIAL_FILE).toFile().length();
  }

  /** For advice to load a file or folder: a sentence with its time and that of the node's data. */
  public static String ages(Path place, long dataMillis) throws IOException {
    long millis = 0;
    for (Path file : Files.isDirectory(place) ? Directories.list(place) : List.of(place)) {
      millis = Math.max(millis, savedMillis(file));
    }
    return "It is from %s, and the node's data from %s or later."
        .formatted(Instant.ofEpochSecond(millis / 1000), Instant.ofEpochSecond(dataMillis / 1000));
  }

  /**
   * When a dump was saved, by its own header, because a copy may have a new modification time. For
   * other files, the modification time.
   */
  private static long savedMillis(Path file) throws IOException {
    boolean isDump =
        nameOf(file).contains(".rdb") && Files.isRegularFile(file) && Files.isReadable(file);
    Matcher saved = SAVED.matcher(isDump ? headOf(file) : "");
    if (!saved.find()) {
      return DumpRecord.modifiedMillis(file);
    }
    return saved.group(1) == null
        ? 1000 * Long.parseLong(saved.group(2))
        : 1000L
            * ByteBuffer.wrap(saved.group(1).getBytes(ISO_8859_1))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt();
  }

  /**
   * Writes the record for an import into the folder of its new files. No present file then counts
   * as put back.
   *
   * @param isDumpCurrent whether Redis would load the imported data from these files
   */
  public void onImported(Path newFiles, boolean isDumpCurrent) throws IOException {
    adopt(true);
    Path loaded = directory.resolve(LOAD);
    for (Path file : Files.isDirectory(loaded) ? Directories.list(loaded) : List.of(loaded)) {
      noteOrigin(file);
    }
    writeDisowned(newFiles, isDumpCurrent ? DumpRecord.IMPORTED : DumpRecord.LOADED);
  }

  /**
   * Like {@link #onImported}, for a tool. A tool does not know the node's names for Redis' files,
   * so it records all likely ones, also as imported. Writes nothing where no drop-in and no Redis
   * has run.
   */
  public void onRestored(Path newFiles) throws IOException {
    Set<String> imported = new LinkedHashSet<>();
    if (RedisFiles.areImported(directory)) {
      imported.addAll(Files.readAllLines(NodeFile.IMPORTED.in(directory)));
    }
    List<Path> files = new ArrayList<>(filesOf(settings));
    for (Path place : RedisFiles.in(directory)) {
      files.addAll(Files.isDirectory(place) ? Directories.list(place) : List.of(place));
    }
    for (Path file :
        files.stream().filter(Files::isRegularFile).filter(Files::isReadable).toList()) {
      if (record.kindOf(file) == null) {
        record.add(Kind.FOUND, file, file);
        noteOrigin(file);
      }
      if (!isByHeartwood(file)) {
        imported.add(RedisFiles.fingerprint(directory.relativize(file), file));
      }
    }
    if (hasRecord(directory) || !imported.isEmpty()) {
      ConfigFile.replace(NodeFile.IMPORTED.in(newFiles), List.copyOf(imported));
      // A node that joins has nothing to export yet.
      writeDisowned(newFiles, NodeFile.LOG.isIn(newFiles) ? DumpRecord.LOADED : 0);
    }
  }

  private void writeDisowned(Path newFiles, long revision) throws IOException {
    record.disown();
    record.incarnation = -1;
    record.revision = revision;
    record.writeTo(newFiles);
  }

  /**
   * Records the files of a copy of a running node as known. An export may have run during the copy,
   * so that they and the record are of different moments. They are kept, but do not count as put
   * back.
   */
  public void onLiveCopy() {
    try {
      if (!putBack().isEmpty()) {
        adopt(false);
        record.revision = 0;
        record.write();
      }
    } catch (IOException | UncheckedIOException e) { // A full disk must not stop the start.
      logger.warn("record of dumps is not updated reason=\"{}\"", FileFault.describe(e));
    }
  }

  /** Whether a drop-in has run in a directory. */
  public static boolean hasRecord(Path directory) {
    return Files.exists(directory.resolve(DumpRecord.FILE));
  }

  /** All files that Redis would load, with or without {@code appendonly}. */
  public static List<Path> filesOf(DumpSettings settings) {
    return placesOf(settings).stream().flatMap(place -> filesIn(place, settings).stream()).toList();
  }

  private static List<Path> placesOf(DumpSettings settings) {
    return List.of(
        settings.rdbFile(), settings.singleAppendOnlyFile(), settings.appendOnlyFolder());
  }

  private static List<Path> filesIn(Path place, DumpSettings settings) {
    if (!place.equals(settings.appendOnlyFolder())) {
      return Files.notExists(place) ? List.of() : List.of(place);
    }
    String prefix = settings.singleAppendOnlyFile().getFileName() + ".";
    return Files.notExists(settings.manifest())
        ? List.of()
        : Directories.list(place).stream().filter(part -> nameOf(part).startsWith(prefix)).toList();
  }

  /** Whether any node has written a file, and Redis has added nothing to it. */
  public static boolean isByHeartwood(Path file) throws IOException {
    if (nameOf(file).endsWith(".manifest")) {
      return headOf(file).matches("file .*" + BASE + "\"? seq 1 type b\n");
    } else if (!NodeExports.isOwn(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Files.size(file) - Long.BYTES - 1);
      return in.read() == 0xff || nameOf(file).endsWith(".rdb"); // RDB's end mark.
    }
  }

  /** The places that have files which this node does not know. Redis would load the first one. */
  public List<Path> putBack() throws IOException {
    List<Path> places = new ArrayList<>();
    for (Path place : placesOf(settings)) {
      if (kindsIn(place).contains(null)) {
        places.add(settings.isAppendOnly() ? 0 : places.size(), place);
      }
    }
    return places;
  }

  private List<Kind> kindsIn(Path place) throws IOException {
    List<Kind> kinds = new ArrayList<>();
    for (Path file : filesIn(place, settings)) {
      kinds.add(record.kindOf(file));
    }
    return kinds;
  }

  /**
   * Gives whatever was put back a name that no export replaces, so that advice about it stays true.
   * Returns all such names, the best to load first.
   */
  List<Path> keepPutBack() throws IOException {
    for (Path place : putBack()) {
      maybeKeep(place);
    }
    String dump = nameOf(settings.rdbFile());
    return Directories.list(directory).stream()
        .filter(path -> nameOf(path).matches(".*\\" + PUT_BACK + "(-\\d+)?"))
        .sorted(
            Comparator.comparing(
                    (Path path) -> nameOf(path).startsWith(dump) == settings.isAppendOnly())
                .thenComparing(Comparator.reverseOrder()))
        .toList();
  }

  private void maybeKeep(Path place) throws IOException {
    List<Kind> kinds = kindsIn(place);
    boolean isPutBack = kinds.contains(null);
    if (!isPutBack && !kinds.contains(Kind.FOUND)) {
      return;
    }
    boolean isFolder = place.equals(folder);
    List<Path> files = isFolder ? partsOfFolder() : filesIn(place, settings);
    String suffix = isByHeartwood(isFolder ? settings.manifest() : place) ? ".kept" : OF_REDIS;
    Path kept = Replacement.freeName(directory, nameOf(place) + (isPutBack ? PUT_BACK : suffix));
    record.write(); // A full disk must fail here, or each attempt would add a name.
    Path draft = directory.resolve("dump.rdb.kept.partial");
    Directories.delete(draft);
    if (isFolder) {
      Directories.create(draft);
    }
    for (Path file : files) {
      // Record it first, because another program may still be writing to it.
      record.add(Kind.KEPT, file, file);
      long keptBytes = DiskSpace.minFreeBytes(settings.config(), directory) + Files.size(file);
      DiskAccount.linkOrCopy(file, isFolder ? draft.resolve(nameOf(file)) : draft, keptBytes);
    }
    Directories.sync(draft);
    rename(draft, kept);
    record.write();
    logger.info("file kept under another name file=\"{}\" as=\"{}\"", place, kept);
  }

  /**
   * The files of the append-only folder. Redis 7 makes a single append-only file the base of its
   * folder, under the same name. It never changes that file, so {@link #filesIn} can leave it out,
   * as the records of earlier releases do.
   */
  private List<Path> partsOfFolder() {
    List<Path> parts = new ArrayList<>(filesIn(folder, settings));
    Path moved = folder.resolve(nameOf(settings.singleAppendOnlyFile()));
    if (Files.exists(moved)) {
      parts.add(moved);
    }
    return parts;
  }

  /**
   * The append-only folder if it exists, and otherwise the single file. Every Redis loads the
   * single file, unless it finds the folder. Writing both would lose data: after Redis 6 has
   * extended the file, Redis 7 would load the outdated folder.
   */
  Path appendOnlyPlace() {
    return Files.isDirectory(folder) ? folder : settings.singleAppendOnlyFile();
  }

  /**
   * The places that have an export of this node. One under an earlier {@code dbfilename} may be a
   * dated backup, and is left out.
   */
  List<Path> ownPlaces() throws IOException {
    record.prune();
    return record.ownFiles().stream()
        .map(file -> file.equals(base) ? folder : file)
        .filter(place -> placesOf(settings).contains(place) || place.endsWith(NodeExports.FILE))
        .toList();
  }

  private static Path baseOf(DumpSettings redis) {
    return redis.appendOnlyFolder().resolve(redis.singleAppendOnlyFile().getFileName() + BASE);
  }

  private Path fileOf(Path place) {
    return place.equals(folder) ? base : place;
  }

  /**
   * The space for one draft, and for the configured files that do not exist yet.
   *
   * @param liveBytes an upper bound for one export
   */
  long neededBytes(long liveBytes) {
    long dump = settings.rdbFile().toFile().length();
    long log = fileOf(appendOnlyPlace()).toFile().length();
    long each = dump + log == 0 ? liveBytes : Math.min(liveBytes, Math.max(dump, log));
    return each
        + (settings.hasSavePoints() ? Math.max(0, each - dump) : 0)
        + (settings.isAppendOnly() ? Math.max(0, each - log) : 0);
  }

  /** What the disk gets back when an export replaces the file in a place. */
  long replacedBytes(Path place) throws IOException {
    Path file = fileOf(place);
    boolean isFreed =
        record.kindOf(file) == Kind.OWN && Files.getAttribute(file, "unix:nlink").equals(1);
    return isFreed ? Files.size(file) : 0;
  }

  /** Moves an export to a place. */
  void publish(Path export, Path place) throws IOException {
    record.prune(); // Each failed attempt has left a line in the record.
    Path file = fileOf(place);
    Path draft = file.resolveSibling(DRAFT);
    try {
      Files.move(export, draft, REPLACE_EXISTING);
      replace(place, file, draft);
      if (place.equals(folder)) {
        replaceManifest(draft);
      }
    } finally {
      deleteDrafts();
    }
    record.prune();
    record.write();
  }

  private void replaceManifest(Path draft) throws IOException {
    String name = nameOf(base).contains(" ") ? '"' + nameOf(base) + '"' : nameOf(base);
    PrivateFiles.write(draft, "file " + name + " seq 1 type b\n");
    replace(folder, settings.manifest(), draft);
    for (Path part : partsOfFolder()) {
      if (record.kindOf(part) == Kind.KEPT) {
        Files.delete(part); // Redis would reuse its name, and append to it.
        afterStep.run();
      }
    }
  }

  /**
   * Renames a draft to a file. Until then, the record has both the old and the new contents, so a
   * crash leaves no unknown file.
   */
  private void replace(Path place, Path file, Path draft) throws IOException {
    boolean isDump = file.equals(settings.rdbFile());
    Path model = place.equals(folder) ? settings.manifest() : file;
    if (Files.isRegularFile(model) && record.kindOf(model) != null) {
      // A backup job may run as another user.
      Files.setPosixFilePermissions(draft, Files.getPosixFilePermissions(model));
    } else if (isDump) {
      Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString(record.dumpMode));
    }
    Directories.sync(draft);
    record.add(Kind.OWN, file, draft);
    record.write();
    afterStep.run();
    maybeKeep(place);
    rename(draft, file);
    if (isDump) {
      record.noteMode(file);
    }
  }

  private void rename(Path from, Path to) {
    afterStep.run();
    Directories.rename(from, to);
    afterStep.run();
  }

  void deleteDrafts() throws IOException {
    Files.deleteIfExists(directory.resolve(DRAFT));
    Directories.list(directory).stream()
        .filter(file -> nameOf(file).matches(DumpRecord.FILE + "\\d+\\.draft"))
        .forEach(Directories::delete);
    Files.deleteIfExists(folder.resolve(DRAFT));
  }

  private static String headOf(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(HEAD_BYTES), ISO_8859_1);
    }
  }

  private static String nameOf(Path path) {
    return String.valueOf(path.getFileName());
  }
}
