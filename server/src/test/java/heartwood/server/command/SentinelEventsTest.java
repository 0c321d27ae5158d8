package heartwood.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.ClusterMember;
import heartwood.server.report.ClusterMember.Health;
import heartwood.server.report.ClusterMember.Vote;
import heartwood.server.report.SentinelView;
import heartwood.server.report.Topology;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The events of node 3. Libraries split their texts by position, so each word counts. */
class SentinelEventsTest implements SentinelView {
  private final Set<Integer> members = new TreeSet<>(Set.of(1, 2, 3));
  private final Set<Integer> dead = new HashSet<>();
  private final List<String> published = new ArrayList<>();
  private final SentinelEvents events =
      new SentinelEvents("app", this, (channel, text) -> published.add(channel + " " + text));
  private int master = 1;
  private int silent;
  private int replicaPort = 30;

  @BeforeEach
  void learnTheCluster() {
    refresh();
  }

  @Test
  void nothingIsPublishedWithoutAChange() {
    assertThat(refresh()).isEmpty();
  }

  @Test
  void aMasterDiesAndReturnsAsAReplica() {
    dead.add(1);
    assertThat(refresh())
        .containsExactly("+sdown master app h1 20", "+sdown sentinel id1 h1 40 @ app h1 20");

    master = 2;
    assertThat(refresh())
        .containsExactly(
            "+odown master app h1 20 #quorum 2/2",
            "+slave-reconf-done slave h3:30 h3 30 @ app h1 20",
            "+switch-master app h1 20 h2 20",
            "+slave slave h1:30 h1 30 @ app h2 20",
            "+sdown slave h1:30 h1 30 @ app h2 20",
            "+slave slave h3:30 h3 30 @ app h2 20");

    dead.clear();
    assertThat(refresh())
        .containsExactly(
            "-sdown slave h1:30 h1 30 @ app h2 20", "-sdown sentinel id1 h1 40 @ app h2 20");
  }

  @Test
  void aSwitchWithoutAFailureNamesAllReplicas() {
    master = 2;

    assertThat(refresh())
        .containsExactly(
            "+slave-reconf-done slave h3:30 h3 30 @ app h1 20",
            "+switch-master app h1 20 h2 20",
            "+slave slave h1:30 h1 30 @ app h2 20",
            "+slave slave h3:30 h3 30 @ app h2 20");
  }

  @Test
  void aFrozenReplicaIsDownAlthoughItsConnectionIsOpen() {
    silent = 2;

    assertThat(refresh()).contains("+sdown slave h2:30 h2 30 @ app h1 20");
  }

  @Test
  void membersAreAddedAndRemoved() {
    members.add(4);
    members.remove(2);

    assertThat(refresh())
        .containsExactly(
            "+slave slave h4:30 h4 30 @ app h1 20",
            "+sentinel sentinel id4 h4 40 @ app h1 20",
            "+sdown slave h2:30 h2 30 @ app h1 20",
            "+sdown sentinel id2 h2 40 @ app h1 20");
  }

  @Test
  void aReplicaOnAnotherPortIsNew() {
    replicaPort = 31;

    assertThat(refresh())
        .contains("+slave slave h2:31 h2 31 @ app h1 20", "+sdown slave h2:30 h2 30 @ app h1 20");
  }

  private List<String> refresh() {
    published.clear();
    events.refresh(
        new Topology("id3", "id3", true, true, 1, members.stream().map(this::member).toList()));
    return published;
  }

  private ClusterMember member(int number) {
    return new ClusterMember(
        "id" + number,
        number,
        Vote.VOTER,
        "h" + number,
        "",
        10,
        20,
        50,
        Health.ONLINE,
        !dead.contains(number),
        0,
        0,
        0,
        0);
  }

  @Override
  public int master() {
    return master;
  }

  @Override
  public boolean isCutOff() {
    return false;
  }

  @Override
  public boolean isSilent(int member) {
    return member == silent;
  }

  @Override
  public int port(int member) {
    return 40;
  }

  @Override
  public int replicaPort(int member) {
    return replicaPort;
  }
}
