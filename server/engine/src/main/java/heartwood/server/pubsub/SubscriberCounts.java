package heartwood.server.pubsub;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A node's answer to a {@link PubSubRequest}, or the sum of several: a count for each name.
 * Confined to one thread at a time.
 */
public final class SubscriberCounts {
  private final Map<ByteBuffer, Long> counts = new LinkedHashMap<>();

  public void add(ByteBuffer name, long count) {
    counts.merge(name, count, Long::sum);
  }

  public void addAll(SubscriberCounts other) {
    other.counts.forEach(this::add);
  }

  public long of(byte[] name) {
    return counts.getOrDefault(ByteBuffer.wrap(name), 0L);
  }

  /** The names in the order in which they were added first. */
  public Map<ByteBuffer, Long> counts() {
    return counts;
  }
}
