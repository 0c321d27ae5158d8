package heartwood.tests.simulation;

import static heartwood.engine.version.ClusterVersion.FLOOR;
import static heartwood.engine.version.ClusterVersion.LATEST;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.script.ScriptThread;
import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.consensus.PeerAdmission.Refusal;
import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The founding of a cluster and the raise of old data. {@link VersionPlan} checks each entry. */
class VersionSimulationTest {
  private static final long SECOND = 1_000_000;
  private static final int MAX_SECONDS = 10;
  private static final NodeId THIRD = new NodeId(3);

  private final Simulation simulation = Simulation.withoutFaults(7, SimulationMode.NODE, 3, null);
  private final KeyspaceWorkload workload = (KeyspaceWorkload) simulation.workload();
  private final VersionPlan versions = workload.versions();

  @Test
  void twoOfThreeFoundTheClusterAtTheNewestVersionWithItsFirstValues() {
    FirstValueChecker values = workload.withFirstValues();
    simulation.run(
        () -> {
          simulation.split(Set.of(THIRD));
          awaitVersions(LATEST, LATEST, 0);
          assertThat(values.founder()).isIn(1L, 2L);

          simulation.rejoin();
          awaitVersions(LATEST, LATEST, LATEST);
        });
  }

  @Test
  @Tag("long")
  void founderThatIsHeldBackIsObeyed() {
    versions.hold(new NodeId(2), FLOOR);
    simulation.run(
        () -> {
          simulation.split(Set.of(THIRD));
          awaitVersions(FLOOR, FLOOR, 0);
          simulation.rejoin();
          awaitVersions(FLOOR, FLOOR, FLOOR);
        });
  }

  @Test
  void latecomerThatIsHeldBackGetsNoDataUntilItIsReleased() {
    versions.hold(THIRD, FLOOR);
    simulation.run(
        () -> {
          simulation.split(Set.of(THIRD));
          awaitVersions(LATEST, LATEST, 0);
          simulation.rejoin();
          simulation.runFor(2 * SECOND);

          assertThat(versions()).containsExactly(LATEST, LATEST, 0);
          KeyspaceProcess leader = processOf(simulation.someLeader());
          assertThat(leader.engine().peerAdmission().refusals().values())
              .extracting(Refusal::reason)
              .containsExactly("The cluster-version-max of n3 is below cluster version 13.");

          versions.release(THIRD);
          awaitVersions(LATEST, LATEST, LATEST);
        });
  }

  @Test
  void majorityRaisesOldDataToTheFloorAndNoFurther() {
    versions.beginWithDataOf(2);
    simulation.run(
        () -> {
          simulation.split(Set.of(THIRD));
          awaitVersions(FLOOR, FLOOR, 0);
          simulation.runFor(SECOND);
          assertThat(versions()).containsExactly(FLOOR, FLOOR, 0);

          simulation.rejoin();
          awaitVersions(LATEST, LATEST, LATEST);
        });
  }

  @Test
  void memberThatWasHeardBelowTheFloorPreventsTheRaiseAlsoWhileItIsSilent() {
    versions.beginWithDataOf(FLOOR - 1);
    versions.hold(THIRD, FLOOR - 1);
    simulation.run(
        () -> {
          awaitVersions(FLOOR - 1, FLOOR - 1, FLOOR - 1);
          simulation.runFor(SECOND);
          assertThat(simulation.someLeader().id()).as("the node that can serve").isEqualTo(THIRD);

          simulation.split(Set.of(THIRD));
          simulation.runFor(7 * SECOND);
          assertThat(versions()).containsOnly(FLOOR - 1);
          assertThat(workload.acknowledgedWrites()).isZero();

          versions.release(THIRD);
          simulation.rejoin();
          awaitVersions(LATEST, LATEST, LATEST);
        });
  }

  @Test
  @Tag("long")
  void removalOfALostMemberThatWasHeldBelowTheFloorAllowsTheRaise() {
    Simulation faulty = new Simulation(97, SimulationMode.NODE);

    ScriptThread.run(() -> faulty.run(20_000));

    assertThat(faulty.coverage().count("old data raised")).isPositive();
  }

  private void awaitVersions(Integer... expected) {
    for (int i = 0; i < 100 * MAX_SECONDS && !versions().equals(List.of(expected)); i++) {
      simulation.runFor(SECOND / 100);
    }
    assertThat(versions()).containsExactly(expected);
  }

  private List<Integer> versions() {
    return simulation.nodes().stream()
        .limit(3)
        .map(node -> processOf(node).state().applied().clusterVersion())
        .toList();
  }

  private KeyspaceProcess processOf(SimNode node) {
    return Objects.requireNonNull(workload.server(node).process());
  }
}
