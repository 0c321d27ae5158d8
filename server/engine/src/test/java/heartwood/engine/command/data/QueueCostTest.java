package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rows that claiming, trimming and idempotent producers read and leave on large streams. */
@Tag("long")
class QueueCostTest extends DataRig.OfTexts {
  private static final int ENTRIES = 5_000;
  private static final byte ELEMENTS = 3;
  private static final String CLAIM_ONE = "XREADGROUP GROUP g bob COUNT 1 CLAIM 1000 STREAMS s >";

  @Test
  void aClaimReadsOnlyWhatItTakesOnceOlderEntriesAreIndexed() {
    deliverAll();
    server.stampMillis += 1000;
    for (int i = 1; i <= 3; i++) {
      assertThat(call(CLAIM_ONE)).contains("\"" + i + "-0\"");
    }

    assertThat(call(CLAIM_ONE)).contains("\"4-0\"");

    assertThat(server.keyspace.budget().visitedRows()).isLessThan(5);
    assertThat(call("XREADGROUP GROUP g eve CLAIM 1000 STREAMS s >").split("\"f\"", -1))
        .hasSize(ENTRIES - 3);
  }

  @Test
  void pendingEntriesThatWereTrimmedAreNotScannedAgain() {
    deliverAll();
    call("XTRIM s MAXLEN 0");
    server.stampMillis += 1000;
    for (int i = 0; i < 3; i++) {
      call(CLAIM_ONE);
    }

    assertThat(call(CLAIM_ONE)).isEqualTo("nil");

    assertThat(server.keyspace.budget().visitedRows()).isLessThan(5);
    assertThat(call("XPENDING s g")).startsWith("[" + ENTRIES + ",");
  }

  /** The visited rows count as a script's steps, so they are those of release 0.2.0. */
  @Test
  void trimmingThatRemovesNothingScansOnlyAStreamWithGaps() {
    IntStream.rangeClosed(1, 350).forEach(i -> call("XADD s " + i + " f v"));
    assertThat(call("XTRIM s MAXLEN 250")).isEqualTo("100");
    long readsBefore = server.store.reads();

    assertThat(call("XTRIM s MAXLEN ~ 151")).isEqualTo("0");

    assertThat(server.keyspace.budget().visitedRows()).isEqualTo(101);
    assertThat(server.store.reads() - readsBefore).isLessThan(5);
    call("XDEL s 150");
    assertThat(call("XTRIM s MAXLEN ~ 150")).isEqualTo("99");
  }

  @Test
  void aDestroyedGroupLeavesNoRows() {
    deliverAll();
    call(CLAIM_ONE);
    call("XNACK s g FAIL IDS 1 7");
    server.sweepRows = 4 * ENTRIES;

    call("XGROUP DESTROY s g");

    assertThat(server.store.rowsOf(ELEMENTS)).isEqualTo(ENTRIES);
  }

  @Test
  void trimmingKeepsExactlyThePendingEntries() {
    deliverAll();
    call(
        "XACK s g"
            + IntStream.rangeClosed(1, ENTRIES)
                .filter(i -> i % 1000 != 0)
                .mapToObj(i -> " " + i)
                .reduce("", String::concat));

    assertThat(call("XTRIM s MAXLEN 0 ACKED")).isEqualTo(Integer.toString(ENTRIES - 5));

    assertThat(call("XRANGE s - + COUNT 1")).contains("\"1000-0\"");
    assertThat(call("XLEN s")).isEqualTo("5");
  }

  @Test
  void trimmingWithDelrefDropsThePendingEntries() {
    deliverAll();

    assertThat(call("XTRIM s MAXLEN 2 DELREF")).isEqualTo(Integer.toString(ENTRIES - 2));

    assertThat(call("XPENDING s g")).isEqualTo("[2, \"4999-0\", \"5000-0\", [[\"ann\", \"2\"]]]");
  }

  @Test
  void theIdsOfProducersThatNeverReturnAreDeleted() {
    for (int i = 0; i < 100; i++) {
      call("XADD s MAXLEN 0 IDMP producer" + i + " id * f v");
    }
    server.stampMillis += 100_000;

    for (int i = 0; i < 10; i++) {
      call("XADD s MAXLEN 0 * f v");
    }

    assertThat(server.store.rowsOf(ELEMENTS)).isZero();
  }

  private void deliverAll() {
    for (int i = 1; i <= ENTRIES; i++) {
      call("XADD s " + i + " f v");
    }
    call("XGROUP CREATE s g 0");
    call("XREADGROUP GROUP g ann STREAMS s >");
  }
}
