package heartwood.tests.chaos;

import static org.junit.jupiter.api.Assertions.assertAll;

import heartwood.tests.cluster.LocalCluster;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Runs workloads through a list of faults. Unlike in {@link ChaosRun}, a fault lasts until every
 * workload has made progress, so the speed of the machine does not matter. {@code -Drounds=100}
 * repeats the list. Confined to one thread.
 */
public final class FaultLoop {
  public enum Fault {
    KILL_LEADER,
    KILL_FOLLOWER,
    /** Kills the nodes 1 and 2 in turn. */
    KILL_IN_TURN,
    KILL_ALL,
    STOP_LEADER,
    PAUSE_LEADER,
    TRANSFER
  }

  private final LocalCluster cluster;
  private final List<CheckedLoad> loads;

  private FaultLoop(LocalCluster cluster, List<CheckedLoad> loads) {
    this.cluster = cluster;
    this.loads = loads;
  }

  /** Injects the faults, closes and checks the workloads, and compares the nodes' states. */
  public static void run(List<Fault> faults, CheckedLoad... loads) throws IOException {
    FaultLoop loop = new FaultLoop(loads[0].cluster, List.of(loads));
    try {
      for (int turn = 0; turn < faults.size() * Integer.getInteger("rounds", 1); turn++) {
        loop.await(CheckedLoad::progress);
        loop.inject(faults.get(turn % faults.size()), turn);
        for (CheckedLoad load : loads) {
          load.checkAfterFault();
        }
      }
      loop.await(CheckedLoad::progress);
    } finally {
      assertAll(loop.loads.stream().map(load -> load::close));
    }
    for (CheckedLoad load : loads) {
      load.check();
    }
    loop.cluster.awaitEqualStates();
  }

  private void inject(Fault fault, int turn) {
    loads.forEach(CheckedLoad::hurry);
    switch (fault) {
      case KILL_LEADER -> lose(cluster.awaitLeader(), cluster::kill);
      case KILL_FOLLOWER -> lose(cluster.follower(), cluster::kill);
      case KILL_IN_TURN -> lose(turn % 2 + 1, cluster::kill);
      case STOP_LEADER -> lose(cluster.awaitLeader(), cluster::stop);
      case PAUSE_LEADER -> { // Its clients wait for it, so they make no progress meanwhile.
        int leader = cluster.awaitLeader();
        long term = cluster.term(leader);
        cluster.pause(leader);
        cluster.awaitLeaderAfter(term);
        cluster.resume(leader);
      }
      case TRANSFER -> cluster.transferTo(cluster.follower());
      case KILL_ALL -> {
        cluster.members().forEach(cluster::requireNoFailure);
        cluster.killAll();
        cluster.members().forEach(cluster::launch);
        cluster.awaitAllAnswering();
      }
    }
  }

  private void lose(int node, IntConsumer end) {
    loads.forEach(load -> load.beforeLossOf(node));
    end.accept(node);
    cluster.awaitLeader();
    await(load -> load.without(node));
    cluster.start(node);
    loads.forEach(load -> load.afterReturnOf(node));
  }

  private void await(Function<CheckedLoad, BooleanSupplier> goalOf) {
    List<BooleanSupplier> goals = loads.stream().map(goalOf).toList();
    for (int i = 0; i < goals.size(); i++) {
      BooleanSupplier goal = goals.get(i);
      loads
          .get(i)
          .await(
              () -> {
                loads.forEach(CheckedLoad::hurry); // The next fault must meet all of them at work.
                return goal.getAsBoolean();
              });
    }
  }
}
