package heartwood.engine.types.stream;

import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects entries of streams, because a reply begins with their number. Confined to a command. */
final class FoundEntries {
  /** The memory that an entry needs besides its bytes. */
  private static final int ENTRY_BYTES = 128;

  /**
   * @param entry null if it was deleted
   * @param delivery null unless the reply is that of XREADGROUP CLAIM
   */
  private record Found(StreamId id, @Nullable StreamEntry entry, @Nullable Delivery delivery) {}

  /** The time since an entry's previous delivery, and its delivery count before this command. */
  record Delivery(long idleMillis, long count) {
    static final Delivery NEVER = new Delivery(0, 0);
  }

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
    add(entry, null);
  }

  void add(StreamEntry entry, @Nullable Delivery delivery) {
    bytes.add(ENTRY_BYTES + entry.byteCount());
    found.add(new Found(entry.id(), entry.copy(), delivery));
  }

  /** Adds the id of an entry that was deleted. */
  void addDeleted(StreamId id) {
    bytes.add(ENTRY_BYTES);
    found.add(new Found(id, null, null));
  }

  void reply(ReplySink reply) {
    reply.array(found.size());
    for (Found each : found) {
      reply.array(each.delivery == null ? 2 : 4);
      replyParts(each.id, each.entry, reply);
      if (each.delivery != null) {
        reply.integer(each.delivery.idleMillis);
        reply.integer(each.delivery.count);
      }
    }
  }

  static void reply(StreamId id, @Nullable StreamEntry entry, ReplySink reply) {
    reply.array(2);
    replyParts(id, entry, reply);
  }

  private static void replyParts(StreamId id, @Nullable StreamEntry entry, ReplySink reply) {
    reply.bulk(id.toString());
    if (entry == null) {
      reply.nullArray();
      return;
    }
    entry.replyParts(reply);
  }
}
