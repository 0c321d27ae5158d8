package heartwood.tests.simulation.mutation;

import heartwood.tests.simulation.mutation.Mutant.Mode;
import java.util.List;

/**
 * Mutants of consensus and of the node around it. Stateless.
 *
 * <p>These two are missing, because another rule prevents their harm:
 *
 * <ul>
 *   <li>A change of members before an entry of the leader's own term is committed. It breaks
 *       changes of one voter at a time (the flaw of thesis §4.1). Here all voters change through a
 *       joint configuration. Its leader also needs a majority of the former voters, and those
 *       refuse if they have newer committed entries.
 *   <li>A change after one that is neither joint nor committed. Its voters are one half of the
 *       previous joint configuration, or unchanged, so a majority of them must agree to both
 *       changes.
 * </ul>
 */
final class CoreMutants {
  private static final String RAFT = "raft/src/main/java/heartwood/raft/";
  private static final String STATE = RAFT + "core/RaftState.java";
  private static final String OUTBOX = RAFT + "core/Outbox.java";
  private static final String ELECTION = RAFT + "core/Election.java";
  private static final String LEADER_LOG = RAFT + "core/LeaderLog.java";
  private static final String FOLLOWER_LOG = RAFT + "core/FollowerLog.java";
  private static final String MEMBERSHIP = RAFT + "core/Membership.java";
  private static final String LEADER_READS = RAFT + "core/LeaderReads.java";
  private static final String QUORUM = RAFT + "core/Quorum.java";
  private static final String PROPOSALS = RAFT + "node/OpenProposals.java";
  private static final String CORE_START = RAFT + "node/CoreStart.java";
  private static final String APPLIER = RAFT + "node/Applier.java";
  private static final String PULL = RAFT + "node/SnapshotPull.java";

  private CoreMutants() {}

  static List<Mutant> all() {
    return List.of(
        // Elections.
        core(
            "votes twice in a term",
            ELECTION,
            "request.term() == currentTerm && (votedFor == null || votedFor.equals(from))",
            "request.term() == currentTerm"),
        core(
            "votes for a log that is behind",
            ELECTION,
            "&& state.log().isUpToDate(request.lastLogIndex(), request.lastLogTerm())",
            ""),
        core(
            "half of the votes is a majority",
            QUORUM,
            "count(voters, yes) > voters.size() / 2",
            "count(voters, yes) >= voters.size() / 2"),
        core(
            "a suspect votes",
            ELECTION,
            "termIsOpen\n            && !state.suspicion().holds()",
            "termIsOpen"),
        core("a suspect stands", STATE, "if (suspicion.holds()) {", "if (false) {"),
        core(
            "a suspect is cleared in its own term",
            RAFT + "core/Suspicion.java",
            "(durableIndex) > suspectTerm",
            "(durableIndex) >= suspectTerm"),
        // Replication.
        core(
            "leaves the entry before unchecked",
            FOLLOWER_LOG,
            "!log.matches(prevLogIndex, append.prevLogTerm())) {",
            "prevLogIndex > log.lastIndex()) {"),
        core(
            "keeps an entry that conflicts",
            FOLLOWER_LOG,
            "if (entry.index() > log.baseIndex() && !log.matches(entry.index(), entry.term())) {",
            "if (entry.index() > log.lastIndex()) {"),
        core(
            "forgets that what was cut was durable",
            OUTBOX,
            "state.setDurableIndex(Math.min(state.durableIndex(), fromIndex - 1));",
            ""),
        core(
            "sends what the disk is about to cut",
            RAFT + "node/EntrySender.java",
            "long lastIndex = Math.min(toIndex, cache.firstIndex() - 1);",
            "long lastIndex = Math.min(toIndex, log.lastIndex());"),
        // Commitment.
        core(
            "commits without a majority",
            QUORUM,
            "indexes[(indexes.length - 1) / 2]",
            "indexes[indexes.length - 1]"),
        core(
            "commits an older term by counting",
            LEADER_LOG,
            "if (index <= commitIndex || log.termAt(index) != state.currentTerm()) {",
            "if (index <= commitIndex) {"),
        core(
            "learns a commit beyond what matches",
            FOLLOWER_LOG,
            "learnCommitIndex(Math.min(append.leaderCommit(), lastNewIndex));",
            "learnCommitIndex(Math.min(append.leaderCommit(), log.lastIndex()));"),
        core(
            "a heartbeat commits beyond what matches",
            RAFT + "core/Heartbeats.java",
            "long known = Math.min(state.commitIndex(), progress.matchIndex());",
            "long known = state.commitIndex();"),
        core(
            "the outgoing majority is not asked",
            QUORUM,
            """
                return configuration.isJoint()
                    ? Math.min(index, majorityIndex(configuration.outgoing(), matchIndex))
                    : index;
            """
                .indent(0),
            "return index;\n"),
        core(
            "applies entries twice",
            APPLIER,
            "stateMachine.apply(entry, own);",
            "stateMachine.apply(entry, own);"
                + " if (entry.index() % 50 == 0) { stateMachine.apply(entry, null); }"),
        core(
            "applies from where the commit began",
            APPLIER,
            "long index = applied + 1;",
            "long index = range.fromIndex;"),
        // Durability.
        core(
            "acknowledges before the sync",
            FOLLOWER_LOG,
            "if (claimed <= state.durableIndex()) {",
            "if (claimed <= log.lastIndex()) {"),
        core(
            "a leader counts its own unwritten entries",
            LEADER_LOG,
            "? state.disk().claimable(state.durableIndex())",
            "? log.lastIndex()"),
        core(
            "does not write its vote",
            STATE,
            """
                votedFor = candidate;
                hardStateChanged = true;
            """
                .indent(0),
            "votedFor = candidate;\n"),
        core(
            "does not write a newer term",
            STATE,
            """
                currentTerm = term;
                votedFor = null;
                hardStateChanged = true;
            """
                .indent(0),
            "currentTerm = term;\nvotedFor = null;\n"),
        core(
            "sends before term and vote are durable",
            OUTBOX,
            "if (state.hardStateChanged() || hardStateSequence > durableSequence) {",
            "if (false) {"),
        core(
            "cuts the log beyond the checkpoint",
            RAFT + "node/LogCompaction.java",
            "long upTo = Math.min(cut, lastDeletableIndex());",
            "long upTo = Math.min(cut, Math.min(core.durableIndex(), core.commitIndex()));"),
        // Membership and snapshots.
        core(
            "one majority is enough to be elected",
            QUORUM,
            "&& (!configuration.isJoint() || majorityAgrees(configuration.outgoing(), yes))",
            ""),
        core(
            "changes voters without a joint configuration",
            MEMBERSHIP,
            "append(configuration.enterJoint(voters));",
            "append(configuration.enterJoint(voters).leaveJoint());"),
        core(
            "begins a change within a joint one",
            MEMBERSHIP,
            "return isSettled() ? null : ProposalRejected.Reason.CHANGING;",
            "return null;"),
        core(
            "keeps a configuration that was cut",
            FOLLOWER_LOG,
            "configurations.truncate(fromIndex);",
            ""),
        core(
            "an installed snapshot leaves the log",
            PULL,
            "log.reset(index, snapshot.lastIncludedTerm());",
            ""),
        core(
            "a start leaves a log behind the state",
            CORE_START,
            "      log.reset(index, term);\n",
            ""),
        core(
            "a start ignores the snapshot's term",
            CORE_START,
            "log.write(new LogBatch(List.of(), new HardState(term, null,"
                + " hardState.commitIndex())));",
            ""),
        // Reads and replies.
        core(
            "reads without asking a majority",
            LEADER_READS,
            "while (queue.isOut()\n"
                + "        && Quorum.agrees(\n"
                + "            state.configuration(), node -> isSelf(node) ||"
                + " queue.isConfirmedBy(node))) {",
            "while (queue.isOut()) {"),
        core(
            "any round confirms any read",
            RAFT + "core/ReadIndexQueue.java",
            "confirmed.merge(node, number, Math::max);",
            "confirmed.put(node, round);"),
        core(
            "any asking member confirms its read",
            LEADER_READS,
            "Quorum.agrees(state.configuration(), node -> isSelf(node) || node.equals(peer))",
            "true"),
        core(
            "reads before it knows the commit",
            LEADER_READS,
            "if (queue.canBegin() && leaderLog.knowsCommitted()) {",
            "if (queue.canBegin()) {"),
        core(
            "a voter forgets what it promised",
            RAFT + "core/VotePromise.java",
            "return ticksLeft > 0;",
            "return ticksLeft > 1_000_000;"),
        core(
            "an early vote breaks a lease",
            ELECTION,
            "early.maybeBegin();",
            "early.maybeBegin(); promise.give(0);"),
        core(
            "an early candidate breaks a lease",
            RAFT + "core/EarlyElection.java",
            "&& !promise.holds() ",
            ""),
        core(
            "a switch of the read mode breaks a lease",
            RAFT + "node/LinearizableReads.java",
            "if (last.backsLease()) {",
            "if (true) {"),
        core(
            "a lease lasts twice as long",
            RAFT + "node/LeaderLease.java",
            "term == ofTerm && clock.nanosSince(since) < lengthNanos",
            "term == ofTerm && clock.nanosSince(since) < 2 * lengthNanos"),
        core(
            "any answer is one to a follower's question",
            RAFT + "core/FollowerReads.java",
            "return laterCount >= 0 && laterCount < asked.size();",
            "return !asked.isEmpty();"),
        core(
            "reads before it has applied",
            APPLIER,
            "waitingReads.getFirst().index() <= stateMachine.appliedIndex()",
            "waitingReads.getFirst().index() >= 0"),
        core(
            "calls what was overwritten not executed",
            PROPOSALS,
            "replaced.proposal().unknown();",
            "replaced.proposal().notExecuted();"),
        core(
            "calls what it lost sight of not executed",
            PROPOSALS,
            "abandoned.forEach(pending -> pending.proposal().unknown());",
            "abandoned.forEach(pending -> pending.proposal().notExecuted());"),
        core(
            "acknowledges another's entry at its place",
            PROPOSALS,
            "if (isHere && core.termAt(index) == pending.term()) {",
            "if (isHere) {"));
  }

  private static Mutant core(String name, String file, String snippet, String replacement) {
    return new Mutant(name, file, snippet, replacement, Mode.CORE);
  }
}
