package heartwood.raft.core;

import heartwood.raft.message.NodeId;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads that wait until a majority has confirmed that the leader still leads (thesis §6.4): the
 * leader's own reads, and those of followers. Confined to the core.
 *
 * <p>Only one round of heartbeats runs at a time. A round confirms every read that arrived before
 * it began. Reads that arrive during a round wait together for the next one. So a thousand reads
 * cost as much as one. Round numbers are never reused within a term.
 *
 * <p>Only the newest request of each follower is kept, because a follower has only one open
 * request.
 */
final class ReadIndexQueue {
  /**
   * The result of a round.
   *
   * @param readId the highest confirmed read id of the leader itself, or 0
   * @param index the commit index when the round began
   * @param requestIds the confirmed requests of followers
   */
  record Round(long readId, long index, Map<NodeId, Long> requestIds) {}

  /** The number of the current or last round. */
  private long round;

  private boolean isOut;
  private final Set<NodeId> confirmedBy = new HashSet<>();

  /**
   * What the current round confirms: the highest read id, the followers' requests, and the commit
   * index at its start.
   */
  private long roundReadId;

  private Map<NodeId, Long> roundRequestIds = new TreeMap<>();
  private long roundIndex;

  /** The highest read id that waits for the next round, or 0. */
  private long waitingReadId;

  private Map<NodeId, Long> waitingRequestIds = new TreeMap<>();

  /** Whether a lease will rest on the current round, and on the next one. */
  private boolean roundBacksLease;

  private boolean waitingBacksLease;

  void add(long readId, boolean backsLease) {
    waitingBacksLease |= backsLease;
    waitingReadId = readId;
  }

  /** Adds a follower's request, unless the current round already includes it. */
  void addRequest(NodeId from, long requestId) {
    Long asked = isOut ? roundRequestIds.get(from) : null;
    if (asked == null || asked != requestId) {
      waitingRequestIds.put(from, requestId);
    }
  }

  boolean canBegin() {
    return !isOut && (waitingReadId > 0 || !waitingRequestIds.isEmpty());
  }

  /**
   * Begins a round for all waiting reads.
   *
   * @return the followers that confirmed the previous round
   */
  Set<NodeId> begin(long commitIndex) {
    round++;
    isOut = true;
    Set<NodeId> quickest = Set.copyOf(confirmedBy);
    confirmedBy.clear();
    roundReadId = waitingReadId;
    roundRequestIds = waitingRequestIds;
    roundIndex = commitIndex;
    roundBacksLease = waitingBacksLease;
    waitingBacksLease = false;
    waitingReadId = 0;
    waitingRequestIds = new TreeMap<>();
    return quickest;
  }

  long round() {
    return round;
  }

  boolean isOut() {
    return isOut;
  }

  /** Whether a lease may rest on the answer to a heartbeat that is sent now. */
  boolean backsLease() {
    return isOut && roundBacksLease;
  }

  void confirm(NodeId node, long confirmedRound) {
    if (isOut && confirmedRound == round) {
      confirmedBy.add(node);
    }
  }

  boolean isConfirmedBy(NodeId node) {
    return confirmedBy.contains(node);
  }

  Round finish() {
    isOut = false;
    return new Round(roundReadId, roundIndex, roundRequestIds);
  }

  /**
   * Drops all reads. Returns the highest read id of the leader itself, or 0. Followers will ask the
   * next leader.
   */
  long fail() {
    long highest = Math.max(waitingReadId, isOut ? roundReadId : 0);
    isOut = false;
    waitingBacksLease = false;
    waitingReadId = 0;
    waitingRequestIds = new TreeMap<>();
    confirmedBy.clear();
    return highest;
  }
}
