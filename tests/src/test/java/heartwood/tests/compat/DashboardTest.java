package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.process.Await;
import heartwood.tests.process.ClusterLayout;
import heartwood.tests.process.ClusterRig;
import heartwood.tests.process.RawConnection;
import heartwood.testsupport.Installed;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page of the admin port, in a browser, over a cluster of processes. */
@Tag("slow")
@Order(1)
class DashboardTest {
  private static final Duration BOUND = Duration.ofMinutes(2);

  private ClusterRig rig;

  @BeforeEach
  void start() {
    Installed.require("chromium");
    rig =
        ClusterRig.start(
            ClusterLayout.withAdminPorts(3, "--election-timeout-ms", "2000", "--dev", "yes"));
  }

  @AfterEach
  void stop() {
    if (rig != null) {
      rig.close();
    }
  }

  @Test
  void pageOfAFollowerShowsTheNewLeaderAfterTheOldOneWasKilled() {
    int leader = rig.awaitLeader();
    try (Browser browser = openPageOf(rig.follower())) {
      browser.awaitText("#title", "n" + leader + " leads");
      long term = rig.term(leader);

      rig.kill(leader);

      browser.awaitText("#ring [data-node=n" + leader + "]", "stopped");
      int next = rig.awaitLeaderAfter(term);
      browser.awaitText("#title", "n" + next + " leads now");
      browser.awaitText("#ring [data-node=n" + next + "]", "leader, term " + rig.term(next));
      browser.awaitText("#todo", "Start n" + leader + " again");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void leaderIsPartitionedAndReconnectedFromThePage() {
    rig.awaitLeader();
    try (Browser browser = openPageOf(rig.follower())) {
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
    int leader = rig.awaitLeader();
    try (Browser browser = openPageOf(leader)) {
      browser.awaitText("#title", "Healthy");

      browser.enter("#line", "SET key value");

      browser.awaitText("#reply", "OK");
      String last = "" + rig.lastLogIndex(leader);
      String cells = ".lane .cell:not(.open)[data-last=\"" + last + "\"]";
      Await.until(
          () -> "entry " + last + " is committed in three logs: " + browser.text("#lanes"),
          BOUND,
          () -> browser.evaluate("document.querySelectorAll('" + cells + "').length").equals("3"));
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void sliderShowsAnOldValueThatCanBeRestored() throws IOException {
    try (RawConnection client = rig.connect(rig.awaitLeader());
        Browser browser = openPageOf(rig.follower())) {
      client.call("SET", "greeting", "hello");
      browser.awaitText("#title", "Healthy");
      browser.enter("#find", "greeting");
      browser.awaitText("#fields", "hellohello");
      browser.enter("#line", "SET greeting goodbye");
      browser.awaitText("#fields", "goodbyegoodbye");

      browser.click("#versions li:last-child button"); // The slider goes there.
      browser.awaitText("#fields", "hellogoodbye");
      moveSlider(browser, "slider.max");
      browser.awaitText("#fields", "goodbyegoodbye");
      browser.click("#versions li:last-child button");
      moveSlider(browser, "Number(slider.value) + 1");
      browser.awaitText("#fields", "hellogoodbye");

      browser.click("#restore");
      browser.pressEnter();
      browser.awaitText("#reply", "Enter does it");
      assertThat(client.call("GET", "greeting")).isEqualTo(Reply.BulkString.utf8("goodbye"));
      browser.pressEnter();
      browser.awaitText("#reply", "restored");
      assertThat(client.call("GET", "greeting")).isEqualTo(Reply.BulkString.utf8("hello"));
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void everyTypeIsShownWithCurrentAndHistoricalValues() throws IOException {
    try (RawConnection client = rig.connect(rig.awaitLeader());
        Browser browser = openPageOf(rig.follower())) {
      browser.awaitText("#title", "Healthy");
      rig.awaitVersion();

      showChange(client, browser, "HSET hash f old", "HSET hash f new");
      awaitTable(browser, "Hash, 1 field", "f|old|new");

      showChange(client, browser, "RPUSH list a b", "LPOP list");
      awaitTable(browser, "List, 2 elements", "0|a|b|1|b|–");

      showChange(client, browser, "SADD set a b", "SREM set a");
      awaitTable(browser, "Set, 2 members", "a|in the set|–|b|in the set|in the set");

      showChange(client, browser, "ZADD board 1 a 2 b", "ZINCRBY board 1.5 a");
      awaitTable(browser, "Sorted set, 2 members", "a|1|2.5|b|2|2");

      client.call("XGROUP", "CREATE", "stream", "g", "0", "MKSTREAM");
      showChange(client, browser, "XADD stream 1 f v", "XREADGROUP GROUP g c STREAMS stream >");
      awaitTable(
          browser,
          "Stream, 1 entry",
          "group g|0 pending, read up to 0-0|1 pending, read up to 1-0|1-0|f: v|f: v");

      showChange(client, browser, "XADD empty MAXLEN 0 1 f v", "XADD empty 2 f v");
      awaitTable(browser, "Stream, 0 entries", "2-0|–|f: v");
      assertThat(browser.text("#diff")).isEqualTo("1 of 1 differ from now.");

      showChange(client, browser, "RPUSH long" + " e".repeat(150), "RPOP long");
      browser.awaitText("#value-summary", "List, 150 elements; the first 100 are shown");
      Await.until( // Before the change, the current value had the same summary.
          "Restore is enabled",
          BOUND,
          () -> browser.evaluate("document.querySelector('#restore').disabled").equals("false"));
      assertThat(browser.errors()).isEmpty();
    }
  }

  /** Writes a key, changes it from the page, and goes back to the version before the change. */
  private static void showChange(RawConnection client, Browser browser, String write, String change)
      throws IOException {
    String[] words = write.split(" ", -1);
    assertThat(client.call(words)).isNotInstanceOf(Reply.SimpleError.class);
    browser.enter("#find", words[1]);
    browser.awaitText("#versions-name", "History of " + words[1]);
    String before = browser.text("#versions");
    browser.enter("#line", change);
    Await.until("a new version", BOUND, () -> !browser.text("#versions").equals(before));
    browser.click("#versions li:nth-child(2) button");
  }

  private static void awaitTable(Browser browser, String summary, String cells) {
    String shown =
        "[...document.querySelectorAll('#fields tr > *')].map(e => e.textContent).join('|')";
    Await.until(
        () -> "the table has " + cells + ", but: " + browser.evaluate(shown),
        BOUND,
        () -> browser.evaluate(shown).equals(cells));
    assertThat(browser.text("#value-summary")).isEqualTo(summary);
  }

  private static void moveSlider(Browser browser, String value) {
    browser.evaluate(
        "(slider => { slider.value = "
            + value
            + "; slider.dispatchEvent(new Event('input')); })(document.querySelector('#slider'))");
  }

  private Browser openPageOf(int node) {
    return Browser.open("http://127.0.0.1:" + rig.address(node).adminPort() + "/");
  }
}
