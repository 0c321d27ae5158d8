package heartwood.tests.process;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.AlsoWithIoThreads;
import heartwood.tests.rig.Durations;
import heartwood.tests.rig.IoThreadRuns;
import heartwood.tests.rig.Ledger;
import heartwood.tests.rig.WriterCrew;
import heartwood.testsupport.Seeds;
import heartwood.testsupport.Sizes;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes die without warning while clients write. {@code -Drounds=200 -Dtest.limit=6h} for a long
 * run, {@code -Dseed=…} for the same faults again.
 */
@Tag("slow")
@Order(1)
@AlsoWithIoThreads
class KillTest {
  private static final int WRITERS = 6;
  private static final int ROUNDS = Sizes.of("rounds", 1, 2);
  private static final long SEED = Seeds.of("seed");

  /** With the election timeout that the server has by itself. */
  @AutoClose private final LocalCluster cluster;

  KillTest(int ioThreads) {
    cluster =
        ClusterLayout.of(3, IoThreadRuns.flags(ioThreads, "--election-timeout-ms", "300"))
            .asProcesses()
            .withOwnElections()
            .start();
  }

  private final Ledger ledger = new Ledger(WRITERS);
  private final Random random = new Random(SEED);
  private final Durations elections = new Durations();
  private final Durations outages = new Durations();

  @Test
  void noAcknowledgedWriteIsLostWhenLeadersAreKilled() throws IOException {
    for (int round = 1; round <= ROUNDS; round++) {
      try (WriterCrew crew = WriterCrew.start(cluster, ledger, WRITERS, random.nextLong())) {
        killLeaderUnder(crew);
      }
      check(false);
      report("round " + round);
    }
    check(true);
    report(ROUNDS + " rounds");
  }

  private void killLeaderUnder(WriterCrew crew) {
    crew.awaitAcknowledged(1 + random.nextInt(1000));
    int leader = cluster.awaitLeader();
    long term = cluster.term(leader);
    long start = System.nanoTime();
    cluster.kill(leader);
    crew.onFault();
    cluster.awaitLeaderAfter(term);
    elections.addNanos(System.nanoTime() - start);
    crew.awaitAcknowledged(WRITERS * 20);
    outages.addNanos(crew.outageNanos());
    cluster.start(leader);
    crew.awaitAcknowledged(1 + random.nextInt(300));
  }

  @Test
  void noAcknowledgedWriteIsLostWhenAllNodesAreKilledAtOnce() throws IOException {
    for (int round = 1; round <= Math.max(1, ROUNDS / 6); round++) {
      try (WriterCrew crew = WriterCrew.start(cluster, ledger, WRITERS, random.nextLong())) {
        crew.awaitAcknowledged(1 + random.nextInt(1500));
        cluster.killAll();
        crew.onFault();
        for (int node = 1; node <= cluster.size(); node++) {
          cluster.launch(node);
        }
        cluster.awaitAllAnswering();
        crew.awaitAcknowledged(WRITERS * 10);
        outages.addNanos(crew.outageNanos());
      }
      check(false);
    }
    check(true);
    report("all killed");
  }

  private void check(boolean isWhole) throws IOException {
    cluster.awaitAllAnswering();
    cluster.awaitLeader();
    try (RawConnection connection = cluster.connect(1 + random.nextInt(cluster.size()))) {
      cluster.awaitServing(connection);
      if (isWhole) {
        ledger.checkAll(connection);
      } else {
        ledger.checkRecent(connection);
      }
    }
    cluster.awaitEqualStates();
  }

  private void report(String what) {
    System.out.println(
        what
            + ": "
            + ledger
            + ", new leader "
            + elections
            + ", outage "
            + outages
            + ", seed "
            + SEED);
  }
}
