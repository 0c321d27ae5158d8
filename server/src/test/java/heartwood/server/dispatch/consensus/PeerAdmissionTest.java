package heartwood.server.dispatch.consensus;

import static heartwood.engine.version.ClusterVersion.FLOOR;
import static heartwood.engine.version.ClusterVersion.LATEST;
import static heartwood.server.dispatch.DispatchRig.RIVAL;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.NodeLimits;
import heartwood.engine.version.NodeLimits.OldData;
import heartwood.raft.message.Message;
import heartwood.raft.message.SnapshotId;
import heartwood.server.dispatch.DispatchRig;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Node 3 comes late to a cluster that the other two have founded. */
class PeerAdmissionTest {
  private static final long MB = 1 << 20;

  private final DispatchRig rig = new DispatchRig().elect();
  private final PeerAdmission peers = rig.engine.peerAdmission();

  @Test
  void previousReleaseMayNotConnect() {
    assertThat(peers.refusalAtHandshake(RIVAL, FLOOR)).contains("Install this release on n3");
    assertThat(peers.refusals()).containsOnlyKeys(RIVAL);

    rig.monotonicNanos += TimeUnit.SECONDS.toNanos(4);
    assertThat(peers.refusals()).isEmpty();
  }

  @Test
  void snapshotGoesOnlyToAPeerThatHasAcceptedItsVersion() {
    Message snapshot = new Message.InstallSnapshot(1, new SnapshotId(RIVAL, 2, 1, 1, 0));
    assertThat(peers.maySend(RIVAL, snapshot)).isFalse();
    assertThat(peers.refusals()).isEmpty();

    report(FLOOR, 256 * MB);
    assertThat(peers.maySend(RIVAL, snapshot)).isFalse();
    assertThat(peers.refusals().toString()).contains("CONFIG SET cluster-version-max 13 on n3");

    report(LATEST, 256 * MB);
    assertThat(peers.maySend(RIVAL, snapshot)).isTrue();
  }

  @Test
  void smallHeapIsRefusedOnlyForTheLargeEntriesThatItLacks() {
    report(LATEST, 4 * MB);
    assertThat(peers.maySend(RIVAL, entriesAfter(2))).isTrue();

    assertThat(rig.ask(rig.proxiedClient(), "EVAL return#string.rep('x',9e6) 0"))
        .isEqualTo(":9000000");

    assertThat(peers.maySend(RIVAL, entriesAfter(2))).isFalse();
    assertThat(peers.refusals().toString()).contains("heap of n3 has 16 MB", "m in HEARTWOOD_OPTS");
    assertThat(peers.maySend(RIVAL, entriesAfter(rig.node.core().lastIndex()))).isTrue();
    report(LATEST, 32 * MB);
    assertThat(peers.maySend(RIVAL, entriesAfter(2))).isTrue();
  }

  @Test
  void peerThatIsRefusedForItsHeapLowersTheBudgetOnlyOnceItHasTheLargeEntries() {
    long budgetBytes = rig.state.applied().budgetBytes();
    rig.ask(rig.proxiedClient(), "EVAL return#string.rep('x',9e6) 0");

    report(LATEST, 4 * MB);
    rig.tick();
    assertThat(rig.state.applied().budgetBytes()).isEqualTo(budgetBytes);

    long term = rig.node.core().currentTerm();
    rig.node.receive(RIVAL, new Message.AppendEntriesAccepted(term, rig.node.core().lastIndex()));
    rig.tick();
    assertThat(rig.state.applied().budgetBytes()).isEqualTo(4 * MB);
  }

  @Test
  void peerThatIsRefusedForItsVersionDoesNotLowerTheBudget() {
    long budgetBytes = rig.state.applied().budgetBytes();

    report(FLOOR, 4 * MB);
    rig.tick();

    assertThat(rig.state.applied().budgetBytes()).isEqualTo(budgetBytes);
  }

  private static Message entriesAfter(long index) {
    return new Message.AppendEntries(1, index, 1, index, List.of());
  }

  /** The budget stays as it is until the leader's next tick. */
  private void report(int version, long affordableBytes) {
    rig.engine.onGossip(
        RIVAL,
        rig.clockMillis,
        new NodeLimits(version, affordableBytes, affordableBytes, OldData.RAISES));
  }
}
