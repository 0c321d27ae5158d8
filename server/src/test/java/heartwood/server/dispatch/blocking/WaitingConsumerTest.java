package heartwood.server.dispatch.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.dispatch.UndoExamples;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an XREADGROUP that waits in vain does to its consumer. */
class WaitingConsumerTest extends UndoExamples {
  private final ScriptedClient worker = rig.proxiedClient();

  WaitingConsumerTest() {
    super(new DispatchRig().lead());
  }

  @BeforeEach
  void deliverOneToAnn() {
    call("XADD s 1 f v|XGROUP CREATE s g 0|XREADGROUP GROUP g ann STREAMS s >");
  }

  @Test
  void pollCreatesItsConsumerInEachStream() {
    call("XGROUP CREATE t g $ MKSTREAM");

    poll("t s t > > >");

    assertThat(call("XINFO CONSUMERS t g")).startsWith("name ann pending 0");
    assertThat(call("HISTORY t")).contains("xreadgroup");
    assertThat(worker.heard).containsExactly("*-1");
  }

  @Test
  void pollsRefreshTheirConsumerOnceASecond() {
    long index = rig.log.lastIndex();

    for (int i = 0; i <= 30; i++) {
      poll("s >");
    }

    assertThat(rig.log.lastIndex()).isEqualTo(index + 3);
    assertThat(call("SET k v|XINFO CONSUMERS s g"))
        .isEqualTo("name ann pending 1 idle 100 inactive 3100");
    assertThat(worker.heard).hasSize(31).containsOnly("*-1");
  }

  @Test
  void refreshIsNoWriteForHistoryOrAnUndo() {
    damage("XTRIM s MAXLEN 0");
    String history = call("HISTORY s");
    String feed = call("XREAD STREAMS __changes__:* 0");
    rig.clockMillis += 1000;

    poll("s >");

    assertThat(call("HISTORY s")).isEqualTo(history);
    assertThat(call("XREAD STREAMS __changes__:* 0")).contains("xtrim").isEqualTo(feed);
    assertThat(call("SET k v|XINFO CONSUMERS s g")).contains("idle 100 ");
    rewind("s", "ONCONFLICT KEEP");
    assertThat(call("XLEN s")).isEqualTo("1");
  }

  @Test
  void repeatedRewindIgnoresARefresh() {
    call("TIMELINE PIN before now|XTRIM s MAXLEN 0");
    assertThat(call("REWIND s TO #before")).contains("restored");
    rig.clockMillis += 1000;

    poll("s >");

    assertThat(call("REWIND s TO #before")).contains("unchanged");
  }

  @Test
  void pollsLogNothingOnANearlyFullDisk() {
    rig.refusalOfData = "MISCONF the disk is nearly full";
    rig.clockMillis += 1000;
    long index = rig.log.lastIndex();

    poll("s >");

    assertThat(rig.log.lastIndex()).isEqualTo(index);
    assertThat(worker.heard).containsExactly("*-1");
  }

  @ParameterizedTest
  @CsvSource({"5, false", "6, true"})
  void retryThatFindsNothingCreatesItsConsumerFromVersion6(int version, boolean creates) {
    OldCluster old = new OldCluster(version);
    old.ask("XADD s 1 f v", "XGROUP CREATE s g 0");

    assertThat(old.retry("XREADGROUP GROUP g ann BLOCK 0 STREAMS s >")).hasSize(1);
    assertThat(old.retry("XREADGROUP GROUP g bob BLOCK 0 STREAMS s >")).isEmpty();

    String consumers = old.ask("XINFO CONSUMERS s g");
    assertThat(consumers).contains("ann");
    assertThat(consumers.contains("bob")).isEqualTo(creates);
  }

  private void poll(String streams) {
    worker.run("XREADGROUP GROUP g ann BLOCK 100 STREAMS " + streams);
    rig.clockMillis += 100;
    rig.monotonicNanos += 100_000_000;
    rig.tick();
  }
}
