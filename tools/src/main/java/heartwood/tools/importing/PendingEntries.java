package heartwood.tools.importing;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import heartwood.rdb.EntryId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pending entries of one consumer group. RDB data lists them in ascending order, and names
 * their owners later. A group may have any number, so all but the newest go to a temporary file.
 * Confined to one thread.
 */
final class PendingEntries implements AutoCloseable {
  record Entry(EntryId id, long deliveredMillis, long deliveryCount) {}

  private static final int ENTRY_BYTES = 4 * Long.BYTES;
  private static final int MAX_IN_MEMORY = 1 << 15;

  private final List<Entry> newest = new ArrayList<>();
  private @Nullable FileChannel file;
  private long countInFile;

  void add(Entry entry) {
    if (newest.size() == MAX_IN_MEMORY) {
      spill();
    }
    newest.add(entry);
  }

  @Nullable Entry find(EntryId id) {
    long low = 0;
    long high = countInFile + newest.size() - 1;
    while (low <= high) {
      long middle = (low + high) >>> 1;
      Entry entry = middle < countInFile ? read(middle) : newest.get((int) (middle - countInFile));
      int order = entry.id().compareTo(id);
      if (order == 0) {
        return entry;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return null;
  }

  private void spill() {
    ByteBuffer bytes = ByteBuffer.allocate(newest.size() * ENTRY_BYTES);
    for (Entry each : newest) {
      bytes.putLong(each.id().millis()).putLong(each.id().sequence());
      bytes.putLong(each.deliveredMillis()).putLong(each.deliveryCount());
    }
    try {
      if (file == null) {
        Path path = Files.createTempFile("heartwood-import", ".pending");
        file = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
      }
      for (bytes.flip(); bytes.hasRemaining(); ) {
        file.write(bytes);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    countInFile += newest.size();
    newest.clear();
  }

  private Entry read(long position) {
    ByteBuffer bytes = ByteBuffer.allocate(ENTRY_BYTES);
    try {
      requireNonNull(file).read(bytes, position * ENTRY_BYTES);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    bytes.flip();
    return new Entry(
        new EntryId(bytes.getLong(), bytes.getLong()), bytes.getLong(), bytes.getLong());
  }

  /** Forgets all entries. More may be added. */
  @Override
  public void close() {
    newest.clear();
    countInFile = 0;
    try {
      if (file != null) {
        file.close();
        file = null;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
