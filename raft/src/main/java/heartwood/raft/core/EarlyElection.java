package heartwood.raft.core;

import heartwood.raft.message.Message.RequestVote;
import heartwood.raft.message.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node stands after its leader has refused a connection. Confined to the core.
 *
 * <p>Only voters that were refused themselves vote early, so one flapping link causes no election.
 * A promise is never cut short, because a firewall can refuse connections while the leader lives
 * and holds a lease. Only heartbeats for a lease ask for a promise.
 *
 * <p>When a process dies, its machine refuses connections. So a follower that is refused by its
 * leader need not wait for the election timeout.
 */
final class EarlyElection {
  /*
   * All followers see a process die at the same moment. If they all stood then, they would split
   * the vote. Random timeouts would prevent that, but are slow. So:
   *
   *   1. The voters take turns, in the order of their ids. The first stands at once. Voters that
   *      are behind come last.
   *   2. A voter refuses a pre-vote if it is the better candidate, and then stands at once. The newer
   *      log is better, and among equal logs the earlier turn. But the lower id is never refused for
   *      being behind: it may not know that it is, and then each would refuse the other.
   *   3. A voter that grants a pre-vote gives up its own, and waits for a whole cycle of turns.
   *
   * The turns repeat, because other voters may see the refusal later, or have a promise to keep.
   * They end after two election timeouts, because the best candidate may not reach a majority.
   * Safety depends on none of this, only on the promise.
   */

  private static final int TURNS_PER_TIMEOUT = 15;

  /** The shortest turn. The first tick may come at once, so one would not separate two turns. */
  private static final int MIN_TURN_TICKS = 2;

  private final RaftState state;
  private final VotePromise promise;

  /** The term of the leader that has refused. */
  private long term;

  /** Until the turns end; 0 if they have ended. */
  private int ticksLeft;

  private int ticksUntilTurn;

  /** Whether this node has granted a pre-vote since it last stood. */
  private boolean hasYielded;

  record Request(NodeId from, RequestVote request) {}

  /**
   * A request that was refused since the leader's last message. Its sender may just have noticed
   * the death sooner. A vote goes before a pre-vote, and otherwise the first stays.
   */
  private @Nullable Request premature;

  EarlyElection(RaftState state, VotePromise promise) {
    this.state = state;
    this.promise = promise;
  }

  void maybeBegin() {
    if (isUnderWay()) {
      return;
    }
    term = state.currentTerm();
    ticksLeft = 2 * state.options().electionTimeoutTicks();
    hasYielded = false;
    ticksUntilTurn = 0;
    for (NodeId peer : state.peers()) {
      boolean mayStand =
          state.configuration().isVoter(peer) && !state.isLedBy(peer) && !state.isLimping(peer);
      if (mayStand && hasEarlierTurn(peer)) {
        ticksUntilTurn += turnTicks();
      }
    }
  }

  private boolean hasEarlierTurn(NodeId peer) {
    boolean isBehind = state.isBehind(state.self());
    return state.isBehind(peer) == isBehind ? peer.compareTo(state.self()) < 0 : isBehind;
  }

  void end() {
    ticksLeft = 0;
    premature = null;
  }

  void onPrematureRequest(NodeId from, RequestVote request) {
    if (premature == null || !request.preVote()) {
      premature = new Request(from, request);
    }
  }

  /** The request to answer again, so that its sender need not wait for its next turn; or null. */
  @Nullable Request takePremature() {
    Request taken = premature;
    premature = null;
    return taken;
  }

  boolean isUnderWay() {
    return ticksLeft > 0 && term == state.currentTerm();
  }

  void tick() {
    if (isUnderWay()) {
      ticksLeft--;
      ticksUntilTurn -= promise.holds() ? 0 : 1;
    }
  }

  /** Whether this node must stand now. */
  boolean takeTurn() {
    if (ticksUntilTurn > 0 || !mayStand()) {
      return false;
    }
    hasYielded = false;
    ticksUntilTurn = cycleTicks();
    return true;
  }

  /** Whether this node takes part, and is a better candidate than the sender of a pre-vote. */
  boolean outranks(NodeId candidate, RequestVote request) {
    if (!request.preVote() || !mayStand()) {
      return false;
    }
    RaftLog log = state.log();
    boolean isEqual =
        request.lastLogIndex() == log.lastIndex() && request.lastLogTerm() == log.lastTerm();
    return isEqual
        ? state.self().compareTo(candidate) < 0 && !hasEarlierTurn(candidate)
        : !log.isUpToDate(request.lastLogIndex(), request.lastLogTerm());
  }

  void onWorseCandidate() {
    if (!hasYielded) {
      ticksUntilTurn = 0;
    }
  }

  void onVoteGranted() {
    hasYielded = true;
    ticksUntilTurn = cycleTicks();
  }

  private boolean mayStand() {
    return isUnderWay() && !promise.holds() && state.isFitToTakeOver();
  }

  private int cycleTicks() {
    return state.configuration().voters().size() * turnTicks();
  }

  private int turnTicks() {
    return Math.max(MIN_TURN_TICKS, state.options().electionTimeoutTicks() / TURNS_PER_TIMEOUT);
  }
}
