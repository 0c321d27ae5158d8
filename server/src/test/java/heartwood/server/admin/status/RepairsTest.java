package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.Repairs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepairsTest {
  @Test
  void eachRepairCountsOnceAndNamesTheDisk() {
    Repairs repairs = new Repairs("n1", "/data on /dev/sdb1");
    List<String> events = new ArrayList<>();
    repairs.onEvent(events::add);

    for (boolean isDamaged : List.of(false, true, true, false, false)) {
      repairs.observe("log", isDamaged);
      assertThat(repairs.isRunning()).isEqualTo(isDamaged);
    }

    assertThat(repairs.count()).isEqualTo(1);
    assertThat(events)
        .containsExactly(
            "n1 is repairing its log in /data on /dev/sdb1", "n1 has repaired its log");
  }
}
