package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.json.JSONArray;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What both pages show and send under each kind of login, also after their node has died. */
@Tag("slow")
@Tag("long")
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class PageLoginsTest {
  private static final String TOKEN = "sesame";

  /** How the page gets in. */
  enum Access {
    NO_PASSWORD,
    USER_ON_LOOPBACK,
    USER_WITHOUT_TOKEN("--dashboard", "yes"),
    TOKEN_AND_USER("--admin-token", TOKEN);

    @SuppressWarnings("ImmutableEnumChecker") // Nothing changes the list.
    final List<String> flags;

    Access(String... flags) {
      this.flags = List.of(flags);
    }
  }

  @AutoClose private Browser browser;
  private DataPage page;
  private LocalCluster cluster;
  private Access access;

  /** A follower, which serves the page. */
  private int home;

  @BeforeAll
  void openBrowser() {
    Installed.require("chromium");
    browser = Browser.open("about:blank");
    page = new DataPage(browser);
  }

  @AfterEach
  void pageHadNoErrors() {
    browser.endHang();
    browser.evaluate("sessionStorage.clear()");
    browser.load("about:blank");
    cluster.close();
    List<String> errors = List.copyOf(browser.errors());
    browser.errors().clear();
    assertThat(errors).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"USER_WITHOUT_TOKEN", "TOKEN_AND_USER"})
  void revokedLoginTakesItsRepliesAndRowsWithIt(Access how) {
    start(how);
    for (String screen : List.of("#disk", "data.html#key=pay:ceo")) {
      run("ACL SETUSER ada on");
      logIn(screen, "ada");
      browser.awaitText("main", "pay:");
      browser.enter("#line", "GET pay:ceo");
      browser.awaitText("#reply", "a-million");

      run("ACL SETUSER ada off");

      browser.awaitText("#login-error", "no longer accepts your login");
      assertThat(allThatTheTabKeeps())
          .doesNotContain("cfo", "GET pay", "a-million", "ada-password");
      assertThat(browser.evaluate("location.href")).contains(screen.split("=", -1)[0]);
      submit("carts");
      browser.click("#log-out");
      browser.await("sessionStorage.length === 0 && document.querySelector('#login')?.open");
    }
  }

  @Test
  void nextUserOfTheCommandBarFindsNothingOfTheLastOne() {
    start(Access.TOKEN_AND_USER);
    logIn("", "ada");
    browser.awaitText("#interval-writers", "pay:");
    browser.enter("#line", "GET pay:ceo");
    browser.awaitText("#reply", "a-million");
    page.click("#to-data");
    browser.awaitText("#keys", "pay:");

    browser.enter("#line", "AUTH carts carts-password");

    browser.awaitText("#who", "Logged in as carts");
    browser.awaitText("#keys", "cart:");
    assertThat(allThatTheTabKeeps()).doesNotContain("GET pay", "a-million");
    browser.evaluate("history.back()");
    browser.await(
        "location.pathname === '/' && document.querySelector('#who').checkVisibility()"
            + " && document.querySelector('#who').textContent === 'Logged in as carts'");
    assertThat(allThatTheTabKeeps()).doesNotContain("pay:", "a-million");
  }

  @ParameterizedTest
  @EnumSource
  void pageAndItsLinksOutliveTheirNode(Access how) {
    start(how);
    run("FLUSHDB", "SET greeting hello");
    logIn("#activity", "ada");
    browser.awaitText("#coverage", "Covers n1, n2 and n3");
    page.click("#to-overview");
    browser.awaitText("#interval-writers", "Undo…");

    cluster.kill(home);

    browser.awaitText("#title", "no node to spare");
    browser.awaitText("#roles", "leader");
    browser.enter("#line", "GET greeting");
    browser.awaitText("#reply", "hello");
    for (String link :
        List.of("#flush-undo", "#events a", "#interval-writers a", "#to-data", "[href*=sim]")) {
      assertThat(targetOf(link)).as(link).doesNotStartWith(addressOf(home)).startsWith("http");
    }
    assertThat(targetOf("#to-disk")).isEqualTo(addressOf(home) + "#disk");
    page.click(how == Access.NO_PASSWORD ? "#to-data" : "#log-out");
    browser.await("!location.href.startsWith('" + addressOf(home) + "')");
    browser.awaitText("#session", "Log in");
    assertThat(browser.evaluate("sessionStorage.getItem('heartwood-password')")).isEqualTo("null");
  }

  @Test
  void revokedLoginIsNoOutageOnThePageOfADeadNode() {
    start(Access.USER_WITHOUT_TOKEN);
    logIn("data.html#key=pay:ceo", "ada");
    browser.awaitText("#rows", "a-million");
    cluster.kill(home);
    browser.await("!document.querySelector('#home').textContent.endsWith('n" + home + "')");

    run("ACL SETUSER ada off");

    browser.awaitText("#login-error", "no longer accepts your login");
    assertThat(allThatTheTabKeeps()).doesNotContain("a-million");
    submit("carts");
    browser.awaitText("#keys", "cart:");
  }

  @Test
  void commandDoesNotWaitForANodeThatHangs() {
    start(Access.NO_PASSWORD);
    logIn("", "");
    browser.awaitText("#title", "leads");

    browser.hang(addressOf(home) + "*");
    browser.enter("#line", "GET cart:1");

    // The request to that node ends only after 20 seconds.
    Await.until("a reply", Duration.ofSeconds(18), () -> browser.text("#reply").contains("tea"));
  }

  @Test
  void passwordGoesOnlyToMembers() {
    start(Access.USER_WITHOUT_TOKEN);
    logIn("", "ada");
    int removed = 6 - home - cluster.awaitLeader();
    page.awaitCount("#members [data-node]", 3);
    run("RAFT REMOVE " + removed);
    page.awaitCount("#members [data-node]", 2);
    browser.evaluate(
        "(send => { window.asked = []; window.fetch = (url, ...more) => (asked.push(url), send(url, ...more)); })(fetch)");

    cluster.killAll();
    browser.enter("#line", "PING");

    browser.awaitText("#reply", "no node answers");
    assertThat(browser.evaluate("asked")).contains("http").doesNotContain(addressOf(removed));
    // The public policy names only ports. The page has narrowed it to the members' hosts.
    String stranger = addressOf(home).replace("127.0.0.1", "localhost");
    browser.evaluate("fetch('" + stranger + "').catch(() => {})");
    Await.until("a refusal", () -> browser.errors().toString().contains("Content Security Policy"));
    browser.errors().clear();
  }

  @Test
  void ownRequestsAreNoEventsAndNoFailures() {
    start(Access.TOKEN_AND_USER, "--slowlog-log-slower-than", "0");
    List<String> before = events();

    for (String user : List.of("ada", "reader", "carts")) {
      browser.evaluate("sessionStorage.clear()");
      logIn("", user);
      visitAllScreens();
      assertThat(browser.text("#top-errors")).contains("No client got an error.");
      assertThat(browser.text("#top-slow")).doesNotContain("AUTH", "SELECT", "TIMELINE", "HELLO");
    }

    for (int node : cluster.members()) {
      assertThat(cluster.call(node, "ACL", "LOG")).isEqualTo(new Reply.Array(List.of()));
    }
    // An event is made within a second. This one shows that all earlier ones are there.
    cluster.call(home, "ECHO", "last");
    List<String> after =
        Await.value("the last event", this::events, all -> all.toString().contains("ECHO"));
    assertThat(after)
        .filteredOn(event -> !before.contains(event))
        .noneMatch(event -> event.matches("(refused|admin) .*"))
        .noneMatch(
            event ->
                event.matches("slow .*: (AUTH|HELLO|SELECT|TIMELINE|SCAN|TYPE|CLIENT|SLOWLOG) .*"));

    cluster.call(home, "ACL", "SETUSER", "default", "off");
    browser.evaluate("sessionStorage.clear()");
    browser.load(addressOf(home));
    browser.await("document.querySelector('#login')?.open");
    browser.enter("#login-token", TOKEN);
    browser.awaitText("#interval-writers", "needs a login");
    assertThat(events()).noneMatch(event -> event.startsWith("refused"));
  }

  @Test
  void readerSeesNoRefusalAndNoUndo() throws IOException {
    start(Access.USER_WITHOUT_TOKEN);
    run("FLUSHDB", "SET cart:1 tea", "SET cart:1 coffee");
    String shownUndos =
        "[...document.querySelectorAll('a, button')].filter(e => e.checkVisibility() && /^(Undo|Restore)/.test(e.textContent)).map(e => e.textContent)";
    String alarms =
        "[...document.querySelectorAll('main p')].filter(e => getComputedStyle(e).color === getComputedStyle(document.querySelector('#flush')).borderLeftColor).map(e => e.textContent).join('')";
    for (String user : List.of("reader", "carts", "historian")) {
      logIn("", user);
      browser.awaitText("#flush-text", "flushed");
      browser.await(
          "!/^(Reading…)?$/.test(document.querySelector('#interval-writers').textContent)");
      browser.await(shownUndos + ".length === 0");
      assertThat(browser.evaluate("document.body.innerText")).doesNotContain("NOPERM");
      maybeSavePictures("overview-of-" + user);
      browser.load(addressOf(home) + "data.html#key=cart:1");
      browser.awaitText("#rows", "coffee");
      browser.awaitText("#flush-text", "flushed");
      browser.await(shownUndos + ".length === 0");
      assertThat(browser.evaluate("document.body.innerText")).doesNotContain("NOPERM");
      assertThat(browser.evaluate(alarms)).isEmpty();
      maybeSavePictures("data-of-" + user);
      browser.evaluate("sessionStorage.clear()");
    }
  }

  /** With {@code -Dscreenshots.dir}, saves pictures and checks them with axe. */
  private void maybeSavePictures(String name) throws IOException {
    if (System.getProperty("screenshots.dir") != null && name.endsWith("reader")) {
      try (Screenshots pictures = new Screenshots(browser)) {
        pictures.savePage(name);
      }
      browser.endEmulation();
    }
  }

  private void visitAllScreens() {
    browser.await("!/^(Reading…)?$/.test(document.querySelector('#interval-writers').textContent)");
    page.click("#to-data");
    browser.awaitText("#keys", "cart:");
    browser.enter("#find", "cart:1");
    browser.awaitText("#rows", "tea");
    browser.load(addressOf(home) + "#disk");
    browser.await(
        "/^(?!Measuring|$)/.test(document.querySelector('#disk-status')?.textContent ?? '')");
    page.click("#to-activity");
    browser.awaitText("#coverage", "Covers");
  }

  /** The kind and the text of each event that a node keeps. */
  private List<String> events() {
    return cluster.members().stream().flatMap(this::eventsOf).toList();
  }

  private Stream<String> eventsOf(int node) {
    JSONArray events = new JSONObject(get(addressOf(node) + "v1/days")).getJSONArray("events");
    return IntStream.range(0, events.length())
        .mapToObj(events::getJSONObject)
        .map(
            event ->
                "%s %d %s"
                    .formatted(
                        event.getString("kind"),
                        event.getLong("atMillis"),
                        event.getString("text")));
  }

  private static String get(String address) {
    try {
      URLConnection connection = URI.create(address).toURL().openConnection();
      connection.setRequestProperty("Authorization", "Bearer " + TOKEN);
      try (InputStream body = connection.getInputStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start(Access how, String... moreFlags) {
    access = how;
    String[] flags = Stream.concat(how.flags.stream(), Stream.of(moreFlags)).toArray(String[]::new);
    cluster = LocalCluster.withAdminPorts(3, flags);
    cluster.awaitVersion();
    home = cluster.follower();
    run(
        "MSET pay:ceo a-million pay:cfo less cart:1 tea cart:2 milk",
        "ACL SETUSER ada on >ada-password ~* +@all",
        "ACL SETUSER reader on >reader-password ~* +@read +info",
        "ACL SETUSER historian on >historian-password ~* +@read +@history -@write +info",
        "ACL SETUSER carts on >carts-password ~cart:* +@read +info");
  }

  private void run(String... lines) {
    for (String line : lines) {
      cluster.call(cluster.awaitLeader(), line.split(" ", -1));
    }
  }

  private void logIn(String screen, String user) {
    browser.load(addressOf(home) + screen);
    if (access == Access.USER_ON_LOOPBACK) {
      page.click("#log-in");
    }
    if (access != Access.NO_PASSWORD) {
      submit(user);
    }
  }

  private void submit(String user) {
    browser.await("document.querySelector('#login')?.open");
    if (access == Access.TOKEN_AND_USER) {
      browser.evaluate("document.querySelector('#login-token').value = '" + TOKEN + "'");
    }
    browser.write("#login-user", user);
    browser.enter("#login-password", user + "-password");
    browser.awaitText("#who", "Logged in as " + user);
  }

  /** The address that a link has once its menu is open, from which a person can open or copy it. */
  private String targetOf(String link) {
    return browser.evaluate(
        "(e => (e.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true })), e.href))(document.querySelector('%s'))"
            .formatted(link));
  }

  /** The texts of all elements, also of hidden ones, and the tab's storage. */
  private String allThatTheTabKeeps() {
    return browser.evaluate("document.body.textContent + JSON.stringify(sessionStorage)");
  }

  private String addressOf(int node) {
    return "http://127.0.0.1:" + cluster.address(node).adminPort() + "/";
  }
}
