package heartwood.engine.pubsub;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A node's answer to a {@link PubSubRequest}, or the sum of several: a count for each name.
 * Confined to one thread at a time.
 */
public final class SubscriberCounts {
  /**
   * In the answer to a message, the name for the subscribers that will not get it. Those that will
   * have the empty name, which is the only one that a leader of release 0.4.0 reads.
   */
  private static final byte[] MISSED = {'!'};

  /**
   * In the answer to a message or to a poll, the name with which a node asks publishers to wait.
   * Leaders before release 0.10.0 ignore it.
   */
  private static final byte[] BEHIND = {'~'};

  /** In a list of names, no real count is this high: each node adds 1. */
  private static final long GIVEN_UP = 1L << 40;

  private static final ByteBuffer NO_NAME = ByteBuffer.allocate(0);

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

  /** The answer of a node that has dropped the message for these subscribers. */
  SubscriberCounts asMissed() {
    SubscriberCounts missed = new SubscriberCounts();
    counts.values().forEach(count -> missed.add(ByteBuffer.wrap(MISSED), count));
    return missed;
  }

  /** Whether a node with subscribers has dropped the message. */
  public boolean hasMissed() {
    return of(MISSED) > 0;
  }

  void markBehind() {
    add(ByteBuffer.wrap(BEHIND), 1);
  }

  /** Whether a node has asked publishers to wait. */
  boolean isBehind() {
    return of(BEHIND) > 0;
  }

  /** In the answer to a message, the number of subscribers that get it. */
  long receiverCount() {
    return counts.getOrDefault(NO_NAME, 0L);
  }

  /** The answer of a node that would need too many steps to match its names. */
  static SubscriberCounts givenUp() {
    SubscriberCounts answer = new SubscriberCounts();
    answer.add(ByteBuffer.wrap(MISSED), GIVEN_UP);
    return answer;
  }

  /** Whether a list of names lacks those of a node that has {@linkplain #givenUp given up}. */
  public boolean isGivenUp() {
    return of(MISSED) >= GIVEN_UP;
  }

  /** The names in the order in which they were added first. */
  public Map<ByteBuffer, Long> counts() {
    return counts;
  }
}
