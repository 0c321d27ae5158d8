package heartwood.tools.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.testsupport.Await;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From {@code heartwood usage} to {@code heartwood erase --delete}. */
@NullMarked
@Tag("slow")
class UsageCommandTest {
  private static final String FILL =
      """
      for i = 1, 300 do
        redis.call('MSET', 'app:thumb:' .. i, ('x'):rep(900), 'app:user:' .. i .. ':name', 'x')
        redis.call('SET', 'img' .. redis.sha1hex(i), ('x'):rep(400))
        redis.call('SET', '*\\27\\255\\39:' .. i, ('x'):rep(100))
        redis.call('HSET', 'app:huge', i, ('x'):rep(300))
      end
      """;
  private static final String BINARY = "\\x2a\\x1b\\xff\\x27:*";

  @Test
  @Tag("long")
  void aShownPatternDeletesItsKeysAndNoOthers(@TempDir Path directory) throws Exception {
    try (TestNode node = new TestNode(directory)) {
      Await.until("the version", () -> node.info("raft_cluster_version") == ClusterVersion.LATEST);
      node.call("EVAL", FILL, "0");
      node.run("SELECT 9", "SET gone 1", "FLUSHDB", "SELECT 0");
      node.run("ACL SETUSER some on >pw +info +select +@history %R~img* %W~*");
      node.run("ACL SETUSER current on >pw +info +select +@read ~*");
      String usage = "usage -p " + node.port();
      String erase = "erase -p " + node.port() + " --escaped --match " + BINARY;

      assertThat(rows(usage))
          .containsExactly(
              "0 1201 0 *",
              "0 601 0 app:*",
              "0 300 0 app:thumb:*",
              "0 1 0 app:huge",
              "0 300 0 app:user:*",
              "0 300 0 img*",
              "0 300 0 " + BINARY,
              "9 0 1 *",
              "9 0 1 gone");
      assertThat(rows(usage + " --user some -a pw")).containsExactly("0 300 0 *", "0 300 0 img*");
      assertThat(ToolRun.failing((Object[]) (usage + " --user current -a pw").split(" ")))
          .contains("+timeline|usage");

      assertThat(run(erase + " --delete --dry-run")).contains("DELETES the current values of 300");
      assertThat(run(erase + " --yes")).contains("Current values stay");
      node.call("EVAL", "redis.call('DEL', '*\\27\\255\\39:1')", "0"); // as a stopped run leaves it
      assertThat(run(erase + " --delete --yes"))
          .contains("Deleted 299 keys", "Purged the history of 300");
      assertThat(rows(usage + " --db 0")).startsWith("0 901 0 *").hasSize(6);

      assertThat(node.call("INFO", "history"))
          .contains("history_top_prefix0:db=0,prefix=app:thumb:,");
      node.run("AUTH some pw");
      assertThat(node.call("INFO", "history")).doesNotContain("app:");
    }
  }

  @Test
  void aTinyDatabaseGetsAShortReport(@TempDir Path directory) throws Exception {
    try (TestNode node = new TestNode(directory)) {
      Await.until("the version", () -> node.info("raft_cluster_version") == ClusterVersion.LATEST);
      node.call("EVAL", "for i = 0, 63 do redis.call('SET', i % 8 .. ':' .. i, 'x') end", "0");

      assertThat(rows("usage -p " + node.port())).startsWith("0 64 0 *").hasSize(9);
    }
  }

  @Test
  void uuidsAndTheRestHaveRowsAndTextStaysText(@TempDir Path directory) throws Exception {
    String fill =
        """
        for i = 1, 1000 do
          local uuid = redis.sha1hex(i):gsub('(........)(....)(....)(....)(............).*', '%1-%2-%3-%4-%5')
          redis.call('MSET', uuid, ('x'):rep(900), 'gr\\195\\182\\195\\159e:' .. i, ('x'):rep(300))
          redis.call('SET', 'a' .. i, 1)
        end
        redis.call('SET', '00000000-0000-0000-0000-000000000000', ('x'):rep(100000))
        """;
    String text = Charset.defaultCharset().equals(UTF_8) ? "größe" : "gr\\xc3\\xb6\\xc3\\x9fe";
    String uuids = "????????-????-????-????-????????????";
    try (TestNode node = new TestNode(directory)) {
      Await.until("the version", () -> node.info("raft_cluster_version") == ClusterVersion.LATEST);
      node.call("EVAL", fill, "0");
      String usage = "usage -p " + node.port();
      String erase = "erase -p " + node.port() + " --delete --dry-run --match ";

      // The pattern a* has no row, because it would also delete UUIDs.
      assertThat(rows(usage))
          .containsExactly(
              "0 3001 0 *",
              "0 1001 0 " + uuids,
              "0 1 0 00000000-0000-0000-0000-000000000000",
              "0 1000 0 (the rest)",
              "0 1000 0 " + text + ":*",
              "0 1000 0 (the rest)");
      assertThat(run(usage)).contains("until a checkpoint");
      assertThat(run(erase + uuids)).containsPattern("current values of 1,?001 ");
      assertThat(run(erase + text + ":* --escaped")).containsPattern("current values of 1,?000 ");
    }
  }

  private static String run(String line) {
    return ToolRun.succeeding((Object[]) line.split(" "));
  }

  /** The rows of the table, without their sizes. */
  private static List<String> rows(String line) {
    return run(line)
        .lines()
        .filter(row -> row.matches(" \\d .*"))
        .map(row -> row.replaceAll("[\\d.]+ (bytes|.i?B)", "").strip().replaceAll(" +", " "))
        .toList();
  }
}
