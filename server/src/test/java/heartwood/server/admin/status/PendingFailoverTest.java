package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.NodeId;
import heartwood.server.report.NamedMaster;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PendingFailoverTest {
  private static final NodeId FIRST = new NodeId(1);
  private static final NodeId SECOND = new NodeId(2);
  private static final NamedMaster PRESENT = new NamedMaster(3, FIRST);

  private long nowNanos;
  private final PendingFailover failover = new PendingFailover(() -> nowNanos, 1000);

  @Test
  void aRequestEndsWithTheSwitch() {
    assertThat(failover.tryBegin(FIRST)).isTrue();
    failover.refresh(FIRST);
    assertThat(failover.tryBegin(FIRST)).isFalse();
    assertThat(failover.told(PRESENT)).isEqualTo(PRESENT);

    failover.refresh(SECOND);

    assertThat(failover.replaces(FIRST)).isFalse();
    assertThat(failover.needsTicks()).isFalse();
  }

  @Test
  void aRequestThatFailsExpiresAfterOneTransfer() {
    failover.tryBegin(FIRST);
    assertThat(failover.takeTransfer(SECOND)).isFalse();
    assertThat(failover.takeTransfer(FIRST)).isTrue();
    assertThat(failover.takeTransfer(FIRST)).isFalse();

    nowNanos += TimeUnit.SECONDS.toNanos(PendingFailover.LIFE_TIMEOUTS) + 1;
    failover.refresh(FIRST);

    assertThat(failover.told(PRESENT)).isNull();
    assertThat(failover.tryBegin(FIRST)).isTrue();
    assertThat(failover.takeTransfer(FIRST)).isTrue();
  }

  @Test
  void aMasterThatIsSilentSinceTheRequestIsNotReplacedEarly() {
    failover.tryBegin(FIRST);
    nowNanos += 100;

    assertThat(failover.isDue(FIRST, 150)).isFalse();
    assertThat(failover.isDue(FIRST, 50)).isTrue();
    assertThat(failover.isDue(SECOND, 50)).isFalse();
  }

  @Test
  void aPeersRequestIsFollowedButNotRepeated() {
    failover.heard(PRESENT, PRESENT);

    assertThat(failover.replaces(FIRST)).isTrue();
    assertThat(failover.told(PRESENT)).isNull();
  }

  @Test
  void aLateRequestDoesNotReplaceAMasterThatHasReturned() {
    failover.heard(new NamedMaster(1, FIRST), PRESENT);

    assertThat(failover.replaces(FIRST)).isFalse();
  }
}
