package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.rig.LocalCluster;
import heartwood.tests.rig.Replied;
import java.util.List;
import java.util.stream.IntStream;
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

  @Test
  void lastLinesNameEveryKeyThatKeepsItsDamage() {
    heartwood.run(
        "CONFIG SET history-max-versions-per-key 10",
        "CONFIG SET history-exclude-pattern session:*",
        "MSET counter 0 secret old ledger old price old",
        "SELECT 3",
        "SET session:1 old");
    String before = now();
    heartwood.run("FLUSHDB", "SELECT 0", "MSET secret bad ledger bad price bad");
    IntStream.range(0, 30).forEach(i -> heartwood.run("INCR counter"));
    String options = "--all --to " + before + " --until " + now();
    heartwood.run("TIMELINE PURGE secret", "SET ledger later");

    for (String mode : List.of(" --dry-run", " --yes", " --yes --list")) {
      List<String> lines = rewind(options + mode).expect(0).lines().toList();

      assertThat(String.join("\n", lines.subList(lines.size() - 5, lines.size())))
          .containsSubsequence(
              "1 key of database 0 kept",
              "ledger",
              "1 key of database 0 not restored (history trimmed",
              "counter",
              "1 key of database 0 not restored (history purged",
              "secret",
              "1 key of database 3 not restored (no history",
              "session:1",
              "Kept keys may still hold damage");
    }
    assertThat(Replied.texts(heartwood.call("MGET", "price", "counter")))
        .containsExactly("old", "30");
  }

  private String now() {
    return "@" + Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }

  private ToolRun rewind(String options) {
    Stream<Object> start = Stream.of("rewind", "-p", heartwood.port);
    return new ToolRun(Stream.concat(start, Stream.of(options.split(" ", -1))).toArray());
  }
}
