package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.rig.LocalCluster;
import heartwood.tests.rig.Replied;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code heartwood rewind} refuses, and what it says that it has left out. */
@Tag("slow")
class RewindReportTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @Test
  void mistypedMomentDeletesNothing() {
    heartwood.run("SET k v");

    assertThat(rewind("--all --yes --to 30s").expect(1)).contains("write -30s");
    assertThat(rewind("--all --yes --to 202612261645").expect(1)).contains("2026-12-26T16:45:00Z");
    assertThat(rewind("--all --yes --to @0 --until 30s").expect(1)).contains("write -30s");
    assertThat(rewind("--all --yes --to -2h").expect(1)).contains("held no key at -2h");
    assertThat(heartwood.call("DBSIZE")).isEqualTo(new Reply.IntegerReply(1));

    rewind("--all --yes --to @0").expect(0);
    assertThat(heartwood.call("DBSIZE")).isEqualTo(new Reply.IntegerReply(0));
  }

  private String now() {
    return "@" + Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }

  private ToolRun rewind(String options) {
    Stream<Object> start = Stream.of("rewind", "-p", heartwood.port);
    return new ToolRun(Stream.concat(start, Stream.of(options.split(" ", -1))).toArray());
  }
}
