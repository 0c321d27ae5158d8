package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.server.config.ByteOrderMarks;
import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.tools.console.Failure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the position of {@code heartwood changes} between runs. Confined to one thread.
 *
 * <pre>
 *   48214-1 i7f30a12c 9a3bc1d2      the id, the cluster's incarnation, a checksum of the selection
 * </pre>
 *
 * <p>Spaces give the line a fixed length within one sector. So it is overwritten in place, and a
 * crash leaves the old or the new one. An empty file has no position yet. An editor may have added
 * blank lines, or changed the line end or the encoding.
 */
final class CursorFile implements AutoCloseable {
  private static final int LINE_BYTES = 80;
  private static final int MAX_FILE_BYTES = 512;
  private static final String ID = "(\\d{1,18}-\\d{1,18})";
  private static final Pattern LINE = Pattern.compile(ID + "\\s+(\\w+)\\s+(\\w{8})");

  /** An id before an incarnation. A date in a comment is none. */
  private static final Pattern ID_IN_TEXT = Pattern.compile("(?<![\\w-])" + ID + "\\W+i\\w{8}");

  private final Path path;
  private final RandomAccessFile file;
  private final String selection;
  private @Nullable String id;
  private String incarnation = "";

  /** Invariant: at least the file's length, so that a new line covers all of the old text. */
  private int lineBytes = LINE_BYTES;

  private CursorFile(Path path, RandomAccessFile file, String selection) {
    this.path = path;
    this.file = file;
    CRC32C checksum = new CRC32C();
    checksum.update(selection.getBytes(UTF_8));
    this.selection = HexFormat.of().toHexDigits((int) checksum.getValue());
  }

  /**
   * Creates the file if it is missing, and locks it.
   *
   * @param selection the options that choose the changes
   */
  static CursorFile open(Path path, String selection) throws IOException {
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      throw Failure.failed("the cursor file " + path + " is not a regular file.");
    }
    CursorFile cursor;
    try {
      cursor = new CursorFile(path, new RandomAccessFile(path.toFile(), "rw"), selection);
    } catch (IOException e) {
      throw Failure.failed("cannot open the cursor file: " + FileFault.describe(e));
    }
    try {
      cursor.lock();
      cursor.read();
      return cursor;
    } catch (IOException | RuntimeException e) {
      cursor.close();
      throw e;
    }
  }

  private void lock() throws IOException {
    boolean isLocked;
    try {
      isLocked = file.getChannel().tryLock() != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      isLocked = false;
    }
    if (!isLocked) {
      throw Failure.failed("another run is using the cursor file " + path + ".");
    }
  }

  private void read() throws IOException {
    byte[] bytes = new byte[(int) Math.min(file.length(), MAX_FILE_BYTES + 1)];
    file.readFully(bytes);
    lineBytes = Math.max(LINE_BYTES, bytes.length);
    byte[] decoded = ByteOrderMarks.remove(new ByteArrayInputStream(bytes)).readAllBytes();
    String text = new String(decoded, ISO_8859_1).strip();
    Matcher line = LINE.matcher(text);
    if (bytes.length > MAX_FILE_BYTES || !(text.isEmpty() || line.matches())) {
      throw unreadable(text);
    } else if (text.isEmpty()) {
      Directories.sync(path.toRealPath().resolveSibling("."));
      return;
    }
    id = line.group(1);
    incarnation = line.group(2);
    if (!line.group(3).equals(selection)) {
      throw Failure.failed(
          ("the cursor file %s was written with another --db, --match or --field. Give each"
                  + " selection its own file. A new one continues from here with --after %s")
              .formatted(path, id));
    }
  }

  private Failure unreadable(String text) {
    Matcher position = ID_IN_TEXT.matcher(text);
    return Failure.failed(
        ("%s is not a cursor file, which has only one line, such as '48214-1 i7f30a12c 9a3bc1d2'."
                + " It was left as it is. %s")
            .formatted(
                path,
                position.find()
                    ? "A new file continues from its position with --after " + position.group(1)
                    : "If it was one, name a new file, and give the old one's first word to --after."));
  }

  /** Null before the first {@link #save}. */
  @Nullable String id() {
    return id;
  }

  /** Must be called before the first {@link #save}. */
  void requireCluster(String found) {
    if (id != null && !incarnation.equals(found)) {
      throw Failure.failed(
          ("the cursor file %s belongs to another cluster, or this one has since been restored or"
                  + " recovered. Check the address. To follow this cluster, name a new file, and"
                  + " choose a start with --from.")
              .formatted(path));
    }
    incarnation = found;
  }

  Failure compacted(String error) {
    return Failure.failed(
        ("history no longer has all changes after the cursor in %s. To accept the gap, name a new"
                + " file, and begin at the oldest change with --after 0-0. (%s)")
            .formatted(path, error));
  }

  /** Durable on return. */
  void save(String reached) throws IOException {
    String line = reached + " " + incarnation + " " + selection;
    file.seek(0);
    file.write((line + " ".repeat(lineBytes - 1 - line.length()) + "\n").getBytes(ISO_8859_1));
    file.getFD().sync();
    id = reached;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
