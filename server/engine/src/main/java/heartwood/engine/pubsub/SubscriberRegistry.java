package heartwood.engine.pubsub;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.GlobPattern;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The subscribers of this node, by channel. Clients subscribe on their event loops, and the apply
 * thread delivers. Thread-safe.
 */
public final class SubscriberRegistry implements Subscribers {
  /** How the channels of all keyspace notifications begin. */
  private static final String NOTIFICATION_PREFIX = "__key";

  /** Subscriptions may use the heap size divided by this number. */
  private static final int HEAP_SHARE = 4;

  /** The approximate memory of a subscription, without its name. */
  private static final int SUBSCRIPTION_BYTES = 400;

  /**
   * Matching cannot move to a reader, because messages keep their order. So one message or request
   * has this many steps, and a few more for each name that it meets.
   */
  private static final long MATCH_STEPS = 8_000_000;

  private static final int STEPS_A_NAME = 1_200;

  /** A short channel leaves a pattern few steps, because a client can send many such messages. */
  private static final int MAX_STEPS_A_CHANNEL_BYTE = 64;

  /** Invariant: no audience is empty. */
  private final Map<ChannelKind, ConcurrentHashMap<ByteBuffer, Audience>> audiences =
      new EnumMap<>(ChannelKind.class);

  /** The approximate memory of all subscriptions. */
  private final KeptMemory memory;

  private final AtomicLong lastMessageNumber = new AtomicLong();
  private volatile BiConsumer<ChannelKind, ByteBuffer> onChange = (kind, name) -> {};

  public SubscriberRegistry() {
    this(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
  }

  /** A registry whose subscriptions also count in all that a node's clients keep. */
  static SubscriberRegistry within(KeptMemory all) {
    return new SubscriberRegistry(all.share(Runtime.getRuntime().maxMemory() / HEAP_SHARE));
  }

  /**
   * @param maxBytes the memory that all subscriptions together may take
   */
  public SubscriberRegistry(long maxBytes) {
    this(new KeptMemory(maxBytes));
  }

  private SubscriberRegistry(KeptMemory memory) {
    this.memory = memory;
    for (ChannelKind kind : ChannelKind.values()) {
      audiences.put(kind, new ConcurrentHashMap<>());
    }
  }

  /** Sets the listener for names whose count has changed. It runs on the client's event loop. */
  void onChange(BiConsumer<ChannelKind, ByteBuffer> listener) {
    onChange = listener;
  }

  private ConcurrentHashMap<ByteBuffer, Audience> of(ChannelKind kind) {
    ConcurrentHashMap<ByteBuffer, Audience> found = audiences.get(kind);
    if (found == null) {
      throw new AssertionError(kind);
    }
    return found;
  }

  /** Whether a client may subscribe to these names. Those that it has already take no memory. */
  public boolean hasRoom(Subscriptions client, ChannelKind kind, List<byte[]> names) {
    long wanted = 0;
    for (byte[] name : names) {
      wanted += client.has(kind, ByteBuffer.wrap(name)) ? 0 : SUBSCRIPTION_BYTES + name.length;
    }
    return wanted == 0 || memory.hasRoom(wanted);
  }

  /** Subscribes a client. On the client's event loop. */
  public void subscribe(Subscriptions client, ChannelKind kind, byte[] name) {
    ByteBuffer key = ByteBuffer.wrap(name);
    if (client.add(kind, key)) {
      memory.add(SUBSCRIPTION_BYTES + name.length);
      of(kind)
          .compute(
              key,
              (same, present) -> {
                Audience audience = present == null ? new Audience(kind, name) : present;
                audience.add(client, lastMessageNumber.get());
                return audience;
              });
      onChange.accept(kind, key);
    }
  }

  /** Ends a subscription, if there is one. On the client's event loop. */
  public void unsubscribe(Subscriptions client, ChannelKind kind, ByteBuffer name) {
    if (client.remove(kind, name)) {
      memory.add(-(SUBSCRIPTION_BYTES + name.remaining()));
      of(kind)
          .computeIfPresent(
              name,
              (same, audience) -> {
                audience.remove(client);
                return audience.size() == 0 ? null : audience;
              });
      onChange.accept(kind, name);
    }
  }

  /** Ends all subscriptions of a client. On the client's event loop. */
  public void leave(Subscriptions client) {
    leave(client, Integer.MAX_VALUE);
  }

  /** The same for at most this many of each kind. */
  public void leave(Subscriptions client, int maxCount) {
    for (ChannelKind kind : ChannelKind.values()) {
      for (int i = 0; i < maxCount && client.count(kind) > 0; i++) {
        unsubscribe(client, kind, client.first(kind));
      }
    }
  }

  /** Numbers a message that is queued now, so that later subscribers do not get it. */
  long nextMessageNumber() {
    return lastMessageNumber.incrementAndGet();
  }

  /** Gives a message to all clients of this node that want it. */
  public void deliver(Message message) {
    deliver(message, Audience.NOT_QUEUED);
  }

  /** Gives a queued message to the clients that subscribed before it got its number. */
  void deliver(Message message, long number) {
    ByteBuffer channel = ByteBuffer.wrap(message.channel());
    ChannelKind kind = kindOf(message);
    boolean isPaced = number != Audience.NOT_QUEUED;
    Audience audience = of(kind).get(channel);
    if (audience != null) {
      audience.push(new Delivery(kind, channel, message, isPaced), number);
    }
    if (!message.isSharded()) {
      forEachMatch(
          message.channel(),
          (name, listening) ->
              listening.push(new Delivery(ChannelKind.PATTERN, name, message, isPaced), number),
          Audience::onMessagesLost);
    }
  }

  /**
   * Finds the patterns that match a channel. Each has an equal share of the steps.
   *
   * @param onUndecided gets those that need more
   */
  private void forEachMatch(
      byte[] channel, BiConsumer<ByteBuffer, Audience> onMatch, Consumer<Audience> onUndecided) {
    int count = nameCount(ChannelKind.PATTERN);
    if (count == 0) {
      return;
    }
    long share = Math.min(MATCH_STEPS / count, (long) MAX_STEPS_A_CHANNEL_BYTE * channel.length);
    ReadBudget budget = budgetOf(STEPS_A_NAME + share);
    of(ChannelKind.PATTERN)
        .forEach(
            (name, audience) -> {
              budget.begin(false);
              try {
                if (requireNonNull(audience.pattern).matches(channel, budget)) {
                  onMatch.accept(name, audience);
                }
              } catch (LongReadException e) {
                onUndecided.accept(audience);
              }
            });
  }

  private static ReadBudget budgetOf(long steps) {
    ReadBudget budget = new ReadBudget();
    budget.limitRows(steps / ReadBudget.STEPS_A_ROW);
    return budget;
  }

  /** Disconnects the clients that may have missed keyspace notifications, so that they know. */
  void onNotificationsLost() {
    of(ChannelKind.CHANNEL).forEach((name, audience) -> maybeDisconnect(name, audience, false));
    of(ChannelKind.PATTERN).forEach((name, audience) -> maybeDisconnect(name, audience, true));
  }

  /** A pattern may match notifications unless its literal start differs from their prefix. */
  private static void maybeDisconnect(ByteBuffer name, Audience audience, boolean isPattern) {
    for (int i = 0; i < NOTIFICATION_PREFIX.length(); i++) {
      int letter = i < name.remaining() ? name.get(name.position() + i) : -1;
      if (isPattern && "*?[\\".indexOf(letter) >= 0) {
        break;
      }
      if (letter != NOTIFICATION_PREFIX.charAt(i)) {
        return;
      }
    }
    audience.onMessagesLost();
  }

  private static ChannelKind kindOf(Message message) {
    return message.isSharded() ? ChannelKind.SHARD : ChannelKind.CHANNEL;
  }

  @Override
  public long receivers(Message message) {
    long[] receivers = {subscribers(kindOf(message), ByteBuffer.wrap(message.channel()))};
    if (!message.isSharded()) {
      forEachMatch(
          message.channel(),
          (name, listening) -> receivers[0] += listening.size(),
          undecided -> {});
    }
    return receivers[0];
  }

  @Override
  public long subscribers(ChannelKind kind, ByteBuffer name) {
    Audience audience = of(kind).get(name);
    return audience == null ? 0 : audience.size();
  }

  /**
   * @throws LongReadException if matching takes too many steps
   */
  @Override
  public List<ByteBuffer> names(ChannelKind kind, GlobPattern pattern) {
    ReadBudget budget = budgetOf(MATCH_STEPS + (long) STEPS_A_NAME / 4 * nameCount(kind));
    return names(kind).stream()
        .filter(name -> pattern.matches(KeyLayout.bytes(name), budget))
        .toList();
  }

  /** The names of a kind that have subscribers. */
  Set<ByteBuffer> names(ChannelKind kind) {
    return of(kind).keySet();
  }

  public int nameCount(ChannelKind kind) {
    return of(kind).size();
  }

  /** Whether any channel or pattern has a subscriber. */
  public boolean hasNames() {
    for (ChannelKind kind : ChannelKind.values()) {
      if (nameCount(kind) > 0) {
        return true;
      }
    }
    return false;
  }
}
