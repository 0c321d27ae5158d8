package heartwood.server.command.data.stream;

import heartwood.resp.ReplySink;
import heartwood.server.command.data.common.FoundBytes;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.StreamEntry;
import heartwood.server.keyspace.StreamId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects entries of streams, because a reply begins with their number. Confined to a command. */
final class FoundEntries {
  /** The memory that an entry needs besides its bytes. */
  private static final int ENTRY_BYTES = 128;

  /**
   * @param entry null if it was deleted
   */
  private record Found(StreamId id, @Nullable StreamEntry entry) {}

  private final List<Found> found = new ArrayList<>();
  private final FoundBytes bytes;

  FoundEntries(Keyspace keyspace) {
    this(new FoundBytes(keyspace));
  }

  /** For a command that reads several streams, which share one limit. */
  FoundEntries(FoundBytes bytes) {
    this.bytes = bytes;
  }

  int count() {
    return found.size();
  }

  void add(StreamEntry entry) {
    bytes.add(ENTRY_BYTES + entry.byteCount());
    found.add(new Found(entry.id(), entry.copy()));
  }

  /** Adds the id of an entry that was deleted. */
  void addDeleted(StreamId id) {
    bytes.add(ENTRY_BYTES);
    found.add(new Found(id, null));
  }

  void reply(ReplySink reply) {
    reply.array(found.size());
    for (Found each : found) {
      reply(each.id, each.entry, reply);
    }
  }

  static void reply(StreamId id, @Nullable StreamEntry entry, ReplySink reply) {
    reply.array(2);
    reply.bulk(id.toString());
    if (entry == null) {
      reply.nullArray();
      return;
    }
    List<ByteBuffer> parts = entry.parts();
    reply.array(parts.size());
    parts.forEach(reply::bulk);
  }
}
