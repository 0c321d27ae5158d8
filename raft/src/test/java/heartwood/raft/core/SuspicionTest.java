package heartwood.raft.core;

import static heartwood.raft.core.TestNode.accepted;
import static heartwood.raft.core.TestNode.append;
import static heartwood.raft.core.TestNode.followerOf;
import static heartwood.raft.core.TestNode.granted;
import static heartwood.raft.core.TestNode.heartbeat;
import static heartwood.raft.core.TestNode.leaderOf;
import static heartwood.raft.core.TestNode.refused;
import static heartwood.raft.core.TestNode.requestPreVote;
import static heartwood.raft.core.TestNode.requestVote;
import static heartwood.raft.core.TestNode.sent;
import static heartwood.raft.core.TestNode.term;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message;
import org.junit.jupiter.api.Test;

/** A node whose log may have lost its end, and its leader. */
class SuspicionTest {
  private static TestNode suspect() {
    TestNode node = followerOf(3, term(2)).withLogTerms(1, 2).build();
    node.step(new Input.LogSuspect(2));
    return node;
  }

  @Test
  void suspectDoesNotVote() {
    TestNode node = suspect();

    assertThat(sent(node.receive(3, requestPreVote(3, 9, 2))))
        .containsExactly(new Message.RequestVoteReply(2, true, false));
    node.receive(3, requestVote(3, 9, 2));
    assertThat(sent(node.persistAll())).containsExactly(refused(3));
  }

  @Test
  void suspectDoesNotStand() {
    TestNode node = suspect();

    assertThat(sent(node.tick(1000))).isEmpty();
    node.receive(2, new Message.TimeoutNow(2));
    assertThat(node.core().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void suspectAsksTheLeaderOfItsTermForAnotherTerm() {
    TestNode node = suspect();

    assertThat(sent(node.receive(2, heartbeat(2, 9)))).containsExactly(new Message.TermWanted(2));
    assertThat(node.core().commitIndex()).isZero();
  }

  @Test
  void onlyADurableEntryOfALaterTermEndsTheSuspicion() {
    TestNode node = suspect();

    node.receive(2, append(3, 2, 2, 0, 2));
    node.persistAll();
    node.receive(2, append(3, 3, 2, 0, 3));
    assertThat(node.core().isSuspect()).isTrue();
    node.persistAll();
    assertThat(node.core().isSuspect()).isFalse();
  }

  @Test
  void leaderStandsAgainAndForgetsWhatTheSuspectAcknowledged() {
    TestNode leader = leaderOf(3, term(2)).build();
    leader.receive(2, accepted(2, 1));

    leader.receive(2, new Message.TermWanted(2));
    leader.persistAll();
    leader.receive(3, granted(3));
    leader.receive(2, accepted(2, 1));
    leader.receive(2, new Message.TermWanted(2));

    assertThat(leader.core().isLeader()).isTrue();
    assertThat(leader.core().currentTerm()).isEqualTo(3);
    assertThat(leader.core().matchIndex(TestNode.node(2))).isZero();
  }
}
