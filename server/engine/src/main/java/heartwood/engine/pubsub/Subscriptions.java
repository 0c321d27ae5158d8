package heartwood.engine.pubsub;

import heartwood.engine.push.Receiver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one client has subscribed to. Confined to the thread that runs the client's commands, except
 * for the counts and the receiver. Only {@link SubscriberRegistry} changes it.
 */
public final class Subscriptions {
  private final Map<ChannelKind, Set<ByteBuffer>> names = new EnumMap<>(ChannelKind.class);

  /** How many names were removed since the sets were copied. */
  private int removedCount;

  private volatile int channelCount;
  private volatile int patternCount;
  private volatile int shardCount;
  private volatile Receiver<? super Delivery> receiver = push -> {};
  private volatile Runnable lossListener = () -> {};

  /** Sets where the client's messages go, before it subscribes. */
  public void receiver(Receiver<? super Delivery> newReceiver) {
    receiver = newReceiver;
  }

  /**
   * @param listener is called on any thread when messages for the client were lost
   */
  public void lossListener(Runnable listener) {
    lossListener = listener;
  }

  void onMessagesLost() {
    lossListener.run();
  }

  Receiver<? super Delivery> receiver() {
    return receiver;
  }

  boolean add(ChannelKind kind, ByteBuffer name) {
    boolean isNew = names.computeIfAbsent(kind, any -> new LinkedHashSet<>()).add(name);
    count();
    return isNew;
  }

  boolean remove(ChannelKind kind, ByteBuffer name) {
    Set<ByteBuffer> ofKind = names.get(kind);
    boolean wasThere = ofKind != null && ofKind.remove(name);
    count();
    if (wasThere && ++removedCount > channelCount + patternCount + shardCount) {
      removedCount = 0;
      names.replaceAll((any, left) -> new LinkedHashSet<>(left)); // A set's table never shrinks.
    }
    return wasThere;
  }

  private void count() {
    channelCount = names.getOrDefault(ChannelKind.CHANNEL, Set.of()).size();
    patternCount = names.getOrDefault(ChannelKind.PATTERN, Set.of()).size();
    shardCount = names.getOrDefault(ChannelKind.SHARD, Set.of()).size();
  }

  boolean has(ChannelKind kind, ByteBuffer name) {
    return names.getOrDefault(kind, Set.of()).contains(name);
  }

  /** The names of a kind, in the order of subscription. */
  public List<ByteBuffer> all(ChannelKind kind) {
    return new ArrayList<>(names.getOrDefault(kind, Set.of()));
  }

  /** The oldest name of a kind, which must have one. */
  ByteBuffer first(ChannelKind kind) {
    return names.getOrDefault(kind, Set.of()).iterator().next();
  }

  /** The number of subscriptions of a kind. Any thread. */
  public int count(ChannelKind kind) {
    return switch (kind) {
      case CHANNEL -> channelCount;
      case PATTERN -> patternCount;
      case SHARD -> shardCount;
    };
  }

  /**
   * The number that the client is told after it has subscribed or unsubscribed: channels and
   * patterns count together, sharded channels on their own.
   */
  public int toldCount(ChannelKind kind) {
    return kind == ChannelKind.SHARD ? shardCount : channelCount + patternCount;
  }

  /** Whether the client has any subscription. Any thread. */
  public boolean isAny() {
    return channelCount + patternCount + shardCount > 0;
  }
}
