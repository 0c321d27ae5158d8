package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The headline, and the screens Activity and Disk, do not mislead. */
@Tag("slow")
@Tag("long")
class ScreensTest {
  private static final String UUIDS = "????????-????-????-????-????????????";
  private static final String FILL =
      """
      redis.call('SELECT', 3)
      for i = 1, 3000 do
        local uuid = redis.sha1hex(i):gsub('(........)(....)(....)(....)(............).*', '%1-%2-%3-%4-%5')
        redis.call('SET', uuid, ('x'):rep(900))
      end
      for i = 1, 1000 do
        redis.call('MSET', 'gr\\195\\182\\195\\159e:' .. i, ('x'):rep(300), 'z' .. i, 1)
      end
      redis.call('MSET', 'one', 1, 'two', 2)
      """;

  @AutoClose private static LocalCluster cluster;
  @AutoClose private static Browser browser;

  @BeforeAll
  static void start() {
    Installed.require("chromium");
    cluster = LocalCluster.withAdminPorts(3);
    cluster.awaitVersion();
    cluster.call(1, "ACL", "SETUSER", "shop", "on", ">shop", "~*", "+@all");
    cluster.call(1, "EVAL", FILL, "0");
    browser = Browser.open("about:blank");
  }

  @AfterEach
  void pageHadNoErrors() {
    browser.block();
    browser.endEmulation();
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  @SuppressWarnings("try") // The clients only have to run.
  void mostReadKeyComesFirstAndACostlyOneIsStillShown() throws IOException {
    String costly = "for i = 1, 100000 do tostring(i) end";
    try (BusyClient reader = client(cluster.follower(), "till", 2, "GET", "hot");
        BusyClient job = client(1, "job", 300, "EVAL", costly, "1", "costly")) {
      load(cluster, "#activity");
      browser.awaitText("#coverage", "Covers");

      for (int i = 0; i < 2; i++) {
        Await.until("a measurement of all nodes and both clients", ScreensTest::measuresAll);

        assertThat(names("#top-hot")).containsExactly("hot", "costly");
        assertThat(names("#top-commands")).startsWith("GET").contains("EVAL");
        assertThat(names("#top-clients")).startsWith("till").contains("job");
        assertThat(browser.text("#top-hot thead")).isEqualTo("KeyCalls/sTime/s");
        assertThat(number("#top-hot td") / number("#top-clients td:nth-of-type(2)"))
            .as("a forwarded call counts once")
            .isBetween(0.5, 1.5);
      }
      save("activity");
    }
  }

  @Test
  @SuppressWarnings("try") // The clients only have to run.
  void headerAndChartsShowTheSameLoadOfTheWholeCluster() throws IOException {
    try (BusyClient one = client(1, "one", 20, "SET", "a", "1");
        BusyClient two = client(2, "two", 20, "SET", "a", "2");
        BusyClient three = client(3, "three", 20, "SET", "a", "3")) {
      load(cluster, "");
      browser.run(
          """
          window.loads = new Set();
          setInterval(() => {
            const [, commands, writes] = [...document.querySelectorAll('#charts .value')].map(value => parseInt(value.textContent));
            const header = /writes(?:≥ )?(\\S+) · (\\S+)/i.exec(document.querySelector('#figures').textContent)?.slice(1);
            if (writes > 0) {
              loads.add(`${header} ${commands},${writes}`);
            }
          }, 30);
          """);

      browser.await("loads.size >= 5");

      assertThat(browser.evaluate("[...loads].join(';')").split(";", -1))
          .allMatch(load -> load.matches("(\\S+) \\1"));
      // Each node has a third of the commands, and all of them are writes.
      browser.await(
          "[...loads].map(load => load.split(/[ ,]/)).some(([commands, writes]) => writes > 20 && Math.abs(commands / writes - 1) < 0.2)");
      save("overview");
    }
  }

  @Test
  void headlineSaysSinceWhenACrashedNodeWasDown() throws IOException {
    try (LocalCluster own = LocalCluster.withAdminPorts(1)) {
      own.awaitVersion();
      own.stop(1); // This stores an event, as a minute of work does.
      own.start(1);
      own.call(1, "SET", "k", "v");
      own.kill(1);
      own.clock(1).advance(Duration.ofHours(3));
      own.start(1);

      load(own, "");

      browser.awaitText("#why", "crash");
      assertThat(browser.text("#why"))
          .containsPattern("was down from [\\d: -]+ or later to [\\d: -]+ \\(at most 3 h")
          .doesNotContain("crash at");
      save("crash");
      browser.load("about:blank");
    }
  }

  @Test
  void diskHasRowsForUuidsAndForTheRestAndShowsTextAsText() throws IOException {
    load(cluster, "#disk");

    browser.awaitText("#disk-status", "The files of");
    assertThat(browser.text("#prefixes"))
        .containsSubsequence(
            "Database 3 5,002 keys",
            UUIDS + " 3,000 keys named by a UUID",
            "größe:* 1,000 keys",
            "z* 1,000 keys",
            "The rest 2 keys");
    save("disk");
  }

  @Test
  void diskExplainsAStateFileThatIsSmallerThanItsKeys() {
    load(cluster, "#disk");

    browser.awaitText("#disk-status", "The files of");
    assertThat(browser.text("#files")).containsPattern("Not in it yet[\\d.]+ [KM]B");
    assertThat(browser.text("#space")).contains("until a checkpoint");
  }

  @Test
  void diskMeasuresAgainAfterAnInterruption() {
    load(cluster, "");
    browser.run(
        """
        new MutationObserver((_, observer) => {
          observer.disconnect();
          document.querySelector('#to-overview').click();
        }).observe(document.querySelector('#disk-status'), { childList: true });
        """);
    browser.click("#to-disk");
    browser.awaitText("#disk-status", "stopped");

    browser.click("#to-disk");

    browser.awaitText("#disk-status", "The files of");
  }

  @Test
  void diskMeasuresAgainWhenItsNodeIsBack() {
    try (LocalCluster own = LocalCluster.withAdminPorts(1)) {
      own.awaitVersion();
      own.call(1, "ACL", "SETUSER", "default", "-timeline|usage");
      load(own, "#disk");
      browser.awaitText("#disk-status", "NOPERM"); // An outage fails only after two minutes.
      own.call(1, "ACL", "SETUSER", "default", "+@all");
      own.stop(1);
      browser.awaitText("#title", "No node answers");

      own.start(1);

      browser.awaitText("#disk-status", "keys that you may read");
      browser.load("about:blank");
    }
  }

  @Test
  void phoneHasTheLinkToTheSimulator() {
    browser.emulate(Screenshots.PHONE, 800, "light");
    for (String page : List.of("", "data.html")) {
      browser.load(addressOf(cluster) + page);
      browser.awaitText("nav", "Simulator");
      browser.await("document.readyState === 'complete'");

      assertThat(browser.evaluate("document.querySelector('nav [href$=\"sim/\"]').offsetWidth"))
          .isNotEqualTo("0");
    }
  }

  /** On a busy machine, a measurement may miss a node or the rare command. */
  private static boolean measuresAll() {
    browser.click("#measure-deep");
    browser.await("!document.querySelector('#measure-deep').disabled");
    return Stream.of("Covers n1, n2 and n3", "hot on", "costly on", "EVAL on", "job 127")
        .allMatch(browser.text("#busy")::contains);
  }

  private static BusyClient client(int node, String name, int pauseMillis, String... command)
      throws IOException {
    return new BusyClient(cluster, node, "shop", name, pauseMillis, command);
  }

  private static void load(LocalCluster of, String screen) {
    browser.load(addressOf(of) + screen);
    browser.awaitText("#version", "version ");
  }

  private static String addressOf(LocalCluster of) {
    return "http://127.0.0.1:" + of.address(1).adminPort() + "/";
  }

  /** The first column of a table of Activity. */
  private static List<String> names(String table) {
    String names = "[...document.querySelectorAll('%s code')].map(name => name.textContent)";
    return List.of(browser.evaluate(names.formatted(table)).split(",", -1));
  }

  private static double number(String cell) {
    return Double.parseDouble(browser.text(cell).replace(",", ""));
  }

  /** Pictures take seconds, so they are made only with {@code -Dscreenshots.dir}. */
  private static void save(String name) throws IOException {
    if (System.getProperty("screenshots.dir") != null) {
      try (Screenshots pictures = new Screenshots(browser)) {
        pictures.savePage("screens-" + name);
      }
    }
  }
}
