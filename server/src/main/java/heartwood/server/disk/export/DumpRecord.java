package heartwood.server.disk.export;

import heartwood.rdb.RdbFormat;
import heartwood.server.config.ConfigFile;
import heartwood.server.disk.directory.RedisFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code DUMPED}: the dumps and append-only files that a drop-in knows. Any other one was
 * put back. Without this record the node keeps more files, and loses none. Confined to one thread.
 *
 * <pre>
 *   first line    the record's own modification time, {@link #revision}, {@link #origin},
 *                 {@link #incarnation}, {@link #originVersion}, {@link #dumpMode}, and two zeros
 *                 that release 0.7.0 expects
 *   each other    a {@link Kind}, the file's modification time, {@link RedisFiles#fingerprint}
 * </pre>
 *
 * <p>The times reveal that the latest dump was put back. A copy of the volume may have new times
 * for all files, so they count only while the record has kept its own.
 */
final class DumpRecord {
  static final String FILE = "DUMPED";

  /** The {@link #revision} after an import, until the node's first start. */
  static final long IMPORTED = -1;

  /** The {@link #revision} after a load, until the next export. */
  static final long LOADED = -2;

  enum Kind {
    /** This node has written the file. */
    OWN,
    /**
     * The file is from before an import, an upgrade or a recovery. It must get another name before
     * it is replaced.
     */
    FOUND,
    /** The file has a second name already, so it may be replaced. */
    KEPT
  }

  private record Line(Kind kind, long modifiedMillis, String fingerprint) {
    String name() {
      return fingerprint.replaceFirst(" \\S+ \\S+$", "");
    }
  }

  private final Path directory;
  private final List<Line> lines = new ArrayList<>();

  /** The last revision that the dump is known to have. */
  long revision;

  /** The RDB format of the server that the data came from. */
  RdbFormat origin = RdbFormat.REDIS_6;

  /** The incarnation of the exported state; -1 if it is not known. */
  long incarnation = -1;

  /** The RDB version of the server that the data came from; 0 for a new volume. */
  int originVersion;

  /** The dump's last known permissions. */
  String dumpMode = "rw-------";

  DumpRecord(Path directory) {
    this.directory = directory;
  }

  /** Returns false if the file is missing or damaged. */
  boolean tryRead() throws IOException {
    try {
      List<String> text = Files.readAllLines(directory.resolve(FILE));
      String[] head = text.get(0).split(" ", -1);
      boolean isCopy = Long.parseLong(head[0]) != modifiedMillis(directory.resolve(FILE));
      revision = Long.parseLong(head[1]);
      origin = RdbFormat.valueOf(head[2]);
      incarnation = Long.parseLong(head[3]);
      originVersion = Integer.parseInt(head[4]);
      dumpMode = PosixFilePermissions.toString(PosixFilePermissions.fromString(head[5]));
      for (String each : text.subList(1, text.size())) {
        String[] words = each.split(" ", 3);
        Line line = new Line(Kind.valueOf(words[0]), Long.parseLong(words[1]), words[2]);
        lines.add(isCopy ? new Line(line.kind, modifiedMillis(pathOf(line)), words[2]) : line);
      }
      return true;
    } catch (NoSuchFileException
        | CharacterCodingException
        | IllegalArgumentException
        | IndexOutOfBoundsException e) {
      lines.clear();
      return false;
    }
  }

  void write() throws IOException {
    writeTo(directory);
  }

  void writeTo(Path folder) throws IOException {
    // Neither cp nor tar would give a copy this time.
    long millis = (System.currentTimeMillis() - 1000) | 1;
    List<String> text = new ArrayList<>();
    text.add(
        "%s %s %s %s %s %s 0 0"
            .formatted(millis, revision, origin, incarnation, originVersion, dumpMode));
    lines.forEach(line -> text.add(line.kind + " " + line.modifiedMillis + " " + line.fingerprint));
    ConfigFile.replace(folder.resolve(FILE), text);
    Files.setLastModifiedTime(folder.resolve(FILE), FileTime.fromMillis(millis));
  }

  /** Notes the contents that a file has, or is about to get from a draft. */
  void add(Kind kind, Path file, Path contents) throws IOException {
    String fingerprint = RedisFiles.fingerprint(directory.relativize(file), contents);
    lines.add(0, new Line(kind, modifiedMillis(contents), fingerprint));
  }

  /**
   * Keeps the last export from being replaced if it may have data that the node lacks, as after a
   * recovery or a loss of the state.
   */
  void beforeExport(long stateIncarnation, long stateRevision) {
    if ((incarnation != -1 && incarnation != stateIncarnation) || stateRevision < revision) {
      disown();
      revision = 0;
    }
    incarnation = stateIncarnation;
  }

  /** Remembers the mode of a known dump for the export after a LOAD, which takes the file away. */
  void noteMode(Path dump) throws IOException {
    if (kindOf(dump) != null) {
      dumpMode = PosixFilePermissions.toString(Files.getPosixFilePermissions(dump));
    }
  }

  void disown() {
    lines.replaceAll(
        line ->
            line.kind == Kind.OWN
                ? new Line(Kind.FOUND, line.modifiedMillis, line.fingerprint)
                : line);
  }

  /**
   * What the record says of a file with its current contents. Null if it is unknown, so that
   * someone has put it back.
   */
  @Nullable Kind kindOf(Path file) throws IOException {
    for (Line line : lines) {
      if (pathOf(line).equals(file.normalize()) && holds(line)) {
        return line.kind;
      }
    }
    return null;
  }

  /** Forgets the files that were replaced or deleted. */
  void prune() throws IOException {
    for (Line line : List.copyOf(lines)) {
      if (!holds(line)) {
        lines.remove(line);
      }
    }
  }

  List<Path> ownFiles() {
    return lines.stream().filter(line -> line.kind == Kind.OWN).map(this::pathOf).toList();
  }

  private boolean holds(Line line) throws IOException {
    Path file = pathOf(line);
    return Files.isReadable(file)
        && line.modifiedMillis == modifiedMillis(file)
        && line.fingerprint.equals(RedisFiles.fingerprint(Path.of(line.name()), file));
  }

  private Path pathOf(Line line) {
    return directory.resolve(line.name()).normalize();
  }

  /** 0 if the file is missing. */
  static long modifiedMillis(Path file) {
    return file.toFile().lastModified();
  }
}
