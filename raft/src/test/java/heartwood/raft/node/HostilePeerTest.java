package heartwood.raft.node;

import static heartwood.raft.node.NodeRig.runAll;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.core.InvariantViolation;
import heartwood.raft.core.MembershipChange;
import heartwood.raft.core.RaftCore;
import heartwood.raft.core.Role;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.raft.node.NodeRig.TestChange;
import heartwood.raft.node.NodeRig.TestRead;
import heartwood.testsupport.QuietNodes;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A faulty peer cannot stop other nodes (redisraft#643, #645 to #648, #650, #651: crashes by
 * messages from an academic fuzzer). Impossible messages are dropped. Only messages that prove that
 * safety is lost stop the node. Use {@code -Dseeds=20000} for a long run.
 */
class HostilePeerTest {
  private static final int SEEDS = Sizes.of("seeds", 100, 400);
  private static final int STEPS = 200;

  /** Two nodes of a majority with the same fault may also report another digest. */
  private static final String PROOFS =
      "term \\d+ has one leader"
          + "|the conflicting entry \\d+ is not committed"
          + "|differs from that of a majority";

  /** Hundreds of nodes stop and log errors. */
  private static final QuietNodes QUIET = new QuietNodes();

  @AfterAll
  static void speak() {
    QUIET.close();
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void onlyProofOfASafetyViolationStopsANode(Role role) {
    int survivors = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      NodeRig rig = new NodeRig(3).withLogTerms(1, 1, 2).withApplied(1, 1).start();
      become(role, rig);
      try {
        survivors += survives(rig, new HostileMessages(seed, rig)) ? 1 : 0;
      } catch (RuntimeException | AssertionError failure) {
        throw new AssertionError("seed " + seed + " as " + role + ": " + rig.failure, failure);
      }
    }
    assertThat(survivors).as("nodes that lived to the end").isGreaterThan(SEEDS / 20);
  }

  private static boolean survives(NodeRig rig, HostileMessages hostile) {
    RaftCore core = rig.node().core();
    for (int step = 0; step < STEPS; step++) {
      long term = core.currentTerm();
      long commitIndex = core.commitIndex();
      List<String> applied = List.copyOf(rig.applied);

      rig.receive(1 + hostile.below(4), hostile.next());
      somethingElse(rig, hostile);

      if (rig.failure != null) {
        assertThat(rig.failure)
            .isInstanceOfAny(InvariantViolation.class, DivergenceException.class);
        assertThat(rig.failure.getMessage()).containsPattern(PROOFS);
        return false;
      }
      assertThat(core.currentTerm()).isBetween(term, term + (1L << 33));
      assertThat(core.commitIndex()).isBetween(commitIndex, core.lastIndex());
      assertThat(rig.applied.subList(0, applied.size())).isEqualTo(applied);
    }
    serves(rig);
    return true;
  }

  private static void somethingElse(NodeRig rig, HostileMessages hostile) {
    switch (hostile.below(12)) {
      case 0, 1 -> rig.node().tick();
      case 2 -> rig.node().propose(new NodeRig.TestProposal());
      case 3 -> rig.node().transferLeadership(null);
      case 4 -> runAll(rig.snapshotWork);
      case 5 -> rig.node().unreachable(new NodeId(2));
      case 6 -> rig.node().readIndex(new TestRead("any", new ArrayList<>()));
      case 7 ->
          rig.node()
              .changeMembership(
                  new MembershipChange.Remove(new NodeId(3)), new TestChange(new ArrayList<>()));
      case 8, 9 -> runAll(rig.logWork);
      default -> runAll(rig.applyWork);
    }
  }

  /** Checks that the node still works with the next leader. */
  private static void serves(NodeRig rig) {
    RaftCore core = rig.node().core();
    for (int i = 0; i < 3; i++) {
      runAll(rig.logWork);
      runAll(rig.snapshotWork);
      runAll(rig.applyWork);
    }
    long term = core.currentTerm() + 1;
    long lastIndex = core.lastIndex();
    rig.receive(2, NodeRig.append(term, lastIndex, core.termAt(lastIndex), lastIndex, term));
    runAll(rig.logWork);
    assertThat(rig.sent)
        .as(() -> core.describe() + " " + rig.receiving + " " + rig.receivedBytes)
        .contains(new Message.AppendEntriesAccepted(term, lastIndex + 1));
  }

  private static void become(Role role, NodeRig rig) {
    switch (role) {
      case FOLLOWER -> rig.receive(2, new Message.Heartbeat(2, 2, 0));
      case PRE_CANDIDATE -> tickUntilPreCandidate(rig);
      case CANDIDATE -> {
        tickUntilPreCandidate(rig);
        rig.receive(2, new Message.RequestVoteReply(3, true, true));
      }
      case LEADER -> rig.lead();
    }
    assertThat(rig.node().core().role()).isEqualTo(role);
  }

  private static void tickUntilPreCandidate(NodeRig rig) {
    while (rig.node().core().role() == Role.FOLLOWER) {
      rig.node().tick();
    }
  }

  @Test
  void impossibleMessagesAreDroppedAndCounted() {
    NodeRig rig = new NodeRig(3).withLogTerms(1).start();
    rig.lead();

    rig.receive(2, new Message.AppendEntriesAccepted(2, 99));

    assertThat(rig.failure).isNull();
    assertThat(rig.node().refusedMessages()).isEqualTo(1);
    assertThat(rig.node().isLeader()).isTrue();
  }

  @Test
  void leaderSurvivesARejectionOfEntriesThatItNeverSent() {
    NodeRig rig = new NodeRig(3).withLogTerms(1).start();
    rig.lead();
    rig.receive(2, new Message.AppendEntriesAccepted(2, 2));

    rig.receive(2, new Message.AppendEntriesRejected(2, 99, 0, 99));

    assertThat(rig.failure).isNull();
  }

  @Test
  void snapshotWithATermAboveItsLeadersIsNotPulled() {
    NodeRig rig = new NodeRig(3).withLogTerms(1).start();

    rig.receive(2, new Message.InstallSnapshot(1, new SnapshotId(new NodeId(2), 20, 7, 0, 0)));
    runAll(rig.snapshotWork);
    runAll(rig.applyWork);
    runAll(rig.logWork);

    assertThat(rig.failure).isNull();
    assertThat(rig.appliedIndex()).isEqualTo(0);
  }

  @Test
  void aLeaderThatHearsFromAnotherLeaderOfItsTermStops() { // Raft §5.2: Election Safety is lost
    NodeRig rig = new NodeRig(3).withLogTerms(1).start();
    rig.lead();

    rig.receive(3, new Message.Heartbeat(2, 0, 0));

    assertThat(rig.failure).hasMessageContaining("term 2 has one leader, but n3 claims it, too");
  }

  @Test
  void leaderStopsOnATimeoutNowOfItsOwnTerm() {
    NodeRig rig = new NodeRig(3).withLogTerms(1).start();
    rig.lead();

    rig.receive(3, new Message.TimeoutNow(2));

    assertThat(rig.failure).hasMessageContaining("term 2 has one leader, but n3 claims it, too");
  }

  /** Leader Completeness, Raft §5.4.3, is lost. */
  @Test
  void aFollowerThatWouldHaveToReplaceACommittedEntryStops() {
    NodeRig rig = new NodeRig(3).withLogTerms(1, 1).withApplied(2, 1).start();

    rig.receive(2, NodeRig.append(2, 1, 1, 0, 2));

    assertThat(rig.failure).hasMessageContaining("the conflicting entry 2 is not committed");
  }

  /** The same with a snapshot that was begun before the log moved on. Found by seed 4330. */
  @Test
  void aFollowerThatInstallsAStateWhichContradictsItsCommittedLogStops() {
    NodeRig rig = new NodeRig(3).withLogTerms(1, 1, 1).withApplied(1, 1).start();
    SnapshotId other = new SnapshotId(new NodeId(2), 2, 2, 250, 0);
    rig.receiveSnapshot(other);

    rig.receive(2, new Message.Heartbeat(2, 3, 0));
    runAll(rig.applyWork);
    runAll(rig.logWork);

    assertThat(rig.failure).hasMessageContaining("the conflicting entry 2 is not committed");
  }
}
