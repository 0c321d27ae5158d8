package heartwood.server.dispatch.consensus;

import static heartwood.engine.version.ClusterVersion.FLOOR;
import static heartwood.engine.version.ClusterVersion.LATEST;
import static heartwood.server.dispatch.DispatchRig.PEER;
import static heartwood.server.dispatch.DispatchRig.RIVAL;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.NodeLimits;
import heartwood.engine.version.NodeLimits.OldData;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.CurrentState;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What a leader does with the state of a new cluster, and with data below the floor. */
class ClusterUpgradeTest {
  private static final long MB = 1 << 20;
  private static final String LOADING = "-" + CurrentState.LOADING;

  @Test
  void firstEntryHasTheNewestVersionTheBudgetAndAllFirstValues() {
    DispatchRig rig =
        DispatchRig.atVersion(
            0,
            Map.of(
                SharedSetting.CACHE_KEYS, "my\\ page:*",
                SharedSetting.ROLLBACK_ON_ERROR, "yes",
                SharedSetting.HISTORY_ADDRESSES, "no"));
    report(rig, PEER, LATEST, 8 * MB, OldData.RAISES);
    rig.state
        .applied()
        .onProgress(
            () -> {
              if (rig.state.applied().isBorn()) {
                assertThat(versionOf(rig)).isEqualTo(LATEST);
                assertThat(rig.state.applied().budgetBytes()).isEqualTo(8 * MB);
                assertThat(rig.state.cache().status().settings().patterns()).hasSize(1);
                assertThat(rig.state.applied().sharedLimits().get(SharedLimit.HISTORY_ADDRESSES))
                    .isZero();
              }
            });

    rig.elect();

    assertThat(rig.ask(rig.proxiedClient(), "MULTI", "LPUSH l a", "INCR l", "EXEC", "EXISTS l"))
        .isEqualTo(":0");
  }

  @Test
  void oldDataAnswerLoadingUntilAMajorityRunsThisRelease() {
    DispatchRig rig = leaderOfOldData();
    long lastIndex = rig.node.core().lastIndex();
    ScriptedClient client = rig.proxiedClient();

    client.run("GET k", "SET k new", "HISTORY k", "PUBLISH c m", "MULTI", "SET k new", "EXEC");
    rig.tick(30);

    assertThat(client.heard)
        .containsExactly(LOADING, LOADING, LOADING, LOADING, "+OK", LOADING, LOADING);
    assertThat(rig.ask(client, "ECHO here")).contains("here");
    assertThat(rig.node.core().lastIndex()).isEqualTo(lastIndex);

    report(rig, PEER, LATEST, 8 * MB, OldData.RAISES);

    assertThat(versionOf(rig)).isEqualTo(FLOOR);
    assertThat(rig.ask(client, "GET k")).contains("old");
  }

  @Test
  void commandWaitsForARaiseAsItDoesForALeader() {
    DispatchRig rig = leaderOfOldData();
    rig.leaderWaitMillis = 1000;
    ScriptedClient client = rig.proxiedClient();
    client.run("LPUSH l a");
    assertThat(client.heard).isEmpty();

    report(rig, PEER, LATEST, 8 * MB, OldData.RAISES);

    assertThat(client.heard).containsExactly(":1");
  }

  @Test
  void storedBudgetDoesNotGrowInARaiseWithoutAllMembers() {
    DispatchRig rig = leaderOfOldData();
    rig.budgetBytes = 64 * MB;

    report(rig, PEER, LATEST, 64 * MB, OldData.RAISES);

    assertThat(versionOf(rig)).isEqualTo(FLOOR);
    assertThat(rig.state.applied().budgetBytes()).isEqualTo(16 * MB);
  }

  @Test
  void peerThatHasHeardOfALowerMaximumDoesNotCountTowardTheMajority() {
    DispatchRig rig = leaderOfOldData();

    report(rig, PEER, LATEST, 8 * MB, OldData.WAITS);

    assertThat(versionOf(rig)).isEqualTo(FLOOR - 1);
  }

  @Test
  void refusedReleasePreventsTheRaiseUntilItsNodeIsUpgraded() {
    DispatchRig rig = leaderOfOldData();
    PeerAdmission peers = rig.engine.peerAdmission();
    assertThat(peers.refusalAtHandshake(RIVAL, FLOOR - 1))
        .contains("before 0.12.0", "raft_cluster_version:12", "RAFT REMOVE n3");
    rig.monotonicNanos += TimeUnit.MINUTES.toNanos(1);

    report(rig, PEER, LATEST, 8 * MB, OldData.RAISES);

    assertThat(versionOf(rig)).isEqualTo(FLOOR - 1);
    assertThat(rig.engine.limits().oldData()).isEqualTo(OldData.WAITS);

    assertThat(peers.refusalAtHandshake(RIVAL, LATEST)).isNull();
    report(rig, RIVAL, LATEST, 8 * MB, OldData.RAISES);

    assertThat(versionOf(rig)).isEqualTo(LATEST);
  }

  @Test
  void leaderThatCannotRaiseGivesWayToThePreviousRelease() {
    DispatchRig rig = leaderOfOldData();

    report(rig, PEER, FLOOR - 1, 8 * MB, OldData.SERVES);

    assertThat(rig.sentCount(Message.TimeoutNow.class)).isPositive();
    assertThat(rig.engine.peerAdmission().obstacleToRaise())
        .asString()
        .contains("CONFIG SET cluster-version-max 12 on n2");
  }

  /** It has a budget of 16 MB, has heard no peer's limits, and lets no command wait. */
  private static DispatchRig leaderOfOldData() {
    OldCluster old = new OldCluster(FLOOR - 1);
    old.setBudget(16 * MB);
    old.ask("SET k old");
    old.rig.leaderWaitMillis = 0;
    return old.rig.elect();
  }

  private static void report(
      DispatchRig rig, NodeId peer, int version, long budgetBytes, OldData oldData) {
    rig.engine.onGossip(
        peer, rig.clockMillis, new NodeLimits(version, budgetBytes, Long.MAX_VALUE, oldData));
    rig.tick();
  }

  private static int versionOf(DispatchRig rig) {
    return rig.state.applied().clusterVersion();
  }
}
