package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page of the admin port, in a browser. */
@Tag("slow")
@Tag("long")
@Order(1)
class DashboardTest {

  @AutoClose private LocalCluster cluster;

  @BeforeEach
  void start() {
    Installed.require("chromium");
    cluster =
        ClusterLayout.of(3, "--election-timeout-ms", "2000", "--dev", "yes")
            .withAdminPorts()
            .withOwnElections()
            .start();
  }

  @Test
  void pageOfAFollowerShowsTheNewLeaderAfterTheOldOneWasKilled() {
    int leader = cluster.awaitLeader();
    try (Browser browser = openPageOf(cluster.follower())) {
      browser.awaitText("#title", "n" + leader + " leads");
      long term = cluster.term(leader);

      cluster.kill(leader);

      browser.awaitText("#ring [data-node=n" + leader + "]", "stopped");
      int next = cluster.awaitLeaderAfter(term);
      browser.awaitText("#title", "n" + next + " leads now");
      browser.awaitText("#ring [data-node=n" + next + "]", "leader, term " + cluster.term(next));
      browser.awaitText("#todo", "Start n" + leader + " again");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void leaderIsPartitionedAndReconnectedFromThePage() {
    cluster.awaitLeader();
    try (Browser browser = openPageOf(cluster.follower())) {
      browser.awaitText("#title", "Healthy");
      browser.awaitText("#node-faults", "Cut off");

      browser.click("#scenarios button:nth-child(2)");

      browser.awaitText("#caused", "reaches no other node");
      String leader = browser.text("#caused").split(" ", 2)[0];
      String row = "#node-faults li:nth-child(" + leader.substring(1) + ")";
      browser.awaitText(row, "Reconnect");
      browser.awaitText("#title", "go on; " + leader + " is cut off");

      browser.click(row + " [data-fault=reconnect]");

      browser.awaitText("#title", "Healthy");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void writeTypedIntoThePageAppearsInTheLogsOfAllNodes() {
    int leader = cluster.awaitLeader();
    try (Browser browser = openPageOf(leader)) {
      browser.awaitText("#title", "Healthy");

      browser.enter("#line", "SET key value");

      browser.awaitText("#reply", "OK");
      String last = "" + cluster.lastLogIndex(leader);
      String cells = ".lane .cell:not(.open)[data-last=\"" + last + "\"]";
      Await.until(
          () -> "entry " + last + " is committed in three logs: " + browser.text("#lanes"),
          () -> browser.evaluate("document.querySelectorAll('" + cells + "').length").equals("3"));
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void diskScreenOfAFollowerShowsThePrefixesThatItsUserMayRead() {
    cluster.awaitVersion();
    String fill =
        "for i = 1, 300 do redis.call('MSET', 'app:thumb:' .. i, ('x'):rep(9000), 'app:user:' .. i,"
            + " 1, '<b>\\255*:' .. i, 1) end";
    cluster.call(1, "EVAL", "redis.call('SELECT', 7) " + fill, "0");
    cluster.call(1, "FLUSHALL");
    cluster.call(1, "EVAL", fill, "0");
    cluster.call(1, "ACL", "SETUSER", "some", "on", ">pw", "+info", "+@history", "~app:user:*");
    int follower = cluster.follower();
    try (Browser browser = openPageOf(follower)) {
      browser.awaitText("#title", "Healthy");
      browser.click("#to-disk");

      browser.awaitText("#disk-status", "The files of n" + follower);
      assertThat(browser.text("#prefixes"))
          .containsSubsequence("900 keys", "app:*", "app:thumb:*", "app:user:*", "<b>\\xff\\x2a:*")
          .containsSubsequence("Database 7", "900 deleted");

      browser.enter("#line", "TIMELINE PURGE app:*");
      browser.awaitText("#reply", "takes one key");
      browser.enter("#line", "AUTH some pw");

      browser.awaitText(
          "#disk-status", "Unknown from database 1 on. Your user needs the right +select.");
      assertThat(browser.text("#prefixes")).contains("app:user:*").doesNotContain("thumb");
      assertThat(browser.errors()).isEmpty();
    }
  }

  private Browser openPageOf(int node) {
    return Browser.open("http://127.0.0.1:" + cluster.address(node).adminPort() + "/#raft");
  }
}
