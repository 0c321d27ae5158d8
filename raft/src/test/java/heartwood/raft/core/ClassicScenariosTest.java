package heartwood.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The standard scenarios for any Raft, with three nodes and with five. After each step {@link
 * TestCluster} checks that terms and commit indexes grow, that each term has only one leader, and
 * that all nodes apply the same entries.
 */
class ClassicScenariosTest {
  private static final int TIMEOUT = TestNode.OPTIONS.electionTimeoutTicks();

  /** 1. Normal operation: every proposal is applied on all nodes, once and in order. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void normalOperation(int nodes) {
    TestCluster cluster = new TestCluster(nodes);
    int leader = cluster.awaitLeader();

    proposeAndWait(cluster, leader, 10, 11, 12);

    for (int number : cluster.numbers()) {
      assertThat(cluster.appliedLengths(number)).containsExactly(10, 11, 12);
      assertThat(cluster.core(number).leader()).isEqualTo(TestNode.node(leader));
    }
  }

  /** 2. The leader dies: another node takes over and has all committed entries. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void leaderCrash(int nodes) {
    TestCluster cluster = new TestCluster(nodes);
    int first = cluster.awaitLeader();
    proposeAndWait(cluster, first, 10);
    long term = cluster.core(first).currentTerm();

    cluster.kill(first);
    int second = cluster.awaitLeader();
    proposeAndWait(cluster, second, 11);
    cluster.restart(first);
    cluster.tick(3 * TIMEOUT);

    assertThat(second).isNotEqualTo(first);
    assertThat(cluster.core(second).currentTerm()).isGreaterThan(term);
    for (int number : cluster.numbers()) {
      assertThat(cluster.appliedLengths(number)).containsExactly(10, 11);
    }
  }

  /** 3. A minority of followers dies: the others go on, and the followers catch up later. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void followerCrash(int nodes) {
    TestCluster cluster = new TestCluster(nodes);
    int leader = cluster.awaitLeader();
    List<Integer> dead = cluster.others(leader).subList(0, (nodes - 1) / 2);

    dead.forEach(cluster::kill);
    proposeAndWait(cluster, leader, 10, 11);
    assertThat(cluster.appliedLengths(leader)).containsExactly(10, 11);
    dead.forEach(cluster::restart);
    cluster.tick(3 * TIMEOUT);

    for (int number : cluster.numbers()) {
      assertThat(cluster.appliedLengths(number)).containsExactly(10, 11);
    }
    assertThat(cluster.leaders()).containsExactly(leader);
  }

  /**
   * 4. Split brain: the side without a majority commits nothing, steps down, and later adopts the
   * other side's log.
   */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void splitBrain(int nodes) {
    TestCluster cluster = new TestCluster(nodes);
    int old = cluster.awaitLeader();
    proposeAndWait(cluster, old, 10);
    List<Integer> minority = new ArrayList<>(cluster.others(old).subList(0, (nodes - 1) / 2 - 1));
    minority.add(old);

    cluster.isolate(minority.toArray(Integer[]::new));
    cluster.propose(old, 99);
    long committed = cluster.core(old).commitIndex();
    cluster.tick(4 * TIMEOUT);
    assertThat(cluster.core(old).isLeader()).as("without a majority").isFalse();
    assertThat(cluster.core(old).commitIndex()).isEqualTo(committed);
    int leader = cluster.awaitLeader();
    proposeAndWait(cluster, leader, 11);
    cluster.heal();
    cluster.tick(4 * TIMEOUT);

    for (int number : cluster.numbers()) {
      assertThat(cluster.appliedLengths(number)).containsExactly(10, 11);
    }
  }

  /** 5. The commit index advances only when a majority has the entry (§5.3). */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void commitIndexAdvance(int nodes) {
    TestCluster cluster = new TestCluster(nodes);
    int leader = cluster.awaitLeader();
    List<Integer> dead = cluster.others(leader).subList(0, nodes / 2);
    dead.forEach(cluster::kill);
    long before = cluster.core(leader).commitIndex();

    cluster.isolate(leader);
    cluster.propose(leader, 10);
    cluster.tick(TIMEOUT / 2);
    assertThat(cluster.core(leader).commitIndex()).isEqualTo(before);
    cluster.heal();
    cluster.tick(3 * TIMEOUT); // The entry was lost. The leader sends it again.

    assertThat(cluster.core(leader).commitIndex()).isEqualTo(before + 1);
    assertThat(cluster.appliedLengths(leader)).containsExactly(10);
  }

  /** 6. Log replication: uncommitted entries of an old term are replaced (§5.3). */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void logReplication(int nodes) {
    TestCluster cluster = new TestCluster(nodes);
    int old = cluster.awaitLeader();
    cluster.isolate(old);
    for (int bytes = 90; bytes < 95; bytes++) {
      cluster.propose(old, bytes); // More entries than the others will have, but uncommitted ones.
    }
    cluster.kill(old);
    int leader = cluster.awaitLeader();
    proposeAndWait(cluster, leader, 10);
    cluster.restart(old);
    cluster.heal();
    cluster.tick(4 * TIMEOUT);

    assertThat(cluster.core(old).lastIndex()).isEqualTo(cluster.core(leader).lastIndex());
    assertThat(cluster.applied(old)).isEqualTo(cluster.applied(leader));
  }

  /**
   * 7. All state machines get the same entries in the same order, whichever nodes die and return.
   */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void stateMachineConsistency(int nodes) {
    TestCluster cluster = new TestCluster(nodes);
    turmoil(cluster, nodes, 7);

    int leader = cluster.awaitLeader();
    cluster.tick(4 * TIMEOUT);
    for (int number : cluster.numbers()) {
      assertThat(cluster.applied(number)).isEqualTo(cluster.applied(leader)).isNotEmpty();
    }
  }

  /** 8. Terms only grow, also on disk, and no node changes its vote in a term. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void termMonotonicity(int nodes) {
    TestCluster cluster = new TestCluster(nodes);
    cluster.awaitLeader();
    for (int round = 0; round < 10; round++) {
      int leader = cluster.awaitLeader();
      long term = cluster.core(leader).currentTerm();
      cluster.kill(leader);
      int next = cluster.awaitLeader();
      assertThat(cluster.core(next).currentTerm()).isGreaterThan(term);
      cluster.restart(leader);
      assertThat(cluster.core(leader).currentTerm()).isEqualTo(term);
      cluster.tick(2 * TIMEOUT);
      assertThat(cluster.core(leader).currentTerm()).isGreaterThan(term);
    }
  }

  /** 9. No commit index ever exceeds the log or decreases. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void commitIndexStaysWithinTheLog(int nodes) {
    for (long seed = 1; seed <= Sizes.of("turmoil.seeds", 5, 20); seed++) {
      TestCluster cluster = new TestCluster(nodes); // It checks every step.
      turmoil(cluster, nodes, seed);
      int leader = cluster.awaitLeader();
      assertThat(cluster.core(leader).commitIndex()).isEqualTo(cluster.core(leader).lastIndex());
    }
  }

  /** 10. A reachable leader stays in office, even when an isolated node returns (§9.6). */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void leaderStability(int nodes) {
    TestCluster cluster = new TestCluster(nodes);
    int leader = cluster.awaitLeader();
    long term = cluster.core(leader).currentTerm();

    cluster.tick(100 * TIMEOUT);
    cluster.isolate(cluster.others(leader).get(0));
    cluster.tick(20 * TIMEOUT);
    cluster.heal();
    cluster.tick(20 * TIMEOUT);

    assertThat(cluster.leaders()).containsExactly(leader);
    for (int number : cluster.numbers()) {
      assertThat(cluster.core(number).currentTerm()).isEqualTo(term);
    }
  }

  private static void proposeAndWait(TestCluster cluster, int leader, int... lengths) {
    for (int length : lengths) {
      cluster.propose(leader, length);
    }
    cluster.tick(TIMEOUT);
  }

  /** Kills and restarts nodes, breaks and heals links, and proposes entries to leaders. */
  private static void turmoil(TestCluster cluster, int nodes, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int down = 0;
    for (int i = 0; i < 300; i++) {
      switch (random.nextInt(6)) {
        case 0 -> {
          if (down == 0) {
            down = 1 + random.nextInt(nodes);
            cluster.kill(down);
          } else {
            cluster.restart(down);
            down = 0;
          }
        }
        case 1 -> cluster.isolate(1 + random.nextInt(nodes));
        case 2 -> cluster.heal();
        default -> {
          int bytes = 2 + i;
          cluster.leaders().forEach(leader -> cluster.propose(leader, bytes));
        }
      }
      cluster.tick(random.nextInt(TIMEOUT));
    }
    cluster.heal();
    if (down != 0) {
      cluster.restart(down);
    }
  }
}
