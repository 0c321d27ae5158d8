package heartwood.raft.core;

import static heartwood.raft.core.TestNode.followerOf;
import static heartwood.raft.core.TestNode.heartbeat;
import static heartwood.raft.core.TestNode.node;
import static heartwood.raft.core.TestNode.requestVote;
import static heartwood.raft.core.TestNode.sent;
import static heartwood.raft.core.TestNode.term;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message.RequestVoteReply;
import org.junit.jupiter.api.Test;

/** A message that takes longer to arrive than an election timeout (Raft §5.2). */
class PartReceivedTest {
  private static final int TIMEOUT = TestNode.OPTIONS.electionTimeoutTicks();

  @Test
  void partialMessageFromTheLeaderResetsTheElectionTimer() {
    TestNode follower = followerOf(3, term(2)).build();
    follower.receive(2, heartbeat(2, 0));

    for (int i = 0; i < 10; i++) {
      follower.tick(TIMEOUT - 1);
      follower.step(new Input.PartReceived(node(2)));
    }

    assertThat(follower.core().role()).isEqualTo(Role.FOLLOWER);
    assertThat(sent(follower.receive(3, requestVote(3, 0, 0)), 3))
        .as("nor does it vote for others")
        .containsExactly(new RequestVoteReply(2, false, false));
  }

  @Test
  void partialMessageFromAnotherNodeIsIgnored() {
    TestNode follower = followerOf(3, term(2)).build();
    follower.receive(2, heartbeat(2, 0));

    for (int i = 0; i < 2 * TIMEOUT; i++) {
      follower.tick(1);
      follower.step(new Input.PartReceived(node(3)));
    }

    assertThat(follower.core().role()).isEqualTo(Role.PRE_CANDIDATE);
  }

  @Test
  void partialMessageDoesNotRestoreADeposedLeader() {
    TestNode voter = followerOf(3, term(2)).build();
    voter.receive(2, heartbeat(2, 0));
    voter.tick(TIMEOUT);
    voter.receive(3, requestVote(3, 0, 0));
    voter.persistAll();

    voter.step(new Input.PartReceived(node(2))); // The rest of a message of term 2.

    assertThat(voter.core().leader()).isNull();
    assertThat(voter.core().currentTerm()).isEqualTo(3);
    assertThat(voter.core().votedFor()).isEqualTo(node(3));
  }
}
