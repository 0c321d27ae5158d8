package heartwood.server.report;

import heartwood.server.cluster.health.Vitals;
import heartwood.server.cluster.health.VoterLinks;
import java.util.List;

/**
 * The state of Raft on this node at one moment, for the Raft section of INFO. Immutable.
 *
 * @param role leader, follower, candidate, pre-candidate or learner
 * @param stateDigest a rolling hash of all writes up to {@code appliedIndex}
 * @param pendingProposals the number of entries that this leader has appended but that are not
 *     committed yet
 * @param elections the number of elections since the start in which this node was a candidate
 * @param leaderChanges the number of changes of the leader that this node has seen since the start
 * @param diskStalledMillis the duration so far of a slow write to the node's disk; 0 if there is
 *     none
 * @param damagedEntries the number of damaged entries in the node's log, which are being fetched
 *     from other nodes
 * @param isStateLost whether the node has a log but no state, and is waiting for a snapshot
 * @param isLogSuspect whether the log may lack acknowledged entries, so that the node does not vote
 * @param clusterVersion the version by which entries are applied, see {@code ClusterVersion}
 * @param budgetBytes the memory that one command may hold, as the log has set it
 * @param clockOffsetMillis how far the node's wall clock is ahead of the log's time; negative if it
 *     is behind
 * @param loggedOffsetMillis how far the log's time is ahead of the clocks, as the leader has logged
 *     it
 * @param heldJumpMillis the jump of the voters' clocks that the log's time does not follow yet
 * @param recoveryPointMillis the node has every write that was acknowledged before this time; 0 if
 *     it has no data
 * @param replicationLagMillis the age of that time
 */
public record RaftStatus(
    String role,
    long term,
    long firstLogIndex,
    long lastLogIndex,
    long commitIndex,
    long appliedIndex,
    long stateDigest,
    long durableIndex,
    long snapshotIndex,
    long logBytes,
    long pendingProposals,
    long elections,
    long leaderChanges,
    long diskStalledMillis,
    int damagedEntries,
    boolean isStateLost,
    boolean isLogSuspect,
    int clusterVersion,
    long budgetBytes,
    long clockOffsetMillis,
    long loggedOffsetMillis,
    long heldJumpMillis,
    long recoveryPointMillis,
    long replicationLagMillis,
    Vitals vitals,
    List<VoterLinks.Link> brokenLinks,
    Reads reads) {
  /**
   * How this node has confirmed reads since the start.
   *
   * @param mode how a leader confirms reads: linearizable or lease
   * @param rounds the rounds of messages that a majority has answered
   * @param leased the reads that this node served as the leader without a round
   * @param atFollower the reads that it served as a follower, at an index from its leader
   * @param refusedStale the reads after READONLY that it refused because its state was too old
   */
  public record Reads(String mode, long rounds, long leased, long atFollower, long refusedStale) {}
}
