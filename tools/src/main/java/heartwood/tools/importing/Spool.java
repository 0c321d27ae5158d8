package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import heartwood.tools.console.DiskGuard;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What one server has sent and the cluster does not have yet, on this machine's disk. The server
 * would otherwise buffer it, and drop the connection at its limit. Thread-safe: one thread appends,
 * and another reads.
 *
 * <pre>
 *   snapshot.rdb    the snapshot until it is imported, or an {@link UnpackedFile}
 *   origin          written once that is whole: its name, a space, the current replication id
 *   stream-OFFSET   the commands from this replication offset on
 * </pre>
 *
 * The files are not fsynced. If they are lost, the import asks the server again.
 */
final class Spool implements AutoCloseable {
  private static final long SEGMENT_BYTES = 64 << 20;
  private static final String SEGMENT_PREFIX = "stream-";

  private final Path directory;
  private final DiskGuard guard;
  private final FileChannel lock;
  private final TreeSet<Long> segments = new TreeSet<>();
  private @Nullable FileChannel appending;
  private String origin = "";
  private String replicationId = "";
  private long endOffset;

  /**
   * @param label names its directory below the root, such as an address
   */
  Spool(Path root, String label) throws IOException {
    directory = root.resolve(label.replaceAll("[^\\w.-]+", "-"));
    PrivateFiles.createDirectories(directory);
    guard = DiskGuard.of(directory);
    lock = PrivateFiles.open(directory.resolve("lock"), CREATE, WRITE);
    if (!tryLock()) {
      lock.close();
      throw Failure.failed("another heartwood import uses " + directory + ". Stop it first.");
    }
    for (Path file : Directories.list(directory)) {
      String name = String.valueOf(file.getFileName());
      if (name.matches(SEGMENT_PREFIX + "\\d{1,18}")) {
        segments.add(Long.parseLong(name.substring(SEGMENT_PREFIX.length())));
      }
    }
    if (Files.exists(originFile()) && !segments.isEmpty()) {
      String[] words = new String(Files.readAllBytes(originFile()), UTF_8).split(" ", -1);
      origin = words.length == 2 ? words[0] : "";
      replicationId = words[words.length - 1];
      endOffset = segments.last() + Files.size(segment(segments.last()));
    }
  }

  private boolean tryLock() throws IOException {
    try {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  Path snapshot() {
    return directory.resolve("snapshot.rdb");
  }

  /** Replaces the snapshot. No command is appended until it is whole. */
  OutputStream writeSnapshot() throws IOException {
    return guard.watch(
        Channels.newOutputStream(PrivateFiles.open(snapshot(), CREATE, WRITE, TRUNCATE_EXISTING)));
  }

  /** The name of the snapshot that the stream follows; empty until that is whole. */
  synchronized String origin() {
    return origin;
  }

  synchronized String replicationId() {
    return replicationId;
  }

  synchronized long startOffset() {
    return segments.first();
  }

  synchronized long endOffset() {
    return endOffset;
  }

  /** Whether an import can go on from a mark with these files. */
  synchronized boolean covers(Mark mark) {
    if (origin.isEmpty() || !origin.equals(mark.origin())) {
      return false;
    }
    return mark.part() == Mark.SNAPSHOT
        ? Files.exists(snapshot())
        : segments.first() <= mark.offset() && mark.offset() <= endOffset;
  }

  /** Begins the stream, after a whole snapshot or at a mark. There must be none yet. */
  synchronized void beginStream(String newOrigin, String id, long offset) throws IOException {
    endOffset = offset;
    beginSegment();
    origin = newOrigin;
    setReplicationId(id);
  }

  /** A server that was promoted continues the same offsets under a new id. */
  synchronized void setReplicationId(String id) throws IOException {
    replicationId = id;
    PrivateFiles.write(originFile(), origin + " " + id);
  }

  synchronized void append(byte[] bytes, int length) throws IOException {
    guard.requireMarginAfter(length);
    if (endOffset - segments.last() >= SEGMENT_BYTES) {
      beginSegment();
    }
    if (appending == null) {
      appending = PrivateFiles.open(segment(segments.last()), WRITE);
    }
    for (ByteBuffer rest = ByteBuffer.wrap(bytes, 0, length); rest.hasRemaining(); ) {
      endOffset += appending.write(rest, endOffset - segments.last());
    }
  }

  private void beginSegment() throws IOException {
    closeSegment();
    appending = PrivateFiles.open(segment(endOffset), CREATE, WRITE);
    segments.add(endOffset);
  }

  /** Reads from an offset of the stream. Returns the number of bytes, or 0 at its current end. */
  synchronized int read(long offset, byte[] target) throws IOException {
    if (offset >= endOffset) {
      return 0;
    }
    long start = requireNonNull(segments.floor(offset));
    try (FileChannel file = FileChannel.open(segment(start))) {
      int count = file.read(ByteBuffer.wrap(target), offset - start);
      if (count <= 0) {
        throw Failure.failed(segment(start) + " is truncated. Delete " + directory + ".");
      }
      return count;
    }
  }

  /** Deletes the snapshot, and segments that end before an offset. */
  synchronized void dropBefore(long offset) throws IOException {
    Files.deleteIfExists(snapshot());
    while (segments.size() > 1 && requireNonNull(segments.higher(segments.first())) <= offset) {
      Files.delete(segment(requireNonNull(segments.pollFirst())));
    }
  }

  synchronized void clear() throws IOException {
    closeSegment();
    origin = "";
    Files.deleteIfExists(originFile());
    Files.deleteIfExists(snapshot());
    while (!segments.isEmpty()) {
      Files.deleteIfExists(segment(requireNonNull(segments.pollFirst())));
    }
  }

  /** Deletes the files, and the directories if nothing else is in them. */
  synchronized void remove() throws IOException {
    clear();
    Files.deleteIfExists(directory.resolve("lock"));
    for (Path each : List.of(directory, requireNonNull(directory.getParent()))) {
      if (Directories.list(each).isEmpty() && canDelete(each)) {
        Files.deleteIfExists(each);
      }
    }
  }

  /** False for a mounted volume, and for a directory in another user's. */
  private static boolean canDelete(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    return parent != null
        && Files.isWritable(parent)
        && Files.getFileStore(parent).equals(Files.getFileStore(directory));
  }

  private Path originFile() {
    return directory.resolve("origin");
  }

  private Path segment(long offset) {
    return directory.resolve(SEGMENT_PREFIX + offset);
  }

  private void closeSegment() throws IOException {
    if (appending != null) {
      appending.close();
      appending = null;
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closeSegment();
    lock.close();
  }
}
