package heartwood.engine.pubsub;

import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.pubsub.PubSubRequest.Place;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Brings messages to the subscribers of all nodes, and counts them. Confined to the apply thread,
 * except for the methods that say "any thread".
 *
 * <p>A node answers each message at once, and adds to its answer whether it is behind. Publishers
 * then wait, and the leader polls until no node is behind. A delayed answer would slow them too.
 * But the leader could not tell that from a frozen peer, which it must not wait for.
 *
 * <p>A node drops a message that arrives after one of a later leader. So a new leader lets its
 * publishers wait until no other node leads or has messages in flight.
 */
public final class MessageExchange {
  private static final int MANY_NAMES = 1000;

  /** An old leader that is stuck holds up the new leader's publishers for at most this long. */
  private static final long MAX_TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The other nodes of the cluster. */
  public interface OtherNodes {
    /**
     * Sends a request to all other nodes, after any earlier requests. Never blocks.
     *
     * @param onAnswers gets the sum of the answers, on the apply thread. A node that cannot be
     *     reached, or does not answer soon, is left out
     */
    void broadcast(PubSubRequest request, Consumer<SubscriberCounts> onAnswers);

    /** Whether this node is the only member. */
    default boolean areNone() {
      return false;
    }
  }

  private static final OtherNodes NONE =
      (request, onAnswers) -> onAnswers.accept(new SubscriberCounts());

  private final SubscriberRegistry registry;
  private final MessageInbox inbox;
  private final UncertainMessages uncertain;
  private final MessagePace pace;
  private final LongSupplier leaderTerm;
  private final LongSupplier clockNanos;

  /** The messages that this node is sending, or that other nodes have not answered. Any thread. */
  private final AtomicInteger inFlightCount = new AtomicInteger();

  private OtherNodes others = NONE;
  private long term;
  private long lastNumber;
  private boolean isPolling;

  /** The last term in which this node has asked for the old leader's messages, and since when. */
  private long takeoverTerm;

  private long takeoverNanos;

  /**
   * @param leaderTerm the term in which this node leads, or 0 if it does not
   * @param kept counts all that this node's clients keep
   * @param repliesZero whether {@code publish-uncertain} is {@code zero}
   */
  public MessageExchange(
      LongSupplier leaderTerm,
      KeptMemory kept,
      BooleanSupplier repliesZero,
      LongSupplier clockNanos) {
    this.uncertain = new UncertainMessages(repliesZero);
    this.registry = SubscriberRegistry.within(kept);
    this.inbox = new MessageInbox(registry, clockNanos);
    this.pace = new MessagePace(clockNanos, leaderTerm);
    this.leaderTerm = leaderTerm;
    this.clockNanos = clockNanos;
  }

  /** Connects this node with the others. Must be called before the first request. */
  public void attachTo(OtherNodes newOthers) {
    others = newOthers;
  }

  /** The subscribers of this node. Any thread. */
  public SubscriberRegistry registry() {
    return registry;
  }

  /** Any thread. */
  public UncertainMessages uncertain() {
    return uncertain;
  }

  /** Any thread. */
  public MessagePace pace() {
    return pace;
  }

  /** How many published messages this node has dropped, or has never got. Any thread. */
  public long missedCount() {
    return inbox.missedCount();
  }

  /** Whether this node leads, and so may give messages their order. */
  public boolean mayPublish() {
    return leaderTerm.getAsLong() > 0;
  }

  /**
   * Runs an action that may send a message, if this node leads in a term. Otherwise returns false.
   */
  public boolean tryAsLeader(long wantedTerm, Runnable action) {
    inFlightCount.incrementAndGet(); // First, because a new leader may ask at any time.
    try {
      boolean leads = wantedTerm > 0 && leaderTerm.getAsLong() == wantedTerm;
      if (leads) {
        enter(wantedTerm);
        action.run();
      }
      return leads;
    } finally {
      inFlightCount.decrementAndGet();
    }
  }

  /**
   * Sends a request to all nodes, this one included. A message gets its number and is delivered.
   *
   * @param revision the last one that this node has applied
   * @param onAnswers gets the sum of all answers, on the apply thread
   */
  public void broadcast(
      PubSubRequest request, long revision, Consumer<SubscriberCounts> onAnswers) {
    PubSubRequest placed = request.isMessage() ? request.at(nextPlace(revision)) : request;
    SubscriberCounts sum = answer(placed);
    inbox.advanceTo(revision);
    if (placed.isMessage()) {
      inFlightCount.incrementAndGet();
    }
    others.broadcast(
        placed,
        answers -> {
          sum.addAll(answers);
          if (placed.isMessage()) {
            inFlightCount.decrementAndGet();
            pace.onCounted(sum.receiverCount());
            pace.setOthersBehind(answers.isBehind());
          }
          onAnswers.accept(sum);
        });
  }

  /** Whether only a {@link #poll} can end the wait of publishers. Any thread. */
  public boolean needsPoll() {
    return pace.areOthersBehind() || pace.awaitsOldLeader();
  }

  /** Asks the other nodes whether publishers must still wait, unless that request is in flight. */
  public void poll() {
    if (isPolling) {
      return;
    }
    isPolling = true;
    if (pace.awaitsOldLeader()) {
      pollOldLeader(leaderTerm.getAsLong());
    } else {
      others.broadcast(
          PubSubRequest.POLL,
          answers -> {
            isPolling = false;
            pace.setOthersBehind(answers.isBehind());
          });
    }
  }

  private void pollOldLeader(long newTerm) {
    if (newTerm != takeoverTerm) {
      takeoverTerm = newTerm;
      takeoverNanos = clockNanos.getAsLong();
    }
    others.broadcast(
        PubSubRequest.TAKEOVER,
        answers -> {
          isPolling = false;
          if (!answers.isBehind() || clockNanos.getAsLong() - takeoverNanos >= MAX_TAKEOVER_NANOS) {
            pace.onTakenOver(newTerm);
          }
        });
  }

  /** Whether there is no other node to ask. */
  public boolean isAlone() {
    return others.areNone();
  }

  /** Like {@link #broadcast}, for a node that {@link #isAlone}. */
  public SubscriberCounts runAlone(PubSubRequest request, long revision) {
    SubscriberCounts counts =
        answer(request.isMessage() ? request.at(nextPlace(revision)) : request);
    inbox.advanceTo(revision);
    if (request.isMessage()) {
      pace.onCounted(counts.receiverCount());
    }
    return counts;
  }

  /** Whether answering a request takes long, so that it should not run on the apply thread. */
  public boolean isLarge(PubSubRequest request) {
    int nameCount =
        switch (request.kind()) {
          case PUBLISH, SPUBLISH, SCRIPTS -> 0;
          case NUMSUB, SHARDNUMSUB -> request.words().size();
          case CHANNELS -> registry.nameCount(ChannelKind.CHANNEL);
          case SHARDCHANNELS -> registry.nameCount(ChannelKind.SHARD);
          case PATTERNS -> registry.nameCount(ChannelKind.PATTERN);
        };
    return nameCount > MANY_NAMES;
  }

  /** Sends a request that is no message, and only to the other nodes. */
  public void sendToOthers(PubSubRequest request, Consumer<SubscriberCounts> onAnswers) {
    others.broadcast(request, onAnswers);
  }

  private Place nextPlace(long revision) {
    enter(leaderTerm.getAsLong());
    return new Place(term, ++lastNumber, revision);
  }

  private void enter(long newTerm) {
    if (newTerm > term) {
      term = newTerm;
      lastNumber = 0;
    }
  }

  /**
   * Answers the leader's request. A message is queued for {@link #deliver}, and its subscribers
   * count only if that succeeds. Any thread.
   */
  public SubscriberCounts answer(PubSubRequest request) {
    SubscriberCounts counts;
    try {
      counts = request.answer(registry);
    } catch (LongReadException e) {
      return SubscriberCounts.givenUp();
    }
    Place place = request.place();
    if (place != null) {
      counts =
          switch (inbox.offer(place, request.message())) {
            case QUEUED -> counts;
            case OUT_OF_ORDER -> counts.asMissed();
            case FULL -> new SubscriberCounts();
          };
    }
    // In other answers, the mark could be taken for a channel.
    boolean mayMark = place != null || request.equals(PubSubRequest.POLL);
    if (mayMark && (pace.isBehind() || inbox.isBehind())) {
      counts.markBehind();
    } else if (request.equals(PubSubRequest.TAKEOVER)
        && (mayPublish() || inFlightCount.get() > 0)) {
      counts.markBehind();
    }
    return counts;
  }

  /** Delivers the queued messages whose revisions this node has reached. */
  public void deliver() {
    inbox.deliver();
  }

  /** This node has applied a revision, and all before it. */
  public void advanceTo(long revision) {
    inbox.advanceTo(revision);
  }
}
