package heartwood.engine.types.stream;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What streams leave in the store, and what commands on them write. */
class StreamLayoutTest extends DataRig.OfTrees {
  private static final String ELEMENT = "03";
  private static final int ENTRIES = 3000;

  private void addMany() {
    for (int i = 1; i <= ENTRIES; i++) {
      call("XADD s " + i + " f v");
    }
  }

  private long writeCountOf(String line) {
    call(line);
    return server.keyspace.writer().rows().writeCount();
  }

  private List<String> elements() {
    return server.store.dump().stream().filter(row -> row.startsWith(ELEMENT)).toList();
  }

  @Test
  void bytesWrittenDoNotDependOnTheStreamLength() {
    addMany();
    call("XGROUP CREATE s g 0");
    call("XREADGROUP GROUP g ann COUNT 100 STREAMS s >");

    assertThat(writeCountOf("XADD s * f v")).isEqualTo(2);
    assertThat(writeCountOf("XADD s MAXLEN ~ 2950 * f v")).isEqualTo(2);
    assertThat(writeCountOf("XDEL s 1500")).isEqualTo(2);
    assertThat(writeCountOf("XACK s g 50")).isEqualTo(5);
    assertThat(writeCountOf("XREADGROUP GROUP g ann COUNT 1 STREAMS s >")).isEqualTo(5);
    assertThat(writeCountOf("XTRIM s MAXLEN 2999")).isEqualTo(3);
  }

  /** It moves to a new object, with its groups, and the sweep removes the old rows. */
  @Test
  void aStreamThatLosesMostOfItsEntriesCopiesTheRest() {
    addMany();
    call("XGROUP CREATE s g 0");
    call("XREADGROUP GROUP g ann COUNT 2 STREAMS s >");
    server.sweepRows = 0;

    assertThat(writeCountOf("XTRIM s MAXLEN 30")).isLessThan(50);

    server.sweepRows = 10_000;
    call("PING");
    call("XADD s * f v");
    call("XADD s * f v");
    assertThat(elements()).hasSize(32 + 1 + 1 + 2 * 2);
    assertThat(call("XRANGE s - + COUNT 1").toString()).contains("2971-0");
    assertThat(call("XPENDING s g").toString())
        .isEqualTo("[2, \"1-0\", \"2-0\", [[\"ann\", \"2\"]]]");
    assertThat(call("XTRIM s MAXLEN ~ 0")).isEqualTo("32");
    assertThat(call("XINFO STREAM s").toString()).contains("\"radix-tree-keys\", 0");
  }

  @Test
  void trimmingEverythingRemovesTheHighestPossibleIdToo() {
    addMany();
    call("XADD s 18446744073709551615-18446744073709551615 f v");
    server.sweepRows = 10_000;

    call("XTRIM s MAXLEN 0");

    assertThat(elements()).isEmpty();
  }

  /** Every node gathers the reply, so no node may run out of memory. */
  @Test
  @Tag("long")
  void theStreamsOfOneReadShareOneLimit() {
    call("XADD s 1 f " + "v".repeat(1 << 20));
    call("XGROUP CREATE s g 0");
    call("XREADGROUP GROUP g ann STREAMS s >");

    Object reply = call("XREADGROUP GROUP g ann STREAMS" + " s".repeat(130) + " 0".repeat(130));

    assertThat(reply instanceof String error ? error : "entries").contains("more than 256 MB");
    assertThat(call("XPENDING s g - + 1").toString()).endsWith(", 1]]");
    assertThat(server.executor.internalErrors()).isZero();
  }

  @Test
  void trimmingByIdAlsoCopiesTheRemainder() {
    addMany();

    assertThat(writeCountOf("XTRIM s MINID 2991")).isLessThan(20);
    assertThat(call("XLEN s")).isEqualTo("10");
    assertThat(writeCountOf("XTRIM s MINID 2992")).isEqualTo(2);
    assertThat(call("XTRIM s MINID 9999")).isEqualTo("9");
    assertThat(call("XADD s 3000 f v").toString()).startsWith("-ERR The ID");
    assertThat(call("XADD s 3001 f v")).isEqualTo("\"3001-0\"");
  }
}
