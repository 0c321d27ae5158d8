package heartwood.engine.pubsub;

import heartwood.engine.keyspace.name.GlobPattern;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the leader sends to all nodes: a published message, or a query of PUBSUB. Each node answers
 * with its counts of subscribers. Immutable.
 *
 * @param place the position of a published message in the global order; null for other requests
 * @param words for a message its channel and payload; for the others see {@link Kind}
 */
public record PubSubRequest(Kind kind, @Nullable Place place, List<byte[]> words) {
  /** Asks only whether a node is still behind. Nodes of any release can answer it. */
  static final PubSubRequest POLL = new PubSubRequest(Kind.NUMSUB, null, List.of());

  /**
   * A new leader asks whether messages of an earlier leader may still be in flight. A node before
   * release 0.13.0 takes it for a count of no channels, and so denies that.
   */
  static final PubSubRequest TAKEOVER = new PubSubRequest(Kind.SHARDNUMSUB, null, List.of());

  /** The kinds of requests. Their order is part of the peer protocol. */
  public enum Kind {
    PUBLISH,
    SPUBLISH,
    /** How many clients have subscribed to each of these channels? */
    NUMSUB,
    SHARDNUMSUB,
    /** Which channels have subscribers, and match the pattern if there is one? */
    CHANNELS,
    SHARDCHANNELS,
    /** Which patterns have subscribers? */
    PATTERNS,
    /**
     * Which long scripts run? Any node may ask that from cluster version 9 on. It only shares the
     * link with pub/sub: see {@code ScriptRequests}.
     */
    SCRIPTS
  }

  /**
   * A message's position in the global order. Terms increase, and numbers begin at 1 in each term.
   *
   * @param revision the leader's applied revision, which a node must reach before it delivers the
   *     message
   */
  public record Place(long term, long number, long revision) {
    boolean isAfter(Place other) {
      return term > other.term || (term == other.term && number > other.number);
    }
  }

  /** The message; only for a request with a {@link #place}. */
  Message message() {
    return new Message(kind == Kind.SPUBLISH, words.get(0), words.get(1));
  }

  public boolean isMessage() {
    return kind == Kind.PUBLISH || kind == Kind.SPUBLISH;
  }

  PubSubRequest at(Place newPlace) {
    return new PubSubRequest(kind, newPlace, words);
  }

  SubscriberCounts answer(Subscribers registry) {
    return switch (kind) {
      case PUBLISH, SPUBLISH -> receivers(registry);
      case NUMSUB -> subscribers(registry, ChannelKind.CHANNEL);
      case SHARDNUMSUB -> subscribers(registry, ChannelKind.SHARD);
      case CHANNELS -> names(registry, ChannelKind.CHANNEL);
      case SHARDCHANNELS -> names(registry, ChannelKind.SHARD);
      case PATTERNS -> names(registry, ChannelKind.PATTERN);
      case SCRIPTS -> throw new IllegalArgumentException("not a request about subscribers");
    };
  }

  private SubscriberCounts receivers(Subscribers registry) {
    SubscriberCounts tally = new SubscriberCounts();
    tally.add(ByteBuffer.allocate(0), registry.receivers(message()));
    return tally;
  }

  private SubscriberCounts subscribers(Subscribers registry, ChannelKind channelKind) {
    SubscriberCounts tally = new SubscriberCounts();
    for (byte[] word : words) {
      ByteBuffer name = ByteBuffer.wrap(word);
      if (!tally.counts().containsKey(name)) {
        tally.add(name, registry.subscribers(channelKind, name));
      }
    }
    return tally;
  }

  private SubscriberCounts names(Subscribers registry, ChannelKind channelKind) {
    SubscriberCounts tally = new SubscriberCounts();
    GlobPattern pattern = new GlobPattern(words.isEmpty() ? new byte[] {'*'} : words.get(0));
    registry.names(channelKind, pattern).forEach(name -> tally.add(name, 1));
    return tally;
  }
}
