package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.Sizes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Undos and exports beside a cache, and the manual's way back after a wrong pattern. */
@Tag("slow")
@NullMarked
@Tag("long")
class CacheUndoTest extends MigrationRig {
  @AutoClose private final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  private String now() {
    return "@" + Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }

  private String undo(String moment) {
    return new ToolRun("rewind", "-p", heartwood.port, "--all", "--to", moment, "--yes")
        .expectVerdict();
  }

  @Test
  void undoLeavesOutCacheKeysWithANote() {
    heartwood.run("MSET order good page:1 stale");
    String beforeTheCache = now();
    heartwood.run("CONFIG SET cache-keys page:*", "MSET page:1 old page:2 old");
    String underTheCache = now();

    for (String moment : List.of(underTheCache, beforeTheCache)) {
      heartwood.run("MSET order bad page:1 new page:3 new", "DEL page:2");

      assertThat(undo(moment))
          .contains(
              "Changed 1 key.", "Cache keys are left as they are", "to check           0 keys")
          .doesNotContain("WARNING");
      assertThat(Replied.texts(heartwood.call("MGET", "order", "page:1", "page:3")))
          .containsExactly("good", "new", "new");
    }
  }

  @Test
  void undoOfAFlushRestoresAllButTheCache() {
    heartwood.run("CONFIG SET cache-databases 1", "SET order 1", "SELECT 1", "SET page 1");
    String moment = now();
    heartwood.run("FLUSHALL");

    assertThat(undo(moment))
        .contains("Changed 1 key.", "to check           0 keys")
        .doesNotContain("WARNING");
    assertThat(Replied.number(heartwood.call("DBSIZE"))).isZero();
  }

  @Test
  void undoWarnsOfKeysThatAreNoCacheKeysAnyMore() {
    heartwood.run("CONFIG SET cache-keys o*", "SET order good");
    String moment = now();
    heartwood.run("SET order bad", "CONFIG SET cache-keys page:*");

    assertThat(undo(moment))
        .contains("because they were cache keys", "former-cache, 1 key: \"order\"");
    assertThat(export(moment).expect(1)).contains("--allow-missing");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # setting               | keys | later  | options       | output
          cache-keys              | 1    | page:* | --all         | former-cache, 1 key
          cache-keys              | 500  | page:* | --all         | former-cache, over 1 key
          cache-keys              | 500  | s:*    | --all         | Cache keys are left as they are
          history-exclude-pattern | 500  | s:*    | --match s:49? | "s:* (more keys)"
          history-exclude-pattern | 500  | s:*    | --match o*    | Changed 1 key.
          history-exclude-pattern | 500  | s:*    | --all --exclude s:* | Changed 1 key.
          """)
  void undoReportsKeysThatAFlushHasFreed(
      String setting, int count, String later, String options, String output) throws IOException {
    heartwood.run("SET order 1", "CONFIG SET " + setting + " s:*");
    writeOrders("s:", count, "new");
    String moment = now();
    heartwood.run("FLUSHDB", "CONFIG SET " + setting + " " + later);
    Await.until("the sweep", () -> storedNames() == 1 || storedNames() < count);

    String line = "rewind -p %d --to %s --yes %s".formatted(heartwood.port, moment, options);
    String report =
        new ToolRun((Object[]) line.split(" ", -1)).expect(output.startsWith("C") ? 0 : 4);

    assertThat(report).contains(output);
  }

  @Test
  void laterCacheDoesNotHideTheFreedKeysOfAnEarlierExclusion() throws IOException {
    heartwood.run("CONFIG SET history-exclude-pattern s:*");
    writeOrders("s:", 20, "new");
    String moment = now();
    heartwood.run("CONFIG SET cache-databases 0");
    writeOrders("page:", 2000, "new");
    heartwood.run("FLUSHDB");
    Await.until("the sweep", () -> storedNames() < 20);
    heartwood.call("CONFIG", "SET", "cache-databases", "");

    String report =
        new ToolRun("rewind", "-p", heartwood.port, "--match", "s:*", "--to", moment, "--yes")
            .expect(4);

    assertThat(report).contains("excluded, over 1 key");
  }

  private int storedNames() {
    Reply page = heartwood.call("TIMELINE", "KEYS", "s:*", "COUNT", "1000");
    return Replied.elements(Replied.elements(page).get(1)).size();
  }

  @Test
  void exportOfAnEarlierMomentLeavesOutCacheKeysWithANote() {
    heartwood.run("CONFIG SET history-exclude-pattern page:*", "CONFIG SET cache-keys page:*");
    heartwood.run("MSET order 1 page:1 old");
    String moment = now();
    heartwood.run("SET page:1 new");

    assertThat(export(moment).expect(0)).contains("1 key ", "has no cache keys");
    assertThat(export("now").expect(0)).contains("2 keys").doesNotContain("cache keys");
  }

  private ToolRun export(String moment) {
    Object file = directory.resolve("dump.rdb");
    return new ToolRun("export", "--to", file, "--force", "-p", heartwood.port, "--at", moment);
  }

  @Test
  void stepsOfTheManualBringBackWhatAWrongPatternHasEvicted() throws IOException {
    Installed.require("redis-cli");
    int count = Sizes.of("cache.orders", 300, 12_000);
    writeOrders("order:\"\n old ", count, "old");
    Map<String, String> before = heartwood.contents();
    heartwood.run("CONFIG SET cache-keys o*", "CONFIG SET cache-max-bytes 10k");
    Await.until("the eviction", () -> Replied.number(heartwood.call("DBSIZE")) < count / 2);
    heartwood.run("CONFIG SET cache-max-bytes 0");
    for (String survivor : Replied.texts(heartwood.call("KEYS", "*"))) {
      heartwood.call("HSET", survivor, "state", "changed");
    }
    writeOrders("order:new ", 20, "new");
    heartwood.run("CONFIG SET cache-keys page:*");
    Map<String, String> expected = new TreeMap<>(before);
    expected.putAll(heartwood.contents());

    List<Reply> info = Replied.elements(heartwood.call("TIMELINE", "INFO"));
    List<Reply> cache = Replied.elements(Replied.elements(info.get(info.size() - 1)).get(0));
    String steps =
        DocPages.codeBlocks(DocPages.section("use/cache.md", "## After a wrong pattern"), "sh")
            .get(0)
            .replace("1041", "" + Replied.number(cache.get(5)))
            .replace("redis-cli", "redis-cli -p " + heartwood.port);
    String output = ProcessRun.of(new ProcessBuilder("sh", "-c", steps), Client.BOUND).output();

    assertThat(Replied.text(cache.get(1))).isEqualTo("o*");
    assertThat(output).contains("BUSYKEY");
    assertThat(heartwood.contents()).hasSize(count + 20).isEqualTo(expected);
  }

  /** Every tenth order is too large to be packed. */
  private void writeOrders(String prefix, int count, String state) throws IOException {
    heartwood.callAll(
        IntStream.range(0, count)
            .mapToObj(
                i ->
                    new String[] {
                      "HSET",
                      prefix + i,
                      "state",
                      state,
                      "text",
                      "t".repeat(i % 10 == 0 ? 3000 : 10)
                    })
            .toList());
  }
}
