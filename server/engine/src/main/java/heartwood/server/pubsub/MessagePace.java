package heartwood.server.pubsub;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Decides whether this node takes another PUBLISH now. It is the backpressure that keeps the queues
 * of messages short on all nodes, so that none of them overflows. Thread-safe.
 *
 * <p>Publishers wait for any of three reasons:
 *
 * <ol>
 *   <li>The node's unanswered messages fill its <i>window</i>. That bounds what is in flight to
 *       other nodes, and what can still arrive after a node has said that it is behind.
 *   <li>Its event loops are behind.
 *   <li>Another node has said that it is behind: see {@link MessageExchange}.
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

  /** Loops that take no message for so long are stuck. They are not awaited until they catch up. */
  private static final long MAX_BEHIND_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier clockNanos;
  private final AtomicLong unansweredWeight = new AtomicLong();
  private final AtomicLong queuedWeight = new AtomicLong();
  private final AtomicLong delayedCount = new AtomicLong();

  private volatile long windowWeight =
      Math.min(MAX_WINDOW_BYTES, Runtime.getRuntime().maxMemory() / WINDOW_SHARE);

  /** When {@link #queuedWeight} rose above its limit, or a loop last took a message since. */
  private volatile long behindSinceNanos;

  /** The most subscribers of a recent message. Only the apply thread writes it. */
  private volatile long recentReceiverCount;

  private volatile boolean areOthersBehind;

  MessagePace(LongSupplier clockNanos) {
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
    return unansweredWeight.get() < windowWeight && !areOthersBehind && !isBehind();
  }

  /** Whether a message fits into the first half of the window. */
  public boolean fitsHalfWindow(long bytes) {
    return unansweredWeight.get() + weightOf(bytes, recentReceiverCount) <= windowWeight / 2;
  }

  /** Counts a message until its answer. Returns the weight to pass to {@link #onAnswered}. */
  public long onSent(long bytes) {
    long weight = weightOf(bytes, recentReceiverCount);
    unansweredWeight.addAndGet(weight);
    return weight;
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

  /** A message waits for an event loop. Apply thread. */
  public void onQueued(long weight) {
    long limit = windowWeight / 2;
    long before = queuedWeight.get();
    if (before <= limit && before + weight > limit) {
      behindSinceNanos = clockNanos.getAsLong();
    }
    queuedWeight.addAndGet(weight);
  }

  /** The loop has taken the message for all its subscribers. */
  public void onTaken(long weight) {
    if (isBehind()) {
      behindSinceNanos = clockNanos.getAsLong();
    }
    queuedWeight.addAndGet(-weight);
  }

  boolean isBehind() {
    return queuedWeight.get() > windowWeight / 2
        && clockNanos.getAsLong() - behindSinceNanos < MAX_BEHIND_NANOS;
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
}
