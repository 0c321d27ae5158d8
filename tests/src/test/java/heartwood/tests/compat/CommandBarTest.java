package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static heartwood.testsupport.Texts.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.rig.ClusterPerClass;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.tools.cli.PipedCommands;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.Stdio;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;

/**
 * The dashboard's command bar does exactly what it shows, or refuses. The tests share one node and
 * one browser.
 */
@Tag("slow")
@Tag("long")
class CommandBarTest extends ClusterPerClass {

  @AutoClose private Browser browser;
  @AutoClose private Jedis client;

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

  @Test
  void rewindToTheEmptyBeginningIsHeldBackAndLongRepliesHaveLines() {
    client.rpush("list", "a".repeat(40), "b".repeat(40));

    assertThat(type("REWIND list TO -2h")).startsWith("Not sent: the database held no key");
    assertThat(type("LRANGE list 0 -1")).matches("1\\) \"a+\"\n2\\) \"b+\"");
  }

  @Test
  void repliesAreThoseOfTheShell() {
    client.hset("cart", Map.of("owner", "ada l", "coupon", "WINTER"));
    client.hdel("cart", "coupon");
    client.expire("cart", 1000);
    client.set("old", "a\nb é");
    client.rename("old", "new");
    client.sadd("set", "", "m");
    client.rpush("list", "1 2 3 4 5 6 7 8 9 10 11".split(" ", -1));
    client.xadd("log", new StreamEntryID(1, 1), Map.of("f", "v"));
    List<String> lines =
        new ArrayList<>(
            List.of(
                "HISTORY cart",
                "HISTORY cart WITHAUTHOR WITHCONNECTION",
                "HISTORY cart FIELD coupon",
                "HISTORY new WITHAUTHOR",
                "HISTORY new NOVALUES",
                "TIMELINE SHOW now WITHCONNECTION",
                "LRANGE list 0 -1",
                "XRANGE log - +",
                "MGET new absent",
                "TYPE new",
                "INFO cluster modules",
                "LLEN new",
                "EVAL 'return {1, {}, {ok=\"fine\"}, {err=\"BAD news\"}}' 0"));
    for (String key : List.of("cart", "new", "set")) {
      String[] moments =
          Pattern.compile("@\\d+")
              .matcher(printedByShell("HISTORY " + key))
              .results()
              .map(MatchResult::group)
              .toArray(String[]::new);
      Stream.of(moments).forEach(moment -> lines.add("TIMELINE SHOW " + moment));
      String oldest = moments[moments.length - 1];
      lines.add("REWIND MATCH * TO " + oldest + " DRYRUN");
      lines.add("REWIND list cart TO " + oldest + " UNTIL now ONCONFLICT MERGE DRYRUN");
    }

    assertThat(type("HISTORY cart")).startsWith("REVISION").contains("-coupon");
    assertThat(type(lines.get(lines.size() - 1))).startsWith("KEY");
    for (String line : lines) {
      // A preview names the latest revision, which the passing time can raise.
      assertThat(type(line).replaceAll("revision: @\\d+", ""))
          .as(line)
          .isEqualTo(printedByShell(line).replaceAll("revision: @\\d+", ""));
    }
  }

  private String printedByShell(String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Stdio.redirect(
        new ByteArrayInputStream(utf8(line)),
        out,
        out,
        () -> {
          try (RedisClient shell =
              new RedisClient(ClientOptions.of("127.0.0.1", cluster.address(1).proxyPort()))) {
            return PipedCommands.run(shell);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return out.toString(StandardCharsets.UTF_8).stripTrailing();
  }

  @Test
  void helpShowsExamplesAndTheSyntaxOfACommand() {
    assertThat(type("help")).contains("HISTORY key", "help COMMAND");
    assertThat(type("HELP set")).startsWith("SET key value [NX|XX").contains("EX seconds|", "\n  ");
    assertThat(type("help config get")).startsWith("CONFIG GET parameter [parameter ...]");
    assertThat(type("help timeline")).contains("Subcommands: ", "WRITERS");
    assertThat(type("help nonsense")).isEqualTo("Unknown command.");
    assertThat(type("INFO server")).startsWith("# Server\n");
  }

  @Test
  void patternThatIsTakenForAKeyPointsToMatch() {
    client.set("user:1", "v");

    assertThat(type("REWIND user:* TO now")).contains("unchanged", "REWIND MATCH user:* TO");
    assertThat(type("HISTORY user:*")).contains("TIMELINE DIFF -1h now MATCH user:*");
    assertThat(type("HISTORY user:2")).isEqualTo("(empty array)");
  }

  @Test
  void flushEmptiesTheSelectedDatabase() {
    client.set("in-0", "v");
    client.select(1);
    client.set("in-1", "v");

    assertThat(type("SELECT 1")).isEqualTo("OK");
    assertThat(type("SELECT 99")).contains("out of range");
    assertThat(type("FLUSHDB")).startsWith("Not sent: this deletes every key of database 1");
    assertThat(client.dbSize()).isOne();
    assertThat(type("FLUSHDB")).isEqualTo("OK");

    assertThat(client.dbSize()).isZero();
    client.select(0);
    assertThat(client.keys("*")).containsExactly("in-0");
    browser.awaitText("#line-node", "db 1");
  }

  @Test
  void commandWaitsForTheSelectBeforeIt() {
    browser.evaluate(
        "['SELECT 2', 'SET k v', 'ECHO later'].forEach(text => { document.querySelector('#line').value = text;"
            + " document.querySelector('#command').requestSubmit(); })");

    client.select(2);
    browser.awaitText("#reply", "later");
    assertThat(client.exists("k")).isTrue();
  }

  @Test
  void commandsThatNeedALastingConnectionAreRefused() {
    for (String line :
        List.of(
            "WATCH k",
            "CLIENT ASOF -1s",
            "CLIENT REPLY OFF",
            "SUBSCRIBE news",
            "TIMELINE WATCH @0 k",
            "HELLO 3",
            "WAIT 0 0",
            "AUTH default~-1s secret")) {
      assertThat(type(line)).as(line).startsWith("Not sent:");
    }
  }

  @Test
  void tabKeepsTheUserThatHasLoggedIn() {
    assertThat(type("ACL SETUSER viewer on >look ~* +@all -set")).isEqualTo("OK");
    assertThat(line()).isEmpty();

    assertThat(type("AUTH viewer look")).isEqualTo("OK");
    assertThat(type("SET k v")).contains("NOPERM User viewer");
    browser.enter("#line", "RESET");
    browser.await(
        "document.querySelector('#who')?.textContent === '' && !document.querySelector('#log-in').hidden");
    assertThat(type("ACL WHOAMI")).isEqualTo("\"default\"");
  }

  @Test
  void wrongPasswordIsNeitherKeptNorLeftInTheLine() {
    assertThat(type("AUTH wrong")).contains("without any password configured");

    assertThat(line()).isEmpty();
    assertThat(type("PING")).isEqualTo("PONG");
  }

  @Test
  void typedBytesAndRepliesAreExact() {
    assertThat(type("SET k \"a\\nb\\x41\\xff;#+à\"")).isEqualTo("OK");

    assertThat(client.get(utf8("k"))).isEqualTo(HexFormat.of().parseHex("610a6241ff3b232bc3a0"));
    assertThat(type("GET k")).isEqualTo("\"a\\nbA\\xff;#+\\xc3\\xa0\"");
    assertThat(type("ECHO voilà")).isEqualTo("\"voil\\xc3\\xa0\"");
    assertThat(type("INCRBY n 9007199254740993")).isEqualTo("(integer) 9007199254740993");
    assertThat(type("SET k \"open")).startsWith("Not sent:");
  }

  @Test
  void transactionRunsAtExecAndNotBefore() {
    assertThat(type("MULTI")).isEqualTo("OK");
    assertThat(type("SET x 1")).isEqualTo("QUEUED");
    assertThat(browser.text("#line-node")).endsWith("(TX)");
    assertThat(type("DISCARD")).isEqualTo("OK");
    assertThat(client.exists("x")).isFalse();

    type("MULTI");
    type("INCR x");
    type("INCR x");
    assertThat(type("EXEC")).isEqualTo("1) (integer) 1\n2) (integer) 2");
  }

  @Test
  void transactionWithARefusedCommandWritesNothing() {
    for (String refused : List.of("GET", "SELECT 1")) {
      type("MULTI");
      type("SET x 1");
      type(refused);
      assertThat(type("EXEC")).as(refused).startsWith("(error) EXECABORT");
    }

    assertThat(client.exists("x")).isFalse();
  }

  @Test
  void arrowKeysRecallCommandsButNoPasswords() {
    type("ECHO one");
    type("ECHO two");
    type("AUTH secret");
    browser.write("#line", "draft");

    browser.press("ArrowUp");
    assertThat(line()).isEqualTo("ECHO two");
    browser.press("ArrowUp");
    assertThat(line()).isEqualTo("ECHO one");
    browser.press("ArrowDown");
    browser.press("ArrowDown");
    assertThat(line()).isEqualTo("draft");
    assertThat(browser.evaluate("JSON.stringify(sessionStorage)")).doesNotContain("secret");
  }

  @Test
  void passwordsAreMaskedWhileTheyAreTyped() {
    String mask = "getComputedStyle(document.querySelector('#line')).webkitTextSecurity";
    for (String text :
        List.of("auth p", "ACL SETUSER u >p", "CONFIG SET requirepass p", "HELLO 3 AUTH u p")) {
      browser.write("#line", text);
      assertThat(browser.evaluate(mask)).as(text).isEqualTo("disc");
    }

    browser.write("#line", "GET auth");
    assertThat(browser.evaluate(mask)).isEqualTo("none");
  }

  @Test
  void commandsWorkAfterThePasswordWasRemoved() {
    client.aclSetUser("default", "resetpass", ">sesame");
    try {
      browser.enter("#line", "PING");
      browser.awaitText("#login-error", "no longer accepts your login");
      browser.click("#login-close");
      assertThat(type("PING")).contains("type AUTH");
      assertThat(type("AUTH sesame")).isEqualTo("OK");
    } finally {
      client.aclSetUser("default", "nopass");
    }

    assertThat(type("PING")).isEqualTo("PONG");
  }

  private String line() {
    return browser.evaluate("document.querySelector('#line').value");
  }

  /** Enters a line and returns what the page answers. */
  private String type(String line) {
    browser.evaluate("document.querySelector('#reply').textContent = ''");
    browser.enter("#line", line);
    Await.until(
        "a reply to " + line,
        () -> !List.of("", "waits for the reply").contains(browser.text("#reply")));
    return browser.text("#reply");
  }
}
