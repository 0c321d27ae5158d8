package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.ReplicationProgress;
import heartwood.storage.Applied;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecoveryPointTest {
  private final RecoveryPoint point = new RecoveryPoint();

  @Test
  void reportCountsOnlyOnceItsEntriesAreApplied() {
    point.heard(report(5000, 8), applied(7, 1000));

    assertThat(point.millis(applied(7, 1000))).isEqualTo(1000);
    assertThat(point.millis(applied(8, 2000))).isEqualTo(5000);
    assertThat(point.millis(applied(9, 6000))).isEqualTo(6000);
  }

  @Test
  void firstWriteAfterAQuietTimeDoesNotMoveThePointBack() {
    point.heard(report(5000, 7), applied(7, 1000));

    point.heard(report(6000, 8), applied(7, 1000));

    assertThat(point.millis(applied(7, 1000))).isEqualTo(5000);
  }

  private static ReplicationProgress report(long atMillis, long lastIndex) {
    return new ReplicationProgress(1, atMillis, lastIndex, Map.of());
  }

  private static Applied applied(long index, long stampMillis) {
    return new Applied(index, 1, index, stampMillis, 0, new byte[0]);
  }
}
