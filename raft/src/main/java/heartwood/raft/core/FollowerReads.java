package heartwood.raft.core;

import java.util.ArrayDeque;

/**
 * Linearizable reads on a follower: it asks its leader for a read index, and answers the reads once
 * it has applied the log up to there (thesis §6.4). Confined to the core.
 *
 * <p>Reads that arrive while a request is open share the next one. It follows when no other is
 * open, or after {@link #allowOverlap}. A request may be sent twice. Either reply is valid for it
 * and for all earlier requests, because the leader confirmed its leadership after their reads had
 * arrived. A request's number is never reused, not even after a restart, because the first number
 * is a random 64-bit value. So a late reply matches no other request.
 *
 * <p>When the node loses its leader or follows another one, the reads fail: {@link #fail}.
 */
final class FollowerReads {
  private static final int MAX_OPEN_REQUESTS = 128;

  /** The number of the last request. */
  private long requestId;

  /** The highest read id of each open request. Their numbers end with {@link #requestId}. */
  private final ArrayDeque<Long> asked = new ArrayDeque<>();

  private boolean mayOverlap;

  /** The highest read id that waits for the next request; 0 if none waits. */
  private long waitingReadId;

  private int ticksSinceAsked;

  /** Ticks since the last read became ready, while reads are waiting. */
  private int waitedTicks;

  /**
   * Reads that wait for entries to be applied: pairs of highest read id and index, both ascending.
   */
  private final ArrayDeque<long[]> confirmed = new ArrayDeque<>();

  /**
   * @param firstRequestId a random number
   */
  FollowerReads(long firstRequestId) {
    requestId = firstRequestId;
  }

  void add(long readId) {
    waitingReadId = readId;
  }

  /** Lets one more request follow while others are open. */
  void allowOverlap() {
    mayOverlap = asked.size() < MAX_OPEN_REQUESTS;
  }

  boolean canAsk() {
    return (asked.isEmpty() || mayOverlap) && waitingReadId > 0;
  }

  /** Opens a request for all waiting reads. Returns its number. */
  long ask() {
    requestId++;
    asked.addLast(waitingReadId);
    mayOverlap = false;
    waitingReadId = 0;
    ticksSinceAsked = 0;
    return requestId;
  }

  /** Handles the leader's reply. Ignores it if it belongs to no open request. */
  void confirm(long answeredId, long index) {
    while (isOut(answeredId)) {
      confirmed.addLast(new long[] {asked.removeFirst(), index});
    }
  }

  boolean isOut(long askedId) {
    long laterCount = requestId - askedId;
    return laterCount >= 0 && laterCount < asked.size();
  }

  /** Counts a tick. Returns whether to send the last open request again. */
  boolean tick(int askAgainTicks) {
    waitedTicks = hasReads() ? waitedTicks + 1 : 0;
    if (asked.isEmpty() || ++ticksSinceAsked < askAgainTicks) {
      return false;
    }
    ticksSinceAsked = 0;
    return true;
  }

  long requestId() {
    return requestId;
  }

  /**
   * Whether the oldest read has waited too long: the leader is silent, or this node's log is far
   * behind.
   */
  boolean isOverdue(int limitTicks) {
    return waitedTicks >= limitTicks;
  }

  /** The highest read id that can be answered at this applied index; 0 if there is no new one. */
  long takeReady(long appliedIndex) {
    long ready = 0;
    while (!confirmed.isEmpty() && confirmed.getFirst()[1] <= appliedIndex) {
      ready = confirmed.removeFirst()[0];
      waitedTicks = 0;
    }
    return ready;
  }

  boolean hasReads() {
    return waitingReadId > 0 || !asked.isEmpty() || !confirmed.isEmpty();
  }

  /** Drops all waiting reads. Returns the highest id among them, or 0. */
  long fail() {
    long last = confirmed.isEmpty() ? 0 : confirmed.getLast()[0];
    long highest = Math.max(waitingReadId, asked.isEmpty() ? last : asked.getLast());
    waitingReadId = 0;
    asked.clear();
    waitedTicks = 0;
    confirmed.clear();
    return highest;
  }
}
