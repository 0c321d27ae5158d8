package heartwood.engine.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** TIMELINE REVISION and TIMELINE WATCH. */
class RevisionsTest {
  private static final String RAN = "*1 +OK";
  private static final String CHANGED = "*-1";

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient admin = rig.proxiedClient();

  @Test
  void transactionsAndScriptsSeeTheRevisionOfTheirOwnWrite() {
    String exec = rig.ask(admin, "MULTI", "HSET k f 1", "TIMELINE REVISION k absent", "EXEC");
    assertThat(exec).isEqualTo("*2 :1 *2 :" + revisionOf("k") + " :0");
    String first = revisionOf("k");

    String script = "redis.call('HSET','k','f',2)return(redis.call('TIMELINE','REVISION','k'))";
    String reply = rig.ask(admin, "EVAL " + script + " 0");

    assertThat(reply).isEqualTo("*1 :" + revisionOf("k")).isNotEqualTo("*1 :" + first);
    assertThat(rig.ask(admin, "AT @" + first + " TIMELINE REVISION k")).isEqualTo("*1 :" + first);
  }

  @Test
  void ownRevisionPassesWithoutHistoryAndOtherMomentsDoNot() {
    rig.ask(admin, "SET k 1");
    String own = "@" + revisionOf("k");
    String later = now();
    assertThat(execSince(later, "k")).isEqualTo(RAN);

    rig.ask(admin, "TIMELINE PURGE k");
    assertThat(execSince(own, "k")).isEqualTo(RAN);
    assertThat(execSince(later, "k")).isEqualTo(CHANGED);

    rig.ask(admin, "TIMELINE SET history-retention 0", "SET other 1");
    pass(10_000);
    assertThat(rig.ask(admin, "TIMELINE RESOLVE " + later)).startsWith("-COMPACTED");
    assertThat(execSince(own, "k")).isEqualTo(RAN);
    assertThat(execSince("now", "k")).isEqualTo(RAN);
    assertThat(execSince(later, "absent")).isEqualTo(CHANGED);
  }

  @Test
  void revisionZeroMeansAbsent() {
    rig.ask(admin, "SET k 1");
    assertThat(execSince("@0", "k")).isEqualTo(CHANGED);
    rig.ask(admin, "DEL k");
    assertThat(execSince("@0", "k")).isEqualTo(RAN);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k 1",
        "DEL k",
        "PERSIST k",
        "FLUSHALL",
        "SWAPDB 0 1",
        "SWAPDB 0 1,SWAPDB 0 1",
        "SET absent 1,DEL absent"
      })
  void everyChangeSinceTheMomentIsSeen(String commands) {
    rig.ask(admin, "MULTI", "SET k 1 EX 99", "SELECT 1", "SET k 2", "SELECT 0", "EXEC");
    String moment = now();
    assertThat(execSince(moment, "k absent")).isEqualTo(RAN);

    rig.ask(admin, commands.split(",", -1));

    assertThat(execSince(moment, "k absent")).isEqualTo(CHANGED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "history-retention 1d",
        "history-retention 0",
        "history-retention 1s",
        "history-max-versions-per-key 1",
        "history-exclude-pattern lock*"
      })
  void watchOfAnAbsentKeySeesExactlyItsChanges(String setting) {
    assertThat(rig.ask(admin, "TIMELINE SET " + setting)).isEqualTo("+OK");
    List<String> changes =
        List.of(
            "SET lock 1,DEL lock",
            "SET lock 1 PX 5",
            "SET lock 1,FLUSHALL",
            "RPUSH lock 1,LPOP lock",
            "SET lock 1,RENAME lock other",
            "SET lock 1,DEL lock,TIMELINE PURGE lock",
            "MULTI,SET lock 1,DEL lock,EXEC",
            "MULTI,SET lock 1,FLUSHDB,EXEC",
            "SET other 1,MULTI,FLUSHDB,SET lock 1,FLUSHDB,EXEC",
            "MULTI,SWAPDB 0 1,SET lock 1,SWAPDB 0 1,EXEC",
            "SELECT 1,SET lock 1,SELECT 0,MULTI,SWAPDB 0 1,DEL lock,EXEC",
            "SELECT 1,SET lock 1,SWAPDB 0 1,SWAPDB 0 1");
    List<String> others =
        List.of(
            "DEL lock",
            "SET lock2 1,DEL lock2",
            "FLUSHALL",
            "SWAPDB 0 0",
            "SWAPDB 1 2",
            "SELECT 1,SET lock 1,DEL lock");

    for (String watch : List.of("WATCH lock", "TIMELINE WATCH @0 lock")) {
      changes.forEach(each -> assertThat(execAround(watch, each)).as(each).isEqualTo(CHANGED));
      others.forEach(each -> assertThat(execAround(watch, each)).as(each).isEqualTo(RAN));
    }
  }

  @Test
  void swapLeavesAKeyUnchangedThatBothDatabasesLack() {
    assertThat(execAround("WATCH lock", "SET other 1,SWAPDB 0 1")).isEqualTo(RAN);
  }

  @Test
  void secondWatchOfAnAbsentKeyKeepsTheFirst() {
    assertThat(execAround("WATCH k,SET other 1,WATCH k", "PING")).isEqualTo(RAN);
    assertThat(execAround("WATCH k,SET k 1,DEL k,WATCH k", "PING")).isEqualTo(CHANGED);
  }

  @Test
  void swapRaisesTheRevisionsOfItsKeys() {
    rig.ask(admin, "MULTI", "SET k 1", "SELECT 1", "SET k 2", "SELECT 0", "EXEC");
    String etag = revisionOf("k");
    assertThat(execAround("WATCH k", "SWAPDB 0 0")).isEqualTo(RAN);

    assertThat(execAround("WATCH k", "SWAPDB 0 1")).isEqualTo(CHANGED);

    assertThat(execSince("@" + etag, "k")).isEqualTo(CHANGED);
    assertThat(Long.parseLong(revisionOf("k"))).isGreaterThan(Long.parseLong(etag));
    assertThat(execSince("@" + revisionOf("k"), "k")).isEqualTo(RAN);
  }

  @Test
  void expiredFieldIsAChangeBeforeItsSweep() {
    rig.ask(admin, "HSET h a 1 b 2 c 3", "HPEXPIRE h 5 FIELDS 1 a", "HPEXPIRE h 15 FIELDS 1 b");
    for (int expired = 1; expired <= 2; expired++) {
      String etag = revisionOf("h");
      ScriptedClient client = rig.proxiedClient();
      rig.ask(client, "WATCH h", "MULTI", "SET done 1");

      rig.clockMillis += 10;

      assertThat(rig.ask(client, "EXEC")).isEqualTo(CHANGED);
      assertThat(execSince("@" + etag, "h")).isEqualTo(CHANGED);
      assertThat(revisionOf("h")).isNotEqualTo(etag);
      assertThat(execSince("@" + revisionOf("h"), "h")).isEqualTo(RAN);
    }
  }

  @Test
  void expiryIsAChangeButItsSweepIsNot() {
    rig.ask(admin, "SET k 1 PX 100");
    String own = "@" + revisionOf("k");
    String alive = Long.toString(rig.clockMillis + 50);
    String expired = Long.toString(rig.clockMillis + 150);
    pass(200);

    assertThat(execSince(own, "k")).isEqualTo(CHANGED);
    assertThat(execSince(alive, "k")).isEqualTo(CHANGED);
    assertThat(execSince(expired, "k")).isEqualTo(RAN);
  }

  @Test
  void changeBetweenTheWatchAndExecIsSeen() {
    ScriptedClient client = rig.client();
    rig.ask(client, "TIMELINE WATCH @0 k", "MULTI", "SET done 1");
    rig.ask(admin, "SET k 1");

    assertThat(rig.ask(client, "EXEC")).isEqualTo(CHANGED);
  }

  @Test
  void earlierWatchOfTheSameKeyDoesNotHideTheCondition() {
    rig.ask(admin, "SET k 1");

    assertThat(rig.ask(admin, "WATCH k", "TIMELINE WATCH @0 k", "MULTI", "SET done 1", "EXEC"))
        .isEqualTo(CHANGED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"@etag k", "10s k", "@99999 k", "@0.i1 k", "#nopin k", "@0"})
  void pipelinedTransactionDoesNotRunAfterItsWatchHasFailed(String arguments) {
    ScriptedClient client = rig.client();

    rig.ask(client, "TIMELINE WATCH " + arguments, "MULTI", "SET done 1", "EXEC", "GET done");

    assertThat(client.heard.get(0)).matches("-(ERR|FUTURE|ASOF) .*");
    assertThat(client.heard)
        .endsWith("-EXECABORT Transaction discarded because TIMELINE WATCH has failed.", "$-1");
    assertThat(rig.ask(client, "MULTI", "SET done 1", "EXEC")).isEqualTo(RAN);
  }

  @Test
  void unwatchForgetsAFailedWatch() {
    assertThat(rig.ask(admin, "TIMELINE WATCH @x k", "UNWATCH", "MULTI", "SET done 1", "EXEC"))
        .isEqualTo(RAN);
  }

  @Test
  void bothNeedReadAccessAndNoHistory() {
    rig.ask(admin, "ACL SETUSER app on nopass ~done %R~r %W~w +@read +@write +@transaction");
    rig.ask(admin, "SET r 1");
    ScriptedClient app = rig.loggedIn("app");

    assertThat(rig.ask(app, "TIMELINE REVISION r")).isEqualTo("*1 :" + revisionOf("r"));
    assertThat(rig.ask(app, "TIMELINE WATCH " + now() + " r", "MULTI", "SET done 1", "EXEC"))
        .isEqualTo(RAN);
    assertThat(rig.ask(app, "TIMELINE REVISION w")).startsWith("-NOPERM");
    assertThat(rig.ask(app, "TIMELINE WATCH @0 w")).startsWith("-NOPERM");
    assertThat(rig.ask(app, "MULTI", "SET done 1", "EXEC")).startsWith("-EXECABORT");
  }

  @Test
  void scriptsOfVersion3CannotAskForARevision() {
    assertThat(new OldCluster(3).ask("EVAL return(redis.call('TIMELINE','REVISION','k')) 0"))
        .startsWith("-ERR Unknown Redis command");
  }

  private String revisionOf(String key) {
    return rig.ask(admin, "TIMELINE REVISION " + key).substring("*1 :".length());
  }

  private String now() {
    return "@" + rig.state.revision();
  }

  private String execSince(String moment, String keys) {
    return rig.ask(
        rig.proxiedClient(),
        "TIMELINE WATCH " + moment + " " + keys,
        "MULTI",
        "SET done 1",
        "EXEC");
  }

  /** Another client's commands, and some seconds, come between the watch and the transaction. */
  private String execAround(String watch, String commands) {
    ScriptedClient client = rig.proxiedClient();
    rig.ask(client, watch.split(",", -1));
    assertThat(rig.ask(rig.proxiedClient(), commands.split(",", -1))).doesNotStartWith("-");
    pass(10_000);
    return rig.ask(client, "MULTI", "SET done 1", "EXEC");
  }

  private void pass(long millis) {
    rig.advance(millis);
    rig.ask(admin, "SET time " + rig.clockMillis);
    rig.tick(20);
  }
}
