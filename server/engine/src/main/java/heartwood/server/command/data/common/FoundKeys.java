package heartwood.server.command.data.common;

import heartwood.resp.ReplySink;
import heartwood.server.keyspace.Keyspace;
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

  int count() {
    return keys.size();
  }

  /** Lets the caller change the order of the keys. */
  public void reorder(Consumer<List<byte[]>> order) {
    order.accept(keys);
  }

  public void reply(ReplySink reply) {
    reply.array(keys.size());
    replyEach(reply);
  }

  /** Replies with a set, which is an array in RESP2. */
  public void replyAsSet(ReplySink reply) {
    reply.set(keys.size());
    replyEach(reply);
  }

  private void replyEach(ReplySink reply) {
    for (byte[] key : keys) {
      reply.bulk(key);
    }
  }
}
