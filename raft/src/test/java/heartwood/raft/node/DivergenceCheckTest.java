package heartwood.raft.node;

import static heartwood.raft.node.NodeRig.append;
import static heartwood.raft.node.NodeRig.runAll;
import static heartwood.raft.node.RigNode.digestAt;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message;
import heartwood.raft.message.Message.StateDigest;
import heartwood.testsupport.LogLines;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node whose state differs from that of a majority stops itself, even if it is the leader. */
class DivergenceCheckTest {
  private static final long OTHER = 7;

  @Test
  void aLeaderSendsTheDigestOfItsState() {
    NodeRig rig = leading(3);

    // One to each of the other nodes.
    assertThat(toldInOneInterval(rig)).containsExactly(claim(1), claim(1));
  }

  @Test
  void digestIsNotSentInATermThatIsNotDurable() {
    NodeRig rig = following(3);
    rig.receive(2, new Message.Heartbeat(2, 0, 0));

    rig.receive(3, new StateDigest(2, 2, OTHER, true));

    assertThat(told(rig)).isEmpty();
  }

  @Test
  void aNodeWithTheSameDigestDoesNotReply() {
    NodeRig rig = following(3);

    rig.receive(2, claim(2));

    assertThat(told(rig)).isEmpty();
    assertThat(rig.failure).isNull();
  }

  @Test
  void nodeStopsWhenItsDigestDiffersFromTheMajority() {
    NodeRig rig = following(3);

    rig.receive(2, new StateDigest(1, 2, OTHER, false));

    StateDigest question = new StateDigest(1, 2, digestAt(2), true);
    assertThat(told(rig)).containsExactly(question, question);
    assertThat(rig.failure).as("one against one proves nothing").isNull();

    rig.receive(3, new StateDigest(1, 2, OTHER, false));

    assertThat(rig.failure)
        .isInstanceOf(DivergenceException.class)
        .hasMessage(
            "the state of n1 differs from that of a majority at index 2: digest 3ea (expected: 7)."
                + " This node may hold an acknowledged write that the others lack, if another node"
                + " has started from an old copy of its disk. So keep its directory");
  }

  @Test
  void aNodeTakesNoSideUntilItHasCheckedItsState() {
    NodeRig rig = following(3);
    List<Runnable> checks = new ArrayList<>();
    rig.stateCheck = checks::add;

    rig.receive(2, new StateDigest(1, 2, OTHER, false));
    rig.receive(3, new StateDigest(1, 2, OTHER, true));

    assertThat(told(rig)).isEmpty();
    assertThat(rig.failure).isNull();
    assertThat(checks).hasSize(1);
    checks.get(0).run();
    assertThat(told(rig)).contains(claim(2));
    assertThat(rig.failure).isInstanceOf(DivergenceException.class);
  }

  @Test
  void aLaterDisputeNeedsANewCheck() {
    NodeRig rig = following(3);
    rig.receive(2, new StateDigest(1, 1, OTHER, false));
    List<Runnable> checks = new ArrayList<>();
    rig.stateCheck = checks::add;
    for (int i = 0; i < 10; i++) {
      toldInOneInterval(rig);
    }

    rig.receive(2, new StateDigest(1, 2, OTHER, false));

    assertThat(checks).hasSize(1);
  }

  /** On an idle cluster no later index comes that would raise the question anew. */
  @Test
  void aLostQuestionIsAskedAgainUntilItIsAnswered() {
    NodeRig rig = following(3);
    rig.receive(2, new StateDigest(1, 2, OTHER, false));

    assertThat(toldInOneInterval(rig)).containsExactly(new StateDigest(1, 2, digestAt(2), true));

    rig.receive(3, claim(2));
    assertThat(toldInOneInterval(rig)).isEmpty();
  }

  @Test
  void aLeaderThatDiffersFromAMajorityFailsToo() {
    NodeRig rig = leading(3);

    rig.receive(2, new StateDigest(1, 1, OTHER, true));
    assertThat(rig.failure).isNull();
    rig.receive(3, new StateDigest(1, 1, OTHER, true));

    assertThat(rig.failure).isInstanceOf(DivergenceException.class);
  }

  @Test
  void aLeaderInTheMajorityContinues() {
    NodeRig rig = leading(3);
    rig.sent.clear();

    rig.receive(2, new StateDigest(1, 1, OTHER, true));
    rig.receive(3, claim(1)); // The third node's reply.

    assertThat(told(rig)).startsWith(claim(1)); // The node that asked gets a reply.
    assertThat(rig.failure).isNull();
  }

  @Test
  void twoEqualDigestsOfFiveAreNoMajority() {
    NodeRig rig = following(5);

    rig.receive(2, new StateDigest(1, 2, OTHER, false));
    rig.receive(3, new StateDigest(1, 2, OTHER, false));
    rig.receive(4, new StateDigest(1, 2, OTHER + 1, false));
    rig.receive(2, new StateDigest(1, 2, OTHER, false));
    assertThat(rig.failure).as("two against one, a third digest, and one silent node").isNull();

    rig.receive(5, new StateDigest(1, 2, OTHER, false));
    assertThat(rig.failure).isInstanceOf(DivergenceException.class);
  }

  @Test
  void withoutAMajorityNoNodeFails() {
    NodeRig rig = following(3);

    rig.receive(2, new StateDigest(1, 2, OTHER, false));
    rig.receive(3, new StateDigest(1, 2, OTHER + 1, false));

    assertThat(rig.failure).isNull();
  }

  @Test
  void aLastingDifferenceIsLoggedOnce() {
    LogLines lines = new LogLines(DivergenceCheck.class);
    NodeRig rig = following(2);

    for (int i = 0; i < 100; i++) {
      rig.receive(2, new StateDigest(1, 1 + i % 2, OTHER, false));
    }
    lines.close();

    assertThat(rig.failure).isNull();
    assertThat(lines.all()).hasSize(1);
    assertThat(told(rig)).hasSize(100); // It asks each time, because a majority may agree later.
  }

  @Test
  void digestsOfTwoIndexesAreNotCountedTogether() {
    NodeRig rig = following(3);

    rig.receive(2, new StateDigest(1, 1, OTHER, false));
    rig.receive(3, new StateDigest(1, 2, OTHER, false));

    assertThat(rig.failure).isNull();
  }

  @Test
  void aDigestThatArrivesEarlyIsComparedOnceTheIndexIsApplied() {
    NodeRig rig = following(3);

    rig.receive(2, new StateDigest(1, 3, OTHER, false));
    rig.node().tick();
    assertThat(told(rig)).isEmpty();

    rig.receive(2, append(1, 2, 1, 3, 1));
    runAll(rig.logWork);
    runAll(rig.applyWork);
    rig.node().tick();

    assertThat(told(rig)).contains(new StateDigest(1, 3, digestAt(3), true));
  }

  @Test
  void anOldDigestIsNotCompared() {
    DigestRing ring = new DigestRing();
    for (int index = 1; index <= 20_000; index++) {
      ring.put(index, index);
    }
    assertThat(ring.at(20_000)).hasValue(20_000);
    assertThat(ring.at(20_000 - (1 << 14) + 1)).hasValue(20_000 - (1 << 14) + 1);
    assertThat(ring.at(20_000 - (1 << 14))).isEmpty();
    assertThat(ring.at(20_001)).isEmpty();

    ring.put(30_000, 5); // A snapshot was installed in between.

    assertThat(ring.at(20_000)).isEmpty();
    assertThat(ring.at(29_999)).isEmpty();
    assertThat(ring.at(30_000)).hasValue(5);
    assertThat(ring.lastIndex()).isEqualTo(30_000);
  }

  private static StateDigest claim(long index) {
    return new StateDigest(1, index, digestAt(index), false);
  }

  private static List<Message> told(NodeRig rig) {
    return rig.sent.stream().filter(StateDigest.class::isInstance).toList();
  }

  private static List<Message> toldInOneInterval(NodeRig rig) {
    rig.sent.clear();
    for (int i = 0; i < 5; i++) {
      rig.node().tick();
    }
    return told(rig);
  }

  /** The leader of term 1, which has applied its first entry. */
  private static NodeRig leading(int voterCount) {
    NodeRig rig = new NodeRig(voterCount).start();
    rig.lead();
    rig.receive(2, new Message.AppendEntriesAccepted(1, 1));
    runAll(rig.logWork);
    runAll(rig.applyWork);
    return rig;
  }

  /** A follower of node 2, which has applied two entries. */
  private static NodeRig following(int voterCount) {
    NodeRig rig = new NodeRig(voterCount).start();
    rig.receive(2, append(1, 0, 0, 2, 1, 1));
    runAll(rig.logWork);
    runAll(rig.applyWork);
    return rig;
  }
}
