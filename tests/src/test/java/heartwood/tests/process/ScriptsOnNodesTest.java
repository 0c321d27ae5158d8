package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts on real nodes: what all nodes must do alike, and what must survive them. */
@Tag("slow")
@Tag("long")
class ScriptsOnNodesTest {
  private static final Reply OK = new Reply.SimpleString("OK");
  private static final String ADD = "return redis.call('INCRBY', KEYS[1], ARGV[1])";

  @AutoClose private final LocalCluster cluster = LocalCluster.of(3, "--command-budget", "32mb");

  private static String load(RawConnection connection, String script) throws IOException {
    return Replied.text(connection.call("SCRIPT", "LOAD", script));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          while true do end                                | ERR script used up its budget of 5000000 steps.*
          local s = 'x' while true do s = s .. s end       | ERR script used up its budget of [0-9]+ bytes.*
          local function f() return 1 + f() end return f() | ERR user_script:1: stack overflow.*
          """)
  void scriptOverItsLimitsFailsIdenticallyOnAllNodes(String script, String error)
      throws IOException {
    cluster.awaitVersion();
    try (RawConnection connection = cluster.connect(cluster.follower())) {
      assertThat(connection.call("CONFIG", "SET", "script-max-steps", "10000000")).isEqualTo(OK);
      String writing = "redis.call('INCR', 'runs') " + script;

      assertThat(RawConnection.errorOf(connection.call("EVAL", writing, "0"))).matches(error);
      assertThat(connection.call("SET", "after", "1")).isEqualTo(OK);
      cluster.awaitEqualStates();
    }
  }

  /** If it were not, the digests would differ. */
  @Test
  void theDepthOfCallsIsTheSameOnAllNodes() throws IOException {
    String script =
        "local depth = 0 "
            + "local function f() depth = depth + 1 return 1 + f() end "
            + "local _, error = pcall(f) "
            + "redis.call('SET', 'depth', depth .. error) return depth";
    try (RawConnection connection = cluster.connect(1)) {
      assertThat(Replied.number(connection.call("EVAL", script, "0"))).isGreaterThan(1000);
      cluster.awaitEqualStates();
    }
  }

  @Test
  void timeAndRandomNumbersAreTheSameOnAllNodes() throws IOException {
    String script =
        "local time = redis.call('TIME') "
            + "return redis.call('RPUSH', 'drawn', time[1], time[2], math.random(1000000000))";
    try (RawConnection connection = cluster.connect(1)) {
      assertThat(connection.call("EVAL", script, "0")).isEqualTo(number(3));
      cluster.awaitEqualStates();
    }
  }

  @Test
  void aLoadedScriptSurvivesTheLeaderAndARestartOfAllNodes() throws IOException {
    int leader = cluster.awaitLeader();
    long term = cluster.term(leader);
    String sha1;
    try (RawConnection connection = cluster.connectRedirect(leader)) {
      sha1 = load(connection, ADD);
    }

    cluster.kill(leader);
    int next = cluster.awaitLeaderAfter(term);
    try (RawConnection connection = cluster.connect(next)) {
      cluster.awaitServing(connection);
      assertThat(connection.call("EVALSHA", sha1, "1", "n", "5")).isEqualTo(number(5));
    }

    cluster.killAll();
    for (int node : cluster.members()) {
      cluster.launch(node);
    }
    cluster.awaitAllAnswering();
    cluster.awaitLeader();
    for (int node : cluster.members()) {
      try (RawConnection connection = cluster.connect(node)) {
        cluster.awaitServing(connection);
        assertThat(connection.call("EVALSHA", sha1, "1", "n", "5")).isEqualTo(number(5 + 5 * node));
      }
    }
    cluster.awaitEqualStates();
  }

  @Test
  void aFollowerForwardsOrRedirectsEvalSha() throws IOException {
    int follower = cluster.follower();
    try (RawConnection proxy = cluster.connect(follower);
        RawConnection redirect = cluster.connectRedirect(follower)) {
      String adding = load(proxy, ADD);
      String reading = load(proxy, "return redis.call('GET', KEYS[1])");

      assertThat(proxy.call("EVALSHA", adding, "1", "n", "5")).isEqualTo(number(5));
      assertThat(RawConnection.errorOf(redirect.call("EVALSHA", adding, "1", "n", "5")))
          .startsWith("MOVED ");
      redirect.call("READONLY");
      Await.until(
          "the follower has the script and the key",
          () -> redirect.ask("EVALSHA_RO", reading, "1", "n").equals(Reply.BulkString.utf8("5")));
    }
  }

  @Test
  void aTransactionRunsScriptsAmongItsCommands() throws IOException {
    try (RawConnection connection = cluster.connect(cluster.follower())) {
      String sha1 = load(connection, ADD);
      List<Reply> replies =
          Replied.pipelined(
              connection,
              List.of(
                  new String[] {"MULTI"},
                  new String[] {"SET", "n", "1"},
                  new String[] {"EVALSHA", sha1, "1", "n", "5"},
                  new String[] {"EVALSHA", "0".repeat(40), "0"},
                  new String[] {"GET", "n"},
                  new String[] {"EXEC"}));

      List<Reply> done = Replied.elements(replies.get(5));
      assertThat(done.get(0)).isEqualTo(OK);
      assertThat(done.get(1)).isEqualTo(number(6));
      assertThat(RawConnection.errorOf(done.get(2))).startsWith("NOSCRIPT ");
      assertThat(done.get(3)).isEqualTo(Reply.BulkString.utf8("6"));
      cluster.awaitEqualStates();
    }
  }

  @Test
  void historyShowsAScriptsWritesToEachKey() throws IOException {
    try (RawConnection connection = cluster.connect(cluster.follower())) {
      connection.call("SET", "s", "old");
      connection.call("SET", "gone", "old");
      long before = Replied.lastRevision(connection);
      String script =
          "redis.call('APPEND', 's', 'er') redis.call('HSET', 'h', 'f', 'v') "
              + "redis.call('DEL', 'gone')";
      connection.call("EVAL", script, "0");

      assertThat(lastVersion(connection, "s")).contains("append", "older");
      assertThat(lastVersion(connection, "h")).contains("hset");
      assertThat(lastVersion(connection, "gone")).contains("del");
      String then = "@" + before;
      assertThat(Replied.text(connection.call("AT", then, "GET", "s"))).isEqualTo("old");
      assertThat(Replied.text(connection.call("AT", then, "GET", "gone"))).isEqualTo("old");
      assertThat(connection.call("AT", then, "EXISTS", "h")).isEqualTo(number(0));
    }
  }

  private static List<String> lastVersion(RawConnection connection, String key) throws IOException {
    return Replied.texts(Replied.elements(connection.call("HISTORY", key)).get(0));
  }

  private static Reply number(long value) {
    return new Reply.IntegerReply(value);
  }
}
