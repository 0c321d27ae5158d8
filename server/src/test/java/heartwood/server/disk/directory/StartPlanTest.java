package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.LogException;
import heartwood.server.config.ConfigReader;
import heartwood.server.disk.directory.StartPlan.Need;
import heartwood.server.disk.directory.StartPlan.Origin;
import heartwood.server.disk.directory.StartPlan.Step;
import heartwood.storage.StorageException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartPlanTest {
  @ParameterizedTest
  @CsvSource({
    "log, PEERS, LIVE_COPY, REPAIR_LOG, ''",
    "state, PEERS, OWN, FETCH_STATE, ''",
    "state, REBUILD, OWN, REBUILD, ''",
    "log, TRUNCATION, LIVE_COPY, TRUNCATE, ''",
    "log, TRUNCATION, OWN, REFUSE, recover --salvage --dir /data",
    "log, TRUNCATION, UNSURE, REFUSE, recover --copy --dir /data",
    "log, TRUNCATION, STOPPED_COPY, REFUSE, empty the folder and restore again",
    "log, CONSENT, OWN, REFUSE, empty the folder and restore again",
    "state, CONSENT, LIVE_COPY, REFUSE, dump to LOAD",
    "log, OPERATOR, OWN, REFUSE, RAFT REMOVE",
    "state, OPERATOR, OWN, REFUSE, The log and the votes are sound.",
    "condemned, OPERATOR, OWN, REFUSE, The log and the votes are sound.",
    "condemned, PEERS, OWN, REFUSE, RAFT REMOVE",
    "condemned, REBUILD, OWN, REFUSE, RAFT REMOVE"
  })
  void onlyARepairThatLosesNothingOrTheEndOfACopyNeedsNoOperator(
      String part, Need need, Origin origin, Step step, String advice) throws Exception {
    RuntimeException damage =
        switch (part) {
          case "log" -> new LogException.Corrupt("torn");
          case "state" -> new StorageException.Corrupt("torn");
          default -> new StorageException.Condemned("differs");
        };

    StartPlan plan =
        StartPlan.of(damage, need, origin, ConfigReader.read(List.of("--dir", "/data")));

    assertThat(plan.step()).isEqualTo(step);
    assertThat(plan.refusal()).contains(advice);
  }
}
