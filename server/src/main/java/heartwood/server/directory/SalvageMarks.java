package heartwood.server.directory;

import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.server.report.StandingWarnings;
import heartwood.storage.Directories;
import java.nio.file.Path;
import java.util.List;

/**
 * The names of what a salvage leaves in a node's directory, and the advice that leads to it.
 * Stateless.
 */
public final class SalvageMarks {
  public static final String PARTIAL = "salvage.partial";
  public static final String READY = "salvage.ready";
  public static final String REBUILT = "before-rebuild";

  /** A number follows. */
  public static final String KEPT = "before-salvage-";

  public static final String REPORT = "REPORT.txt";

  private SalvageMarks() {}

  /** A sentence that ends with the command, so that it can be copied. */
  public static String advice(Path directory) {
    String path = directory.toString();
    return "To see what can be kept, run: heartwood recover --salvage --dir "
        + (path.matches("[\\w./-]+") ? path : "'" + path.replace("'", "'\\''") + "'");
  }

  /**
   * The folders that hold old or unfinished files, and so values that may have been deleted since.
   */
  static List<Path> leftovers(Path directory) {
    return Directories.list(directory).stream()
        .filter(
            child ->
                String.valueOf(child.getFileName())
                    .matches(PARTIAL + "|" + REBUILT + "|" + KEPT + "\\d+"))
        .toList();
  }

  /** The warning stands for as long as the old files do. Returns whether it stands. */
  static boolean updateWarning(Path directory, StandingWarnings warnings) {
    Path kept =
        leftovers(directory).stream()
            .filter(folder -> !folder.endsWith(PARTIAL))
            .reduce((first, second) -> second)
            .orElse(null);
    if (kept == null) {
      warnings.remove("Salvaged");
    } else if (kept.endsWith(REBUILT)) {
      warnings.put(
          "Salvaged",
          Severity.WARNING,
          "The state was damaged, and was rebuilt without loss.",
          "Check the disk. Then delete " + kept + ".");
    } else {
      warnings.put(
          "Salvaged",
          Severity.WARNING,
          "The data was salvaged from damaged or copied files, so writes may be missing.",
          "Read " + kept.resolve(REPORT) + ". Then delete its folder, which has the old files.");
    }
    return kept != null;
  }
}
