package heartwood.server.net.connection;

import heartwood.engine.pubsub.Delivery;
import heartwood.engine.pubsub.MessagePace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pushes for a fixed set of clients of one event loop, such as the subscribers of a channel.
 * They form one linked list, and each member remembers only its next item. So a burst of messages
 * takes no memory for each pair of a message and a client. Confined to the loop, except for {@link
 * #add}.
 *
 * <pre>
 *   item ──► item ──► item ──► last
 *    ▲                 ▲
 *   a member       two members        the others have taken all, and are in caughtUp
 * </pre>
 */
final class PushFeed {
  /** The heap that a member takes, in this feed and in its own list of next items. */
  private static final int MEMBER_BYTES = 16;

  /** One push, until all members have taken it. */
  final class Item implements Comparable<Item> {
    final SharedPush push;

    /** A member that skips it; null if there is none. */
    final @Nullable Object except;

    /** Whether it is an invalidation that another client has redirected. */
    final boolean isRedirected;

    /** The memory of the feed itself, if this is its first item. */
    private final int feedBytes;

    @Nullable Item next;

    /** Its position among all pushes of the loop. */
    private long number;

    /** The feed's {@link #totalBytes} before this item. */
    private long bytesBefore;

    private int missingCount = members.size();

    private Item(SharedPush push, @Nullable Object except, boolean isRedirected, int feedBytes) {
      this.feedBytes = feedBytes;
      this.push = push;
      this.except = except;
      this.isRedirected = isRedirected;
    }

    /** The loop has got it from its queue. */
    void onArrived(long position) {
      number = position;
      bytesBefore = totalBytes;
      totalBytes += push.bytes();
      if (last != null) {
        last.next = this;
      }
      last = this;
      for (int i = 0; i < caughtUp.size(); i++) {
        caughtUp.get(i).onNext(this);
      }
      caughtUp.clear();
    }

    /** The size of this item and of all later ones. */
    long remainingBytes() {
      return totalBytes - bytesBefore;
    }

    void onTakenBy(ClientPushes member) {
      if (next == null) {
        caughtUp.add(member);
      }
      if (--missingCount > 0) {
        return;
      }
      if (next == null) {
        last = null;
      }
      queue.memory().add(-push.release() - feedBytes);
      queue.onTaken(push);
      if (isPaced()) {
        queue.backlog().onTaken(weight());
      }
    }

    private boolean isPaced() {
      return push.content() instanceof Delivery sent && sent.isPaced();
    }

    private long weight() {
      return MessagePace.weightOf(push.bytes(), members.size());
    }

    boolean isBefore(@Nullable Item other) {
      return other == null || number < other.number;
    }

    @Override
    public int compareTo(Item other) {
      return Long.compare(number, other.number);
    }
  }

  private final PushQueue queue;
  private final List<ClientPushes> members;

  /** The members that have taken all items. The next item wakes them. */
  private final List<ClientPushes> caughtUp;

  /** Null once all members have taken it. */
  private @Nullable Item last;

  private long totalBytes;

  /** Whether any push was added. */
  private volatile boolean isUsed;

  PushFeed(PushQueue queue, List<ClientPushes> members) {
    this.queue = queue;
    this.members = members;
    caughtUp = new ArrayList<>(members);
  }

  /** Hands a push to the loop. If there is no memory, it disconnects the members. Any thread. */
  void add(SharedPush push, @Nullable Object except, boolean isRedirected) {
    if (queue.memory().isOverflowing()) {
      members.forEach(member -> member.drop("there is no memory for its next push"));
      return;
    }
    // A change of subscriptions makes a new feed, so each queued message may have its own.
    Item item = new Item(push, except, isRedirected, isUsed ? 0 : MEMBER_BYTES * members.size());
    if (!isUsed) {
      isUsed = true;
    }
    queue.memory().add(push.hold() + item.feedBytes);
    if (item.isPaced()) {
      queue.backlog().onQueued(item.weight());
    }
    queue.add(item);
  }
}
