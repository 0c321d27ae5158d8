package heartwood.server.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpTest {
  private final CatchUp catchUp = new CatchUp(5);

  @Test
  void startedNodeIsBehindUntilItKeepsUpWithAMovingLeader() {
    catchUp.tick(10, CatchUp.UNKNOWN);
    catchUp.tick(10, 12);
    assertThat(catchUp.isBehind()).isTrue();

    for (int index = 12; index < 40; index++) {
      catchUp.tick(index, index + 3);
      assertThat(catchUp.isBehind()).isFalse();
    }
  }

  @Test
  void oldSnapshotIsNotEnough() {
    catchUp.tick(10, 10);
    for (int i = 1; i <= 8; i++) {
      catchUp.tick(10, 100L * i);
    }

    catchUp.tick(200, 900);
    assertThat(catchUp.isBehind()).isTrue();
    catchUp.tick(900, 950);
    assertThat(catchUp.isBehind()).isFalse();
  }
}
