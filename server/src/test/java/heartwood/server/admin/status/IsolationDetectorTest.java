package heartwood.server.admin.status;

import static heartwood.server.admin.status.IsolationDetector.Disconnect.ALL;
import static heartwood.server.admin.status.IsolationDetector.Disconnect.DEPENDENT;
import static heartwood.server.admin.status.IsolationDetector.Disconnect.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.report.FailedMembers;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IsolationDetectorTest {
  private static final int GRACE_TICKS = 240;
  private static final NodeId SELF = new NodeId(1);
  private static final Member OTHER = new Member(new NodeId(2), "127.0.0.1", 7002, 7102, 7202, 0);
  private static final Leadership LED = new Leadership(false, 3, OTHER, OTHER, 0);
  private static final Leadership LEADERLESS = new Leadership(false, 3, null, OTHER, 0);

  private final IsolationDetector isolation = new IsolationDetector(SELF, () -> GRACE_TICKS);

  @Test
  void shortElectionsDisconnectNoClientAndDoNotAddUp() {
    for (int election = 0; election < 3; election++) {
      assertThat(disconnects(LEADERLESS, GRACE_TICKS - 1)).isEmpty();
      assertThat(disconnects(LED, 1)).isEmpty();
    }
  }

  @Test
  void isolationDisconnectsAllClientsOnceAndLaterOnlyThoseThatNeedTheCluster() {
    for (int partition = 0; partition < 2; partition++) {
      assertThat(disconnects(LEADERLESS, GRACE_TICKS + 2 * IsolationDetector.REPEAT_TICKS))
          .containsExactly(ALL, DEPENDENT, DEPENDENT);
      assertThat(disconnects(LED, GRACE_TICKS)).isEmpty();
    }
  }

  @Test
  void nodeThatCanReceiveButNotSendIsIsolated() {
    isolation.heard(new FailedMembers(3, Set.of(SELF)));

    assertThat(disconnects(LED, GRACE_TICKS)).containsExactly(ALL);
  }

  @Test
  void theReportOfAnEarlierLeaderDoesNotCount() {
    isolation.heard(new FailedMembers(2, Set.of(SELF)));

    assertThat(disconnects(LED, GRACE_TICKS)).isEmpty();
  }

  private List<IsolationDetector.Disconnect> disconnects(Leadership present, int ticks) {
    return Stream.generate(() -> isolation.tick(present))
        .limit(ticks)
        .filter(which -> which != NONE)
        .toList();
  }
}
