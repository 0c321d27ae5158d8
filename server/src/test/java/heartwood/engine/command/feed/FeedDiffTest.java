package heartwood.engine.command.feed;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.FeedRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The feed with diffs and TIMELINE SHOW, as clients of a node get them. */
class FeedDiffTest {
  private final FeedRig rig = new FeedRig();

  @Test
  void blockedReaderGetsTheOrdinaryEntryAndItsChanges() {
    rig.call("HSET h f 1");
    String end = rig.end();
    ScriptedClient reader = rig.blockedIn("XREAD BLOCK 0 STREAMS __diffs__:h* $");

    rig.call("HSET h f 2");

    Map<String, String> expected =
        new HashMap<>(rig.read("XREAD STREAMS __changes__:h* " + end).get(0).fields());
    assertThat(expected).doesNotContainKey("changes");
    expected.putAll(
        Map.of("changes", "1", "0.kind", "field", "0.name", "f", "0.old", "1", "0.new", "2"));
    assertThat(FeedRig.entries(reader).get(0).fields()).isEqualTo(expected);
  }

  @Test
  void userSeesOnlyItsKeysAndNeedsHistory() {
    rig.call("ACL SETUSER ann on nopass %R~a* %W~* +@read +@history");
    ScriptedClient ann = rig.node.proxiedClient();
    rig.call(ann, "AUTH ann x");
    rig.call("MSET a mine secret secret", "FLUSHDB");
    List<FeedRig.Entry> entries = rig.read("XRANGE __diffs__:a - +");
    List<String> reads =
        List.of(
            "XRANGE __diffs__:* - +",
            "TIMELINE SHOW @" + entries.get(0).revision(),
            "TIMELINE SHOW @" + entries.get(1).revision());

    reads.forEach(
        read -> assertThat(rig.call(ann, read)).contains("mine").doesNotContain("secret"));
    assertThat(rig.call(ann, reads.get(1) + " KEY secret")).doesNotContain("secret", "default");
    rig.call("ACL SETUSER ann -@history");
    reads.forEach(read -> assertThat(rig.call(ann, read)).startsWith("-NOPERM"));
  }

  @Test
  void neitherRunsInATransactionOrAScript() {
    assertThat(rig.call("MULTI", "XRANGE __diffs__:* - +", "EXEC")).contains("the change feed");
    assertThat(rig.call("MULTI", "TIMELINE SHOW now", "EXEC")).startsWith("-EXECABORT");
    assertThat(rig.call("EVAL return(redis.call('TIMELINE','SHOW','now')) 0"))
        .contains("not allowed");
  }
}
