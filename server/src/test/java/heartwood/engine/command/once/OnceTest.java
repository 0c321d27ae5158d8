package heartwood.engine.command.once;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import org.junit.jupiter.api.Test;

class OnceTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final long beginMillis = rig.clockMillis;

  private String once(String text, String command) {
    return "ONCE " + beginMillis + "-" + text + " " + command;
  }

  /** Sends commands over a new connection, as a client does that has lost its last one. */
  private List<String> ask(String... commands) {
    return rig.proxiedClient().run(commands).heard;
  }

  private void pass(long millis) {
    rig.advance(millis);
    rig.tick(20);
  }

  private long tokenCount() {
    return OnceTokens.count(rig.state.store().read());
  }

  @Test
  void aRepeatGetsTheFirstReplyAndChangesNothing() {
    assertThat(ask(once("a", "INCR n"), "INCR n")).containsExactly(":1", ":2");

    assertThat(ask(once("a", "incr n"), once("b", "INCR n"), once("b", "INCR n"), "GET n"))
        .containsExactly(":1", ":3", ":3", "$1 3");
  }

  @Test
  void theTokenCommitsInTheRevisionOfItsCommand() {
    long revision = rig.state.revision();

    ask(once("a", "SET k v"));

    assertThat(rig.state.revision()).isEqualTo(revision + 2); // The entry's end has one of its own.
    assertThat(ask("HISTORY k").get(0)).contains("set").doesNotContain("once");
  }

  @Test
  void anErrorIsRepeatedEvenIfTheCommandWouldNowSucceed() {
    String first = ask("SET n x", once("a", "INCR n"), "SET n 1").get(1);

    assertThat(first).startsWith("-ERR value is not an integer");
    assertThat(ask(once("a", "INCR n"), "GET n")).containsExactly(first, "$1 1");
  }

  @Test
  void anotherCommandUnderAKnownTokenIsRefused() {
    ask(once("a", "SET k ab"));

    assertThat(ask(once("a", "SET k b"), once("a", "SET ka b"), once("a", "APPEND k ab")))
        .hasSize(3)
        .containsOnly("-ERR the token was already used for another command");
    assertThat(ask("SELECT 1", once("a", "SET k ab")).get(1)).contains("already used");
  }

  @Test
  void aTransactionRunsOnceAlthoughItsWatchedKeyHasChanged() {
    assertThat(ask("MULTI", "INCR n", "GET n", once("a", "EXEC"))).endsWith("*2 :1 $1 1");

    ScriptedClient again = rig.proxiedClient().send("WATCH n", "MULTI", "INCR n", "GET n");
    rig.settle();
    ask("INCR n");
    again.send(once("a", "EXEC"), "GET n");
    rig.settle();

    assertThat(again.heard).endsWith("*2 :1 $1 1", "$1 2");
  }

  @Test
  void aTransactionWithSelectRunsOnce() {
    String[] transaction = {"MULTI", "SELECT 2", "INCR n", once("a", "EXEC"), "GET n"};

    assertThat(ask(transaction)).endsWith("*2 +OK :1", "$1 1");
    assertThat(ask(transaction)).endsWith("*2 +OK :1", "$1 1");
  }

  @Test
  void aTransactionThatOnlyReadsRepeatsItsFirstReply() {
    ask("MULTI", "GET n", once("a", "EXEC"), "SET n 1");

    assertThat(ask("MULTI", "GET n", once("a", "EXEC"))).endsWith("*1 $-1");
  }

  @Test
  void aRefusedOnceEndsOrSpoilsItsTransaction() {
    assertThat(ask("MULTI", "INCR n", "ONCE bad EXEC", "GET n").subList(2, 4))
        .satisfiesExactly(
            exec -> assertThat(exec).startsWith("-EXECABORT").contains("invalid token"),
            get -> assertThat(get).isEqualTo("$-1"));
    assertThat(ask("MULTI", once("a", "INCR n"), "EXEC"))
        .containsExactly(
            "+OK",
            "-ERR ONCE inside MULTI is not allowed: use ONCE token EXEC",
            "-EXECABORT Transaction discarded because of previous errors.");
  }

  @Test
  void noscriptLeavesTheTokenForEvalAndEvalshaRepeatsThat() {
    String script = "return(redis.call('INCR','n'))";
    String sha = ask("SCRIPT LOAD " + script, "SCRIPT FLUSH").get(0).split(" ", -1)[1];

    assertThat(ask(once("a", "EVALSHA " + sha + " 0")).get(0)).startsWith("-NOSCRIPT");
    assertThat(ask(once("a", "EVAL " + script + " 0"))).containsExactly(":1");
    assertThat(ask(once("a", "EVALSHA " + sha + " 0"), "GET n")).containsExactly(":1", "$1 1");
  }

  @Test
  void aScriptThatWritesAndThenSaysNoscriptRunsOnce() {
    String script = "redis.call('INCR','n');return{err='NOSCRIPT\\32x'}";

    assertThat(ask(once("a", "EVAL " + script + " 0"), once("a", "EVAL " + script + " 0"), "GET n"))
        .containsExactly("-NOSCRIPT x", "-NOSCRIPT x", "$1 1");
  }

  @Test
  void aRepeatOfALargeReplyNamesTheRevision() {
    ask("SETRANGE k 70000 x");
    long revision = rig.state.revision() + 1;

    assertThat(ask(once("a", "GETDEL k")).get(0)).startsWith("$70001");
    assertThat(ask(once("a", "GETDEL k")).get(0)).startsWith("-EXECUTED @" + revision + " ");
  }

  @Test
  void oneEntryStoresOnlyAFewMegabytesOfReplies() {
    ask("SETRANGE k 60000 x");
    ScriptedClient client = rig.proxiedClient();
    for (int i = 0; i < 100; i++) {
      rig.proxiedClient().send(once("t" + i, "GETEX k"));
    }
    client.send(once("short", "INCR n"));
    rig.settle();

    assertThat(OnceTokens.repliesBytes(rig.state.store().read())).isBetween(1L << 20, 4L << 20);
    assertThat(ask(once("t99", "GETEX k")).get(0)).startsWith("-EXECUTED @");
    assertThat(ask(once("short", "INCR n"))).containsExactly(":1");
  }

  @Test
  void anExpiredTokenIsSweptAndNeverRunsAgainEvenIfTheRetentionGrows() {
    ask(once("a", "INCR n"));
    pass(9 * 60_000);
    assertThat(ask(once("a", "INCR n"))).containsExactly(":1");

    pass(2 * 60_000);
    assertThat(tokenCount()).isZero();
    assertThat(OnceTokens.repliesBytes(rig.state.store().read())).isZero();
    assertThat(ask("CONFIG SET once-retention 1h")).containsExactly("+OK");

    assertThat(ask(once("a", "INCR n")).get(0)).startsWith("-UNCERTAIN The token is older");
    assertThat(ask("GET n")).containsExactly("$1 1");
  }

  @Test
  void aTokenFromTheFutureIsRefused() {
    assertThat(ask("ONCE " + (beginMillis + 60_001) + "-a INCR n").get(0)).contains("ahead");
    assertThat(ask("ONCE " + (beginMillis + 60_000) + "-a INCR n")).containsExactly(":1");
  }

  @Test
  void aFullTableRefusesNewTokensAndAnswersKnownOnes() {
    ask("CONFIG SET once-max-tokens 1", once("a", "INCR n"));

    assertThat(ask(once("b", "INCR n"), once("a", "INCR n"), "GET n"))
        .containsExactly("-OOM command not allowed when once-max-tokens are stored", ":1", "$1 1");
  }

  @Test
  void invalidLimitsAreRefused() {
    assertThat(
            ask(
                "CONFIG SET once-retention 0",
                "CONFIG SET once-retention soon",
                "CONFIG SET once-max-tokens -1"))
        .hasSize(3)
        .allMatch(reply -> reply.matches("-ERR (invalid|once-retention) .*"));
  }

  @Test
  void flushallKeepsTheTokens() {
    assertThat(ask(once("a", "INCR n"), "FLUSHALL", once("a", "INCR n"), "GET n"))
        .containsExactly(":1", "+OK", ":1", "$-1");
  }

  @Test
  void malformedTokensAreRefused() {
    for (String token :
        List.of("a", "1", "1-", "-a", "1_a", "1-" + "a".repeat(65), "9".repeat(19) + "-a")) {
      assertThat(ask("ONCE " + token + " INCR n").get(0))
          .as(token)
          .startsWith("-ERR invalid token");
    }
    assertThat(ask(once("a".repeat(64), "INCR n"))).containsExactly(":1");
  }

  @Test
  void onlyWritesOfOneRevisionCanHaveAToken() {
    assertThat(
            ask(
                once("a", "GET k"),
                once("a", "BLPOP k 0"),
                once("a", "REWIND k TO ~1"),
                once("a", once("b", "INCR n")),
                once("a", "INCR"),
                once("a", "EXEC")))
        .containsExactly(
            "-ERR ONCE cannot run 'GET': it is not a write",
            "-ERR ONCE cannot run 'BLPOP': it may block",
            "-ERR ONCE cannot run 'REWIND': it is an administrative command",
            "-ERR ONCE cannot run 'ONCE': it is not a write",
            "-ERR wrong number of arguments for 'incr' command",
            "-ERR EXEC without MULTI");
    assertThat(ask(once("a", "NOSUCH")).get(0)).startsWith("-ERR unknown command 'NOSUCH'");
    assertThat(tokenCount()).isZero();
  }

  @Test
  void aFollowerRedirectsByTheKeyOfTheCommand() {
    rig.follow();
    ScriptedClient client = rig.client().send(once("a", "INCR n"), "INCR n");
    rig.settle();

    assertThat(client.heard.get(0)).startsWith("-MOVED ").isEqualTo(client.heard.get(1));
  }

  @Test
  void aCommandThatComesBackFromALostLeaderKeepsItsToken() {
    ScriptedClient client = rig.proxiedClient();
    rig.isPeerUp = false;
    client.send(once("a", "INCR n"));
    rig.settle();

    rig.followCommitOf(rig.log.lastIndex());

    assertThat(rig.forwardedRequests()).containsExactly("[a] INCR n");
  }

  @Test
  void aRepeatedPushDoesNotHideARealOneFromABlockedClient() {
    ask(once("a", "RPUSH jobs old"), "LPOP jobs");
    ScriptedClient worker = rig.proxiedClient().send("BLPOP jobs 0");
    rig.settle();

    ask(once("a", "RPUSH jobs old"), "RPUSH jobs new");

    assertThat(worker.heard).containsExactly("*2 $4 jobs $3 new");
  }

  @Test
  void aClientThatTracksWithNoloopKeepsItsToken() {
    assertThat(ask("CLIENT TRACKING ON NOLOOP", once("a", "INCR n"))).endsWith(":1");

    assertThat(ask(once("a", "INCR n"), "GET n")).containsExactly(":1", "$1 1");
  }
}
