package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.server.config.MemberAddress;
import heartwood.server.threads.Daemons;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.history.Outcome;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Pub/sub under faults: a subscriber at each node, and the comparison of what they received with
 * the replies to PUBLISH. Messages are numbered in the order of their creation. Thread-safe.
 */
final class Messages {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * @param reply to the PUBLISH, or to the EXEC of its transaction
   */
  private record Published(boolean isLogged, Reply reply, Probe.Result result) {
    long count() {
      return reply instanceof Reply.IntegerReply count ? count.value() : 0;
    }
  }

  /** What one connection received, in this order. */
  private record Subscription(long beginNanos, long endNanos, List<Long> numbers) {}

  private final Recorder recorder;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Published> published = new ConcurrentHashMap<>();
  private final Queue<Subscription> subscriptions = new ConcurrentLinkedQueue<>();
  private final List<Thread> subscribers = new CopyOnWriteArrayList<>();
  private volatile boolean isStopped;

  Messages(Recorder recorder) {
    this.recorder = recorder;
  }

  /** Publishes a message, and optionally a second one in a transaction. */
  Probe publish(boolean hasSecond) {
    long first = numbers.getAndAdd(2);
    List<String> commands = new ArrayList<>(List.of("PUBLISH news " + first));
    if (hasSecond) {
      commands.addAll(List.of("MULTI", "PUBLISH news " + (first + 1), "EXEC"));
    }
    return new Probe(
        "news",
        commands,
        result -> {
          published.put(first, new Published(false, result.reply(0), result));
          if (hasSecond) {
            published.put(first + 1, new Published(true, result.last(), result));
          }
        });
  }

  /** Keeps a subscriber at the member with this place. */
  void subscribe(Supplier<List<MemberAddress>> members, int place) {
    Runnable subscriber =
        () -> {
          while (!isStopped) {
            List<MemberAddress> present = members.get();
            listen(present.get(place % present.size()).proxyPort());
          }
        };
    subscribers.add(Daemons.start("subscriber-" + place, subscriber));
  }

  private void listen(int port) {
    long beginNanos = recorder.now();
    List<Long> received = new ArrayList<>();
    try (RawConnection connection = RawConnection.open(port, Duration.ofSeconds(1))) {
      try {
        connection.send("SUBSCRIBE", "news");
        connection.flush();
        while (!isStopped) {
          maybeReceive(connection, received);
        }
      } finally {
        subscriptions.add(new Subscription(beginNanos, recorder.now(), received));
      }
    } catch (IOException e) {
      LockSupport.parkNanos(RETRY_NANOS);
    }
  }

  private static void maybeReceive(RawConnection connection, List<Long> received)
      throws IOException {
    try {
      if (Words.list(Words.requireNoError(connection.receive())).get(2)
          instanceof Reply.BulkString text) {
        received.add(Long.parseLong(text.value().utf8()));
      }
    } catch (SocketTimeoutException e) {
      return; // The subscriber stays at a paused node.
    }
  }

  /** Ends the subscribers, and checks all messages. The publishers must have ended. */
  void finish() {
    isStopped = true;
    Daemons.join(subscribers);
    Map<Long, Integer> receivers = new HashMap<>();
    for (Subscription subscription : subscriptions) {
      checkOrder(subscription);
      possiblyDelivered(subscription).forEach(number -> receivers.merge(number, 1, Integer::sum));
    }
    published.forEach(
        (number, message) -> {
          int count = receivers.getOrDefault(number, 0);
          if (message.count() > 0) {
            recorder.check(
                "PUBLISH counts",
                count >= message.count(),
                message.result + ", but " + count + " received it");
          }
        });
  }

  /** A message arrives at most once, never if it was refused, and in its connection's order. */
  private void checkOrder(Subscription subscription) {
    Set<Long> seen = new HashSet<>();
    Map<Integer, Long> latestByClient = new HashMap<>();
    for (long number : subscription.numbers) {
      Published message = message(number);
      Outcome outcome = Request.outcomeOf(message.reply);
      recorder.check(
          "PUBLISH at most once",
          seen.add(number) && outcome != Outcome.NOT_EXECUTED,
          message.result);
      // This subscriber has got it, so a plain PUBLISH that counts none has an unknown outcome.
      if (outcome == Outcome.OK && (message.isLogged || message.count() > 0)) {
        long latest = latestByClient.merge(message.result.client(), number, Math::max);
        // PUBLISH does not wait for a slow node, so the log can overtake its message there.
        boolean mayBeLate =
            !message.isLogged && message(latest).isLogged && message.count() < subscribers.size();
        recorder.check(
            "PUBLISH order",
            latest == number || mayBeLate,
            message.result + " came after " + message(latest).result);
      }
    }
  }

  /**
   * The messages that arrived, and those that may have been in flight when the connection ended.
   */
  private Set<Long> possiblyDelivered(Subscription subscription) {
    long aliveNanos =
        subscription.numbers.stream()
            .map(this::message)
            .filter(message -> !message.isLogged)
            .mapToLong(message -> message.result.invokeNanos())
            .reduce(subscription.beginNanos, Math::max);
    Set<Long> possible = new HashSet<>(subscription.numbers);
    published.forEach(
        (number, message) -> {
          if (message.result.completeNanos() >= aliveNanos
              && message.result.invokeNanos() <= subscription.endNanos) {
            possible.add(number);
          }
        });
    return possible;
  }

  private Published message(long number) {
    return Objects.requireNonNull(published.get(number), "a message that no client has published");
  }
}
