package heartwood.server.net.connection;

import heartwood.engine.push.Push;
import heartwood.engine.push.Receiver;
import heartwood.server.report.Refusal;
import heartwood.server.threads.Loop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a client's pushes from its feeds, in the order in which they reached the loop. {@link
 * PushRules} then decides when each is sent. Confined to the client's event loop, except where a
 * method says any thread.
 *
 * <p>The client takes them when the loop's round reaches it. Before a command or a reply it takes
 * all at once, so that neither overtakes a push, however far the loop is behind.
 */
final class ClientPushes implements Receiver<Push> {
  private static final Logger logger = LoggerFactory.getLogger(ClientPushes.class);

  /** What a client takes in one round. It fits into one write, even with many short messages. */
  private static final int ROUND_BYTES = 64 << 10;

  /** The same for a client whose socket is full. It costs no write, and must not lag the others. */
  private static final int STALLED_ROUND_BYTES = 1 << 20;

  /** About what the encoding adds to a push. */
  private static final int FRAME_BYTES = 40;

  private final SocketClient client;
  private final Connections server;
  private final PushQueue queue;
  private final PushRules rules;

  /** For pushes that only this client gets. Null until the first. */
  private volatile @Nullable PushFeed ownFeed;

  /** The next item of each feed in which the client has one. Null if there are none. */
  private @Nullable PriorityQueue<PushFeed.Item> nextItems;

  /** Whether the client has a place in the loop's round. */
  private boolean isDue;

  private boolean isRegistered;

  /** The size of the pushes that the client had not taken after its last round. */
  private volatile long untakenBytes;

  /** Whether the client has missed a push or has left. It must not get a later one. */
  private volatile boolean isOver;

  ClientPushes(SocketClient client, Connections server) {
    this.client = client;
    this.server = server;
    queue = client.context().pushes();
    rules = new PushRules(client, server);
    client.state().tracking().receiver(this);
    client.state().subscriptions().receiver(this);
    client
        .state()
        .subscriptions()
        .lossListener(
            () ->
                drop(
                    "one command caused too many notifications, or a pattern took too many steps"));
  }

  PushRules rules() {
    return rules;
  }

  // ---- Any thread ----

  Loop loop() {
    return client.loop();
  }

  @Override
  public void push(Push push) {
    ownFeed().add(new SharedPush(push), null, false);
  }

  /** Sends an invalidation that another client has redirected to this one. */
  void pushRedirected(SharedPush invalidation) {
    ownFeed().add(invalidation, null, true);
  }

  /** If two threads make one, both work. Items are ordered by their arrival, in any feed. */
  private PushFeed ownFeed() {
    PushFeed feed = ownFeed;
    if (feed == null) {
      feed = new PushFeed(queue, List.of(this));
      ownFeed = feed;
    }
    return feed;
  }

  /** Makes one feed for each event loop. */
  @Override
  public <Q extends Push> Group<Q> join(List<Receiver<? super Q>> members) {
    if (members.size() == 1) {
      return Receiver.super.join(members);
    }
    Map<PushQueue, List<ClientPushes>> byLoop = new LinkedHashMap<>();
    List<Receiver<? super Q>> others = new ArrayList<>();
    for (Receiver<? super Q> member : members) {
      if (member instanceof ClientPushes connected) {
        byLoop.computeIfAbsent(connected.queue, any -> new ArrayList<>()).add(connected);
      } else {
        others.add(member);
      }
    }
    List<PushFeed> feeds = new ArrayList<>();
    byLoop.forEach((ofLoop, clients) -> feeds.add(new PushFeed(ofLoop, clients)));
    Group<Q> rest = Receiver.groupOf(others);
    return (push, except) -> {
      SharedPush shared = new SharedPush(push);
      feeds.forEach(feed -> feed.add(shared, except, false));
      rest.push(push, except);
    };
  }

  /** Disconnects the client, because it cannot get one of its pushes. */
  void drop(String reason) {
    if (isOver) {
      return;
    }
    isOver = true;
    if (client.reportDrop(Refusal.PUSHES)) {
      server.statistics().disconnectionsByPushLimit.increment();
      logger.warn(
          "subscriber disconnected client={} behindBytes={} reason=\"{}\"",
          client.address(),
          behindBytes(),
          reason);
    }
    client.close();
  }

  /** The size of the pushes that wait for this client. */
  long behindBytes() {
    return untakenBytes + client.output().pendingPushBytes();
  }

  // ---- The client's loop ----

  /** A feed in which the client had taken all has a new item. */
  void onNext(PushFeed.Item item) {
    if (nextItems == null) {
      nextItems = new PriorityQueue<>(2);
    }
    nextItems.add(item);
    serveLater();
  }

  void serveLater() {
    if (!isDue) {
      isDue = true;
      queue.serveLater(this);
    }
  }

  /** The round has reached the client. It takes some pushes, and gets one write. */
  void serve() {
    isDue = false;
    if (!isRegistered && !isOver) {
      isRegistered = true;
      queue.memory().register(this);
    }
    ClientOutput output = client.output();
    // While the socket takes all that it gets, it is the loop that is behind. Publishers must see
    // that, so the pushes stay in their feeds.
    take(output.isStalled() ? STALLED_ROUND_BYTES : ROUND_BYTES - output.pendingPushBytes());
    client.flushLater();
    client.flushLoop();
    countUntaken();
    if (nextItems != null) {
      serveLater();
    }
    queue.memory().enforceLimit();
  }

  /** Takes all pushes that have reached the loop. A flush of the loop must follow. */
  void takeAll() {
    queue.receive();
    take(Long.MAX_VALUE);
  }

  /** Frees all that waits for the client, whose socket is closed or closing. */
  void discard() {
    isOver = true;
    take(Long.MAX_VALUE);
    countUntaken();
    client.output().discard();
    queue.memory().forget(this);
  }

  private void take(long maxBytes) {
    long leftBytes = maxBytes;
    while (nextItems != null && leftBytes > 0) {
      PushFeed.Item item = nextItems.remove();
      PushFeed.Item ofOtherFeed = nextItems.peek();
      if (ofOtherFeed == null) {
        nextItems = null;
      }
      do {
        offer(item);
        item.onTakenBy(this);
        leftBytes -= FRAME_BYTES + item.push.bytes();
        item = item.next;
      } while (item != null && leftBytes > 0 && item.isBefore(ofOtherFeed));
      if (item != null) {
        onNext(item);
      }
    }
  }

  private void offer(PushFeed.Item item) {
    if (!isOver && !equals(item.except)) {
      try {
        rules.take(item.push, item.isRedirected);
      } catch (RuntimeException | Error fault) {
        isOver = true;
        client.fail(fault); // The other members of its feeds must go on.
      }
    }
  }

  private void countUntaken() {
    long bytes = 0;
    if (nextItems != null) {
      for (PushFeed.Item item : nextItems) {
        bytes += item.remainingBytes();
      }
    }
    if (untakenBytes != bytes) {
      untakenBytes = bytes;
    }
  }

  /** Whether the client may still get pushes. */
  boolean isOpen() {
    return !isOver;
  }
}
