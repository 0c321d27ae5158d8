package heartwood.tests.compat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.Certificates;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.tools.certs.CertificateAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes pictures of the dashboard, for a person to look at: a healthy and an ailing cluster, light
 * and dark, wide and narrow. It runs only by name. {@code -Dscreenshots.dir} names the folder.
 */
class ConsoleScreenshots {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final Duration LOAD = Duration.ofSeconds(45);
  private static final String TOKEN = "open-sesame";

  private final Path folder = Path.of(System.getProperty("screenshots.dir", "target/screenshots"));

  @Test
  void take(@TempDir Path directory) throws IOException {
    Installed.require("chromium");
    Files.createDirectories(folder);
    Certificates certificates = new Certificates(directory);
    CertificateAuthority authority = CertificateAuthority.openOrCreate(directory);
    authority.issueForNode("node", List.of(), Instant.now().plus(Duration.ofDays(280)));
    authority.issueForNode("aging", List.of(), Instant.now().plus(Duration.ofDays(10)));
    String[] flags =
        certificates.flags(
            "--tls-admin",
            "require",
            "--admin-token",
            TOKEN,
            "--cluster-id",
            "shop",
            "--slowlog-log-slower-than",
            "-1");
    try (LocalCluster cluster = LocalCluster.withAdminPorts(3, flags);
        Browser browser = Browser.open("about:blank")) {
      cluster.awaitVersion();
      cluster.call(1, "ACL", "SETUSER", "ada", "on", ">secret", "~*", "+@all");
      report(cluster, Duration.ofHours(7), "RAFT", "BACKEDUP");
      browser.trustCertificates();
      browser.navigate("https://127.0.0.1:" + cluster.address(1).adminPort() + "/");
      browser.await("document.querySelector('#login')?.open");
      browser.write("#login-user", "ada");
      browser.enter("#login-password", "wrong");
      browser.awaitText("#login-error", "wrong");
      saveAll(browser, "login");
      browser.enter("#login-password", "secret");
      browser.awaitText("#who", "ada");

      // The load goes on during the pictures, because the figures are those of the last second.
      ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
      try (RawConnection client = cluster.connect(cluster.awaitLeader())) {
        load.scheduleAtFixedRate(() -> writeOrder(client), 0, 10, TimeUnit.MILLISECONDS);
        Instant end = Instant.now().plus(LOAD);
        Await.until("full charts", BOUND, () -> Instant.now().isAfter(end));
        report(cluster, Duration.ZERO, "RAFT", "ARCHIVED", "1");
        browser.awaitText("#title", "Healthy");
        browser.awaitText("#safeguards", " old");
        browser.evaluate("(document.activeElement.blur(), true)");
        saveAll(browser, "healthy");
      } finally {
        load.shutdownNow();
      }
      saveActivity(cluster, browser);
      browser.click("#to-raft");
      save(browser, "raft", 1366, "light");
      cluster.makeLeader(3);
      cluster.kill(3);
      cluster.call(1, "SET", "after", "the election");
      browser.awaitText("#title", "no node to spare");
      save(browser, "leader-killed", 1366, "light");
      cluster.start(3);
      browser.click("#to-overview");

      cluster.stop(2);
      cluster.start(2, certificates.identityFlags("aging"));
      cluster.call(2, "CONFIG", "SET", "disk-min-free", "100000gb");
      cluster.call(1, "FLUSHALL");
      cluster.kill(3);
      browser.awaitText("#members", "stopped");
      browser.awaitText("#warnings", "is full");
      browser.awaitText("#title", "no node to spare");
      saveAll(browser, "ailing");
      logInAgain(browser);
      browser.enter("#login-token", TOKEN);
      browser.awaitText("#who", "token only");
      save(browser, "token-only", 1366, "light");
      logInAgain(browser);
      browser.write("#login-user", "shop");
      browser.enter("#login-password", "shop");
      browser.click("#to-activity");
      browser.awaitText("#coverage", "Covers");
      saveAll(browser, "activity-limited");
    }
  }

  private static void logInAgain(Browser browser) {
    browser.click("#log-out");
    browser.await("document.querySelector('#login')?.open");
  }

  @SuppressWarnings("try") // The clients only have to run.
  private void saveActivity(LocalCluster cluster, Browser browser) throws IOException {
    cluster.call(1, "ACL", "SETUSER", "shop", "on", ">shop", "~cart:*", "+get", "+set", "+info");
    cluster.call(1, "ACL", "SETUSER", "reports", "on", ">reports", "~*", "+@read");
    cluster.call(1, "SET", "catalog", "x".repeat(900_000));
    cluster.call(cluster.awaitLeader(), "CONFIG", "SET", "slowlog-log-slower-than", "10000");
    try (BusyClient writer =
            new BusyClient(
                cluster, 1, "shop", "checkout", 40, "SET", "cart:1042", "x".repeat(4000));
        BusyClient reader = new BusyClient(cluster, 2, "shop", "storefront", 5, "GET", "cart:77");
        BusyClient report =
            new BusyClient(cluster, 3, "reports", "nightly-report", 200, "KEYS", "order:*")) {
      browser.click("#to-activity");
      browser.awaitText("#coverage", "Covers");
      browser.click("#measure-deep");
      browser.awaitText("#coverage", "Covers");
      saveAll(browser, "activity");
    }
  }

  private static void writeOrder(RawConnection client) {
    try {
      String key = "order:" + System.nanoTime();
      client.call("SET", key, "paid");
      client.call("GET", key);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reports a backup or an archive as of some time ago. */
  private static void report(LocalCluster cluster, Duration age, String... command) {
    cluster.clock(1).advance(age.negated());
    cluster.call(1, command);
    cluster.clock(1).advance(age);
  }

  private void saveAll(Browser browser, String name) throws IOException {
    for (String theme : List.of("light", "dark")) {
      save(browser, name + "-" + theme + "-wide", 1366, theme);
      save(browser, name + "-" + theme + "-narrow", 390, theme);
    }
  }

  private void save(Browser browser, String name, int width, String theme) throws IOException {
    Files.write(folder.resolve(name + ".png"), browser.screenshotOfPage(width, theme));
  }
}
