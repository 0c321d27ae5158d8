package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of leader while one voter has the whole log, but has not applied it. */
@Tag("long")
class BacklogSimulationTest {
  private static final long SECOND_MICROS = 1_000_000;
  private static final long BACKLOG_MICROS = 3 * SECOND_MICROS;
  private static final int PATIENCE_TICKS = 1000;

  /** Three voters. The one with the backlog has the lower id, so it would win a tie. */
  private record Voters(
      Zones zones,
      SimWatchdog leader,
      SimWatchdog behind,
      SimWatchdog ready,
      PatientClient client) {
    void transfer(@Nullable NodeId target, int patienceTicks) {
      raft(leader).planTransfer(target, patienceTicks, false);
    }

    void runFor(long micros) {
      zones.simulation.runFor(micros);
    }

    /** Requires that a node leads a term, and that no command was delayed. */
    void requireLeader(SimWatchdog expected, long term) {
      assertThat(client.lastDelayMicros()).as("the last delay of a command").isZero();
      assertThat(raft(ready).core().leader()).isEqualTo(expected.node.id());
      assertThat(raft(ready).core().currentTerm()).isEqualTo(term);
    }
  }

  private long firstTerm;

  @Test
  void transferChoosesTheVoterThatHasAppliedItsLog() {
    run(
        voters -> {
          voters.transfer(null, PATIENCE_TICKS);
          voters.runFor(SECOND_MICROS);

          voters.requireLeader(voters.ready, firstTerm + 1);
        });
  }

  @Test
  void leaderServesUntilTheNamedSuccessorHasAppliedItsLog() {
    run(
        voters -> {
          voters.transfer(voters.behind.node.id(), PATIENCE_TICKS);

          voters.runFor(SECOND_MICROS);
          voters.requireLeader(voters.leader, firstTerm);
          voters.runFor(BACKLOG_MICROS);
          voters.requireLeader(voters.behind, firstTerm + 1);
        });
  }

  @Test
  void leaderStaysIfTheNamedSuccessorIsNotReadyInTime() {
    run(
        voters -> {
          voters.transfer(voters.behind.node.id(), 50);
          voters.runFor(BACKLOG_MICROS);

          voters.requireLeader(voters.leader, firstTerm);
        });
  }

  @Test
  void forcedTransferBeginsWhenItsTimeIsOver() {
    run(
        voters -> {
          raft(voters.leader).planTransfer(voters.behind.node.id(), 50, true);

          voters.runFor(SECOND_MICROS / 4);
          voters.requireLeader(voters.leader, firstTerm);
          voters.runFor(SECOND_MICROS / 2);
          assertThat(raft(voters.ready).core().currentTerm()).isGreaterThan(firstTerm);
        });
  }

  @Test
  void transferAvoidsAVoterThatIsStopping() {
    run(
        voters -> {
          voters.ready.watchdog.onStopping();
          voters.runFor(SECOND_MICROS / 10);

          voters.transfer(null, PATIENCE_TICKS);
          voters.runFor(BACKLOG_MICROS);

          voters.requireLeader(voters.behind, firstTerm + 1);
        });
  }

  /** A leader of release 0.12.0 does not ask whether its successor is ready. */
  @Test
  void newLeaderWithABacklogPassesTheLeadershipOn() {
    run(
        voters -> {
          raft(voters.leader).transferLeadership(voters.behind.node.id());
          voters.runFor(SECOND_MICROS);

          assertThat(raft(voters.behind).isLeader()).isFalse();
          assertThat(voters.client.lastDelayMicros()).isZero();
        });
  }

  @Test
  void earlyElectionChoosesTheVoterThatHasAppliedItsLog() {
    run(
        voters -> {
          voters.client.end();
          voters.runFor(SECOND_MICROS / 5); // Both followers get the whole log.

          voters.leader.node.crash();
          voters.runFor(SECOND_MICROS / 5);

          assertThat(raft(voters.ready).isLeader()).isTrue();
          assertThat(raft(voters.ready).core().currentTerm()).isEqualTo(firstTerm + 1);
        });
  }

  @Test
  void transferDuringALongCommandFailsNoForwardedWrite() {
    run(
        voters -> {
          voters.client.end();
          voters.runFor(BACKLOG_MICROS);
          List.of(voters.leader, voters.behind, voters.ready)
              .forEach(each -> each.keepBusyFor(BACKLOG_MICROS));
          List<String> replies = new ArrayList<>();
          voters.zones.connect(voters.behind.process).send("INCR n", replies::addAll);
          voters.runFor(SECOND_MICROS / 2);

          voters.transfer(voters.ready.node.id(), PATIENCE_TICKS);
          voters.runFor(SECOND_MICROS / 2);
          assertThat(raft(voters.ready).isLeader()).as("no voter is further").isTrue();
          voters.runFor(BACKLOG_MICROS);

          assertThat(replies).containsExactly(":1");
        });
  }

  private void run(Consumer<Voters> script) {
    Zones.run(
        3,
        0,
        zones -> {
          Simulation simulation = zones.simulation;
          List<SimWatchdog> all = new ArrayList<>();
          for (SimNode node : simulation.nodes()) {
            all.add(
                new SimWatchdog(node, zones.node(node.id().number()), simulation.events(), all));
          }
          SimWatchdog leader = all.get(zones.leader().nodeNumber() - 1);
          List<SimWatchdog> followers = all.stream().filter(each -> each != leader).toList();
          SimWatchdog ready = followers.get(1);
          PatientClient client =
              new PatientClient(
                  simulation, (KeyspaceWorkload) simulation.workload(), ready.process);
          client.begin();
          simulation.runFor(SECOND_MICROS);
          followers.get(0).keepBusyFor(BACKLOG_MICROS);
          simulation.runFor(BACKLOG_MICROS / 2);
          firstTerm = raft(leader).core().currentTerm();

          script.accept(new Voters(zones, leader, followers.get(0), ready, client));
          client.end();
          simulation.runFor(SECOND_MICROS / 5);
        });
  }

  private static RaftNode raft(SimWatchdog member) {
    return member.process.raft();
  }
}
