package heartwood.tools.backup;

import heartwood.server.disk.backup.Backups.Point;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of an archive. Its name says what it contains, so a listing is enough to plan a restore.
 * Immutable.
 *
 * <pre>
 *   FOLDER/base-AFTER-INDEX-rREVISION-TIME.backup     a backup
 *   FOLDER/log-AFTER-INDEX-rREVISION-TIME.segment     the entries after AFTER, up to INDEX
 * </pre>
 *
 * A folder has one history. Its name is the origin, followed by {@code -fork1} and so on for the
 * histories that began when the cluster was rolled back.
 *
 * @param folder ends with a slash; empty if the location is that folder itself
 * @param completeMillis the file and those before it have all writes up to this time
 */
record ArchiveFile(
    String folder,
    boolean isBase,
    long afterIndex,
    long index,
    long revision,
    long completeMillis,
    long bytes) {
  static final String FORK = "-fork";
  static final String FOLDER = Manifest.ORIGIN + "(?:" + FORK + "\\d+)?";

  static final Comparator<ArchiveFile> ORDER =
      Comparator.comparingLong(ArchiveFile::index)
          .thenComparingLong(ArchiveFile::completeMillis)
          .thenComparingLong(ArchiveFile::afterIndex);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

  private static final Pattern NAME =
      Pattern.compile(
          "("
              + FOLDER
              + "/|)(base|log)-(\\d{1,18})-(\\d{1,18})-r(\\d{1,18})-(\\w+\\.\\d+Z)\\.\\w+");

  static ArchiveFile of(String folder, Manifest manifest, long bytes) {
    Point end = manifest.end();
    return new ArchiveFile(
        folder,
        manifest.stateBytes() > 0,
        manifest.afterIndex(),
        end.index(),
        end.revision(),
        end.completeMillis(),
        bytes);
  }

  /** Null if the name is not that of an archive's file. */
  static @Nullable ArchiveFile parse(String name, long bytes) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return null;
    }
    try {
      ArchiveFile file =
          new ArchiveFile(
              parts.group(1),
              parts.group(2).equals("base"),
              Long.parseLong(parts.group(3)),
              Long.parseLong(parts.group(4)),
              Long.parseLong(parts.group(5)),
              Instant.from(TIME.parse(parts.group(6))).toEpochMilli(),
              bytes);
      return file.name().equals(name) ? file : null;
    } catch (DateTimeException e) {
      return null;
    }
  }

  static String originOf(String folder) {
    return folder.replaceFirst("(" + FORK + "\\d+)?/$", "");
  }

  String name() {
    return String.format(
        Locale.ROOT,
        "%s%s-%015d-%015d-r%d-%s.%s",
        folder,
        isBase ? "base" : "log",
        afterIndex,
        index,
        revision,
        TIME.format(Instant.ofEpochMilli(completeMillis)),
        isBase ? "backup" : "segment");
  }
}
