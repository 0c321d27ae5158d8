package heartwood.storage.journal;

import heartwood.storage.StorageException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to files of a fixed size, one after the other. Each record is durable when {@link
 * #append} returns. Confined to one thread, except where a method says any thread.
 *
 * <pre>
 *   file     owner(8) 0...              in the first 512 bytes
 *            record, record, ...        each begins at a multiple of 512, with zeros between
 *
 *   record   magic(4) length(4) sequence(8) CRC-32C(4) 0(4)  body      big endian
 *            the checksum covers owner, sequence, length and body. Only this node knows the
 *            owner, so no value that a client stores can look like a record
 * </pre>
 *
 * <p>Sequence numbers are consecutive. The caller knows up to which number it has saved the records
 * elsewhere. {@link #recover} returns the records after that number, up to the first incomplete
 * one. The journal writes one record at a time, and only after the previous one is durable. So only
 * the last record can be torn. A complete record after a broken one means that the disk has lost
 * data that it had confirmed; that is an error, not the end of the journal.
 *
 * <p>The caller may also keep a full file, and read parts of its records later. Such files are not
 * overwritten, and have no records for {@link #recover}.
 *
 * <p>The journal alone cannot tell a lost end from a record that was never finished. For that, the
 * caller keeps the number of a synced record elsewhere: see {@link #recover}.
 *
 * <p>A power failure may garble the whole sector that is being written. So each record is written
 * to 4 KB pages of its own, and a write never touches the owner or an earlier record. Recovery
 * still looks at every multiple of 512, because release 0.1.0 packed records that tightly.
 */
public final class Journal implements AutoCloseable {
  /** The default size of each file. */
  public static final int DEFAULT_FILE_BYTES = 4 << 20;

  /** The bytes from the beginning of a record to its body. */
  public static final int HEADER_BYTES = 24;

  private static final int BLOCK_BYTES = JournalFiles.BLOCK_BYTES;
  private static final int MAGIC = 0x48574A31; // HWJ1

  private final JournalFiles files;
  private final long owner;

  /** The file that is being written; null before the first {@link #turn}. */
  private @Nullable JournalWriter file;

  private volatile int number = -1;
  private int position;
  private int bodyPosition;
  private long lastSequence;

  private Journal(JournalFiles files, long owner) {
    this.files = files;
    this.owner = owner;
  }

  /**
   * Creates the files, durably, in an existing directory. Replaces files of an unfinished creation.
   *
   * @param owner random number of the directory, so that files of another one are recognised
   * @param fileBytes a multiple of 512. Records get pages of their own only if it is a multiple of
   *     4096, and at least 64 KB
   */
  public static void create(Path directory, long owner, int fileBytes) {
    JournalFiles.create(directory, owner, fileBytes);
  }

  /**
   * Opens a journal. Call {@link #recover} and {@link #turn} before the first write.
   *
   * @throws StorageException.Corrupt when a file is missing, has the wrong size, or belongs to
   *     another directory
   */
  public static Journal open(Path directory, long owner) {
    return new Journal(new JournalFiles(directory, owner), owner);
  }

  /**
   * Replaces missing, short and unreadable files, so that the journal opens. Keeps what can be
   * read.
   */
  public static void restoreFiles(Path directory, long owner, int fileBytes) {
    JournalFiles.restore(directory, owner, fileBytes);
  }

  /**
   * Any thread.
   *
   * @throws StorageException.Corrupt when the file that is being written was deleted or truncated
   * @throws UncheckedIOException when that cannot be checked now
   */
  public void requireCurrentFile() {
    int current = number;
    try {
      files.requireFullSize(current);
    } catch (StorageException.Corrupt damage) {
      if (current == number) { // After a turn, the file may have been deleted as a spare one.
        throw damage;
      }
    }
  }

  // ---- Writing ----

  public int fileBytes() {
    return files.fileBytes();
  }

  /** Whether a record with a body of this size fits into a file at all. */
  public boolean fits(int bodyBytes) {
    return files.unitBytes() + writtenBytes(bodyBytes) <= fileBytes();
  }

  /** Whether such a record fits into the present file. If not, call {@link #turn} first. */
  public boolean hasRoom(int bodyBytes) {
    return position + writtenBytes(bodyBytes) <= fileBytes();
  }

  /** The file that is being written; -1 before the first {@link #turn}. */
  public int number() {
    return number;
  }

  /**
   * Switches to another file and overwrites it.
   *
   * @param kept the files that must stay. The records of all others must be saved elsewhere by now,
   *     except for those of the current file
   */
  public void turn(Set<Integer> kept) throws IOException {
    int next = files.free(with(kept, number));
    close();
    file = files.openForWriting(next);
    number = next;
    position = files.unitBytes();
  }

  /**
   * Makes sure that there is a file for the next turn. Any thread, but not during a turn.
   *
   * @param inUse the files that must stay
   */
  public void prepareTurn(Set<Integer> inUse) throws IOException {
    files.free(inUse);
  }

  /**
   * Deletes most of the files that may be overwritten, and all but two of them if the disk is
   * nearly full. Any thread, but not during a turn.
   */
  public void deleteSpare(Set<Integer> inUse, boolean isDiskLow) throws IOException {
    files.deleteSpare(inUse, isDiskLow);
  }

  /** Empties or deletes all files but the current one. Their records must be saved elsewhere. */
  public void clearOtherFiles() throws IOException {
    files.clearExcept(number);
  }

  private static Set<Integer> with(Set<Integer> some, int another) {
    Set<Integer> all = new HashSet<>(some);
    all.add(another);
    return all;
  }

  /**
   * Writes a record and waits until it is durable.
   *
   * @param encoder gets the write buffer, leaves room for the header at position 0, puts the body
   *     after it, and sets the limit
   * @return the sequence number of the record
   */
  public long append(Consumer<ByteBuffer> encoder) throws IOException {
    JournalWriter writer = Objects.requireNonNull(file);
    ByteBuffer record = writer.room();
    encoder.accept(record);
    int bodyBytes = record.limit() - HEADER_BYTES;
    long sequence = lastSequence + 1;
    record
        .putInt(0, MAGIC)
        .putInt(4, bodyBytes)
        .putLong(8, sequence)
        .putInt(16, crc(owner, sequence, bodyBytes, record.duplicate().position(HEADER_BYTES)))
        .putInt(20, 0);
    int writtenBytes = Math.toIntExact(writtenBytes(bodyBytes));
    writer.write(position, record.limit(), writtenBytes);
    bodyPosition = position + HEADER_BYTES;
    position += writtenBytes;
    lastSequence = sequence;
    return sequence;
  }

  /**
   * Takes a sequence number for a change that the caller saves elsewhere, with all earlier records.
   * If that change is lost, recovery finds a gap.
   */
  public long skip() {
    return ++lastSequence;
  }

  /** Where the body of the last record begins in its file. */
  public int bodyPosition() {
    return bodyPosition;
  }

  /**
   * The sequence number of the last record. Right after {@link #recover}, it is the number that
   * recovery skipped.
   */
  public long lastSequence() {
    return lastSequence;
  }

  /** Reads parts of records. Any thread. */
  public JournalReader reader() {
    return new JournalReader(files);
  }

  // ---- Recovering ----

  /**
   * Passes the bodies of the records after a sequence number to the consumer, in order, and stops
   * at a lost record. Call it once, before the first write. {@link #lastSequence} is then above all
   * records that remain, also an unfinished one, so they never return. The caller must have saved
   * the records up to that number before its first write.
   *
   * @param syncedSequence the records up to this one are known to have been durable
   * @param kept files that only have records up to the safe number
   * @return what is lost, or null
   */
  public @Nullable String recover(
      long safeSequence, long syncedSequence, Set<Integer> kept, Consumer<ByteBuffer> bodies) {
    List<Found> found = new ArrayList<>();
    for (int each : files.except(kept)) {
      scan(each, safeSequence, found);
    }
    found.sort(Comparator.comparingLong(record -> record.sequence));
    long expected = safeSequence + 1;
    long last = Math.max(safeSequence, syncedSequence);
    for (Found record : found) {
      last = Math.max(last, record.sequence);
      if (record.sequence == expected) {
        expected++;
        bodies.accept(record.body);
      }
    }
    lastSequence = last + 1;
    return expected > last
        ? null
        : "journal: record "
            + expected
            + " is missing or damaged, but the records up to "
            + last
            + " were written";
  }

  private record Found(long sequence, ByteBuffer body) {}

  /** Finds every complete record of a file whose number is above the safe one. */
  private void scan(int scanned, long safeSequence, List<Found> found) {
    ByteBuffer bytes = files.borrowWriteBuffer();
    try (FileChannel channel = files.openForReading(scanned)) {
      while (bytes.hasRemaining() && channel.read(bytes, bytes.position()) > 0) {
        // Keep reading until the buffer is full.
      }
    } catch (IOException e) {
      throw JournalFiles.unreadable("journal: file " + scanned, e);
    }
    forEachRecord(
        bytes.flip(),
        scanned,
        owner,
        (sequence, place, body) -> {
          if (sequence > safeSequence) {
            ByteBuffer copy = ByteBuffer.allocate(body.remaining()).put(body).flip();
            found.add(new Found(sequence, copy.asReadOnlyBuffer()));
          }
        });
  }

  /** Receives a complete record, and the place of its body. */
  public interface RecordVisitor {
    void visit(long sequence, JournalPlace place, ByteBuffer body);
  }

  /**
   * Visits every complete record of a damaged journal, of any age and in no order. Changes nothing.
   */
  public static void forEachIntact(Path directory, long owner, RecordVisitor visitor)
      throws IOException {
    for (int number : JournalFiles.numbersIn(directory)) {
      forEachRecord(JournalFiles.readablePages(directory, number), number, owner, visitor);
    }
  }

  /** Reads a body that {@link #forEachIntact} has found. */
  public static ByteBuffer read(Path directory, JournalPlace place) {
    try (RandomAccessFile file =
        new RandomAccessFile(JournalFiles.path(directory, place.file()).toFile(), "r")) {
      byte[] body = new byte[place.length()];
      file.seek(place.position());
      file.readFully(body);
      return ByteBuffer.wrap(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether {@link #open} finds no file missing, short or foreign. */
  public static boolean hasAllFiles(Path directory, long owner) {
    try {
      open(directory, owner).close();
      return true;
    } catch (StorageException.Corrupt e) {
      return false;
    }
  }

  private static void forEachRecord(
      ByteBuffer bytes, int number, long owner, RecordVisitor visitor) {
    int at = BLOCK_BYTES;
    while (at + HEADER_BYTES <= bytes.limit()) {
      int bodyBytes = bytes.getInt(at + 4);
      boolean isWhole =
          bytes.getInt(at) == MAGIC
              && bodyBytes >= 0
              && bodyBytes <= bytes.limit() - at - HEADER_BYTES
              && isWhole(owner, bytes, at, bodyBytes);
      if (isWhole) {
        visitor.visit(
            bytes.getLong(at + 8),
            new JournalPlace(number, at + HEADER_BYTES, bodyBytes),
            bytes.slice(at + HEADER_BYTES, bodyBytes).asReadOnlyBuffer());
      }
      at += isWhole ? (int) sizeOf(bodyBytes, BLOCK_BYTES) : BLOCK_BYTES;
    }
  }

  private static boolean isWhole(long owner, ByteBuffer bytes, int at, int bodyBytes) {
    ByteBuffer body = bytes.slice(at + HEADER_BYTES, bodyBytes);
    return bytes.getInt(at + 16) == crc(owner, bytes.getLong(at + 8), bodyBytes, body);
  }

  private static int crc(long owner, long sequence, int bodyBytes, ByteBuffer body) {
    CRC32C crc = new CRC32C();
    crc.update(
        ByteBuffer.allocate(20).putLong(0, owner).putLong(8, sequence).putInt(16, bodyBytes));
    crc.update(body);
    return (int) crc.getValue();
  }

  /** The bytes that a new record occupies in its file. */
  private long writtenBytes(int bodyBytes) {
    return sizeOf(bodyBytes, files.unitBytes());
  }

  /** The size of a record, rounded up to a multiple of the unit. */
  private static long sizeOf(int bodyBytes, int unitBytes) {
    long bytes = (long) HEADER_BYTES + bodyBytes + unitBytes - 1;
    return bytes - bytes % unitBytes;
  }

  @Override
  public void close() {
    JournalWriter last = file;
    file = null;
    if (last != null) {
      try {
        last.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e); // Nothing is lost: every write was synced.
      }
    }
  }
}
