package heartwood.server.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.RaftNodeBuilder;
import heartwood.server.cluster.health.VoterLinks.Link;
import heartwood.server.cluster.leadership.LeaderPriority;
import heartwood.testsupport.Sizes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Raft nodes with gossip and priorities, in virtual time, on a network with broken links. */
class VoterLinksTest {
  private static final int TICKS_PER_SECOND = 20;

  static IntStream clusterSizes() {
    return IntStream.of(3, 5).limit(Sizes.of("priority.clusters", 1, 2));
  }

  @ParameterizedTest
  @MethodSource("clusterSizes")
  void transferForPriorityTakesNoNodeOutOfService(int size) {
    for (Set<Link> fault : singleFaults(size)) {
      for (int preferred = 0; preferred <= size; preferred++) {
        Cluster cluster = new Cluster(size);
        cluster.cut = fault;
        cluster.run(10);
        int leader = cluster.leader();
        List<Integer> serving = cluster.reachedBy(leader);
        long term = cluster.node(leader).core().currentTerm();

        cluster.preferred = preferred;
        cluster.run(40);

        String what = fault + ", preferred " + preferred + ", leader " + leader;
        boolean isBetter =
            preferred != 0
                && preferred != leader
                && cluster.reachedBy(preferred).containsAll(serving);
        assertThat(cluster.leader()).as(what).isEqualTo(isBetter ? preferred : leader);
        assertThat(cluster.node(leader).core().currentTerm())
            .as(what)
            .isEqualTo(isBetter ? term + 1 : term);
        assertThat(cluster.reachedBy(cluster.leader())).as(what).containsAll(serving);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void everyVoterThatHearsAllNamesTheBrokenLink(int size) {
    for (Set<Link> fault : singleFaults(size)) {
      Cluster cluster = new Cluster(size);
      cluster.cut = fault;

      cluster.run(5);

      for (int number = 1; number <= size; number++) {
        if (cluster.reachedBy(number).size() == size) {
          assertThat(cluster.links(number).broken()).containsExactlyInAnyOrderElementsOf(fault);
        }
        assertThat(cluster.links(number).isAwaitingLinks()).as("it had its links").isFalse();
      }
    }
  }

  @Test
  void stoppingLeaderChoosesAVoterWithAllLinks() {
    Cluster cluster = new Cluster(5);
    cluster.cut = Set.of(link(2, 3));
    cluster.run(5);

    cluster.node(1).transferLeadership(null);
    cluster.run(1);

    assertThat(cluster.leader()).isIn(4, 5);
  }

  @Test
  void restartedVoterWaitsForBothDirectionsWithEachLiveVoter() {
    for (Link broken : List.of(link(2, 3), link(3, 2))) {
      Cluster cluster = new Cluster(3);
      cluster.cut = Set.of(broken);
      cluster.run(5);
      cluster.forgetLinks(3);

      cluster.run(5);
      assertThat(cluster.links(3).isAwaitingLinks()).isTrue();

      cluster.cut = Set.of();
      cluster.run(2);
      assertThat(cluster.links(3).isAwaitingLinks()).isFalse();
    }
  }

  @Test
  void voterThatIsDownForEveryoneHoldsNobodyBack() {
    Cluster cluster = new Cluster(3);
    cluster.cut = Set.of(link(1, 2), link(2, 1), link(2, 3), link(3, 2));
    cluster.run(5);
    cluster.forgetLinks(3);
    cluster.preferred = 3;

    cluster.run(40);

    assertThat(cluster.links(3).isAwaitingLinks()).isFalse();
    assertThat(cluster.links(1).broken()).isEmpty();
    assertThat(cluster.leader()).isEqualTo(3);
  }

  /** Each direction between two voters, and each pair of directions. */
  private static List<Set<Link>> singleFaults(int size) {
    List<Set<Link>> faults = new ArrayList<>();
    for (int one = 1; one <= size; one++) {
      for (int other = one + 1; other <= size; other++) {
        faults.add(Set.of(link(one, other)));
        faults.add(Set.of(link(other, one)));
        faults.add(Set.of(link(one, other), link(other, one)));
      }
    }
    return faults;
  }

  private static Link link(int from, int to) {
    return new Link(new NodeId(from), new NodeId(to));
  }

  /** The first node leads at the start. */
  private static final class Cluster {
    Set<Link> cut = Set.of();

    /** The numbers of two special nodes; 0 for none. */
    int preferred;

    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<VoterLinks> links = new ArrayList<>();
    private final List<LeaderPriority> policies = new ArrayList<>();

    Cluster(int size) {
      List<NodeId> ids = IntStream.rangeClosed(1, size).mapToObj(NodeId::new).toList();
      for (NodeId id : ids) {
        RaftNode node =
            new RaftNodeBuilder(id, new MemoryLog(new NodeIdentity(1, id, 1)))
                .voters(ids)
                .transport(
                    (to, message) ->
                        send(
                            id.number(), to.number(), () -> node(to.number()).receive(id, message)))
                .loop(loop::add)
                .onCommand((command, proposal) -> {})
                .build();
        nodes.add(node);
        links.add(newLinks(node));
        policies.add(
            new LeaderPriority(node, () -> priority(id.number()), peer -> true, TICKS_PER_SECOND));
      }
      nodes.forEach(RaftNode::start);
      run(10);
      node(leader()).transferLeadership(ids.get(0));
      run(1);
      assertThat(leader()).isEqualTo(1);
    }

    private static VoterLinks newLinks(RaftNode node) {
      return new VoterLinks(node, 3L * TICKS_PER_SECOND, () -> {});
    }

    RaftNode node(int number) {
      return nodes.get(number - 1);
    }

    VoterLinks links(int number) {
      return links.get(number - 1);
    }

    /** As after a restart. */
    void forgetLinks(int number) {
      links.set(number - 1, newLinks(node(number)));
    }

    int leader() {
      return IntStream.rangeClosed(1, nodes.size())
          .filter(number -> node(number).isLeader())
          .findFirst()
          .orElseThrow();
    }

    /** The nodes that serve while a node leads, judged by the network alone. */
    List<Integer> reachedBy(int leader) {
      return IntStream.rangeClosed(1, nodes.size())
          .filter(other -> !cut.contains(link(leader, other)) && !cut.contains(link(other, leader)))
          .boxed()
          .toList();
    }

    void run(int seconds) {
      for (int tick = 0; tick < seconds * TICKS_PER_SECOND; tick++) {
        if (tick % TICKS_PER_SECOND == 0) {
          IntStream.rangeClosed(1, nodes.size()).forEach(this::gossip);
        }
        nodes.forEach(RaftNode::tick);
        links.forEach(each -> each.tick(1));
        policies.forEach(each -> each.tick(1));
        while (!loop.isEmpty()) {
          loop.remove().run();
        }
      }
    }

    private void gossip(int from) {
      Set<NodeId> hears = links(from).heardPeers();
      for (int number = 1; number <= nodes.size(); number++) {
        int to = number;
        send(
            from,
            to,
            () -> {
              links(to).heard(new NodeId(from), hears);
              policies.get(to - 1).heard(new NodeId(from), priority(from));
            });
      }
    }

    private int priority(int number) {
      return number == preferred ? 10 : 0;
    }

    private void send(int from, int to, Runnable arrival) {
      if (from != to && !cut.contains(link(from, to))) {
        loop.add(arrival);
      }
    }
  }
}
