package heartwood.server.disk.directory;

import heartwood.storage.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that a node or a tool creates in a data directory. Erasures, file modes and ownership follow
 * this table. A test compares it with the manual and with the image's script. Immutable.
 */
public enum NodeFile {
  LOG("log", "(\\.new)?", Lifetime.NODE, Mode.ENFORCED, true),
  STATE("state", "(\\.new)?", Lifetime.NODE, Mode.ENFORCED, true),
  PASSWORD("PASSWORD", NodeFile.SUFFIX, Lifetime.NODE, Mode.ENFORCED, false),
  CONFIGURED("CONFIGURED", NodeFile.SUFFIX, Lifetime.NODE, Mode.ENFORCED, false),
  LISTED("LISTED", NodeFile.SUFFIX, Lifetime.NODE, Mode.ENFORCED, false),
  METERED("METERED", "", Lifetime.NODE, Mode.ENFORCED, false),
  RECENT("RECENT", NodeFile.SUFFIX, Lifetime.NODE, Mode.ENFORCED, false),
  RECOVERIES("recoveries.txt", "", Lifetime.NODE, Mode.ENFORCED, false),
  BACKUP("BACKUP", NodeFile.SUFFIX, Lifetime.NODE, Mode.PRIVATE, false),
  IMPORTED("IMPORTED", NodeFile.SUFFIX, Lifetime.NODE, Mode.PRIVATE, false),
  DUMPED("DUMPED", NodeFile.SUFFIX, Lifetime.NODE, Mode.PRIVATE, false),
  ORIGIN("ORIGIN", NodeFile.SUFFIX, Lifetime.NODE, Mode.PRIVATE, false),

  RUNNING("RUNNING", "", Lifetime.TASK, Mode.ENFORCED, false),
  FOUNDING("FOUNDING", NodeFile.SUFFIX, Lifetime.TASK, Mode.ENFORCED, false),
  EXPORT_DRAFT(
      "dump.rdb.partial",
      "|(dump\\.rdb\\..*|export-.*)\\.partial",
      Lifetime.TASK,
      Mode.PRIVATE,
      true),
  RESTORE_WORK("restore.partial", "", Lifetime.TASK, Mode.PRIVATE, true),
  IMPORT_WORK("import.partial", "", Lifetime.TASK, Mode.PRIVATE, true),
  COMMITTED(
      "salvage.ready",
      "|(log|restore|import|load|loaded)\\.ready",
      Lifetime.TASK,
      Mode.PRIVATE,
      true),

  // A start deletes what an interrupted tool has left, unless another user owns it.
  RECOVERY_WORK("log.recovered", ".*", Lifetime.UNTIL_ERASED, Mode.ENFORCED, true),
  SALVAGED_LOG("log.salvaged", ".*", Lifetime.UNTIL_ERASED, Mode.PRIVATE, true),
  SALVAGE_WORK("salvage.partial", "", Lifetime.UNTIL_ERASED, Mode.PRIVATE, true),
  BEFORE_RECOVERY("log-before-recovery", "(-\\d+)?", Lifetime.UNTIL_ERASED, Mode.ENFORCED, true),
  BEFORE_REBUILD("before-rebuild", "", Lifetime.UNTIL_ERASED, Mode.PRIVATE, true),
  BEFORE_SALVAGE(
      "before-salvage-1", "|before-salvage-\\d+", Lifetime.UNTIL_ERASED, Mode.PRIVATE, true),
  BEFORE_LOAD("before-load", "(-\\d+)?", Lifetime.UNTIL_ERASED, Mode.PRIVATE, true),

  // The configuration can give Redis' files other names.
  DUMP("dump.rdb", "", Lifetime.OPERATOR, Mode.SHARED, true),
  APPEND_ONLY("appendonly.aof", "|appendonlydir", Lifetime.OPERATOR, Mode.SHARED, true),
  KEPT_DUMP(
      "dump.rdb.kept",
      "|.*\\.(kept|put-back|touched|before-heartwood)(-\\d+)?",
      Lifetime.OPERATOR,
      Mode.SHARED,
      true),
  LOAD("LOAD", "", Lifetime.OPERATOR, Mode.SHARED, true);

  /** How long a file exists. */
  public enum Lifetime {
    /** As long as the node. */
    NODE,
    /** Until a piece of work or the process ends. After a crash, until the next start or run. */
    TASK,
    /** Until the operator or {@code heartwood erase} deletes it. No node reads it. */
    UNTIL_ERASED,
    /** Until the operator deletes it. Redis can read it. */
    OPERATOR
  }

  /** Who may read a file. */
  public enum Mode {
    /** Only its owner. Each start removes the permissions of others. */
    ENFORCED,
    /** It is created for its owner alone. */
    PRIVATE,
    /** The operator may open it to a backup job, and an export keeps that mode. */
    SHARED
  }

  /** Matches the suffix of a file's copy or draft. */
  private static final String SUFFIX = "(\\.(copy|used|anchor|new))?(\\d+\\.draft)?";

  private final String fileName;
  private final Pattern names;
  private final Lifetime lifetime;
  private final Mode mode;
  private final boolean holdsValues;

  /**
   * @param more a regular expression that is appended to the name. It matches the suffixes of
   *     drafts and copies, and after a {@code |} further names
   */
  NodeFile(String fileName, String more, Lifetime lifetime, Mode mode, boolean holdsValues) {
    this.fileName = fileName;
    this.names = Pattern.compile(Pattern.quote(fileName) + more);
    this.lifetime = lifetime;
    this.mode = mode;
    this.holdsValues = holdsValues;
  }

  /** Null for a file that Heartwood does not create. */
  public static @Nullable NodeFile of(Path file) {
    String name = String.valueOf(file.getFileName());
    return Stream.of(values())
        .filter(row -> row.names.matcher(name).matches())
        .findFirst()
        .orElse(null);
  }

  /** The files in a directory whose kind passes a test, in the order of their names. */
  public static List<Path> list(Path directory, Predicate<NodeFile> test) {
    return Directories.list(directory).stream()
        .filter(
            file -> {
              NodeFile row = of(file);
              return row != null && test.test(row);
            })
        .toList();
  }

  public String fileName() {
    return fileName;
  }

  public Path in(Path directory) {
    return directory.resolve(fileName);
  }

  public boolean isIn(Path directory) {
    return Files.exists(in(directory));
  }

  public Lifetime lifetime() {
    return lifetime;
  }

  public Mode mode() {
    return mode;
  }

  /** Whether the file can hold values of clients. */
  public boolean holdsValues() {
    return holdsValues;
  }

  /**
   * Whether it holds clients' values that neither the node, a running export nor the operator
   * needs.
   */
  boolean isDeletedByErasure() {
    return holdsValues
        && (lifetime == Lifetime.UNTIL_ERASED
            || (lifetime == Lifetime.TASK && this != EXPORT_DRAFT && this != COMMITTED));
  }
}
