package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.process.Await;
import heartwood.tests.process.FreePorts;
import heartwood.tests.rig.LocalCluster;
import heartwood.testsupport.Installed;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

/**
 * The dashboard's command bar and Restore do exactly what they show, or refuse. The tests share one
 * node and one browser.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandBarTest {
  private static final Duration BOUND = Duration.ofMinutes(2);

  private LocalCluster cluster;
  private Browser browser;
  private Jedis client;

  @BeforeAll
  void start() throws Exception {
    Installed.require("chromium");
    int port = FreePorts.find(1).get(0);
    cluster = LocalCluster.of(1, "--admin-port", "" + port);
    cluster.awaitVersion();
    client = new Jedis("127.0.0.1", cluster.address(1).proxyPort(), (int) BOUND.toMillis());
    browser = Browser.open("http://127.0.0.1:" + port + "/");
    browser.awaitText("#title", "Healthy");
  }

  @BeforeEach
  void beginEmpty() {
    client.select(0);
    client.flushAll();
    assertThat(type("SELECT 0")).isEqualTo("OK");
  }

  @AfterEach
  void pageHadNoErrors() {
    assertThat(browser.errors()).isEmpty();
  }

  @AfterAll
  void stop() {
    if (browser != null) {
      browser.close();
    }
    if (client != null) {
      client.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void flushEmptiesTheSelectedDatabase() {
    client.set("in-0", "v");
    client.select(1);
    client.set("in-1", "v");

    assertThat(type("SELECT 1")).isEqualTo("OK");
    assertThat(type("SELECT 99")).contains("out of range");
    assertThat(type("FLUSHDB")).isEqualTo("OK");

    assertThat(client.dbSize()).isZero();
    client.select(0);
    assertThat(client.keys("*")).containsExactly("in-0");
    browser.awaitText("#line-node", "db 1");
  }

  @Test
  void commandWaitsForTheSelectBeforeIt() {
    browser.evaluate(
        "['SELECT 2', 'SET k v'].forEach(text => { document.querySelector('#line').value = text;"
            + " document.querySelector('#command').requestSubmit(); })");

    client.select(2);
    Await.until("the key is in database 2", BOUND, () -> client.exists("k"));
  }

  @Test
  void commandsThatNeedALastingConnectionAreRefused() {
    for (String line :
        List.of(
            "multi",
            "WATCH k",
            "CLIENT ASOF -1s",
            "CLIENT REPLY OFF",
            "SUBSCRIBE news",
            "HELLO 3",
            "WAIT 0 0",
            "AUTH default~-1s secret")) {
      assertThat(type(line)).as(line).startsWith("Not sent:");
    }
  }

  @Test
  void tabKeepsTheUserThatHasLoggedIn() {
    assertThat(type("ACL SETUSER viewer on >look ~* +@all -set")).isEqualTo("OK");
    assertThat(browser.evaluate("document.querySelector('#line').value")).isEmpty();

    assertThat(type("AUTH viewer look")).isEqualTo("OK");
    assertThat(type("SET k v")).contains("NOPERM User viewer");
    assertThat(type("RESET")).isEqualTo("RESET");
    assertThat(type("ACL WHOAMI")).isEqualTo("default");
  }

  @Test
  void wrongPasswordIsNeitherKeptNorLeftInTheLine() {
    assertThat(type("AUTH wrong")).contains("without any password configured");

    assertThat(browser.evaluate("document.querySelector('#line').value")).isEmpty();
    assertThat(type("PING")).isEqualTo("PONG");
  }

  @Test
  void typedBytesAndRepliesAreExact() {
    assertThat(type("SET k \"a\\nb\\x41\\xff;#+à\"")).isEqualTo("OK");

    assertThat(client.get(bytes("k"))).isEqualTo(HexFormat.of().parseHex("610a6241ff3b232bc3a0"));
    assertThat(type("GET k")).isEqualTo("\"a\\nbA\\xff;#+\\xc3\\xa0\"");
    assertThat(type("ECHO voilà")).isEqualTo("voilà");
    assertThat(type("INCRBY n 9007199254740993")).isEqualTo("9007199254740993");
    assertThat(type("SET k \"open")).startsWith("Not sent:");
  }

  @Test
  void restoreNamesExactlyTheChosenKey() {
    client.select(3);
    type("SELECT 3");

    requireRestored(bytes("a\tb"), "\"a\\tb\"");
    requireRestored(HexFormat.of().parseHex("aced0005"), "\"\\xac\\xed\\x00\\x05\"");
    requireRestored(bytes("\\x41 \"à'"), "\"\\\\x41 \\\"à'\"");
    requireRestored(bytes("db"), "db"); // REWIND DB TO means a whole database.
  }

  /** Restores a key whose two versions are bytes that are not UTF-8. */
  private void requireRestored(byte[] key, String shownKey) {
    byte[] old = {(byte) 0x80};
    client.flushDB();
    try (Pipeline writes = client.pipelined()) { // Both versions may get the same timestamp.
      writes.set(key, old);
      writes.set(key, new byte[] {(byte) 0x81});
    }
    type("PING"); // The page reads the keys again after each command.
    browser.awaitText("#keys", shownKey);
    browser.click("#keys button");
    browser.awaitText("#versions-name", shownKey);

    browser.click("#versions li:last-child button");
    browser.awaitText("#fields", "\"\\x80\"\"\\x81\"");
    browser.click("#restore");
    browser.pressEnter();
    browser.awaitText("#reply", shownKey + " would be what it was");
    browser.pressEnter();
    browser.awaitText("#reply", "restored");

    assertThat(client.get(key)).isEqualTo(old);
  }

  /** Enters a line and returns what the page answers. */
  private String type(String line) {
    browser.evaluate("document.querySelector('#reply').textContent = ''");
    browser.enter("#line", line);
    Await.until(
        "a reply to " + line,
        BOUND,
        () -> !List.of("", "waits for the reply").contains(browser.text("#reply")));
    return browser.text("#reply");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
