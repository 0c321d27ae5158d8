package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.rig.Certificates;
import heartwood.tests.rig.ClusterPerClass;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.tools.status.StatusSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard of a cluster with TLS, a token and users. The certificate expires in two days. */
@Tag("slow")
@Tag("long")
class ConsoleTest extends ClusterPerClass {
  private static final String TOKEN = "open-sesame";
  private static final String PASSWORD = "pä ss&wörd";

  private Certificates certificates;
  @AutoClose private Browser browser;

  /** A follower, which serves the page. */
  private int home;

  private boolean isHomeKilled;

  @BeforeAll
  void start(@TempDir Path directory) {
    Installed.require("chromium");
    certificates = new Certificates(directory);
    cluster =
        LocalCluster.withAdminPorts(
            3,
            certificates.flags(
                "--tls-admin",
                "require",
                "--admin-token",
                TOKEN,
                "--slowlog-log-slower-than",
                "0"));
    cluster.awaitVersion();
    cluster.call(1, "SET", "greeting", "hello");
    cluster.call(1, "ACL", "SETUSER", "ada", "on", ">" + PASSWORD, "~*", "+@all");
    cluster.call(1, "ACL", "SETUSER", "shop", "on", ">shop", "~*", "+get");
    cluster.call(
        1,
        "ACL",
        "SETUSER",
        "carts",
        "on",
        ">carts",
        "~cart:*",
        "+@read",
        "+info",
        "+slowlog|get",
        "+hotkeys");
    cluster.call(1, "ACL", "SETUSER", "guest", "on", ">guest", "+info", "+acl|setuser");
    cluster.call(1, "SET", "cart:<b>, 1", "x".repeat(300_000));
    cluster.call(1, "SET", "salaries", "x".repeat(300_000));
    cluster.call(1, "ACL", "SETUSER", "default", "off");
    browser = Browser.open("about:blank");
    browser.trustCertificates();
  }

  @BeforeEach
  void chooseHome() {
    home = cluster.follower();
  }

  @AfterEach
  void pageHadNoErrors() {
    if (isHomeKilled) {
      isHomeKilled = false;
      cluster.start(home);
    }
    browser.block();
    browser.evaluate("sessionStorage.clear()");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void formSaysWhetherTheTokenOrThePasswordIsWrong() {
    load("");

    submit("wrong", "ada", PASSWORD);
    browser.awaitText("#login-error", "The token is wrong.");
    assertThat(focus()).isEqualTo("login-token");
    assertThat(browser.text("#members")).isEmpty();

    submit(TOKEN, "ada", "wrong");
    browser.awaitText("#login-error", "The token is right. The user or the password is wrong");
    assertThat(focus()).isEqualTo("login-password");
    assertThat(browser.evaluate("JSON.stringify(sessionStorage)")).doesNotContain("wrong");

    browser.enter("#login-password", PASSWORD);
    browser.awaitText("#who", "Logged in as ada");
    assertThat(focus()).isEqualTo("log-out");
    assertThat(browser.evaluate("location.href")).isEqualTo(addressOf(home));
  }

  @Test
  void loginOfTheDataBrowserLastsUntilTheLogout() {
    load("data.html#key=greeting");

    submit(TOKEN, "", "");
    browser.awaitText("#login-error", "The data also needs a user");
    browser.write("#login-user", "ada");
    browser.enter("#login-password", PASSWORD);
    browser.awaitText("#rows", "hello");
    browser.load(addressOf(home));
    browser.awaitText("#who", "Logged in as ada");

    browser.click("#log-out");

    browser.awaitText("#title", "Log in to see the cluster.");
    assertThat(browser.evaluate("sessionStorage.length")).isEqualTo("0");
  }

  @Test
  void pageAndToolsShowTheSameWarning() {
    String text = "The TLS certificate of n3 expires in 47 h.";
    logIn();

    browser.awaitText("#warnings", text + " Renew it");
    browser.awaitText("#title", "things need attention");
    browser.awaitText("#safeguards", "First certificate to expirein 47 h");
    String address = "127.0.0.1:" + cluster.address(1).adminPort();
    StatusSource source = new StatusSource(List.of(address), TOKEN, certificates.client());
    Await.until(text, BOUND, () -> source.look().warningLines().toString().contains(text));
  }

  @Test
  void pageOutlivesItsNode() {
    logIn();

    killHome();

    browser.awaitText("#title", "Working, but with no node to spare.");
    browser.awaitText(row(home), "stopped");
    browser.awaitText(row(home), "unknown");
    awaitFiguresOf(home % 3 + 1);
    awaitFiguresOf((home + 1) % 3 + 1);
    browser.enter("#line", "GET greeting");
    browser.awaitText("#reply", "hello");
  }

  @Test
  void pageThatReachesOnlyItsOwnNodeSaysThatOnlyThisNodeIsSilent() {
    browser.block(addressOf(home % 3 + 1) + "*", addressOf((home + 1) % 3 + 1) + "*");
    logIn();
    browser.click("#to-activity");
    measureUntil("#measure", "Covers n" + home + ", for", "This page cannot send commands there");
    browser.click("#to-overview");

    killHome();

    browser.awaitText("#title", "n" + home + ", which serves this page, is silent.");
    assertThat(browser.text("#members")).contains("unknown").doesNotContain("stopped");
    assertThat(browser.text("#safeguards")).startsWith("Last backupunknown");
    browser.click("#to-raft");
    browser.awaitText("#ring", "unknown");
    assertThat(browser.text("#ring")).doesNotContain("stopped");
  }

  @Test
  void userWithoutTheRightToTheStatusNeedsTheToken() {
    load("data.html");

    submit("", "ada", "wrong");
    browser.awaitText("#login-error", "The user or the password is wrong");
    submit("", "shop", "shop");
    browser.awaitText("#login-error", "it needs the right +info");
    assertThat(browser.evaluate("JSON.stringify(sessionStorage)")).doesNotContain("Basic", "shop");

    submit(TOKEN, "shop", "shop");
    browser.awaitText("#who", "Logged in as shop");
  }

  @Test
  void pageAsksAgainOnceItsUserIsDisabled() {
    logIn("guest", "guest");

    // Unlike the command bar, this repeats the command after an election.
    browser.evaluate(
        "import('./commands.js').then(page => page.call(['ACL', 'SETUSER', 'guest', 'off'])).catch(() => {})");

    browser.awaitText("#login-error", "The node no longer accepts your login.");
  }

  @Test
  @SuppressWarnings("try") // The client only has to run.
  void activityNamesTheBusyClientOfAnotherNode() throws IOException {
    int other = home % 3 + 1;
    try (BusyClient client =
        new BusyClient(cluster, other, "shop", "till-7", 20, "GET", "greeting")) {
      logIn();
      browser.click("#to-activity");

      measureUntil(
          "#measure-deep",
          "Covers n1, n2 and n3",
          "GET on n" + cluster.awaitLeader(),
          "GET greeting till-7, user shop",
          "till-7 127.0.0.1, user shop, 1 connection to n" + other,
          "shop 1",
          "salaries db 0",
          "greeting on n" + cluster.awaitLeader());
    }
  }

  @Test
  @SuppressWarnings("try") // The client only has to run.
  void activityShowsALimitedUserOnlyItsOwnKeys() throws IOException {
    try (BusyClient client =
        new BusyClient(cluster, home, "shop", "till-7", 20, "GET", "greeting")) {
      logIn("carts", "carts");
      browser.click("#to-activity");

      measureUntil(
          "#measure-deep",
          "\"cart:<b>, 1\" db 0",
          "GET till-7",
          "No key that you may read stands out.");

      assertThat(browser.text("#top-clients")).contains("needs the right +client|list");
      assertThat(browser.evaluate("document.body.innerHTML"))
          .doesNotContain("salaries", "greeting");
    }
  }

  /** A stalled node may miss a measurement, so this repeats it. */
  private void measureUntil(String button, String... texts) {
    browser.await("document.querySelector('#coverage').textContent !== ''");
    Await.until(
        () -> List.of(texts) + " in " + browser.text("#busy"),
        BOUND,
        () -> {
          browser.await("!document.querySelector('#measure').disabled");
          boolean isShown = Stream.of(texts).allMatch(browser.text("#busy")::contains);
          if (!isShown) {
            browser.click(button);
          }
          return isShown;
        });
  }

  private void killHome() {
    isHomeKilled = true;
    cluster.kill(home);
  }

  private void logIn() {
    logIn("ada", PASSWORD);
  }

  /** Logs in without the token. */
  private void logIn(String user, String password) {
    load("");
    submit("", user, password);
    browser.awaitText("#who", "Logged in as " + user);
    for (int node = 1; node <= 3; node++) {
      awaitFiguresOf(node);
    }
  }

  /** Only a node's own events have its disk. */
  private void awaitFiguresOf(int node) {
    browser.awaitText(row(node), "B data ");
  }

  private void load(String page) {
    browser.load(addressOf(home) + page);
    browser.await("document.querySelector('#login')?.open");
  }

  private void submit(String token, String user, String password) {
    browser.write("#login-token", token);
    browser.write("#login-user", user);
    browser.enter("#login-password", password);
  }

  private String focus() {
    return browser.evaluate("document.activeElement.id");
  }

  private String addressOf(int node) {
    return "https://127.0.0.1:" + cluster.address(node).adminPort() + "/";
  }

  private static String row(int node) {
    return "#members [data-node=n" + node + "]";
  }
}
