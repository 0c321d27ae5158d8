package heartwood.storage.journal;

import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of a journal, {@code journal-0} and up, all of one size. The first two always exist.
 * Thread-safe; each file is written by one thread at a time.
 */
final class JournalFiles {
  static final int BLOCK_BYTES = 512;
  static final int PAGE_BYTES = 4096;

  /** The smallest file that is written in whole pages. A smaller one would hold too few records. */
  private static final int MIN_PAGED_FILE_BYTES = 16 * PAGE_BYTES;

  private static final String PREFIX = "journal-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "\\d{1,9}");
  private static final String UNFINISHED = ".new";
  private static final int ALWAYS_THERE = 2;

  /** The number of free files that are never deleted as surplus. */
  private static final int MIN_FREE = 2;

  private final Path directory;
  private final @Nullable Object directoryKey;
  private final long owner;
  private final int fileBytes;
  private final int unitBytes;
  private final ByteBuffer writeBuffer;
  private final @Nullable OpenOption direct;
  private final Set<Integer> numbers = new ConcurrentSkipListSet<>();

  /**
   * @throws StorageException.Corrupt when a file is missing or belongs to another directory
   */
  JournalFiles(Path directory, long owner) {
    this.directory = directory;
    this.directoryKey = Directories.attributes(directory).fileKey();
    this.owner = owner;
    for (int number = 0; number < ALWAYS_THERE; number++) {
      if (Directories.isDeleted(path(directory, number))) {
        throw new StorageException.Corrupt(path(directory, number) + ": missing");
      }
    }
    for (Path path : Directories.list(directory)) {
      String name = path.getFileName().toString();
      if (name.startsWith(PREFIX) && name.endsWith(UNFINISHED)) {
        Directories.delete(path);
      } else if (NAME.matcher(name).matches()) {
        requireOwned(path);
        numbers.add(Integer.parseInt(name.substring(PREFIX.length())));
      }
    }
    this.fileBytes = Math.toIntExact(sizeOf(0));
    numbers.forEach(this::requireFullSize);
    this.writeBuffer = JournalWriter.newBuffer(fileBytes);
    boolean isPaged = fileBytes >= MIN_PAGED_FILE_BYTES && fileBytes % PAGE_BYTES == 0;
    this.unitBytes = isPaged ? PAGE_BYTES : BLOCK_BYTES;
    this.direct = isPaged ? JournalWriter.directOption(path(directory, 0)) : null;
  }

  private void requireOwned(Path path) {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
      if (file.read(block, 0) < BLOCK_BYTES || block.getLong(0) != owner) {
        throw new StorageException.Corrupt(
            path + ": is damaged, or belongs to another data directory");
      }
    } catch (IOException e) {
      throw unreadable(path.toString(), e);
    }
  }

  /**
   * A failed read may be damage. A failure to open the file, for example without permission, is
   * not.
   */
  static RuntimeException unreadable(String file, IOException e) {
    return isDamage(e)
        ? new StorageException.Corrupt(file + " cannot be read: " + e.getMessage(), e)
        : new UncheckedIOException(e);
  }

  private static boolean isDamage(IOException e) {
    return !(e instanceof FileSystemException || e instanceof ClosedChannelException);
  }

  /** After a late mount, the paths lead to the files of another log, which must stay intact. */
  private void requireSameDirectory() {
    try {
      if (!Objects.equals(
          directoryKey, Files.readAttributes(directory, BasicFileAttributes.class).fileKey())) {
        throw new StorageException(directory + " was replaced by another directory");
      }
    } catch (IOException away) {
      return; // A directory that is away has no file that could be overwritten.
    }
  }

  void requireFullSize(int number) {
    requireSameDirectory();
    long bytes = sizeOf(number);
    if (bytes != fileBytes) {
      throw new StorageException.Corrupt(
          String.format(
              "%s: %d bytes, but %s0 had %d: a file was truncated",
              path(directory, number), bytes, PREFIX, fileBytes));
    }
  }

  private long sizeOf(int number) {
    return Directories.attributes(path(directory, number)).size();
  }

  /** See {@link Journal#restoreFiles}. */
  static void restore(Path directory, long owner, int fileBytes) {
    try {
      for (Path path : Directories.list(directory)) {
        if (NAME.matcher(path.getFileName().toString()).matches()) {
          restoreFile(path, owner, fileBytes);
        }
      }
      for (int number = 0; number < ALWAYS_THERE; number++) {
        if (Directories.isDeleted(path(directory, number))) {
          create(directory, number, owner, fileBytes);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void restoreFile(Path path, long owner, int fileBytes) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(fileBytes);
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      while (bytes.hasRemaining() && file.read(bytes) > 0) {
        // Keep reading until the buffer is full.
      }
      if (file.size() == fileBytes && bytes.getLong(0) == owner) {
        return;
      }
    } catch (IOException e) {
      if (!isDamage(e)) {
        throw e;
      }
    }
    replace(path, bytes.clear().putLong(0, owner), fileBytes);
  }

  /** Creates the files that always exist. Replaces those of an unfinished creation. */
  static void create(Path directory, long owner, int fileBytes) {
    try {
      for (int number = 0; number < ALWAYS_THERE; number++) {
        create(directory, number, owner, fileBytes);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a file, durably and with its full size. */
  private static void create(Path directory, int number, long owner, int fileBytes)
      throws IOException {
    replace(path(directory, number), firstBlock(owner), fileBytes);
  }

  /** Writes a file that begins with some bytes, and has zeros after them. */
  private static void replace(Path path, ByteBuffer head, int fileBytes) throws IOException {
    Path unfinished = path.resolveSibling(path.getFileName() + UNFINISHED);
    try (FileChannel file =
        PrivateFiles.open(
            unfinished,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      writeFully(file, head, 0);
      ByteBuffer zeros = ByteBuffer.allocate(1 << 16);
      for (long at = head.limit(); at < fileBytes; at += zeros.limit()) {
        zeros.clear().limit((int) Math.min(zeros.capacity(), fileBytes - at));
        writeFully(file, zeros, at);
      }
      file.force(true);
    } catch (IOException e) {
      Files.deleteIfExists(unfinished); // The disk may be full, so free the space.
      throw e;
    }
    Directories.rename(unfinished, path);
  }

  static void writeFully(FileChannel file, ByteBuffer bytes, long at) throws IOException {
    long next = at;
    while (bytes.hasRemaining()) {
      next += file.write(bytes, next);
    }
  }

  int fileBytes() {
    return fileBytes;
  }

  /** Each write begins and ends at a multiple of this. */
  int unitBytes() {
    return unitBytes;
  }

  /** The numbers of all files except the given ones, in ascending order. */
  Set<Integer> except(Set<Integer> some) {
    Set<Integer> others = new TreeSet<>(numbers);
    others.removeAll(some);
    return others;
  }

  /**
   * Returns a file that may be overwritten. Creates one if there is none.
   *
   * @param inUse the files that must stay as they are
   */
  int free(Set<Integer> inUse) throws IOException {
    requireSameDirectory();
    for (int number : except(inUse)) {
      return number;
    }
    int number = 0;
    while (numbers.contains(number) || inUse.contains(number)) {
      number++;
    }
    create(directory, number, owner, fileBytes);
    numbers.add(number);
    return number;
  }

  /**
   * Deletes free files, but keeps half as many as are in use, unless the disk is nearly full. The
   * log is compacted in steps, and a new file must be filled with zeros first, which doubles the
   * bytes written.
   */
  void deleteSpare(Set<Integer> inUse, boolean isDiskLow) throws IOException {
    requireSameDirectory();
    Set<Integer> free = except(inUse);
    int spare = free.size() - Math.max(MIN_FREE, isDiskLow ? 0 : inUse.size() / 2);
    for (int number : free) {
      if (spare > 0 && number >= ALWAYS_THERE) {
        numbers.remove(number);
        Files.deleteIfExists(path(directory, number));
        spare--;
      }
    }
  }

  /** Deletes all files but one. Those that always exist are replaced by empty ones. */
  void clearExcept(int kept) throws IOException {
    requireSameDirectory();
    for (int number : except(Set.of(kept))) {
      if (number < ALWAYS_THERE) {
        create(directory, number, owner, fileBytes);
      } else {
        numbers.remove(number);
        Files.deleteIfExists(path(directory, number));
      }
    }
    Directories.sync(directory);
  }

  /** Opens a file to be overwritten. The previous writer must be closed. */
  JournalWriter openForWriting(int number) throws IOException {
    return new JournalWriter(path(directory, number), writeBuffer, direct);
  }

  /** A buffer of one file's size, which is valid until the next write. */
  ByteBuffer borrowWriteBuffer() {
    return writeBuffer.clear().slice(0, fileBytes);
  }

  private static ByteBuffer firstBlock(long owner) {
    return ByteBuffer.allocate(BLOCK_BYTES).putLong(0, owner);
  }

  FileChannel openForReading(int number) throws IOException {
    return FileChannel.open(path(directory, number), StandardOpenOption.READ);
  }

  static List<Integer> numbersIn(Path directory) {
    return Directories.list(directory).stream()
        .map(path -> path.getFileName().toString())
        .filter(NAME.asMatchPredicate())
        .map(name -> Integer.parseInt(name.substring(PREFIX.length())))
        .toList();
  }

  /** A whole file, with zeros for the pages that cannot be read. */
  static ByteBuffer readablePages(Path directory, int number) throws IOException {
    try (FileChannel file = FileChannel.open(path(directory, number))) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      for (int at = 0; at < bytes.limit(); at += PAGE_BYTES) {
        try {
          file.read(bytes.slice(at, Math.min(PAGE_BYTES, bytes.limit() - at)), at);
        } catch (IOException e) {
          if (!isDamage(e)) {
            throw e;
          }
        }
      }
      return bytes;
    }
  }

  static Path path(Path directory, int number) {
    return directory.resolve(PREFIX + number);
  }
}
