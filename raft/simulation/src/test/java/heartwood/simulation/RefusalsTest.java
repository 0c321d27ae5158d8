package heartwood.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.core.MembershipChange;
import heartwood.raft.core.RaftCore;
import java.util.function.BiConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Refused connections in a cluster with one client, and without leases or other faults. */
class RefusalsTest {
  private static final int SEEDS = Integer.getInteger("refusals.seeds", 2);
  private static final long TIMEOUT_MICROS = 300_000;

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5})
  void aDeadLeaderIsReplacedInAThirdOfTheTimeout(int voterCount) {
    run(voterCount, RefusalsTest::killAndExpectSuccessor);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void aJointConfigurationElectsAsFast(int voterCount) {
    run(
        voterCount,
        (simulation, leader) -> {
          SimNode follower = followerOf(simulation);
          leader.changeMembership(new MembershipChange.Remove(follower.id()));
          for (int i = 0; i < 1000 && !core(follower).configuration().isJoint(); i++) {
            simulation.step();
          }
          assertThat(core(follower).configuration().isJoint()).isTrue();
          killAndExpectSuccessor(simulation, leader);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void oneFlappingLinkCausesNoElection(int voterCount) {
    run(
        voterCount,
        (simulation, leader) -> {
          long term = core(leader).currentTerm();
          long preVotes = simulation.coverage().count("became PRE_CANDIDATE");

          for (int flap = 0; flap < 10; flap++) {
            simulation.refusals().reject(followerOf(simulation), leader);
            simulation.runFor(simulation.random().skewedUpTo(TIMEOUT_MICROS));
            simulation.network().heal();
            simulation.runFor(simulation.random().skewedUpTo(TIMEOUT_MICROS));
          }

          assertThat(simulation.coverage().count("became PRE_CANDIDATE")).isGreaterThan(preVotes);
          assertThat(simulation.nodes()).allMatch(node -> core(node).currentTerm() == term);
          assertThat(leader.isLeader()).isTrue();
        });
  }

  private static void killAndExpectSuccessor(Simulation simulation, SimNode leader) {
    long elections = simulation.coverage().count("became LEADER");

    simulation.killForGood(leader);
    simulation.runFor(TIMEOUT_MICROS / 3);

    assertThat(simulation.coverage().count("became LEADER")).isGreaterThan(elections);
  }

  private static void run(int voterCount, BiConsumer<Simulation, SimNode> script) {
    for (long seed = 2; seed <= 2L * SEEDS; seed += 2) { // Odd seeds use leases.
      Simulation simulation =
          Simulation.withoutFaults(seed, RegisterWorkload.MODE, voterCount, null);
      simulation.run(
          () -> {
            simulation.runFor(6 * TIMEOUT_MICROS);
            Workload.User client = simulation.workload().any();
            client.begin();
            simulation.runFor(TIMEOUT_MICROS / 3);
            script.accept(simulation, simulation.someLeader());
            client.end();
          });
    }
  }

  private static SimNode followerOf(Simulation simulation) {
    return simulation.nodes().stream().filter(node -> !node.isLeader()).findFirst().orElseThrow();
  }

  private static RaftCore core(SimNode node) {
    return requireNonNull(node.core());
  }
}
