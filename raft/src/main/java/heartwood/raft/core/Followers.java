package heartwood.raft.core;

import heartwood.raft.message.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The followers as the leader sees them: {@code nextIndex} and {@code matchIndex} of figure 2, and
 * when each was last heard from. Filled at each election, empty while this node is not the leader.
 * Confined to the core.
 */
final class Followers {
  /** A successor gets this many entries well within the time of a transfer. */
  private static final int MAX_SUCCESSOR_LAG = 1000;

  /** How long a leader keeps telling removed members that they were removed. */
  private static final int GOODBYE_TICKS = 200;

  private final RaftState state;

  /** Sorted by id, because the order of the messages is part of the deterministic behaviour. */
  private final Map<NodeId, Progress> progressByPeer = new TreeMap<>();

  private Latency commitLatency = new Latency();

  Followers(RaftState state) {
    this.state = state;
  }

  void onElected() {
    commitLatency = new Latency();
    progressByPeer.clear();
    onConfigurationChanged();
    progressByPeer.values().forEach(Progress::onElected);
  }

  /**
   * Adds new members. A removed member stays for a while, so that it learns of its removal: {@link
   * #forgetLeft}.
   */
  void onConfigurationChanged() {
    for (NodeId peer : state.peers()) {
      progressByPeer
          .computeIfAbsent(
              peer,
              added -> new Progress(state.log().lastIndex() + 1, state.options().maxWindowBytes()))
          .maybeRejoin();
    }
  }

  void clear() {
    progressByPeer.clear();
  }

  @Nullable Progress of(NodeId peer) {
    return progressByPeer.get(peer);
  }

  void forEach(BiConsumer<NodeId, Progress> action) {
    progressByPeer.forEach(action);
  }

  /** The last index that the follower is known to have; 0 if unknown. */
  long matchIndexOf(NodeId peer) {
    Progress progress = progressByPeer.get(peer);
    return progress == null ? 0 : progress.matchIndex();
  }

  /** Whether the leader and the followers ahead of this one form a majority. */
  boolean hasQuorumAheadOf(Progress follower) {
    return Quorum.agrees(
        state.configuration(),
        node -> {
          Progress other = progressByPeer.get(node);
          return node.equals(state.self()) || (other != null && other.isAheadOf(follower));
        });
  }

  /** Briefly stops holding entries back from this follower. */
  void hurry(NodeId peer) {
    Progress progress = progressByPeer.get(peer);
    if (progress != null) {
      progress.hurry();
    }
  }

  void hurryAll() {
    progressByPeer.values().forEach(Progress::hurry);
  }

  void tick() {
    int silenceLimitTicks = 2 * state.options().electionTimeoutTicks();
    long lastIndex = state.log().lastIndex();
    commitLatency.tick(state.commitIndex(), lastIndex);
    for (Progress progress : progressByPeer.values()) {
      progress.onTick(silenceLimitTicks);
      progress.latency().tick(progress.matchIndex(), lastIndex);
    }
  }

  boolean isEmpty() {
    return progressByPeer.isEmpty();
  }

  /** Whether all followers are members, and need nothing but heartbeats. */
  boolean areUpToDate() {
    for (Progress progress : progressByPeer.values()) {
      if (progress.matchIndex() != state.log().lastIndex() || progress.needsSnapshot()) {
        return false;
      }
    }
    return progressByPeer.size() < state.configuration().members().size();
  }

  /** An election timeout, plus the usual time of some commits. Slow clusters need the latter. */
  int timeoutTicksPlus(int commitCount) {
    return state.options().electionTimeoutTicks() + commitCount * commitLatency.usualTicks();
  }

  /** Drops removed members that know of their removal. */
  void forgetLeft() {
    long configurationIndex = state.configurations().currentIndex();
    progressByPeer
        .entrySet()
        .removeIf(
            each ->
                !state.configuration().isMember(each.getKey())
                    && each.getValue().hasLeft(configurationIndex, GOODBYE_TICKS));
  }

  /** Whether a majority was heard from since the last call. */
  boolean takeHeardFromQuorum() {
    TreeSet<NodeId> heard = new TreeSet<>();
    heard.add(state.self());
    progressByPeer.forEach(
        (peer, progress) -> {
          if (progress.takeRecentlyActive()) {
            heard.add(peer);
          }
        });
    return Quorum.agrees(state.configuration(), heard::contains);
  }

  /** Whether a node has answered the last heartbeats, and so is probably alive. */
  boolean isHealthy(NodeId node) {
    Progress progress = progressByPeer.get(node);
    return node.equals(state.self())
        || (progress != null && progress.isHeardWithin(3 * state.options().heartbeatTicks()));
  }

  /**
   * The voter with the longest log, among those that answered recently if there are any. Never a
   * limping one, which would decline to lead, and one that is behind only if no other has answered.
   */
  @Nullable NodeId furthestVoter() {
    NodeId ready = furthestRecentVoter(peer -> !state.isBehind(peer));
    NodeId recent = ready != null ? ready : furthestRecentVoter(peer -> true);
    return recent != null ? recent : furthestVoter(Integer.MAX_VALUE, peer -> true);
  }

  /** A voter with all links is preferred, unless its log is much shorter. */
  private @Nullable NodeId furthestRecentVoter(Predicate<NodeId> isWanted) {
    int recentTicks = 2 * state.options().heartbeatTicks();
    NodeId furthest = furthestVoter(recentTicks, isWanted);
    if (furthest == null) {
      return null;
    }
    NodeId linked = furthestVoter(recentTicks, isWanted.and(peer -> !state.isPoorlyLinked(peer)));
    return linked != null && matchIndexOf(furthest) - matchIndexOf(linked) <= MAX_SUCCESSOR_LAG
        ? linked
        : furthest;
  }

  private @Nullable NodeId furthestVoter(int heardWithinTicks, Predicate<NodeId> isWanted) {
    NodeId furthest = null;
    for (Map.Entry<NodeId, Progress> each : progressByPeer.entrySet()) {
      NodeId peer = each.getKey();
      if (state.configuration().isVoter(peer)
          && isWanted.test(peer)
          && !state.isLimping(peer)
          && each.getValue().isHeardWithin(heardWithinTicks)
          && (furthest == null || matchIndexOf(peer) > matchIndexOf(furthest))) {
        furthest = peer;
      }
    }
    return furthest;
  }
}
