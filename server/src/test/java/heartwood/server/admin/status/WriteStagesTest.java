package heartwood.server.admin.status;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.types.DataCommands;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.TestClient;
import heartwood.server.report.DurationMeter.Totals;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteStagesTest {
  private static final long MILLI = 1_000_000;

  @Test
  void eachWriteCountsOnceInEachStageAndReadsDoNot() {
    CommandTable table = new CommandTable();
    DataCommands.register(table);
    Arguments set = Arguments.of("SET", "k", "v");
    Arguments get = Arguments.of("GET", "k");
    TestClient client = new TestClient("a");
    CommandBatch batch = new CommandBatch();
    batch.addWrite(client, requireNonNull(table.lookup(set)), set);
    batch.addRead(client, requireNonNull(table.lookup(get)), get);
    batch.addWrite(client, requireNonNull(table.lookup(set)), set);
    EntryProposal entry = new EntryProposal(List.of(batch), 0, 0, 0, 0, outcome -> {});
    WriteStages stages = new WriteStages();

    stages.onApplied(entry, entry.madeNanos() + 5 * MILLI, entry.madeNanos() + 7 * MILLI);
    stages.sample();

    assertThat(stages.totals().values()).extracting(Totals::count).containsExactly(2L, 2L, 2L);
    double queued = 2 * (entry.madeNanos() - batch.begunNanos()) / 1e9;
    assertThat(secondsOf(stages, "write_queue")).isCloseTo(queued, within(queued / 100 + 2e-6));
    assertThat(secondsOf(stages, "write_commit")).isCloseTo(0.010, withinPercentage(1));
    assertThat(secondsOf(stages, "write_apply")).isCloseTo(0.004, withinPercentage(1));
  }

  private static double secondsOf(WriteStages stages, String stage) {
    return requireNonNull(stages.totals().get(stage)).sumSeconds();
  }
}
