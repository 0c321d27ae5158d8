package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Installed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/**
 * A new user undoes an incident in three steps: look, preview and confirm.
 *
 * <p>A shop changes the stock and the prices of its products. Its connections have no names. For 46
 * seconds, a script on the same host sets 5,000 wrong prices. Twenty minutes later, the user knows
 * neither the time nor the client. {@code -Dscreenshots.dir} saves a picture of each step.
 */
@Tag("slow")
@Tag("long")
class UnknownIncidentTest {
  private static final int PRODUCTS = 6000;
  private static final int WRONG_PRICES = 5000;
  private static final int INCIDENT_SECONDS = 46;

  @AutoClose private final LocalCluster cluster = LocalCluster.withAdminPorts(1);
  private final List<Jedis> pool = new ArrayList<>();
  private final Random random = new Random(1);

  /** What the products would be if only the shop had written them. */
  private final int[] prices = new int[PRODUCTS];

  private final int[] stocks = new int[PRODUCTS];

  private void stageIncident(int minutesBefore) {
    cluster.awaitVersion();
    IntStream.range(0, 4).forEach(i -> pool.add(connect()));
    try (Pipeline load = pool.get(0).pipelined()) {
      for (int i = 0; i < PRODUCTS; i++) {
        prices[i] = 100 + i;
        stocks[i] = 1000;
        load.hset("product:" + i, "price", "" + prices[i]);
        load.hset("product:" + i, "stock", "" + stocks[i]);
      }
    }
    trade(minutesBefore, Duration.ofMinutes(1), 100);
    try (Jedis script = connect()) {
      for (int second = 0; second < INCIDENT_SECONDS; second++) {
        try (Pipeline writes = script.pipelined()) {
          for (int i = second; i < WRONG_PRICES; i += INCIDENT_SECONDS) {
            writes.hset("product:" + i, "price", "1");
          }
        }
        trade(1, Duration.ofSeconds(1), 5);
      }
    }
    trade(20, Duration.ofMinutes(1), 100);
    assertThat(wrongProducts()).hasSizeGreaterThan(WRONG_PRICES * 9 / 10);
  }

  @AfterEach
  void closePool() {
    pool.forEach(Jedis::close);
  }

  @Test
  void inTheShellAsTheManualShowsIt(@TempDir Path directory) throws IOException {
    stageIncident(130);

    String rows = UserShell.run(directory, "", "heartwood writers -p " + port());

    String section = DocPages.section("history/undo.md", "### A script has run");
    String example = DocPages.codeBlocks(section, "text").get(0).split("-p 6379\n", 2)[1];
    assertThat(withoutVaryingParts(rows)).contains(withoutVaryingParts(example));
    undoScript(rows, directory);
  }

  /** It has no earlier hour to compare with. */
  @Test
  void inTheShellOfAClusterThatIsHalfAnHourOld(@TempDir Path directory) {
    stageIncident(10);

    undoScript(UserShell.run(directory, "", "heartwood writers -p " + port()), directory);
  }

  private void undoScript(String rows, Path directory) {
    Matcher row = Pattern.compile(" 5,000 +HSET +product:\\* .*\n +(heartwood .*)").matcher(rows);
    assertThat(row.find()).as(rows).isTrue();

    String dialogue = UserShell.run(directory, "y\n", row.group(1));

    assertThat(dialogue)
        .containsSubsequence("to restore", "[y/N]", "Changed ", "to check           0 keys")
        .doesNotContain("WARNING", "--on-conflict restore");
    assertThat(wrongProducts()).isEmpty();
  }

  /** Drops times, revisions, the port, the connection and estimates. */
  private static String withoutVaryingParts(String table) {
    return table
        .replaceAll("(\\d\\d-\\d\\d )?\\d\\d(:\\d\\d){2}|(@|~|-p |--connection )\\S+", "")
        .replaceAll(" +", " ")
        .replaceAll("(?m)^ ", "");
  }

  @Test
  void inChromium() throws IOException {
    Installed.require("chromium");
    stageIncident(130);
    try (Browser browser = Browser.open("about:blank")) {
      DataPage page = new DataPage(browser);
      browser.emulate(1400, 1000, "light");
      browser.navigate("http://127.0.0.1:" + cluster.address(1).adminPort() + "/");
      browser.awaitText("#interval-writers li", "HSET product:*");
      assertThat(browser.text("#interval-writers li")).containsPattern("[45],\\d{3} keys");
      save(browser, "look");

      page.click("#interval-writers li a");
      browser.awaitText("#restore-status", "This would change");
      assertThat(page.texts("#restore .alarm:not([hidden], :empty), #restore-left-out li"))
          .isEmpty();
      browser.awaitText("#conflicts-title", "overwritten by good writes");
      save(browser, "preview");

      page.click("#restore-run");
      browser.awaitText("#restore-status", "Changed ");
      assertThat(browser.text("#restore-status")).doesNotContain("falls short");
      assertThat(wrongProducts()).isEmpty();
      save(browser, "done");

      page.click("#restore-close");
      browser.awaitText("#change-writers", "HSET product:*");
      page.awaitCount("#writer-marks a", 1);
      save(browser, "slider");
      assertThat(browser.errors()).isEmpty();
    }
  }

  /** One write in eight sets a price. */
  private void trade(int rounds, Duration round, int writesPerRound) {
    for (int i = 0; i < rounds; i++) {
      try (Pipeline writes = pool.get(random.nextInt(pool.size())).pipelined()) {
        for (int write = 0; write < writesPerRound; write++) {
          int product = random.nextInt(PRODUCTS);
          if (random.nextInt(8) == 0) {
            prices[product] = 100 + random.nextInt(10_000);
            writes.hset("product:" + product, "price", "" + prices[product]);
          } else {
            stocks[product]--;
            writes.hincrBy("product:" + product, "stock", -1);
          }
        }
      }
      cluster.clock(1).advance(round);
    }
  }

  private List<Integer> wrongProducts() {
    List<Response<List<String>>> found = new ArrayList<>();
    try (Pipeline reads = pool.get(0).pipelined()) {
      IntStream.range(0, PRODUCTS)
          .forEach(i -> found.add(reads.hmget("product:" + i, "price", "stock")));
    }
    return IntStream.range(0, PRODUCTS)
        .filter(i -> !found.get(i).get().equals(List.of("" + prices[i], "" + stocks[i])))
        .boxed()
        .toList();
  }

  private int port() {
    return cluster.address(1).proxyPort();
  }

  private Jedis connect() {
    return new Jedis("127.0.0.1", port(), (int) BOUND.toMillis());
  }

  private static void save(Browser browser, String step) throws IOException {
    String folder = System.getProperty("screenshots.dir");
    if (folder != null) {
      Path base = Files.createDirectories(Path.of(folder));
      Files.write(
          base.resolve("incident-" + step + "-narrow.png"), browser.screenshotOfPage(400, "dark"));
      browser.screenshotOfPage(1400, "light"); // The charts take their width and colours.
      browser.emulate(1400, 1000, "light");
      Files.write(base.resolve("incident-" + step + ".png"), browser.screenshot());
    }
  }
}
