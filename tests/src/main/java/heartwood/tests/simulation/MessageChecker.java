package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.RedisText;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.Subscriptions;
import heartwood.simulation.Simulation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes at every process. It checks that a connection's messages arrive in order and at most
 * once, and that PUBLISH counts no subscriber that misses its message. Confined to the simulation.
 */
final class MessageChecker {
  static final String CHANNEL = "news";

  private static final class Published {
    final long connectionId;

    /** The processes that ran when it was sent. Later ones may replay it from the log. */
    final List<KeyspaceProcess> subscribers;

    /** The process that was the only member when it was sent, if there was one. */
    final List<KeyspaceProcess> alone;

    final Set<KeyspaceProcess> asked = new HashSet<>();
    final Set<KeyspaceProcess> delivered = new HashSet<>();

    /** The last position of the shared history at its first delivery. */
    int position = Integer.MAX_VALUE;

    /** A node delivers it after this revision. */
    long revision;

    /** The number of processes whose subscribers PUBLISH has counted. */
    long count;

    boolean isRefused;
    boolean isAcknowledged;
    boolean isOvertaken;

    Published(long connectionId, List<KeyspaceProcess> subscribers) {
      this.connectionId = connectionId;
      this.subscribers = subscribers;
      alone =
          subscribers.stream()
              .filter(each -> each.isAlive() && each.engine().leadership().isAlone())
              .toList();
    }

    /** The number of subscribers that have got it, or whose process has died or lags. */
    long reachedCount() {
      return asked.stream()
          .filter(
              each ->
                  delivered.contains(each) || !each.isAlive() || each.state().revision() < revision)
          .count();
    }
  }

  private final Simulation simulation;
  private final SharedHistory history;

  /** Whether each process has a second subscriber, on a connection. */
  private final boolean hasSockets;

  private final List<SocketSubscriber> sockets = new ArrayList<>();
  private final List<KeyspaceProcess> subscribers = new ArrayList<>();
  private final Map<String, Published> byToken = new TreeMap<>();

  MessageChecker(Simulation simulation, SharedHistory history, boolean hasSockets) {
    this.hasSockets = hasSockets;
    this.simulation = simulation;
    this.history = history;
  }

  void subscribeAt(KeyspaceProcess process) {
    subscribers.add(process);
    Map<Long, String> lastTokens = new HashMap<>();
    Subscriptions client = new Subscriptions();
    SocketSubscriber socket = new SocketSubscriber(simulation, process);
    client.receiver(
        push -> {
          String token = tokenOf(push.message().payload());
          onDelivered(process, token, lastTokens);
          if (hasSockets) {
            socket.expect(token);
            // The leader's own backlog would hold the message that finds a follower behind.
            if (!process.engine().exchange().mayPublish()) {
              socket.keepNodeBehind();
            }
          }
        });
    process
        .engine()
        .exchange()
        .registry()
        .subscribe(client, ChannelKind.CHANNEL, RedisText.ascii(CHANNEL));
    if (hasSockets) {
      socket.subscribe();
      sockets.add(socket);
    }
  }

  private void onDelivered(KeyspaceProcess process, String token, Map<Long, String> lastTokens) {
    Published message = published(token);
    // The history learns of the current entry only when it is applied.
    simulation
        .events()
        .schedule(0, () -> message.position = Math.min(message.position, history.lastPosition()));
    require(message.delivered.add(process), () -> process.id() + " delivers " + token + " twice");
    if (message.subscribers.contains(process)) {
      String last =
          lastTokens.merge(message.connectionId, token, BinaryOperator.maxBy(String::compareTo));
      // A single node logs a later write without waiting for the message. See
      // docs/reference/pubsub-rules.md.
      boolean hasJoinedSince = !message.alone.isEmpty() && !message.alone.contains(process);
      message.isOvertaken |= !token.equals(last) && !hasJoinedSince;
    }
  }

  void onSent(SharedRequest request, long connectionId) {
    byToken.put(
        requireNonNull(request.token()), new Published(connectionId, List.copyOf(subscribers)));
  }

  /** A process has got a message from its leader, or is that leader. */
  void onRequest(KeyspaceProcess process, PubSubRequest request) {
    if (!request.isMessage()) {
      return;
    }
    Published message = published(tokenOf(request.words().get(1)));
    message.asked.add(process);
    message.revision = requireNonNull(request.place()).revision();
  }

  void onNotExecuted(SharedRequest request) {
    published(request.token()).isRefused = true;
  }

  /**
   * @param position the latest position that the connection's earlier requests have seen
   */
  void onCounted(SharedRequest request, long count, int position) {
    Published message = published(request.token());
    message.count = hasSockets ? (count + 1) / 2 : count;
    message.isAcknowledged = true;
    require(
        position <= message.position,
        () -> "out of order: " + request + " overtakes an earlier request");
  }

  /**
   * Whether a counted subscriber still waits. A node counts a message when it queues it, so the
   * reply to PUBLISH may leave before that node's apply thread delivers it.
   */
  boolean owesDelivery() {
    return sockets.stream().anyMatch(SocketSubscriber::isWaiting)
        || byToken.values().stream().anyMatch(message -> message.count > message.reachedCount());
  }

  /** At the end, only a process that has died or lags may still owe a message. */
  void requireDelivered() {
    require(
        sockets.stream().noneMatch(SocketSubscriber::isWaiting),
        () -> "lost message: it does not leave the event loop");
    byToken.forEach(
        (token, message) -> {
          require(
              !message.isRefused || message.delivered.isEmpty(),
              () -> token + " is delivered, and is reported as not executed");
          // After UNCERTAIN, a message may still be in flight when the next one is sent.
          require(
              !message.isAcknowledged || !message.isOvertaken,
              () -> "out of order: " + token + " arrives after a later message of its connection");
          long possible = message.reachedCount();
          require(
              message.count <= possible,
              () ->
                  "lost message: "
                      + token
                      + " is counted "
                      + message.count
                      + " times, and reaches "
                      + possible);
        });
  }

  private Published published(@Nullable String token) {
    return requireNonNull(byToken.get(token));
  }

  private static String tokenOf(byte[] payload) {
    return new String(payload, StandardCharsets.US_ASCII);
  }
}
