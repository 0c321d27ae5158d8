package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a command costs does not grow with the elements that have come and gone. */
class TombstonesTest extends DataRig.OfTexts {
  private static final int JOBS = 2000;

  @BeforeEach
  void track() {
    server.store.trackDeadKeys();
    server.sweepRows = 0;
  }

  private long deadKeysOf(String line) {
    long before = server.store.deadKeysScanned();
    assertThat(call(line)).doesNotStartWith("-");
    return server.store.deadKeysScanned() - before;
  }

  /** Runs the commands for each job, with its number in place of #. */
  private void forEachJob(String... lines) {
    for (int i = 1; i <= JOBS; i++) {
      for (String line : lines) {
        assertThat(call(line.replace("#", "" + i))).doesNotStartWith("-");
      }
    }
  }

  @Test
  void belowVersion3PendingEntriesMoveAwayFromTombstones() {
    server.store.rules = 2;
    call("XGROUP CREATE s g 0 MKSTREAM");
    call("XADD s 0-1 f v");
    call("XREADGROUP GROUP g stuck STREAMS s >");
    forEachJob("XADD s # f v", "XREADGROUP GROUP g ann STREAMS s >", "XACK s g #");

    assertThat(deadKeysOf("XPENDING s g - + 10")).isLessThan(300);
    assertThat(call("XPENDING s g - + 10")).isEqualTo("[[\"0-1\", \"stuck\", 0, 1]]");
  }

  @Test
  void fromVersion3OnADeliveryDoesNotRewriteOtherPendingEntries() {
    call("XGROUP CREATE s g 0 MKSTREAM");
    call("XADD s 0-1 f v");
    call("XREADGROUP GROUP g stuck STREAMS s >");
    List<String> writes = new ArrayList<>();
    server.store.recordWrites(writes);

    Set<Integer> writesPerDelivery = new HashSet<>();
    for (int i = 1; i <= 300; i++) {
      call("XADD s " + i + " f v");
      writes.clear();
      call("XREADGROUP GROUP g ann STREAMS s >");
      writesPerDelivery.add(writes.size());
      call("XACK s g " + i);
    }

    assertThat(writesPerDelivery).hasSize(1);
  }

  @Test
  void belowVersion3ClaimsSkipAcknowledgedEntries() {
    server.store.rules = 2;
    deliverAll();
    forEachJob("XAUTOCLAIM s g bob 0 0 COUNT 1", "XACK s g #");

    assertThat(deadKeysOf("XAUTOCLAIM s g bob 0 0 COUNT 1")).isLessThan(10);
  }

  @ParameterizedTest
  @CsvSource({"XGROUP DESTROY s g, 0", "XGROUP DELCONSUMER s g ann, 1"})
  void pendingEntriesAreDeletedInOnePass(String command, int groupRows) {
    deliverAll();
    server.sweepRows = 3 * JOBS;

    assertThat(deadKeysOf(command)).isLessThan(10);
    assertThat(server.store.rowsOf((byte) 3)).isEqualTo(JOBS + groupRows);
  }

  private void deliverAll() {
    forEachJob("XADD s # f v");
    call("XGROUP CREATE s g 0");
    call("XREADGROUP GROUP g ann STREAMS s >");
  }

  @Test
  void renewingAFieldExpirySkipsTombstonesOfEarlierExpiries() {
    call("HSET h f v");
    forEachJob("HEXPIRE h # FIELDS 1 f");

    assertThat(deadKeysOf("HEXPIRE h 9999 FIELDS 1 f")).isLessThan(10);
  }
}
