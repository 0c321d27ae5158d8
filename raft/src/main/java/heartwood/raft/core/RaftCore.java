package heartwood.raft.core;

import static heartwood.raft.core.Ensure.ensure;

import heartwood.raft.core.Effect.ProposalRejected;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Message;
import heartwood.raft.message.Message.AppendEntries;
import heartwood.raft.message.Message.AppendEntriesAccepted;
import heartwood.raft.message.Message.AppendEntriesRejected;
import heartwood.raft.message.Message.Heartbeat;
import heartwood.raft.message.Message.HeartbeatReply;
import heartwood.raft.message.Message.InstallSnapshot;
import heartwood.raft.message.Message.ReadIndexReply;
import heartwood.raft.message.Message.ReadIndexRequest;
import heartwood.raft.message.Message.RequestVote;
import heartwood.raft.message.Message.RequestVoteReply;
import heartwood.raft.message.Message.SnapshotWanted;
import heartwood.raft.message.Message.TermWanted;
import heartwood.raft.message.Message.TimeoutNow;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member of a Raft group. {@link #step} takes an event and returns the resulting effects.
 *
 * <p>Not thread-safe, and does nothing by itself. This class contains the "Rules for Servers" of
 * figure 2: it dispatches inputs, changes roles, and sets the order of the actions. The state of
 * figure 2 is in {@link RaftState}. Each part below implements one set of rules:
 *
 * <pre>
 *   §5.2 elections     Election                        whom to vote for, counting votes
 *                      EarlyElection                   who stands when a process has died
 *   §5.3 replication   Replication, Heartbeats         what a leader sends
 *                      FollowerLog                     what a follower accepts and acknowledges
 *   §5.4 commitment    LeaderLog                       what a leader appends and commits
 *   §6   membership    Membership, Reconfiguration     joint consensus, learners
 *   §7   snapshots     Snapshots                       offered, pulled, installed
 *   thesis §3.10       Transfer                        leadership transfer
 *   thesis §6.4        LeaderReads, ForwardedReads     reads without a log entry
 *   damaged logs       Suspicion                       no votes until the log is complete again
 * </pre>
 *
 * <p>The parts know the state, the {@link Outbox} that collects effects, and the parts above them,
 * but not this class. If a part's result requires another role, it says so in its return value.
 */
public final class RaftCore {
  private final RaftState state;
  private final Outbox outbox;

  private final Election election;
  private final FollowerLog followerLog;
  private final ForwardedReads forwardedReads;

  // Parts that only a leader uses.

  private final Followers followers;
  private final LeaderLog leaderLog;
  private final Snapshots snapshots;
  private final Replication replication;
  private final Transfer transfer;
  private final Membership membership;
  private final Heartbeats heartbeats;
  private final LeaderReads leaderReads;

  /**
   * @param commitIndex at least {@code appliedIndex}
   * @param appliedIndex the last index that the state machine has applied
   * @param configurations the one at the applied index, and those in the log after it
   */
  public RaftCore(
      NodeId self,
      CoreOptions options,
      long seed,
      long currentTerm,
      @Nullable NodeId votedFor,
      RaftLog log,
      long commitIndex,
      long appliedIndex,
      ConfigurationLog configurations) {
    state =
        new RaftState(
            self, options, currentTerm, votedFor, log, commitIndex, appliedIndex, configurations);
    outbox = new Outbox(state);
    election = new Election(state, outbox, seed);
    followerLog = new FollowerLog(state, outbox);
    FollowerReads waiting = new FollowerReads(new SplitMix64(~seed).nextLong());
    forwardedReads = new ForwardedReads(state, outbox, waiting);
    followers = new Followers(state);
    leaderLog = new LeaderLog(state, outbox, followers);
    snapshots = new Snapshots(state, outbox, followers);
    replication = new Replication(state, outbox, followers, snapshots);
    transfer = new Transfer(state, outbox, followers);
    membership = new Membership(state, outbox, followers, leaderLog, transfer);
    ReadIndexQueue queue = new ReadIndexQueue();
    heartbeats = new Heartbeats(state, outbox, followers, queue);
    leaderReads = new LeaderReads(state, outbox, followers, leaderLog, heartbeats, queue);
    state.checkInvariants();
  }

  /** Handles one input and returns its effects, which the runner must carry out in order. */
  public List<Effect> step(Input input) {
    outbox.begin();
    dispatch(input);
    state.suspicion().maybeEnd(state.log(), state.durableIndex());
    if (state.isLeader()) {
      if (leaderLog.maybeAdvanceCommitIndex()) {
        heartbeats.onCommitAdvanced();
      }
      maybeFinishChange();
    }
    if (state.isLeader()) {
      outbox.gatherApply(); // Before the reads, because a single voter's reads are ready at once.
      leaderReads.maybeBeginRound();
      replication.replicate();
    } else {
      forwardedReads.maybeAsk();
    }
    outbox.gatherPersist();
    outbox.gatherApply();
    forwardedReads.gatherReady();
    state.checkInvariants();
    return outbox.effects();
  }

  private void dispatch(Input input) {
    if (input instanceof Input.Tick) {
      onTick();
    } else if (input instanceof Input.Receive receive) {
      onMessage(receive.from(), receive.message());
    } else if (input instanceof Input.TicksMissed missed) {
      heartbeats.onTicksMissed(missed.count());
    } else if (input instanceof Input.PartReceived part) {
      onPartReceived(part.from());
    } else if (input instanceof Input.Propose propose) {
      onPropose(propose);
    } else if (input instanceof Input.ChangeMembership asked) {
      membership.onChange(asked.change());
    } else if (input instanceof Input.Persisted persisted) {
      onPersisted(persisted.sequence());
    } else if (input instanceof Input.ReadIndex read) {
      onReadIndex(read.readId(), read.backsLease());
    } else if (input instanceof Input.ReadSlot) {
      onReadSlot();
    } else if (input instanceof Input.ReplicateNow) {
      followers.hurryAll();
    } else if (input instanceof Input.Unreachable unreachable) {
      replication.onUnreachable(unreachable.peer());
    } else if (input instanceof Input.ConnectionRefused refused) {
      onConnectionRefused(refused.peer());
    } else if (input instanceof Input.AllowEarlyVotes) {
      heartbeats.allowEarlyVotes();
    } else if (input instanceof Input.SnapshotStaged snapshot) {
      snapshots.onStaged(snapshot.snapshot());
    } else if (input instanceof Input.SnapshotNotStaged) {
      snapshots.onNotStaged();
    } else if (input instanceof Input.SnapshotDeleted) {
      snapshots.onDeleted();
    } else if (input instanceof Input.SnapshotInstalled installed) {
      onSnapshotInstalled(installed);
    } else if (input instanceof Input.Compacted compacted) {
      state.log().compact(compacted.index());
      state.configurations().compact(compacted.index());
    } else if (input instanceof Input.Start) {
      onStart();
    } else if (input instanceof Input.TransferLeadership asked) {
      transfer.begin(asked.target());
    } else if (input instanceof Input.DiskStalled stalled) {
      state.disk().setStalled(stalled.isStalled());
    } else if (input instanceof Input.LogDamaged damaged) {
      followerLog.onDamaged(damaged.fromIndex());
    } else if (input instanceof Input.LogSuspect suspect) {
      state.suspicion().begin(suspect.term());
      becomeFollower(state.currentTerm(), null, "the log may have lost its end");
    } else if (input instanceof Input.EntryRepaired repaired) {
      if (membership.onEntryRepaired(repaired.entry())) {
        onConfigurationChanged();
      }
    } else if (input instanceof Input.StateLost) {
      state.disk().setStateLost(true);
    } else if (input instanceof Input.WantSnapshot want) {
      onWantSnapshot(want.fromIndex());
    } else if (input instanceof Input.DiskLow low) {
      state.disk().setLow(low.isLow());
    } else if (input instanceof Input.Limping limping) {
      state.setLimping(limping.members());
    } else if (input instanceof Input.Behind behind) {
      state.setBehind(behind.members());
    } else if (input instanceof Input.PoorlyLinked poor) {
      state.setPoorlyLinked(poor.voters());
    } else {
      throw new AssertionError(input);
    }
  }

  private void onMessage(NodeId from, Message message) {
    if (message instanceof RequestVote request) {
      onRequestVote(from, request);
      return;
    }
    if (message instanceof RequestVoteReply reply && reply.preVote() && reply.granted()) {
      onPreVoteGranted(from, reply);
      return;
    }
    // Raft §5.1: a message with a newer term makes any node a follower of that term. A leader with
    // an older term gets a reply, so that it learns the newer one.
    if (message.term() > state.currentTerm()) {
      NodeId leader = isFromLeader(message) ? from : null;
      becomeFollower(message.term(), leader, "newer term from " + from);
    } else if (message.term() < state.currentTerm()) {
      if (isFromLeader(message)) {
        outbox.send(from, new AppendEntriesRejected(state.currentTerm(), 0, 0, 0));
      }
      return;
    }
    if (state.suspicion().covers(message.term())) {
      if (isFromLeader(message)) {
        outbox.send(from, new TermWanted(state.currentTerm()));
      }
    } else if (message instanceof TermWanted) {
      onTermWanted(from);
    } else if (message instanceof RequestVoteReply reply) {
      onRequestVoteReply(from, reply);
    } else if (message instanceof AppendEntries append) {
      followLeader(from);
      followerLog.onAppendEntries(from, append);
    } else if (message instanceof AppendEntriesAccepted accepted) {
      onAppendEntriesAccepted(from, accepted);
    } else if (message instanceof AppendEntriesRejected rejected) {
      replication.onRejected(from, rejected);
    } else if (message instanceof Heartbeat heartbeat) {
      onHeartbeat(from, heartbeat);
    } else if (message instanceof HeartbeatReply reply) {
      onHeartbeatReply(from, reply);
    } else if (message instanceof InstallSnapshot install) {
      onInstallSnapshot(from, install.snapshot());
    } else if (message instanceof SnapshotWanted wanted) {
      snapshots.onWanted(from, wanted);
    } else if (message instanceof ReadIndexRequest request) {
      leaderReads.onRequest(from, request);
    } else if (message instanceof ReadIndexReply reply) {
      forwardedReads.onReply(from, reply);
    } else if (message instanceof TimeoutNow) {
      onTimeoutNow(from);
    } else {
      throw new AssertionError(message);
    }
  }

  private static boolean isFromLeader(Message message) {
    return message instanceof AppendEntries
        || message instanceof Heartbeat
        || message instanceof InstallSnapshot;
  }

  // ---- Time ----

  /** A single voter starts an election at once, because there can be no other leader. */
  private void onStart() {
    boolean isAlone = state.configuration().isVoter(self()) && state.peers().isEmpty();
    if (isAlone && state.mayCampaign() && state.disk().mayLead()) {
      campaign(true, false, "the only member");
    } else if (state.currentTerm() > 0) {
      election.givePromise(); // The previous process may have given one.
    }
  }

  private void onTick() {
    election.tick();
    forwardedReads.tick();
    onReadSlot();
    if (state.isLeader()) {
      onLeaderTick();
    } else if (election.isTimeToStand() && state.mayCampaign() && state.disk().mayLead()) {
      campaign(true, false, "no message from a leader for " + election.elapsedTicks() + " ticks");
    } else if (election.isOverdue() && state.leader() != null) {
      becomeFollower(state.currentTerm(), null, "the leader is silent");
    } else {
      maybeStandEarly();
    }
  }

  private void onLeaderTick() {
    if (election.takeQuorumCheck() && !followers.takeHeardFromQuorum()) {
      becomeFollower(state.currentTerm(), null, "no answers from a majority");
      return;
    }
    transfer.tick();
    transfer.maybeHandOverForDisk();
    followers.tick();
    snapshots.onLeaderTick();
    membership.onLeaderTick();
    heartbeats.tick();
    snapshots.maybeOffer();
  }

  /** Whether this node leads, and has no peer to send to. */
  public boolean leadsAlone() {
    return state.isLeader() && followers.isEmpty();
  }

  /** How many of the next ticks would only advance timers, if no other input came. */
  public int idleTicks() {
    if (state.commitIndex() != lastIndex() || !state.disk().mayLead() || isSuspect()) {
      return 0;
    }
    if (!state.isLeader()) {
      // Only half, because a pause of the process may fall into the skipped ticks.
      return state.leader() == null || election.early().isUnderWay() || forwardedReads.hasReads()
          ? 0
          : election.ticksLeft() / 2;
    }
    if (followers.isEmpty()) {
      return Integer.MAX_VALUE;
    }
    boolean isSettled =
        !transfer.isUnderWay()
            && state.configuration().joining().isEmpty()
            && followers.areUpToDate();
    return isSettled
        ? Math.max(0, Math.min(heartbeats.ticksLeft(), election.ticksToQuorumCheck()) - 1)
        : 0;
  }

  /** Advances the timers by ticks that have passed, out of the {@link #idleTicks}. */
  public void skipTicks(int count) {
    for (int i = 0; i < count && !leadsAlone(); i++) {
      election.tick();
      onReadSlot();
      if (state.isLeader()) {
        followers.tick();
        snapshots.onLeaderTick();
        heartbeats.onTicksMissed(1);
      }
    }
  }

  // ---- Elections: Raft §5.2, pre-vote and check-quorum of thesis §9.6 and §6.2 ----

  /**
   * Asks for votes. A pre-vote changes no term on any node. The term rises only if a majority would
   * vote for this node, so a node that was cut off from the others cannot disturb them.
   */
  private void campaign(boolean preVote, boolean isSuccessor, String why) {
    election.resetTimer();
    election.clearVotes();
    if (preVote) {
      election.grant(self());
      changeRole(Role.PRE_CANDIDATE, null, why);
    } else {
      // The node's own vote counts only once it is durable, like any other. Otherwise a single
      // voter could lead, die before the term is written, and lead the same term again with other
      // entries.
      state.enterTerm(state.currentTerm() + 1);
      state.voteFor(self());
      changeRole(Role.CANDIDATE, null, why);
      election.backOff();
    }
    election.requestVotes(preVote, isSuccessor);
    maybeWin();
  }

  private void onConnectionRefused(NodeId peer) {
    if (state.isFollower() && state.isLedBy(peer)) {
      election.onLeaderRefused();
      EarlyElection.Request premature = election.early().takePremature();
      if (premature != null) {
        onRequestVote(premature.from(), premature.request());
      }
      maybeStandEarly();
    }
  }

  private void maybeStandEarly() {
    if (election.early().takeTurn()) {
      campaign(true, false, "the leader refuses connections");
    }
  }

  private void onRequestVote(NodeId from, RequestVote request) {
    if (election.isBoundAgainst(request)) {
      election.refuse(from, request);
      election.early().onPrematureRequest(from, request);
      return;
    }
    if (!request.preVote() && request.term() > state.currentTerm()) {
      becomeFollower(request.term(), null, "vote requested by " + from);
    }
    boolean granted = election.onRequestVote(from, request);
    if (election.mustBreakDeadlock(request)) {
      campaign(true, false, "no voter wins, and " + from + " has an older log");
    } else if (granted && election.early().isUnderWay()) {
      election.early().onVoteGranted();
      if (state.role() == Role.PRE_CANDIDATE) {
        becomeFollower(state.currentTerm(), null, from + " is the better candidate");
      }
    } else {
      maybeStandEarly();
    }
  }

  /** The leader hands over to itself, so that the voters need not wait for an election timeout. */
  private void onTermWanted(NodeId from) {
    if (followers.of(from) != null && !transfer.isUnderWay() && state.disk().mayLead()) {
      String why = from + " may have lost the end of its log";
      becomeFollower(state.currentTerm(), null, why);
      campaign(false, true, why);
    }
  }

  private void onPreVoteGranted(NodeId from, RequestVoteReply reply) {
    if (state.role() == Role.PRE_CANDIDATE && reply.term() == state.currentTerm() + 1) {
      election.grant(from);
      maybeWin();
    }
  }

  private void onRequestVoteReply(NodeId from, RequestVoteReply reply) {
    Role asked = reply.preVote() ? Role.PRE_CANDIDATE : Role.CANDIDATE;
    if (state.role() == asked) {
      election.note(from, reply.granted());
      maybeWin();
    } else if (state.role() == Role.PRE_CANDIDATE
        && reply.granted()
        && election.winsByLateVote(from)) {
      becomeLeader();
    }
  }

  private void onPersisted(long sequence) {
    outbox.onPersisted(sequence);
    if (state.role() == Role.CANDIDATE && outbox.isHardStateDurable()) {
      election.grant(self());
      maybeWin();
    }
  }

  private void maybeWin() {
    Election.Outcome outcome = election.outcome();
    // In an early election, voters that have refused answer again when they notice the death.
    if (outcome == Election.Outcome.LOST && !election.early().isUnderWay()) {
      becomeFollower(state.currentTerm(), null, "a majority refused");
    } else if (outcome == Election.Outcome.WON && state.role() == Role.PRE_CANDIDATE) {
      campaign(false, false, "a majority would vote");
    } else if (outcome == Election.Outcome.WON) {
      becomeLeader();
    }
  }

  private void becomeFollower(long term, @Nullable NodeId newLeader, String why) {
    boolean led = state.isLeader();
    if (term > state.currentTerm()) {
      state.enterTerm(term);
    }
    changeRole(Role.FOLLOWER, newLeader, why);
    election.resetTimer();
    if (led) {
      leaderReads.fail();
      followers.clear();
      transfer.end();
    }
  }

  private void becomeLeader() {
    int voters = state.configuration().voters().size();
    changeRole(Role.LEADER, self(), election.voteCount() + " of " + voters + " votes");
    election.onElected();
    transfer.onElected();
    snapshots.onElected();
    followers.onElected();
    leaderLog.onElected();
    heartbeats.broadcast();
  }

  private void changeRole(Role role, @Nullable NodeId leader, String why) {
    if (state.role() == role && state.isLedBy(leader) && !state.hardStateChanged()) {
      return;
    }
    state.become(role, leader);
    if (role == Role.FOLLOWER || role == Role.CANDIDATE) {
      election.endCandidacy();
    }
    if (leader != null) {
      election.endBackoff();
    }
    outbox.add(new Effect.RoleChanged(role, state.currentTerm(), leader, why));
    // A new leader may have committed entries that the old one did not know of.
    forwardedReads.fail();
  }

  /** A candidate gives way to the leader of its term (Raft §5.2). */
  private void followLeader(NodeId from) {
    requireNoOtherLeader(from);
    if (!state.isFollower() || state.leader() == null) {
      becomeFollower(state.currentTerm(), from, "heard from the leader");
    }
    election.onLeaderHeard();
  }

  /**
   * Raft §5.2: a follower waits as long as it hears from its leader, but a large entry may take
   * longer to arrive than an election timeout. So a part of a message restarts the timer and keeps
   * this node from voting for others, if it comes from the leader that this node already follows.
   * It changes no term, elects no leader and confirms no lease, whichever node has sent it.
   */
  private void onPartReceived(NodeId from) {
    if (state.isFollower() && state.isLedBy(from)) {
      election.onLeaderHeard();
    }
  }

  private void requireNoOtherLeader(NodeId from) {
    if (state.isLeader()) { // Avoids building the costly error text for every leader message.
      ensure(
          false,
          "term " + state.currentTerm() + " has one leader, but " + from + " claims it, too",
          state);
    }
  }

  // ---- Replication: Raft §5.3 ----

  private void onPropose(Input.Propose propose) {
    if (!state.isLeader()) {
      outbox.add(new ProposalRejected(ProposalRejected.Reason.NOT_LEADER));
    } else if (transfer.isUnderWay()) {
      outbox.add(new ProposalRejected(ProposalRejected.Reason.TRANSFERRING));
    } else if (!leaderLog.hasRoomFor(propose.payload().length)) {
      outbox.add(new ProposalRejected(ProposalRejected.Reason.FULL));
    } else {
      leaderLog.append(propose.kind(), propose.payload());
      outbox.add(new Effect.Proposed(lastIndex(), state.currentTerm()));
    }
  }

  private void onAppendEntriesAccepted(NodeId from, AppendEntriesAccepted accepted) {
    if (replication.onAccepted(from, accepted)) {
      transfer.onProgress(from);
    }
  }

  private void onHeartbeat(NodeId from, Heartbeat heartbeat) {
    followLeader(from);
    if (heartbeat.asksPromise()) {
      election.givePromise();
    }
    state.learnCommitIndex(Math.min(heartbeat.leaderCommit(), lastIndex()));
    outbox.send(from, new HeartbeatReply(state.currentTerm(), heartbeat.round()));
  }

  private void onHeartbeatReply(NodeId from, HeartbeatReply reply) {
    Progress progress = followers.of(from);
    if (progress != null) {
      progress.onHeartbeatReply();
      leaderReads.onRoundConfirmed(from, reply.round());
    }
  }

  // ---- Membership: Raft §6 ----

  /**
   * Continues a membership change. After the joint configuration the final one is appended. Once
   * that is committed, a leader that is not part of it hands over to the most up-to-date voter
   * (Raft §6).
   */
  private void maybeFinishChange() {
    if (membership.maybeFinishChange()) {
      heartbeats.broadcast(); // Tell the others that the configuration is committed.
      transfer.handOverToFurthest();
      becomeFollower(state.currentTerm(), null, "no longer a voter");
    }
  }

  private void onConfigurationChanged() {
    membership.onConfigurationChanged();
    if (!state.isLeader() && !state.isFollower() && !state.mayCampaign()) {
      becomeFollower(state.currentTerm(), null, "no longer a voter");
    }
  }

  // ---- Snapshots: Raft §7, pulled by the follower ----

  private void onInstallSnapshot(NodeId from, SnapshotId snapshot) {
    followLeader(from);
    if (snapshots.isNews(snapshot)) {
      outbox.add(new Effect.PullSnapshot(snapshot));
    } else {
      // All entries of the snapshot are committed here already.
      followerLog.acknowledge(from, commitIndex());
    }
  }

  private void onWantSnapshot(long fromIndex) {
    NodeId to = state.leader();
    if (to != null && !state.isLeader()) {
      outbox.send(to, new SnapshotWanted(state.currentTerm(), fromIndex, commitIndex()));
    }
  }

  private void onSnapshotInstalled(Input.SnapshotInstalled installed) {
    long index = installed.snapshot().lastIncludedIndex();
    state.disk().setStateLost(false);
    snapshots.onInstalled(installed.snapshot());
    if (membership.onSnapshotInstalled(index, installed.configuration())) {
      onConfigurationChanged();
    }
    NodeId to = state.leader();
    if (to != null && state.isFollower()) {
      followerLog.acknowledge(to, index);
    }
  }

  // ---- Linearizable reads: thesis §6.4 ----

  private void onReadIndex(long readId, boolean backsLease) {
    if (state.isLeader()) {
      leaderReads.add(readId, backsLease);
    } else if (state.leader() != null) {
      forwardedReads.add(readId);
    } else {
      outbox.add(new Effect.ReadFailed(readId));
    }
  }

  private void onReadSlot() {
    leaderReads.allowOverlap();
    forwardedReads.allowOverlap();
  }

  // ---- Leadership transfer: thesis §3.10 ----

  private void onTimeoutNow(NodeId from) {
    requireNoOtherLeader(from);
    if (state.isFitToTakeOver()) {
      campaign(false, true, "the leader hands over");
    }
  }

  // ---- Queries ----

  public NodeId self() {
    return state.self();
  }

  public long currentTerm() {
    return state.currentTerm();
  }

  public @Nullable NodeId votedFor() {
    return state.votedFor();
  }

  public Role role() {
    return state.role();
  }

  public boolean isLeader() {
    return state.isLeader();
  }

  /**
   * Whether the log may lack entries that this node acknowledged. If so, the node does not vote.
   */
  public boolean isSuspect() {
    return state.suspicion().holds();
  }

  /** Whether a new term or vote is not durable yet. */
  public boolean isWritingVote() {
    return !outbox.isHardStateDurable();
  }

  /** See {@link Input.Limping}. */
  public boolean isLimping(NodeId member) {
    return state.isLimping(member);
  }

  /** See {@link Input.Behind}. */
  public boolean isBehind(NodeId member) {
    return state.isBehind(member);
  }

  /** Whether a follower has answered this leader's last heartbeats. */
  public boolean isAnswering(NodeId follower) {
    return followers.isHealthy(follower);
  }

  /** The voter that a transfer without a target would choose now; null if there is none. */
  public @Nullable NodeId bestSuccessor() {
    return followers.furthestVoter();
  }

  /** See {@link Input.PoorlyLinked}. */
  public boolean isPoorlyLinked(NodeId voter) {
    return state.isPoorlyLinked(voter);
  }

  /** The leader of the current term, if known. */
  public @Nullable NodeId leader() {
    return state.leader();
  }

  /** The ticks left on the election timer; meaningless on a leader. */
  public int electionTicksLeft() {
    return election.ticksLeft();
  }

  /** How many ticks the election timer had when it was set. */
  public int electionTimerTicks() {
    return election.deadlineTicks();
  }

  public long commitIndex() {
    return state.commitIndex();
  }

  public long lastIndex() {
    return state.log().lastIndex();
  }

  public long baseIndex() {
    return state.log().baseIndex();
  }

  /** The term of an entry between the base and the last entry, both included. */
  public long termAt(long index) {
    return state.log().termAt(index);
  }

  public long durableIndex() {
    return state.durableIndex();
  }

  /** Whether the log can answer {@link #termAt} for an index. */
  public boolean holds(long index) {
    return state.log().holds(index);
  }

  /** The configuration in force, committed or not. */
  public Configuration configuration() {
    return state.configuration();
  }

  /** Why a change would be refused now, or null. */
  public ProposalRejected.@Nullable Reason whyNotChange(MembershipChange change) {
    return membership.outcomeOf(change).refused();
  }

  /** Whether the configuration is committed and not joint, so that no change is in progress. */
  public boolean isConfigurationSettled() {
    return membership.isSettled();
  }

  /**
   * Whether this node leads and has committed an entry of its own term. Then it knows all committed
   * entries.
   */
  public boolean knowsCommitted() {
    return state.isLeader() && leaderLog.knowsCommitted();
  }

  /**
   * Whether the commit index is a read index for reads that a peer has sent to this leader.
   *
   * @param term the peer's term at some time after the reads had reached it
   */
  public boolean isConfirmedByRequest(NodeId peer, long term) {
    return leaderReads.isConfirmedByRequest(peer, term);
  }

  /**
   * Whether a leader would accept a proposal of this size. It refuses if a majority is too far
   * behind.
   */
  public boolean hasRoomFor(long bytes) {
    return leaderLog.hasRoomFor(bytes);
  }

  /**
   * Whether a leadership transfer is in progress. In the meantime the leader accepts no proposals.
   */
  public boolean isTransferring() {
    return transfer.isUnderWay();
  }

  /**
   * Whether a recently confirmed read round still proves that there is no other leader. False once
   * the leader has begun a leadership transfer in this term.
   */
  public boolean mayHoldLease() {
    return state.isLeader() && !transfer.hasHandedOver();
  }

  /**
   * The last index that a follower is known to have; 0 if unknown, or if this node is not the
   * leader.
   */
  public long matchIndex(NodeId peer) {
    return followers.matchIndexOf(peer);
  }

  /** One line for logs, failed tests and the simulator. */
  public String describe() {
    StringBuilder line = new StringBuilder(state.describe());
    followers.forEach(
        (peer, progress) ->
            line.append(" [").append(peer).append(' ').append(progress.describe()).append(']'));
    return line.toString();
  }
}
