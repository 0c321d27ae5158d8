package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.json.JSONObject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The figures, charts and events of the dashboard's first page. The tests share one page. */
@Tag("slow")
@Tag("long")
class OverviewTest {

  @AutoClose private static LocalCluster cluster;
  @AutoClose private static Browser browser;

  @BeforeAll
  static void start() {
    Installed.require("chromium");
    cluster = LocalCluster.withAdminPorts(3);
    cluster.awaitVersion();
    browser = Browser.open("about:blank");
    load();
  }

  private static void load() {
    browser.load("http://127.0.0.1:" + cluster.address(1).adminPort() + "/");
    browser.awaitText("#version", "version ");
  }

  @Test
  void flushIsOneEventOfAllNodesAndStaysUntilItIsUndoneOrDismissed() throws IOException {
    cluster.call(1, "MSET", "a", "1", "b", "2");
    browser.awaitText("#figures", "Keys2 ");

    cluster.call(1, "FLUSHALL");

    long revision;
    try (RawConnection client = cluster.connect(1)) {
      revision =
          Replied.number(
              Replied.elements(Replied.elements(client.call("HISTORY", "a")).get(0)).get(0));
    }
    String text = "User default flushed 2 keys in database 0 (revision @" + revision + ")";
    for (int node = 1; node <= 3; node++) {
      String status = "http://127.0.0.1:" + cluster.address(node).adminPort() + "/v1/status";
      Await.until("the event on node " + node, BOUND, () -> get(status).contains(text));
    }
    browser.awaitText("#flush-text", text);
    assertThat(browser.evaluate("document.querySelector('#flush-undo').getAttribute('href')"))
        .isEqualTo("data.html#undo=" + revision);
    browser.evaluate("document.querySelector('#moreevents[aria-expanded=false]')?.click()");
    browser.awaitText("#events", text + "Undo");
    assertThat(browser.text("#events")).containsOnlyOnce("flushed");

    cluster.call(1, "REWIND", "a", "TO", "@" + (revision - 1));
    browser.awaitText("#events", "rewound 1 key");
    assertThat(browser.text("#flush-text")).contains(text);
    load();
    browser.awaitText("#flush-text", text);

    cluster.call(1, "REWIND", "MATCH", "*", "TO", "@" + (revision - 1));
    browser.await("document.querySelector('#flush').hidden");

    cluster.call(1, "FLUSHALL");
    browser.awaitText("#flush-text", "flushed 2 keys");
    browser.click("#flush-dismiss");
    load();
    browser.awaitText("#events", "flushed 2 keys");
    assertThat(browser.text("#flush-text")).isEmpty();
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void routineFlushesDoNotHideThatOfAnotherDatabase() throws IOException {
    try (LocalCluster own = LocalCluster.withAdminPorts(1);
        RawConnection client = own.connect(1)) {
      for (String database : List.of("0", "1", "1", "1")) {
        client.call("SELECT", database);
        client.call("SET", "a", "1");
        client.call("FLUSHDB");
      }

      browser.load("http://127.0.0.1:" + own.address(1).adminPort() + "/");

      browser.awaitText("#flush-text", "3 other flushes are not undone either");
      assertThat(browser.text("#flush-text")).contains("in database 0");
      load(); // Before the node stops, which the page would log as an error.
    }
  }

  @Test
  void chosenEventShowsTheWritersAroundItAsText() throws IOException {
    try (RawConnection client = cluster.connect(1)) {
      client.call("CLIENT", "SETNAME", "<b>job</b>");
      client.call("SET", "a", "0");
    }
    browser.await("!!document.querySelector('#events button')");

    browser.click("#events button");
    browser.evaluate("document.querySelector('#until').value = '2100-01-01T00:00'");
    browser.click("#interval button");

    browser.awaitText("#interval-writers", "default (<b>job</b>)");
    browser.click("#spans button");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void theCacheIsShownOnlyOnceThereIsOne() {
    browser.awaitText("#safeguards", "Last backup");
    browser.await("document.querySelector('#cache').hidden");
    try (LocalCluster own =
        LocalCluster.withAdminPorts(1, "--cache-keys", "page:*", "--cache-max-bytes", "1mb")) {
      own.awaitInfo(1, "cache", "cache_max_bytes", 1 << 20);
      own.call(1, "SET", "page:large", "v".repeat(2 << 20));
      own.awaitInfo(1, "cache", "cache_evicted_keys", 1);
      own.call(1, "SET", "page:small", "v".repeat(1 << 19));
      own.call(1, "MGET", "page:small", "page:large", "page:a", "page:b", "other");

      browser.load("http://127.0.0.1:" + own.address(1).adminPort() + "/");

      browser.awaitText("#cache", "Size0.5 MB of 1.0 MB 1 key");
      browser.awaitText("#cache", "Hit rate since start25.0 % 4 readsEvicted since start1 key");
      browser.await("!document.querySelector('#cache').hidden");
      browser.awaitText("#cache-keys", "Keys that match page:*");
      browser.awaitText("#cache-charts", "0.5 MB");
      own.call(1, "CONFIG", "SET", "cache-databases", "2 3");
      browser.awaitText("#cache-keys", "page:*, and all keys in databases 2, 3");
      load();
    }
  }

  @Test
  void firstScreenHasTheLoadAndTheWritersAndEachRangeBeginsWithItsSamples() {
    try (LocalCluster own = LocalCluster.withAdminPorts(1)) {
      own.awaitVersion();
      own.call(1, "SET", "k", "v");
      browser.emulate(1440, 900, "light");
      browser.load("http://127.0.0.1:" + own.address(1).adminPort() + "/");
      browser.awaitText("#interval-writers", "SET");
      browser.awaitText("#notices", "no backup");

      // A warning, such as that of a nearly full disk, rightly comes first.
      String bottom =
          "document.querySelector('%s').getBoundingClientRect().bottom - document.querySelector('#attention').offsetHeight";
      for (String part : List.of("#title", "#charts", "#written")) {
        assertThat(Double.parseDouble(browser.evaluate(bottom.formatted(part))))
            .as(part)
            .isLessThan(851);
      }
      for (int seconds : List.of(3600, 172_800, 0)) {
        browser.click("#spans [value=\"" + seconds + "\"]");
        browser.awaitText(
            "#span", seconds == 0 ? "15 minutes" : seconds == 3600 ? "Last hour" : "48 hours");
        assertThat(
                Integer.parseInt(
                    browser.evaluate("document.querySelector('#charts').ariaValueMax")))
            .isBetween(10, 600);
      }
      browser.endEmulation();
      load();
    }
  }

  @Test
  void activityCountsTheErrorsOfAFollowersClientOnce() throws IOException {
    try (RawConnection client = cluster.connect(cluster.follower())) {
      client.call("CLIENT", "SETNAME", "<b>a,b");
      for (int i = 0; i < 17; i++) {
        client.call("RENAME", "absent", "other");
      }
    }

    browser.click("#to-activity");

    awaitMatch(
        "#top-errors",
        ".*ERR from RENAME <b>a,b, 127.0.0.1, user default[\\d -]*\\d\\d:\\d\\d:\\d\\d17.*");
    browser.click("#to-overview");
  }

  @Test
  void eventShowsAllItsTimesInTheSameForm() {
    String shown =
        run(
            "events.js",
            """
        const list = document.createElement('ol');
        const noon = new Date(2020, 0, 2, 12);
        new module.Events(list, document.createElement('button'))
          .draw([{ kind: 'down', atMillis: 0, text: `n1 was down from ${noon.toISOString().replace('.000', '')} on` }]);
        return list.textContent;
        """);

    assertThat(shown).endsWith("n1 was down from 2020-01-02 12:00:00 on");
  }

  @Test
  void figuresAndAxesHaveUnits() {
    awaitMatch("#figures", ".*History reaches back\\d+ (s|min) limit 24 h.*");
    awaitMatch("#figures", ".*Free disk[\\d.,]+ [MGT]B.*");
    awaitMatch("#charts", ".*\\d /s.*\\d ms.*\\d entries.*");
  }

  @Test
  void overviewShowsTheNodesAndABackupCommandThatReachesThem(@TempDir Path directory) {
    String ports =
        cluster.members().stream()
            .map(node -> "" + cluster.address(node).proxyPort())
            .collect(Collectors.joining(","));
    String backup = "heartwood backup -p " + ports + " --to monday.backup";
    browser.awaitText("#notices", "This cluster has had no backup. Run heartwood archive");
    assertThat(
            browser.evaluate(
                "[...document.querySelectorAll('[data-name=NoBackup] code')].map(code => code.textContent)"))
        .isEqualTo("heartwood archive -p " + ports + " --to archive," + backup);
    browser.awaitText("#safeguards", "Last backupnever");
    for (int node = 1; node <= 3; node++) {
      awaitMatch(
          "#members [data-node=n" + node + "]",
          ".*127.0.0.1:%d .*\\d\\.\\d.*(leads|0 entries).*[MGT]B.*still measuring"
              .formatted(cluster.address(node).proxyPort()));
    }

    assertThat(UserShell.run(directory, "", backup)).contains("saved @");

    awaitMatch("#safeguards", "Last backup\\d+ (s|min) ago.*Archivenone.*no TLS.*");
    browser.await("!document.querySelector('#notices [data-name=NoBackup]')");
  }

  @Test
  void nodeWithUnknownWarningsIsNotCalledHealthy() {
    String shown =
        pictureOf("report.warnings = null;", "picture.health.title + picture.warnings[0].text");

    assertThat(shown)
        .startsWith("Working, but some figures are unknown.")
        .endsWith("The warnings of n1 are unknown: it has just started.");
  }

  @Test
  void commandOfAClusterBelowTheFloorFailsAtOnceWithTheRemedy() {
    String shown =
        run(
            "commands.js",
            """
            const send = window.fetch;
            const answers = {
              'v1/status': { node: 'n1', members: [], warnings: [{ name: 'BelowFloor', text: 'Too old.', remedy: 'Upgrade.' }] },
              'v1/commands': { results: [{ error: 'LOADING not yet' }] }
            };
            window.fetch = async (url, options) => {
              const answer = answers[url.match(/v1.*/)?.[0]]; // The page may have turned to another node.
              return answer ? Response.json(answer) : send(url, options);
            };
            return import('/nodes.js').then(nodes => nodes.status().then(() => module.call(['GET', 'k'])).finally(() => {
              window.fetch = send;
              return nodes.status();
            }));
            """);

    assertThat(shown).isEqualTo("Error: Too old. Upgrade.");
  }

  @Test
  void pageTakesReportsFromThePreviousReleaseOn() {
    String releases = "['0.2.0', '0.10.0', '0.11.0', '0.12.0', '0.13.0', '1.0.0', 'unknown']";

    assertThat(
            run(
                "cluster.js",
                "return " + releases + ".filter(each => module.isTooOld(each, '0.12.0')).join();"))
        .isEqualTo("0.2.0,0.10.0");
  }

  @Test
  void nodeThatIsCutOffDoesNotMakeTheOthersLookStopped() {
    String shown =
        pictureOf(
            "report.members.slice(1).forEach(member => { member.health = 'suspect'; });",
            "picture.nodes.map(node => node.role).join()");

    assertThat(shown).isEqualTo("follower,unknown,unknown");
  }

  @Test
  void votersOfDifferentClustersAreNotHealthy() {
    String recovered =
        """
        Object.assign(report, { warnings: [], replicationId: 'old' });
        report.members[1].vote = '%s';
        views.set('n2', { isLive: true, report: { ...report, node: 'n2', replicationId: 'new',
          raft: { ...report.raft, role: 'leader' }, members: [{ ...report.members[1], vote: 'voter' }] } });
        """;
    String health = "`${picture.health.state}: ${picture.health.title}`";

    assertThat(pictureOf(recovered.formatted("voter"), health))
        .isEqualTo("attention: The voters belong to different clusters.");
    assertThat(pictureOf(recovered.formatted("learner"), health)).startsWith("healthy: ");
  }

  /** Evaluates an expression for a page that hears n1, a follower, after a change of its views. */
  private static String pictureOf(String change, String expression) {
    return run(
        "picture.js",
        """
        const report = %s;
        report.raft.role = 'follower';
        report.raft.leader = 'n2';
        report.health.state = 'healthy';
        report.members.forEach(member => { member.health = 'online'; });
        const views = new Map([['n1', { isLive: true, report }]]);
        %s
        const picture = module.pictureOf({ home: 'n1', views, view: name => views.get(name) ?? {} }, 0);
        return %s;
        """
            .formatted(
                get("http://127.0.0.1:" + cluster.address(1).adminPort() + "/v1/status"),
                change,
                expression));
  }

  @Test
  void pageConnectsToNoAddressThatMayBeAnotherMachine() {
    String shown =
        run(
            "addresses.js",
            """
            const adminPort = Number(location.port);
            return ['localhost', '10.0.0.1', '::1', ''].map(host =>
              `${module.isServedDirectlyBy({ host, adminPort })}/${module.mayConnectTo({ host, adminPort })}`).join();
            """);
    assertThat(shown).isEqualTo("true/true,false/false,true/false,false/false");
  }

  @Test
  void slowCommandsDoNotPushOutAnElection() {
    String shown =
        run(
            "events.js",
            """
            const slow = [...Array(20)].map(() => ({ kind: 'slow', atMillis: 1, text: 'Slow' }));
            const list = document.createElement('ol');
            new module.Events(list, document.createElement('button'))
              .draw([...slow, { kind: 'elected', atMillis: 0, text: 'n2 leads' }]);
            return list.textContent;
            """);

    assertThat(shown).contains("Slow", "n2 leads");
  }

  @Test
  void patternThatStandsForUnnamedKeysIsNotCountedAsAKey() {
    String shown =
        run(
            "data/rewind.js",
            """
            const tally = new module.Tally();
            ['s:1', 's:* (more keys)'].forEach(key => tally.add(0, [key, 'excluded']));
            return `${tally.total} ${tally.lines[0].hasMore}`;
            """);

    assertThat(shown).isEqualTo("1 true");
  }

  @Test
  void recentWriteIsOfTheNewLeaderAlthoughTheOldOneReportsLast() {
    String shown =
        run(
            "way.js",
            """
            const entry = (index, term) => [index, { index, term, bytes: 1, steps: [] }];
            const name = document.createElement('h3');
            new module.Way(name, document.createElement('ol'))
              .draw({ followed: new Map([entry(8, 2), entry(9, 1)]) });
            return name.textContent;
            """);

    assertThat(shown).startsWith("A recent write: entry 8,");
  }

  @Test
  void timeOfTheElectionFollowsAClockThatHasJumped() {
    try (LocalCluster single = LocalCluster.withAdminPorts(1)) {
      single.clock(1).advance(Duration.ofHours(1)); // The demo's clock jumps too.

      String status = get("http://127.0.0.1:" + single.address(1).adminPort() + "/v1/status");

      assertThat(new JSONObject(status).getJSONObject("raft").getLong("sinceMillis"))
          .isGreaterThan(System.currentTimeMillis());
    }
  }

  /** Runs statements with a module of the page, and returns their result or their error. */
  private static String run(String file, String statements) {
    browser.evaluate(
        "(window.result = '', import('/%s').then(module => { %s }).catch(String)"
                .formatted(file, statements)
            + ".then(text => { window.result = text; }))");
    Await.until("a result", BOUND, () -> !browser.evaluate("window.result").isEmpty());
    return browser.evaluate("window.result");
  }

  private static void awaitMatch(String selector, String pattern) {
    Await.until(
        () -> pattern + ", but: " + browser.text(selector),
        BOUND,
        () -> browser.text(selector).matches(pattern));
  }

  private static String get(String url) {
    try (InputStream body = URI.create(url).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
