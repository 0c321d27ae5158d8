package heartwood.engine.command.data.common;

import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the keys or fields that a scan finds, because a reply begins with their number. Limits
 * their size, because there may be more on disk than fit in memory. Confined to one command.
 */
public final class FoundKeys {
  /** The memory that a key needs besides its bytes: the array's header and a slot in the list. */
  private static final int KEY_BYTES = 24;

  private final List<byte[]> keys = new ArrayList<>();
  private final FoundBytes bytes;

  public FoundKeys(Keyspace keyspace) {
    this.bytes = new FoundBytes(keyspace);
  }

  public void add(byte[] key) {
    bytes.add(key.length + KEY_BYTES);
    keys.add(key);
  }

  /** Lets the caller change the order of the keys. */
  public void reorder(Consumer<List<byte[]>> order) {
    order.accept(keys);
  }

  public void reply(ReplySink reply) {
    reply.array(keys.size());
    keys.forEach(reply::bulk);
  }

  /** Replies with the cursor of the next page of a scan, and the keys. */
  public void replyAsPage(long next, ReplySink reply) {
    reply.array(2);
    reply.bulk(Long.toUnsignedString(next));
    reply(reply);
  }

  /** Replies with a set, which is an array in RESP2. */
  public void replyAsSet(ReplySink reply) {
    reply.set(keys.size());
    keys.forEach(reply::bulk);
  }
}
