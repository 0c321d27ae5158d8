package heartwood.raft.core;

import static heartwood.raft.core.Ensure.ensure;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The part of figure 2's state that every server has. Confined to the core: {@link RaftCore} and
 * its parts read it and change it through these methods.
 *
 * <p>The state of leaders and candidates is kept in their parts: the votes in {@link Election},
 * {@code nextIndex} and {@code matchIndex} in {@link Progress}.
 */
final class RaftState {
  private final NodeId self;
  private final CoreOptions options;

  // Persistent state, written by Persist effects.

  /** The latest term this node has seen. Invariant: never decreases. */
  private long currentTerm;

  /** The node that got this node's vote in {@code currentTerm}, or null. */
  private @Nullable NodeId votedFor;

  /** Whether the term or the vote has changed since the last persist. */
  private boolean hardStateChanged;

  private final RaftLog log;
  private final ConfigurationLog configurations;

  // Volatile state.

  /**
   * The highest index known to be committed. Invariant: {@code appliedIndex <= commitIndex <=
   * lastIndex}.
   */
  private long commitIndex;

  /** The highest index passed on in an Apply effect. */
  private long appliedIndex;

  /**
   * The highest index up to which this log is durable on this node's disk. Maintained by {@link
   * Outbox}, which tracks the pending writes.
   */
  private long durableIndex;

  private Role role = Role.FOLLOWER;

  /**
   * The leader of {@code currentTerm}, or null if unknown. Invariant: on the leader it is the node
   * itself.
   */
  private @Nullable NodeId leader;

  private final OwnDisk disk = new OwnDisk();

  /** Volatile: see {@link Input.Limping}. */
  private Set<NodeId> limping = Set.of();

  /** Volatile: see {@link Input.Behind}. */
  private Set<NodeId> behind = Set.of();

  /** Volatile: see {@link Input.PoorlyLinked}. */
  private Set<NodeId> poorlyLinked = Set.of();

  private final Suspicion suspicion = new Suspicion();

  RaftState(
      NodeId self,
      CoreOptions options,
      long currentTerm,
      @Nullable NodeId votedFor,
      RaftLog log,
      long commitIndex,
      long appliedIndex,
      ConfigurationLog configurations) {
    this.self = self;
    this.options = options;
    this.currentTerm = currentTerm;
    this.votedFor = votedFor;
    this.log = log;
    this.commitIndex = Math.min(Math.max(commitIndex, appliedIndex), log.lastIndex());
    this.appliedIndex = appliedIndex;
    this.durableIndex = log.lastIndex();
    this.configurations = configurations;
  }

  NodeId self() {
    return self;
  }

  CoreOptions options() {
    return options;
  }

  RaftLog log() {
    return log;
  }

  ConfigurationLog configurations() {
    return configurations;
  }

  /** The configuration in force, committed or not (Raft §6). */
  Configuration configuration() {
    return configurations.current();
  }

  OwnDisk disk() {
    return disk;
  }

  void setLimping(Set<NodeId> members) {
    limping = members;
  }

  boolean isLimping(NodeId member) {
    return limping.contains(member);
  }

  void setBehind(Set<NodeId> members) {
    behind = members;
  }

  boolean isBehind(NodeId member) {
    return behind.contains(member);
  }

  void setPoorlyLinked(Set<NodeId> voters) {
    poorlyLinked = voters;
  }

  boolean isPoorlyLinked(NodeId voter) {
    return poorlyLinked.contains(voter);
  }

  Suspicion suspicion() {
    return suspicion;
  }

  // ---- Term and vote ----

  long currentTerm() {
    return currentTerm;
  }

  @Nullable NodeId votedFor() {
    return votedFor;
  }

  /** Enters a newer term. This node has not voted in it yet. */
  void enterTerm(long term) {
    ensure(term > currentTerm, "the new term " + term + " is higher than the present one", this);
    currentTerm = term;
    votedFor = null;
    hardStateChanged = true;
  }

  void voteFor(NodeId candidate) {
    votedFor = candidate;
    hardStateChanged = true;
  }

  boolean hardStateChanged() {
    return hardStateChanged;
  }

  /** Records that the current term and vote have been included in a persist. */
  void onHardStateHandedOut() {
    hardStateChanged = false;
  }

  // ---- How far the log is committed, applied, durable ----

  long commitIndex() {
    return commitIndex;
  }

  void learnCommitIndex(long index) {
    commitIndex = Math.max(commitIndex, index);
  }

  long appliedIndex() {
    return appliedIndex;
  }

  /**
   * Records that entries up to an index were passed on to be applied, or are in the state already.
   */
  void onApplied(long index) {
    appliedIndex = Math.max(appliedIndex, index);
  }

  long durableIndex() {
    return durableIndex;
  }

  void setDurableIndex(long index) {
    durableIndex = index;
  }

  // ---- Role ----

  Role role() {
    return role;
  }

  boolean isLeader() {
    return role == Role.LEADER;
  }

  boolean isFollower() {
    return role == Role.FOLLOWER;
  }

  @Nullable NodeId leader() {
    return leader;
  }

  boolean isLedBy(@Nullable NodeId node) {
    return Objects.equals(leader, node);
  }

  void become(Role newRole, @Nullable NodeId newLeader) {
    role = newRole;
    leader = newLeader;
  }

  // ---- Members ----

  /** All members except this node, in the order of their ids. */
  List<NodeId> peers() {
    TreeSet<NodeId> peers = new TreeSet<>(configuration().voters());
    peers.addAll(configuration().outgoing());
    peers.addAll(configuration().learners());
    peers.remove(self);
    return List.copyOf(peers);
  }

  /**
   * Whether this node may start an ordinary election; {@link Election#mustBreakDeadlock} is the
   * exception. A node that is being removed may be the only one that has the entry with the new
   * configuration. Until that entry is committed, the node keeps asking for votes, even if its own
   * vote does not count (thesis §4.2.2).
   */
  boolean mayCampaign() {
    if (suspicion.holds()) {
      return false;
    }
    return configuration().isVoter(self) || configurations.at(commitIndex).isVoter(self);
  }

  /**
   * Whether this node should stand without waiting for an election timeout, when there is a reason
   * to.
   */
  boolean isFitToTakeOver() {
    return mayCampaign() && disk.shouldLead() && !isLimping(self);
  }

  void checkInvariants() {
    ensure(appliedIndex <= commitIndex, "appliedIndex <= commitIndex", this);
    ensure(commitIndex <= log.lastIndex(), "commitIndex <= lastIndex", this);
    ensure(durableIndex <= log.lastIndex(), "durableIndex <= lastIndex", this);
    ensure(log.lastTerm() <= currentTerm, "lastTerm <= currentTerm", this);
    ensure(role != Role.LEADER || self.equals(leader), "a leader names itself as the leader", this);
  }

  /** One line for logs, failed tests and the simulator. */
  String describe() {
    return self
        + " "
        + role
        + (" term=" + currentTerm + " vote=" + votedFor + " leader=" + leader + " ")
        + log.describe()
        + (suspicion.holds() ? " suspect" : "")
        + (" durable=" + durableIndex + " commit=" + commitIndex + " applied=" + appliedIndex);
  }
}
