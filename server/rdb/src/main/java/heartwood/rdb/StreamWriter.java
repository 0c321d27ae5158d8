package heartwood.rdb;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a stream in the layout that {@link StreamReader} shows. It holds up to 100 entries in
 * memory. Confined to the thread of its {@link RdbWriter}. The order of calls is:
 *
 * <pre>
 *   entry…  state  ( group  pending…  consumers  ( consumer  owned… )… )…
 * </pre>
 */
public final class StreamWriter {
  /** Redis' default for stream-node-max-entries. */
  private static final int NODE_ENTRIES = 100;

  private final RdbOutput output;
  private final Countdown expected;
  private final int code;
  private final long length;
  private final Runnable onUnportable;
  private final List<ByteBuffer> masterFields = new ArrayList<>();
  private ListpackBuilder node = new ListpackBuilder();
  private EntryId master = EntryId.ZERO;
  private EntryId first = EntryId.ZERO;
  private long written;

  /**
   * @param onUnportable called before a part is written that fails {@link #canWrite}
   */
  StreamWriter(RdbOutput output, Countdown expected, int code, long length, Runnable onUnportable) {
    this.onUnportable = onUnportable;
    this.output = output;
    this.expected = expected;
    this.code = code;
    this.length = length;
    expected.begin(length + 1); // The entries and the state.
    output.number((length + NODE_ENTRIES - 1) / NODE_ENTRIES);
  }

  /** Whether a field or a value has a form that all servers read. Three lengths have none. */
  public static boolean canWrite(ByteBuffer part) {
    return !ListpackBuilder.isAmbiguous(part.remaining());
  }

  /**
   * Writes an entry. Ids must ascend. In a file, each part must pass {@link #canWrite}. A payload
   * with another part gets a version that older servers refuse.
   *
   * @param parts a field, its value, the next field, and so on
   */
  public void entry(EntryId id, List<ByteBuffer> parts) {
    for (ByteBuffer part : parts) {
      if (!canWrite(part)) {
        onUnportable.run();
      }
    }
    expected.take(1);
    if (written % NODE_ENTRIES == 0) {
      beginNode(id, parts);
    }
    boolean hasMasterFields = hasMasterFields(parts);
    node.add(hasMasterFields ? StreamReader.SAME_FIELDS : 0);
    node.add(id.millis() - master.millis());
    node.add(id.sequence() - master.sequence());
    if (!hasMasterFields) {
      node.add(parts.size() / 2);
    }
    for (int i = 0; i < parts.size(); i++) {
      if (i % 2 == 1 || !hasMasterFields) {
        node.add(parts.get(i));
      }
    }
    node.add(StreamReader.elementCount(parts.size() / 2, hasMasterFields));
    if (++written % NODE_ENTRIES == 0 || written == length) {
      output.number(StreamReader.RAW_ID_BYTES);
      writeRawId(master);
      node.writeTo(output);
      node = new ListpackBuilder();
    }
  }

  private void beginNode(EntryId id, List<ByteBuffer> parts) {
    master = id;
    if (written == 0) {
      first = id;
    }
    node.add(Math.min(NODE_ENTRIES, length - written));
    node.add(0); // No entry is deleted.
    node.add(parts.size() / 2);
    masterFields.clear();
    for (int i = 0; i < parts.size(); i += 2) {
      ByteBuffer field = parts.get(i);
      masterFields.add(ByteBuffer.allocate(field.remaining()).put(field.duplicate()).flip());
      node.add(field);
    }
    node.add(0);
  }

  private boolean hasMasterFields(List<ByteBuffer> parts) {
    boolean isSame = parts.size() == 2 * masterFields.size();
    for (int i = 0; isSame && i < masterFields.size(); i++) {
      isSame = parts.get(2 * i).equals(masterFields.get(i));
    }
    return isSame;
  }

  public void state(EntryId lastId, long entriesAdded, EntryId highestDeletedId, long groupCount) {
    expected.take(1);
    expected.requireZero();
    output.number(length);
    writeId(lastId);
    if (code >= Codes.STREAM_LISTPACKS_2) {
      writeId(first);
      writeId(highestDeletedId);
      output.number(entriesAdded);
    }
    output.number(expected.begin(groupCount));
  }

  public void group(byte[] name, EntryId lastDelivered, long entriesRead, long pendingCount) {
    output.string(name);
    writeId(lastDelivered);
    if (code >= Codes.STREAM_LISTPACKS_2) {
      output.number(entriesRead);
    }
    output.number(pendingCount);
    expected.begin(2 * pendingCount); // Each is written again with its consumer.
  }

  public void pending(EntryId id, long deliveredMillis, long deliveryCount) {
    expected.take(1);
    writeRawId(id);
    output.littleEndian(deliveredMillis, 8);
    output.number(deliveryCount);
  }

  /** Announces the consumers of the last group. */
  public void consumers(long count) {
    expected.take(1); // The group.
    output.number(expected.begin(count));
  }

  public void consumer(byte[] name, long seenMillis, long activeMillis, long pendingCount) {
    expected.take(1);
    output.string(name);
    output.littleEndian(seenMillis, 8);
    if (code >= Codes.STREAM_LISTPACKS_3) {
      output.littleEndian(activeMillis, 8);
    }
    output.number(pendingCount);
  }

  /** Writes a pending entry of the last consumer. */
  public void owned(EntryId id) {
    expected.take(1);
    writeRawId(id);
  }

  private void writeId(EntryId id) {
    output.number(id.millis());
    output.number(id.sequence());
  }

  private void writeRawId(EntryId id) {
    output.bigEndian(id.millis(), 8);
    output.bigEndian(id.sequence(), 8);
  }
}
