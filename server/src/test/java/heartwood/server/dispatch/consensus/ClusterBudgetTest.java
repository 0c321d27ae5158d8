package heartwood.server.dispatch.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader logs the smallest command budget that the members report. */
class ClusterBudgetTest {
  private static final long MB = 1 << 20;

  private final DispatchRig rig = new DispatchRig();

  @BeforeEach
  void lead() {
    rig.budgetBytes = 8 * MB;
    rig.lead();
  }

  @Test
  void leaderThatHasLoggedABudgetStillRaisesTheVersion() {
    DispatchRig upgraded = DispatchRig.atVersion(ClusterVersion.FLOOR).lead().upgrade();

    assertThat(upgraded.state.applied().clusterVersion()).isEqualTo(ClusterVersion.LATEST);
  }

  @Test
  void theEntryThatRaisesTheVersionSetsTheBudget() {
    DispatchRig old = new OldCluster(2).rig;
    old.budgetBytes = 8 * MB;

    assertThat(old.upgrade().lead().state.applied().budgetBytes()).isEqualTo(8 * MB);
  }

  @Test
  void oneMemberLowersTheBudgetWhileAnotherIsSilent() {
    letReportsExpire();

    rig.hear(DispatchRig.PEER, 2 * MB);
    rig.tick();

    assertThat(budget()).isEqualTo(2 * MB);
  }

  @Test
  void theBudgetRisesOnlyWhenEveryMemberHasReported() {
    letReportsExpire();
    rig.budgetBytes = 32 * MB;

    rig.hear(DispatchRig.PEER, 32 * MB);
    rig.tick();
    assertThat(budget()).isEqualTo(8 * MB);

    rig.hear(DispatchRig.RIVAL, 16 * MB);
    rig.tick();
    assertThat(budget()).isEqualTo(16 * MB);
  }

  @Test
  void anUnchangedBudgetIsNotLoggedAgain() {
    long revision = rig.state.applied().present().revision();

    rig.report();

    assertThat(rig.state.applied().present().revision()).isEqualTo(revision);
  }

  @Test
  void theBudgetLimitsTheSizeOfACommandAndOfATransaction() {
    String value = "x".repeat(1_200_000);
    ScriptedClient client = rig.proxiedClient();

    client.run("SET a " + value + value, "MULTI", "SET a " + value, "SET b " + value, "EXEC");

    assertThat(client.heard.stream().map(reply -> reply.split(" ", -1)[0]))
        .containsExactly("-ERR", "+OK", "+QUEUED", "-ERR", "-EXECABORT");
  }

  private void letReportsExpire() {
    rig.monotonicNanos += TimeUnit.SECONDS.toNanos(6);
  }

  private long budget() {
    return rig.state.applied().budgetBytes();
  }
}
