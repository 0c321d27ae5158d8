package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.report.NamedMaster;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MasterChoiceTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);
  private static final Configuration MEMBERS =
      Configuration.of(List.of(member(SELF), member(SECOND), member(THIRD)));

  private final LeadershipView leadership = new LeadershipView(System.nanoTime());
  private final PeerContacts contacts = new PeerContacts(SELF, MEMBERS);
  private final MasterChoice choice =
      new MasterChoice(
          SELF, () -> new MasterChoice.Ports(26_379, 0), leadership, contacts, 600_000);

  private static Member member(NodeId node) {
    return new Member(node, "127.0.0.1", 7000 + node.number(), 7100 + node.number(), 0, 0);
  }

  private void lead(long term, NodeId leader) {
    Member member = Objects.requireNonNull(MEMBERS.member(leader));
    leadership.set(new Leadership(leader.equals(SELF), term, member, member, System.nanoTime()));
  }

  private void reach(NodeId... peers) {
    contacts.refresh(Set.of(peers)::contains);
  }

  @Test
  void theFirstLeaderIsTheMaster() {
    assertThat(choice.master()).isZero();
    reach(SECOND, THIRD);
    lead(1, SELF);

    assertThat(choice.refresh(MEMBERS, node -> false)).isTrue();

    assertThat(choice.told()).isEqualTo(new NamedMaster(1, SELF));
    assertThat(choice.refresh(MEMBERS, node -> false)).isFalse();
  }

  @Test
  void aNewLeaderKeepsAMasterThatItReaches() {
    choice.heard(new NamedMaster(1, SECOND));
    reach(SECOND, THIRD);
    lead(2, SELF);

    choice.refresh(MEMBERS, node -> false);

    assertThat(choice.told()).isEqualTo(new NamedMaster(2, SECOND));
  }

  @Test
  void leaderReplacesALostMaster() {
    choice.heard(new NamedMaster(1, SECOND));
    reach(SECOND, THIRD);
    lead(2, SELF);
    choice.refresh(MEMBERS, node -> false);

    reach(THIRD);

    assertThat(choice.refresh(MEMBERS, node -> false)).isTrue();
    assertThat(choice.told()).isEqualTo(new NamedMaster(2, SELF));
  }

  @Test
  void followerReportsTheMasterChosenByTheLatestLeader() {
    lead(3, THIRD);
    choice.heard(new NamedMaster(3, THIRD));
    choice.heard(new NamedMaster(2, SECOND)); // From a leader that does not know yet that it lost.
    reach();

    assertThat(choice.refresh(MEMBERS, node -> false)).isFalse();

    assertThat(choice.master()).isEqualTo(3);
    assertThat(choice.told()).isNull();
  }

  @Test
  void nodeIsIsolatedAfterAnElectionTimeWithoutALeader() {
    assertThat(choice.isCutOff()).isFalse();

    leadership.set(
        new Leadership(false, 1, null, null, System.nanoTime() - TimeUnit.DAYS.toNanos(1)));

    assertThat(choice.isCutOff()).isTrue();
  }

  @Test
  void aLimpingMasterIsReplaced() {
    choice.heard(new NamedMaster(1, SECOND));
    reach(SECOND, THIRD);
    lead(2, SELF);

    choice.refresh(MEMBERS, SECOND::equals);

    assertThat(choice.master()).isEqualTo(1);
  }
}
