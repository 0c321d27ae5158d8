package heartwood.engine.pubsub;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Decides whether this node takes another PUBLISH now. It is the backpressure that keeps the queues
 * of messages short on all nodes, so that none of them overflows. Thread-safe.
 *
 * <p>Publishers wait for any of four reasons:
 *
 * <ol>
 *   <li>The node's unanswered messages fill its <i>window</i>. That bounds what is in flight to
 *       other nodes, and what can still arrive after a node has said that it is behind.
 *   <li>One of its event loops is behind.
 *   <li>Another node has said that it is behind: see {@link MessageExchange}.
 *   <li>This node is a new leader, and the old leader's messages may still be in flight.
 * </ol>
 *
 * <p>Messages count by their <i>weight</i>: their bytes, and more if they have many subscribers. So
 * a full window takes about the same time to send for any number of subscribers.
 *
 * <p>Only messages of a plain PUBLISH count. Writes never wait for pushes, so their notifications
 * could otherwise keep all publishers waiting. A message stops counting when its subscribers' loops
 * have taken it, whether or not the subscribers read. So a slow subscriber slows no publisher.
 */
public final class MessagePace {
  /** A quarter of what a link to a peer buffers. */
  private static final long MAX_WINDOW_BYTES = 8 << 20;

  private static final int WINDOW_SHARE = 128;

  /** The objects of a message take about this much, and its handling is worth as many bytes. */
  private static final int MESSAGE_BYTES = 256;

  /** A message weighs its bytes once for so many subscribers. */
  private static final int RECEIVERS_PER_WEIGHT = 8;

  /** Each answer lowers the estimate of subscribers by this fraction. */
  private static final int DECAY_SHARE = 16;

  /** A loop that does no work on its messages for so long is stuck, and is not awaited. */
  private static final long MAX_STUCK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The messages that one event loop has not taken for all its subscribers. Thread-safe. */
  public final class Backlog {
    private final AtomicLong weight = new AtomicLong();

    /** When the loop last worked on its messages, or began to have any. */
    private volatile long progressNanos;

    public void onQueued(long messageWeight) {
      if (weight.get() == 0) {
        progressNanos = clockNanos.getAsLong();
      }
      weight.addAndGet(messageWeight);
    }

    /** The loop serves its subscribers. One message can take many seconds of that. */
    public void onProgress() {
      progressNanos = clockNanos.getAsLong();
    }

    public void onTaken(long messageWeight) {
      weight.addAndGet(-messageWeight);
    }

    private boolean isBehind() {
      return weight.get() > windowWeight / 2
          && clockNanos.getAsLong() - progressNanos < MAX_STUCK_NANOS;
    }
  }

  private final LongSupplier clockNanos;
  private final LongSupplier leaderTerm;
  private final List<Backlog> backlogs = new CopyOnWriteArrayList<>();
  private final AtomicLong unansweredWeight = new AtomicLong();
  private final AtomicLong delayedCount = new AtomicLong();

  private volatile long windowWeight =
      Math.min(MAX_WINDOW_BYTES, Runtime.getRuntime().maxMemory() / WINDOW_SHARE);

  /** The most subscribers of a recent message. Only the apply thread writes it. */
  private volatile long recentReceiverCount;

  private volatile boolean areOthersBehind;

  /** The last term in which this node has stopped waiting for the old leader's messages. */
  private volatile long takenOverTerm;

  /**
   * @param leaderTerm the term in which this node leads, or 0 if it does not
   */
  MessagePace(LongSupplier clockNanos, LongSupplier leaderTerm) {
    this.leaderTerm = leaderTerm;
    this.clockNanos = clockNanos;
  }

  /** Sets the size of the window. A small one makes waits common in a simulation. */
  public void limitTo(long weight) {
    windowWeight = weight;
  }

  public static long weightOf(long bytes, long receiverCount) {
    return (MESSAGE_BYTES + bytes) * Math.max(1, receiverCount / RECEIVERS_PER_WEIGHT);
  }

  // ---- Publishers, on their event loops ----

  /** Whether a message may be sent now. It may be of any size. */
  public boolean isOpen() {
    return unansweredWeight.get() < windowWeight
        && !areOthersBehind
        && !awaitsOldLeader()
        && !isBehind();
  }

  /** Whether a message fits into the first half of the window. */
  public boolean fitsHalfWindow(long bytes) {
    return unansweredWeight.get() + expectedWeightOf(bytes) <= windowWeight / 2;
  }

  /** Counts a message until its answer. Returns the weight to pass to {@link #onAnswered}. */
  public long onSent(long bytes) {
    long weight = expectedWeightOf(bytes);
    unansweredWeight.addAndGet(weight);
    return weight;
  }

  /** Only a leader sees the counts of subscribers, so a former leader's estimate is outdated. */
  private long expectedWeightOf(long bytes) {
    return weightOf(bytes, leaderTerm.getAsLong() > 0 ? recentReceiverCount : 0);
  }

  public void onAnswered(long weight) {
    unansweredWeight.addAndGet(-weight);
  }

  public void onDelayed() {
    delayedCount.incrementAndGet();
  }

  /** How often a publisher has had to wait. */
  public long delayedCount() {
    return delayedCount.get();
  }

  // ---- This node's event loops ----

  /** Each event loop calls it once. */
  public Backlog newBacklog() {
    Backlog backlog = new Backlog();
    backlogs.add(backlog);
    return backlog;
  }

  boolean isBehind() {
    for (Backlog backlog : backlogs) {
      if (backlog.isBehind()) {
        return true;
      }
    }
    return false;
  }

  // ---- Answers, on the apply thread ----

  void onCounted(long receiverCount) {
    long recent = recentReceiverCount;
    long estimate = Math.max(receiverCount, recent - (recent + DECAY_SHARE - 1) / DECAY_SHARE);
    if (estimate != recent) {
      recentReceiverCount = estimate;
    }
  }

  void setOthersBehind(boolean areBehind) {
    areOthersBehind = areBehind;
  }

  boolean areOthersBehind() {
    return areOthersBehind;
  }

  void onTakenOver(long term) {
    takenOverTerm = term;
  }

  boolean awaitsOldLeader() {
    return leaderTerm.getAsLong() > takenOverTerm;
  }
}
