package heartwood.rdb;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads a stream. Confined to one thread. The numbers in brackets are the first type code with that
 * part.
 *
 * <pre>
 *   count │ nodes: the master id as a string, and a listpack
 *   length │ last id │ [19] first id │ [19] highest deleted id │ [19] entries added
 *   count │ groups: name │ last delivered id │ [19] entries read
 *       count │ pending entries: raw id │ delivery time 8 │ delivery count
 *       count │ consumers: name │ seen time 8 │ [21] active time 8 │ count │ raw ids
 *       [27] count │ raw ids of released entries
 *   [26] what XADD IDMP remembers
 *
 *   listpack   live entries │ deleted entries │ count │ master fields │ 0 │ entries
 *   entry      flags │ ms and sequence, less those of the master id │
 *              count │ fields and values, or only values for the master fields │
 *              the number of elements before this one
 * </pre>
 *
 * An id is two numbers. A raw id is 16 bytes, big-endian. Times are little-endian.
 */
final class StreamReader {
  static final int DELETED = 1;
  static final int SAME_FIELDS = 2;
  static final int RAW_ID_BYTES = 16;

  private final RdbInput input;
  private final int code;
  private final ValueVisitor visitor;
  private long length;
  private EntryId firstEntry = EntryId.ZERO;
  private EntryId lastEntry = EntryId.ZERO;

  StreamReader(RdbInput input, int code, ValueVisitor visitor) {
    this.input = input;
    this.code = code;
    this.visitor = visitor;
  }

  void read() throws RdbException {
    for (long rest = input.count(); rest > 0; rest--) {
      readNode();
    }
    EntryId lastId = readState();
    for (long rest = input.count(); rest > 0; rest--) {
      readGroup(lastId);
    }
    if (code >= Codes.STREAM_LISTPACKS_4) {
      readIdempotence();
    }
  }

  private void readNode() throws RdbException {
    Block key = input.block("stream node's id");
    if (key.remaining() != RAW_ID_BYTES) {
      throw key.damaged("has " + key.remaining() + " bytes (expected: 16)");
    }
    EntryId master =
        new EntryId(Long.reverseBytes(key.unsigned(8)), Long.reverseBytes(key.unsigned(8)));
    Listpack node = new Listpack(input);
    long expectedLength = length + node.nextLong();
    node.nextLong(); // The number of deleted entries.
    List<byte[]> masterFields = new ArrayList<>();
    for (long rest = readFieldCount(node); rest > 0; rest--) {
      masterFields.add(node.next());
    }
    if (node.nextLong() != 0) {
      throw node.block.damaged("of a stream has no end of its master entry");
    }
    while (node.hasNext()) {
      readEntry(node, master, masterFields);
    }
    if (length != expectedLength) {
      throw node.block.damaged("of a stream states a wrong number of entries");
    }
  }

  private long readFieldCount(Listpack node) throws RdbException {
    long count = node.nextLong();
    if (count < 1 || count > node.block.remaining()) {
      throw node.block.damaged("of a stream has an entry with " + count + " fields");
    }
    // All fields and values of an entry are in memory together.
    input.memory().willAllocate(2 * count * RdbInput.ARRAY_BYTES);
    return count;
  }

  private void readEntry(Listpack node, EntryId master, List<byte[]> masterFields)
      throws RdbException {
    long flags = node.nextLong();
    EntryId id =
        new EntryId(master.millis() + node.nextLong(), master.sequence() + node.nextLong());
    boolean hasMasterFields = (flags & SAME_FIELDS) != 0;
    long fieldCount = hasMasterFields ? masterFields.size() : readFieldCount(node);
    List<byte[]> parts = new ArrayList<>();
    for (int i = 0; i < fieldCount; i++) {
      parts.add(hasMasterFields ? masterFields.get(i) : node.next());
      parts.add(node.next());
    }
    if (node.nextLong() != elementCount(fieldCount, hasMasterFields)) {
      throw node.block.damaged("of a stream states a wrong size of the entry " + id);
    }
    if ((flags & DELETED) != 0) {
      return;
    }
    if (id.compareTo(lastEntry) <= 0) {
      throw node.block.damaged("of a stream has the entry " + id + " after " + lastEntry);
    }
    if (length++ == 0) {
      firstEntry = id;
    }
    lastEntry = id;
    visitor.entry(id, parts);
  }

  /** The number that ends an entry. */
  static long elementCount(long fieldCount, boolean hasMasterFields) {
    return hasMasterFields ? 3 + fieldCount : 4 + 2 * fieldCount;
  }

  /** Returns the stream's last id. */
  private EntryId readState() throws RdbException {
    long statedLength = input.number();
    EntryId lastId = readId();
    EntryId highestDeleted = EntryId.ZERO;
    long entriesAdded = length;
    if (code >= Codes.STREAM_LISTPACKS_2) {
      readId(); // That of the first entry.
      highestDeleted = readId();
      entriesAdded = input.number();
    }
    if (statedLength != length) {
      visitor.wrongLength(statedLength, length);
    }
    if (entriesAdded < length) {
      throw input.damaged("a stream has " + length + " entries, of " + entriesAdded + " added");
    }
    if (lastId.compareTo(lastEntry) < 0) {
      throw input.damaged("a stream has the entry " + lastEntry + " after its last id " + lastId);
    }
    visitor.streamState(lastId, entriesAdded, highestDeleted);
    return lastId;
  }

  private void readGroup(EntryId lastId) throws RdbException {
    byte[] name = input.string();
    EntryId lastDelivered = readId();
    long entriesRead =
        code >= Codes.STREAM_LISTPACKS_2 ? input.number() : countUntil(lastDelivered, lastId);
    if (entriesRead < ValueVisitor.UNKNOWN) {
      throw input.damaged("a consumer group has read " + entriesRead + " entries");
    }
    visitor.group(name, lastDelivered, entriesRead);
    for (long rest = input.count(); rest > 0; rest--) {
      visitor.pending(readRawId(), input.littleEndian(8), input.number());
    }
    for (long rest = input.count(); rest > 0; rest--) {
      readConsumer();
    }
    for (long rest = code >= Codes.STREAM_LISTPACKS_5 ? input.count() : 0; rest > 0; rest--) {
      visitor.released(readRawId());
    }
  }

  /** What Redis assumes that a group of the first encoding has read. */
  private long countUntil(EntryId id, EntryId lastId) {
    if (length == 0 || id.equals(lastId)) {
      return length;
    }
    int order = id.compareTo(firstEntry);
    if (order > 0) {
      return ValueVisitor.UNKNOWN;
    }
    return order == 0 ? 1 : 0;
  }

  private void readConsumer() throws RdbException {
    byte[] name = input.string();
    long seenMillis = input.littleEndian(8);
    visitor.consumer(
        name, seenMillis, code >= Codes.STREAM_LISTPACKS_3 ? input.littleEndian(8) : seenMillis);
    for (long rest = input.count(); rest > 0; rest--) {
      visitor.owned(readRawId());
    }
  }

  private void readIdempotence() throws RdbException {
    input.number(); // How long ids are remembered.
    input.number(); // How many are remembered.
    for (long producers = input.count(); producers > 0; producers--) {
      byte[] producer = readName();
      for (long ids = input.count(); ids > 0; ids--) {
        visitor.idempotentId(producer, readName(), readId());
      }
    }
    input.number(); // How many were added.
    input.number(); // How many were duplicates.
  }

  /** Keeps only the last part, so a huge name needs no more memory than a skipped one. */
  private byte[] readName() throws RdbException {
    byte[][] last = {{}};
    input.stringInParts(part -> last[0] = part);
    return last[0];
  }

  private EntryId readId() throws RdbException {
    return new EntryId(input.number(), input.number());
  }

  private EntryId readRawId() throws RdbException {
    return new EntryId(input.bigEndian(8), input.bigEndian(8));
  }
}
