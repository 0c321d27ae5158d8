package heartwood.raft.core;

import static heartwood.raft.core.TestNode.accepted;
import static heartwood.raft.core.TestNode.leaderOf;
import static heartwood.raft.core.TestNode.node;
import static heartwood.raft.core.TestNode.only;
import static heartwood.raft.core.TestNode.term;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A busy leader sends entries at once only to the followers that its majority needs. */
class HeldEntriesTest {
  private static final int MAX_HELD_BYTES = 100;

  @Test
  void firstEntryOfATickGoesToAllFollowersAndLaterOnesToTheFastest() {
    TestNode leader = leader(3);

    assertThat(receivers(leader.propose(10))).containsExactly(2, 3);
    leader.receive(3, accepted(1, 2));
    leader.receive(2, accepted(1, 2));

    assertThat(receivers(leader.propose(10))).containsExactly(3);
  }

  @Test
  void fiveVotersNeedTwoFollowers() {
    TestNode leader = leader(5);
    leader.propose(10);

    assertThat(receivers(leader.propose(10))).containsExactly(2, 3);
  }

  @Test
  void aSilentFollowerDelaysOneCommitByOneTick() {
    TestNode leader = holdingEntry3ForNode3();

    assertThat(receivers(leader.tick(1))).containsExactly(3);
    leader.receive(3, accepted(1, 3));

    assertThat(leader.core().commitIndex()).isEqualTo(3);
    assertThat(receivers(leader.propose(10))).contains(3);
  }

  @Test
  void largeBatchesAreNotDelayed() {
    assertThat(receivers(holdingEntry3ForNode3().propose(MAX_HELD_BYTES))).containsExactly(2, 3);
  }

  @Test
  void delayedEntriesAreSentAsSoonAsACommitNeedsThem() {
    for (Input need :
        List.of(
            new Input.Unreachable(node(2)),
            new Input.ReplicateNow(),
            new Input.TransferLeadership(node(3)),
            new Input.Receive(node(3), new Message.ReadIndexRequest(1, 1)))) {
      assertThat(receivers(holdingEntry3ForNode3().step(need))).as("%s", need).containsExactly(3);
    }
  }

  private static TestNode holdingEntry3ForNode3() {
    TestNode leader = leader(3);
    leader.propose(10);
    assertThat(receivers(leader.propose(10))).containsExactly(2);
    leader.persistAll();
    return leader;
  }

  /** Its followers have acknowledged the first entry in the order of their numbers. */
  private static TestNode leader(int voters) {
    TestNode leader =
        leaderOf(voters, term(1))
            .withOptions(TestNode.OPTIONS.withMaxHeldBytes(MAX_HELD_BYTES))
            .build();
    for (int follower = 2; follower <= voters; follower++) {
      leader.receive(follower, accepted(1, 1));
    }
    leader.tick(1);
    return leader;
  }

  private static List<Integer> receivers(List<Effect> effects) {
    return only(Effect.SendEntries.class, effects).stream()
        .map(send -> send.to().number())
        .toList();
  }
}
