package heartwood.engine.types.list;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What lists leave in the store, and what commands on them cost it. */
class ListLayoutTest extends DataRig.OfTrees {

  /** A format on disk: this test may grow, but its lines may not change. */
  @Test
  void storedRowFormatIsUnchanged() {
    server.store.rules = 2;
    String large = "x".repeat(257);
    call("RPUSH l a b " + large + " c d");
    call("LPUSH l mmmmm");
    assertThat(rows("02", "03"))
        .isEqualTo(
            """
            02000000002d2a31e9f5038d65ed986c0000 2 130200000000000000010000000000000006\
            110300020204020206056d6d6d6d6d01630164
            030000000000000001040000000000000001 1 1101610162
            030000000000000001040000000000000002 1 11810278…\
            """);

    call("LPOP l 2");
    assertThat(rows("02"))
        .isEqualTo(
            """
            02000000002d2a31e9f5038d65ed986c0000 3 130200000000000000010000000000000004\
            110300020203010202000163\
            0164\
            """);

    call("DEL l");
    call("RPUSH l" + (" " + large).repeat(17));
    assertThat(rows("02", "030000000000000002040000000000000012"))
        .isEqualTo(
            """
            02000000002d2a31e9f5038d65ed986c0000 5 130200000000000000020000000000000011\
            1213000122020001242000
            030000000000000002040000000000000012 5 12\
            """
                + "02".repeat(32));
  }

  @Test
  void fromVersion3OnABranchHasAFilterForEachChunk() { // a format on disk
    call("RPUSH l" + (" " + "x".repeat(257)).repeat(17));

    assertThat(rows("030000000000000001040000000000000012"))
        .endsWith(" 1310" + "02".repeat(32) + "10100002".repeat(16));
  }

  /** The rows whose keys begin in some way. */
  private String rows(String... beginnings) {
    return server.store.dump().stream()
        .filter(row -> Arrays.stream(beginnings).anyMatch(row::startsWith))
        .map(row -> row.replace("78".repeat(257), "78…"))
        .collect(Collectors.joining("\n"));
  }

  @Test
  void pushOrPopUsuallyWritesOnlyTheMetadataRow() {
    for (int i = 0; i < 2000; i++) {
      call("RPUSH queue job" + i);
    }

    int writes = 0;
    for (int i = 0; i < 1000; i++) {
      writes += writesOf("RPUSH queue another" + i);
      writes += writesOf("LPOP queue");
    }

    assertThat(writes).isBetween(2000, 2300);
  }

  /** The row's old versions are kept, so each command on a stack would cost more than the last. */
  @Test
  void metadataRowOfAStackStaysSmall() {
    String element = " " + "e".repeat(60);
    call("RPUSH l" + element.repeat(100));
    for (int i = 0; i < 1000; i++) {
      call("LPUSH l" + element.repeat(3));
      call("LPOP l 2");
    }

    assertThat(call("LLEN l")).isEqualTo("1100");
    assertThat(rows("02").length()).isLessThan(2000);
  }

  @Test
  void aChangeInTheMiddleOfALongListWritesAFewRows() {
    for (int i = 0; i < 300; i++) {
      call("RPUSH l" + (" element" + i).repeat(100));
    }

    assertThat(call("LINDEX l 15050")).isEqualTo("\"element150\"");
    assertThat(writesOf("LSET l 15050 other")).isEqualTo(3);
    assertThat(writesOf("LINSERT l BEFORE element150 more")).isLessThan(8);
    assertThat(writesOf("LREM l 1 other")).isLessThan(8);
    assertThat(call("LLEN l")).isEqualTo("30000");
  }

  @Test
  @Tag("long")
  void aListThatIsEmptiedLeavesNoRows() {
    server.sweepRows = 0;
    for (String emptying : List.of("LPOP l", "RPOP l 7", "LTRIM l 3 -3", "LREM l -9 e")) {
      for (int i = 0; i < 30; i++) {
        call("LPUSH l" + " e".repeat(300));
        call("RPUSH l" + " e".repeat(300));
      }

      while (call("EXISTS l").equals("1")) {
        call(emptying);
      }

      assertThat(elementRows()).as(emptying).isEmpty();
    }
  }

  @Test
  void trimmingMostOfALongListLeavesItsRowsToTheSweep() {
    for (int i = 0; i < 100; i++) {
      call("RPUSH l" + " element".repeat(100));
    }

    assertThat(writesOf("LTRIM l 5000 5009")).isLessThan(10);
    assertThat(call("LLEN l")).isEqualTo("10");
    assertThat(writesOf("LTRIM l 1 0")).isLessThan(10);
    assertThat(call("EXISTS l")).isEqualTo("0");
  }

  private List<String> elementRows() {
    return server.store.dump().stream().filter(row -> row.startsWith("03")).toList();
  }
}
