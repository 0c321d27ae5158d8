package heartwood.engine.pubsub;

import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.push.Receiver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The subscribers of one channel or pattern on this node. Thread-safe.
 *
 * <p>It joins its clients into a group, which it keeps until a client comes or goes. So a message
 * costs the apply thread the same for any number of subscribers.
 */
final class Audience {
  /** The number of a message that was never queued, and so reaches all present subscribers. */
  static final long NOT_QUEUED = Long.MAX_VALUE;

  /** The clients that get the messages with a number above {@code after}, up to {@code last}. */
  private record Joined(Receiver.Group<Delivery> group, long after, long last) {
    boolean covers(long number) {
      return after < number && number <= last;
    }
  }

  /** Null for a channel. */
  final @Nullable GlobPattern pattern;

  /**
   * Each client, with the number of the last message that was queued before it subscribed. Guarded
   * by this, like the groups. Most channels have one subscriber.
   */
  private final Map<Subscriptions, Long> clients = new LinkedHashMap<>(2);

  private @Nullable Joined all;

  /** The group for queued messages that are older than some subscriptions. */
  private @Nullable Joined earlier;

  Audience(ChannelKind kind, byte[] name) {
    pattern = kind == ChannelKind.PATTERN ? new GlobPattern(name) : null;
  }

  synchronized void add(Subscriptions client, long lastMessageNumber) {
    clients.put(client, lastMessageNumber);
    all = null;
    earlier = null;
  }

  synchronized void remove(Subscriptions client) {
    clients.remove(client);
    all = null;
    earlier = null;
  }

  synchronized int size() {
    return clients.size();
  }

  /** Gives a message to the clients that subscribed before it got its number. */
  void push(Delivery delivery, long number) {
    groupFor(number).push(delivery, null);
  }

  private synchronized Receiver.Group<Delivery> groupFor(long number) {
    if (all != null && all.covers(number)) {
      return all.group();
    }
    if (earlier != null && earlier.covers(number)) {
      return earlier.group();
    }
    Joined joined = join(number);
    if (clients.size() == 1) {
      return joined.group(); // Keeping it would add a fifth to the memory of a subscription.
    } else if (joined.last() == NOT_QUEUED) {
      all = joined;
    } else {
      earlier = joined;
    }
    return joined.group();
  }

  private Joined join(long number) {
    List<Receiver<? super Delivery>> members = new ArrayList<>(clients.size());
    long after = Long.MIN_VALUE;
    long last = NOT_QUEUED;
    for (Map.Entry<Subscriptions, Long> client : clients.entrySet()) {
      long lastBefore = client.getValue();
      if (lastBefore < number) {
        members.add(client.getKey().receiver());
        after = Math.max(after, lastBefore);
      } else {
        last = Math.min(last, lastBefore);
      }
    }
    return new Joined(Receiver.groupOf(members), after, last);
  }

  /** Tells each client that it has missed messages. */
  void onMessagesLost() {
    List<Subscriptions> losers;
    synchronized (this) {
      losers = List.copyOf(clients.keySet());
    }
    losers.forEach(Subscriptions::onMessagesLost);
  }
}
