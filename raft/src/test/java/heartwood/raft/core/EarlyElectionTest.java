package heartwood.raft.core;

import static heartwood.raft.core.TestNode.followerOf;
import static heartwood.raft.core.TestNode.leaderOf;
import static heartwood.raft.core.TestNode.node;
import static heartwood.raft.core.TestNode.nodes;
import static heartwood.raft.core.TestNode.requestPreVote;
import static heartwood.raft.core.TestNode.sent;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message.Heartbeat;
import heartwood.raft.message.Message.HeartbeatReply;
import heartwood.raft.message.Message.RequestVoteReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class EarlyElectionTest {
  private static final int TIMEOUT = TestNode.OPTIONS.electionTimeoutTicks();
  private static final Heartbeat NO_PROMISE = new Heartbeat(1, 0, 0, false);

  private final TestNode follower = followerOf(3, 1).withLogTerms(1, 1).build();

  @Test
  void onlyARefusalByTheLeaderStartsAPreVote() {
    follower.receive(3, NO_PROMISE);

    assertThat(follower.step(new Input.ConnectionRefused(node(2)))).isEmpty();
    assertThat(grantsPreVote(9)).isFalse();
    assertThat(sent(loseLeader(), 2)).containsExactly(requestPreVote(2, 2, 1));
  }

  @Test
  void aPreVoteThatCameBeforeTheRefusalIsAnsweredAgain() {
    follower.receive(3, NO_PROMISE);
    assertThat(grantsPreVote(9)).isFalse();

    assertThat(sent(follower.step(new Input.ConnectionRefused(node(3)))))
        .containsExactly(new RequestVoteReply(2, true, true));
  }

  @Test
  void aVoteIsGivenAlthoughALateHeartbeatCameBetween() {
    loseLeader();
    follower.receive(3, NO_PROMISE);
    follower.receive(2, TestNode.requestVote(2, 2, 1));

    follower.step(new Input.ConnectionRefused(node(3)));

    assertThat(sent(follower.persistAll())).containsExactly(TestNode.granted(2));
  }

  @Test
  void aCandidateCountsSecondAnswers() {
    loseLeader();
    follower.receive(2, new RequestVoteReply(1, true, false));
    follower.receive(3, new RequestVoteReply(1, true, false));
    follower.receive(2, new RequestVoteReply(2, true, true));
    follower.persistAll();

    follower.receive(2, TestNode.refused(2));
    follower.receive(2, TestNode.granted(2));

    assertThat(follower.core().isLeader()).isTrue();
  }

  static List<Input> promises() {
    return List.of(new Input.Start(), new Input.Receive(node(3), new Heartbeat(1, 0, 0)));
  }

  @ParameterizedTest
  @MethodSource("promises")
  void aPromiseIsNeverCutShort(Input promise) {
    follower.step(promise);

    assertThat(loseLeader()).isEmpty();
    assertThat(follower.tick(TIMEOUT - 1)).isEmpty();
    assertThat(grantsPreVote(9)).isFalse();
    assertThat(sent(follower.tick(1), 2)).containsExactly(requestPreVote(2, 2, 1));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theBetterCandidateRefusesAndStandsAtOnce(int lastIndex) {
    loseLeader();

    assertThat(sent(follower.receive(2, requestPreVote(2, lastIndex, 1)), 2))
        .containsExactly(new RequestVoteReply(1, true, false), requestPreVote(2, 2, 1));
  }

  @Test
  void theWorseCandidateWithdraws() {
    loseLeader();

    assertThat(grantsPreVote(3)).isTrue();
    assertThat(grantsPreVote(1)).isFalse();
    assertThat(follower.core().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void aCandidateThatCannotWinStopsRefusingEqualLogs() {
    loseLeader();
    follower.tick(2 * TIMEOUT);

    assertThat(grantsPreVote(2)).isTrue();
  }

  @Test
  void aHeartbeatEndsTheEarlyElection() {
    loseLeader();
    follower.receive(3, NO_PROMISE);

    assertThat(grantsPreVote(9)).isFalse();
    assertThat(follower.tick(TIMEOUT - 1)).isEmpty();
  }

  static List<Input> weaknesses() {
    return List.of(new Input.Limping(nodes(1)), new Input.DiskLow(true), new Input.StateLost());
  }

  @ParameterizedTest
  @MethodSource("weaknesses")
  void anUnfitNodeVotesEarlyButDoesNotStand(Input weakness) {
    follower.step(weakness);

    assertThat(loseLeader()).isEmpty();
    assertThat(grantsPreVote(2)).isTrue();
  }

  @Test
  void aNodeThatIsBehindYieldsToAnEqualLog() {
    follower.step(new Input.Behind(nodes(1)));

    assertThat(loseLeader()).isEmpty();
    assertThat(grantsPreVote(2)).isTrue();
  }

  @Test
  void aNodeThatIsBehindStandsAtOnceIfItsLogIsLonger() {
    follower.step(new Input.Behind(nodes(1)));
    loseLeader();

    assertThat(sent(follower.receive(2, requestPreVote(2, 1, 1)), 2))
        .containsExactly(new RequestVoteReply(1, true, false), requestPreVote(2, 2, 1));
  }

  @Test
  void aNodeThatIsBehindStandsAfterTheOthersTurns() {
    follower.step(new Input.Behind(nodes(1)));
    loseLeader();

    assertThat(sent(follower.tick(2), 2)).containsExactly(requestPreVote(2, 2, 1));
  }

  @Test
  void nodesThatAreAllBehindLoseNoTime() {
    follower.step(new Input.Behind(nodes(1, 2)));

    assertThat(sent(loseLeader(), 2)).containsExactly(requestPreVote(2, 2, 1));
  }

  @Test
  void aSuspectNeitherVotesNorStands() {
    follower.step(new Input.LogSuspect(1));
    follower.receive(3, new Heartbeat(2, 0, 0, false));
    follower.persistAll();

    assertThat(follower.step(new Input.ConnectionRefused(node(3)))).isEmpty();
    assertThat(sent(follower.receive(2, requestPreVote(3, 9, 2))))
        .containsExactly(new RequestVoteReply(2, true, false));
  }

  @Test
  void onlyARoundForALeaseAsksForPromises() {
    TestNode leader = leaderOf(3, 1).build();
    leader.receive(2, TestNode.accepted(1, 1));
    assertThat(sent(leader.tick(1), 2)).containsExactly(new Heartbeat(1, 1, 1, true));
    leader.step(new Input.AllowEarlyVotes());

    leader.step(new Input.ReadIndex(1, false));
    leader.step(new Input.ReadIndex(2, true));

    assertThat(sent(leader.tick(1), 2))
        .containsExactly(new Heartbeat(1, 1, 3, false), new Heartbeat(1, 1, 4, true));
    leader.receive(2, new HeartbeatReply(1, 3));
    assertThat(sent(leader.tick(1), 2)).containsExactly(new Heartbeat(1, 1, 5, true));
    leader.receive(2, new HeartbeatReply(1, 4));
    assertThat(sent(leader.tick(2), 2)).containsExactly(new Heartbeat(1, 1, 6, false));
  }

  private List<Effect> loseLeader() {
    follower.receive(3, NO_PROMISE);
    return follower.step(new Input.ConnectionRefused(node(3)));
  }

  private boolean grantsPreVote(long lastIndex) {
    return sent(follower.receive(2, requestPreVote(2, lastIndex, 1)))
        .contains(new RequestVoteReply(2, true, true));
  }
}
