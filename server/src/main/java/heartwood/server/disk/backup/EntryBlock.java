package heartwood.server.disk.backup;

import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.MalformedException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive entries of the log, as RAFT READLOG returns them and backups store them. Big endian.
 * Stateless.
 *
 * <pre>
 *    0  first index  8
 *    8  count        4   at least 1
 *   12  entry…           term(8) kind(1) length(4) payload
 * </pre>
 */
public final class EntryBlock {
  private static final int HEADER_BYTES = 12;
  private static final int ENTRY_HEADER_BYTES = 13;

  private EntryBlock() {}

  public static byte[] encode(List<LogEntry> entries) {
    int bytes = HEADER_BYTES;
    for (LogEntry entry : entries) {
      bytes += ENTRY_HEADER_BYTES + entry.payload().length;
    }
    ByteBuffer block = ByteBuffer.allocate(bytes);
    block.putLong(entries.get(0).index()).putInt(entries.size());
    for (LogEntry entry : entries) {
      block.putLong(entry.term()).put(entry.kind().code());
      block.putInt(entry.payload().length).put(entry.payload());
    }
    return block.array();
  }

  public static long lastIndex(byte[] block) {
    ByteBuffer header = ByteBuffer.wrap(block);
    return header.getLong() + header.getInt() - 1;
  }

  /**
   * @throws MalformedException if the bytes are not a block
   */
  public static List<LogEntry> decode(byte[] bytes) {
    ByteBuffer block = ByteBuffer.wrap(bytes);
    List<LogEntry> entries = new ArrayList<>();
    try {
      long firstIndex = block.getLong();
      for (int count = block.getInt(); entries.size() < count; ) {
        long term = block.getLong();
        EntryKind kind = EntryKind.of(block.get());
        int length = block.getInt();
        if (length < 0 || length > block.remaining()) {
          throw new BufferUnderflowException();
        }
        byte[] payload = new byte[length];
        block.get(payload);
        entries.add(new LogEntry(firstIndex + entries.size(), term, kind, payload));
      }
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new MalformedException("a block of entries is malformed at byte " + block.position());
    }
    return entries;
  }
}
