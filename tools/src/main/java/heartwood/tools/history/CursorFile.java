package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.tools.console.Failure;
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
 * crash leaves the old or the new one. An empty file has no position yet.
 */
final class CursorFile implements AutoCloseable {
  private static final int LINE_BYTES = 80;
  private static final Pattern LINE = Pattern.compile("(\\d{1,18}-\\d{1,18}) (\\w+) (\\w{8})\\s*");
  private static final String NEW_START = "remove the file, and choose a start with --from";

  private final Path path;
  private final RandomAccessFile file;
  private final String selection;
  private @Nullable String id;
  private String incarnation = "";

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
    if (file.length() == 0) {
      Directories.sync(path.toRealPath().resolveSibling("."));
      return;
    }
    byte[] bytes = new byte[(int) Math.min(file.length(), LINE_BYTES + 1)];
    file.readFully(bytes);
    Matcher line = LINE.matcher(new String(bytes, ISO_8859_1));
    if (bytes.length > LINE_BYTES || !line.matches()) {
      throw Failure.failed(path + " is not a cursor file. Choose another name.");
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

  /** Null before the first {@link #save}. */
  @Nullable String id() {
    return id;
  }

  /** Must be called before the first {@link #save}. */
  void requireCluster(String found) {
    if (id != null && !incarnation.equals(found)) {
      throw Failure.failed(
          ("the cursor file %s belongs to another cluster, or this one has since been restored or"
                  + " recovered. Check the address. To follow this cluster, %s.")
              .formatted(path, NEW_START));
    }
    incarnation = found;
  }

  Failure compacted(String error) {
    return Failure.failed(
        "history no longer has all changes after the cursor in %s. To accept the gap, %s. (%s)"
            .formatted(path, NEW_START, error));
  }

  /** Durable on return. */
  void save(String reached) throws IOException {
    String line = reached + " " + incarnation + " " + selection;
    file.seek(0);
    file.write((line + " ".repeat(LINE_BYTES - 1 - line.length()) + "\n").getBytes(ISO_8859_1));
    file.getFD().sync();
    id = reached;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
