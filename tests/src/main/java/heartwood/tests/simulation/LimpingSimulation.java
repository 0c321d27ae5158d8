package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;
import static java.util.Objects.requireNonNull;

import heartwood.raft.message.NodeId;
import heartwood.server.cluster.health.Problem;
import heartwood.server.threads.Stall;
import heartwood.simulation.Coverage;
import heartwood.simulation.SeededRun;
import heartwood.simulation.SimNode;
import heartwood.simulation.SimRandom;
import heartwood.simulation.SimThreads;
import heartwood.simulation.Simulation;
import heartwood.simulation.Workload;
import heartwood.tests.chaos.LimpCase;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One case of the matrix of limping nodes, in a cluster without other faults. Consecutive seeds
 * take the cases in turn, with three voters and then with five. Confined to one thread.
 */
final class LimpingSimulation implements SeededRun {
  /** Simulated nodes have no standard output. */
  static final List<LimpCase> CASES =
      LimpCase.all().stream().filter(each -> each.place() != Stall.OUTPUT).toList();

  private static final long SECOND_MICROS = 1_000_000;

  private record Mode() implements Workload.Mode {
    @Override
    public String word() {
      return "limping";
    }

    @Override
    public Workload workload(Simulation simulation, SimRandom random) {
      return new KeyspaceWorkload(simulation, random);
    }
  }

  private final LimpCase limp;
  private final Simulation simulation;
  private final List<SimWatchdog> members = new ArrayList<>();
  private boolean isLimping = true;

  LimpingSimulation(long seed, @Nullable PrintStream trace) {
    limp = CASES.get(Math.floorMod(seed, CASES.size()));
    int voterCount = seed / CASES.size() % 2 == 0 ? 3 : 5;
    simulation = Simulation.withoutFaults(seed, new Mode(), voterCount, trace);
  }

  /** A case has its own length, so it ignores the steps. */
  @Override
  public Simulation.Result run(long faultySteps) {
    return simulation.run(this::limpAndRecover);
  }

  /** Runs the opposite of a case: all disks are equally slow, so no node limps. */
  void runWithSlowDisks(long syncMicros) {
    simulation.run(
        () -> {
          KeyspaceWorkload workload = (KeyspaceWorkload) simulation.workload();
          startWatchdogs(workload);
          simulation.nodes().forEach(node -> node.slowDisk(syncMicros));
          SimWatchdog successor = member(false);
          long term = successor.process.raft().core().currentTerm();
          member(true).process.raft().transferLeadership(successor.node.id());
          simulation.runFor(10 * syncMicros + 5 * SECOND_MICROS);

          PatientClient client = new PatientClient(simulation, workload, successor.process);
          client.begin();
          for (int i = 0; i < 100; i++) {
            simulation.runFor(SECOND_MICROS / 10);
            requireProblems(Map.of());
          }
          client.end();
          // The simulation ends with faults of its own, which must not meet the last write.
          simulation.runFor(4 * syncMicros);
          require(successor.process.raft().isLeader(), "the successor leads");
          require(successor.process.raft().core().currentTerm() == term + 1, "the leader stays");
        });
  }

  private void startWatchdogs(KeyspaceWorkload workload) {
    for (SimNode node : simulation.nodes()) {
      KeyspaceProcess process = requireNonNull(workload.server(node).process());
      members.add(new SimWatchdog(node, process, simulation.events(), members));
    }
    simulation.runFor(3 * SECOND_MICROS);
    requireProblems(Map.of());
  }

  private void limpAndRecover() {
    KeyspaceWorkload workload = (KeyspaceWorkload) simulation.workload();
    startWatchdogs(workload);
    SimWatchdog victim = member(limp.isOnLeader());
    List<PatientClient> clients =
        members.stream()
            .filter(each -> each != victim)
            .map(each -> new PatientClient(simulation, workload, each.process))
            .toList();
    clients.forEach(PatientClient::begin);
    long term = victim.process.raft().core().currentTerm();

    // These clients make the history that is checked at the end.
    List<Workload.User> users = List.of(workload.any(), workload.any());
    users.forEach(Workload.User::begin);
    slowDown(victim);
    simulation.runFor(1000 * LimpCase.RECOVERY_MILLIS);
    users.forEach(Workload.User::end);
    long deadline = simulation.events().nowMicros();
    requireProblems(Map.of(victim.node.id(), Problem.of(limp.cause())));
    simulation.runFor(2 * SECOND_MICROS);
    require(
        clients.stream().allMatch(client -> client.lastDelayMicros() < deadline),
        limp.name() + ": the other nodes' clients have their usual latency back");
    require(
        member(true).process.raft().core().currentTerm() == term + (limp.isOnLeader() ? 1 : 0),
        "only a limping leader is replaced, and only once");
    require(!acceptsTransfer(victim), "a limping node declines to lead");

    clients.forEach(PatientClient::end);
    isLimping = false;
    simulation.runFor(12 * SECOND_MICROS);
    requireProblems(Map.of());
    require(acceptsTransfer(victim), "a node that is well may lead again");
    simulation.coverage().hit(limp.name());
  }

  private SimWatchdog member(boolean isLeader) {
    return members.stream()
        .filter(each -> each.process.raft().isLeader() == isLeader)
        .findFirst()
        .orElseThrow();
  }

  private void slowDown(SimWatchdog victim) {
    SimThreads threads = victim.process.threads();
    LongPredicate isDelayed = waitedMicros -> isLimping && waitedMicros < 1000 * limp.delayMillis();
    if (limp.place() == Stall.JOURNAL) {
      threads.log().holdWhile(isDelayed);
    } else if (limp.place() == Stall.APPLY) {
      threads.apply().holdWhile(isDelayed);
    } else {
      threads.checkpoint().holdWhile(isDelayed);
      threads.apply().holdWhile(waitedMicros -> isLimping && victim.isThrottled());
    }
  }

  private boolean acceptsTransfer(SimWatchdog successor) {
    member(true).process.raft().transferLeadership(successor.node.id());
    simulation.runFor(SECOND_MICROS / 2);
    return successor.process.raft().isLeader();
  }

  private void requireProblems(Map<NodeId, Problem> expected) {
    for (SimWatchdog member : members) {
      Map<NodeId, Problem> found = member.watchdog.problems();
      require(
          found.equals(expected),
          limp.name() + ": " + member.node.id() + " reports " + expected + ", not " + found);
    }
  }

  @Override
  public Coverage coverage() {
    return simulation.coverage();
  }
}
