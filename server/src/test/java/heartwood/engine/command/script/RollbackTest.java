package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which failures {@code rollback-on-error} covers, and what their clients get. */
class RollbackTest {
  private static final String FAILING = "redis.call('INCR','n')redis.call('LPOP','n')";
  private static final String WRONG_TYPE =
      "WRONGTYPE Operation against a key holding the wrong kind of value";
  private static final String ABORTED = "-EXECABORT Transaction rolled back because ";

  private DispatchRig rig = new DispatchRig().lead();
  private ScriptedClient client = rig.proxiedClient();

  @ParameterizedTest
  @CsvSource({"no, 1", "scripts, 0", "YES, 0"})
  void failedScriptGetsItsUsualError(String setting, int keptCount) {
    String usual = ask("EVAL " + FAILING + " 0");
    ask("DEL n");
    set(setting);

    assertThat(ask("EVAL " + FAILING + " 0")).startsWith("-" + WRONG_TYPE).isEqualTo(usual);

    assertThat(ask("EXISTS n")).isEqualTo(":" + keptCount);
    assertThat(rollbacks()).isEqualTo(1 - keptCount);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.pcall('LPOP','n')",
        "pcall(redis.call,'LPOP','n')",
        "pcall(error,'x')",
        "coroutine.resume(coroutine.create(function()error('x')end))",
        "return(redis.pcall('LPOP','n'))",
        "return(redis.error_reply('x'))",
        "return{err='EXECABORT'}"
      })
  void caughtAndReturnedErrorsCommit(String end) {
    set("yes");
    String eval = "EVAL redis.call('INCR','n')" + end + " 0";

    ask(eval);

    assertThat(ask("MULTI", eval, "INCR n", "EXEC")).startsWith("*2").endsWith(":3");
    assertThat(rollbacks()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "no, LPOP n, false",
    "no, EVAL error('x') 0, false",
    "scripts, LPOP n, false",
    "scripts, EVAL ( 0, false",
    "scripts, EVAL error('x') 0, true",
    "scripts, EVAL_RO error('x') 0, true",
    "yes, LPOP n, true",
    "yes, LLEN n, true",
    "yes, SET k v EX never, true",
    "yes, EVAL ( 0, true",
    "yes, FCALL missing 0, true",
    "yes, EVAL error('x') 0, true",
    "yes, SELECT 99, false"
  })
  void settingChoosesTheTransactions(String setting, String failing, boolean isRolledBack) {
    set(setting);

    String reply = ask("MULTI", "INCR n", failing, "INCR n", "EXEC");

    assertThat(reply).startsWith(isRolledBack ? ABORTED : "*3 :1 -");
    assertThat(ask("GET n")).isEqualTo(isRolledBack ? "$-1" : "$1 2");
  }

  @Test
  void abortedExecNamesTheCommandAndRunsNoneAboutTheConnection() {
    set("yes");

    assertThat(ask("MULTI", "SELECT 1", "INCR n", "LPOP n", "EXEC"))
        .isEqualTo(ABORTED + "'lpop' failed: " + WRONG_TYPE);

    assertThat(client.atNode().database()).isZero();
    assertThat(ask("MULTI", "INCR n", "EXEC")).isEqualTo("*1 :1");
  }

  @Test
  void scriptWithAWriteFlagFailsEvalRo() {
    set("yes");
    client.send("MULTI", "INCR n").sendWords("EVAL_RO", "#!lua\nreturn 1", "0").run("EXEC");

    assertThat(client.lastHeard()).startsWith(ABORTED + "'eval_ro' failed: ERR Can not execute");
  }

  @Test
  void commandThatItsUserMayNoLongerRunIsAFailure() {
    set("yes");
    ask("ACL SETUSER app on nopass ~* +@all");
    ScriptedClient app = rig.loggedIn("app").run("MULTI", "INCR n", "SET k v");
    ask("ACL SETUSER app -set");

    assertThat(app.run("EXEC").lastHeard()).startsWith(ABORTED + "'set' failed: NOPERM");
    assertThat(ask("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void commandThatIsRefusedAfterAuthIsAFailure() {
    set("yes");
    ask("ACL SETUSER app on nopass ~* +@all -set");

    assertThat(ask("MULTI", "INCR n", "AUTH app x", "SET k v", "EXEC"))
        .startsWith(ABORTED + "'set' failed: NOPERM");
    assertThat(ask("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void transactionThatOnlyReadsRepliesAsEver() {
    set("yes");
    ask("SET n 1");
    String script = "EVAL_RO error('x') 0";

    String plain = ask("MULTI", "LLEN n", script, "GET n", "EXEC");

    assertThat(plain).startsWith("*3 -WRONGTYPE").endsWith("$1 1");
    assertThat(ask("MULTI", "LLEN n", script, "GET n", once("EXEC"))).isEqualTo(plain);
    assertThat(ask("MULTI", "LLEN n", "PUBSUB NUMPAT", "EXEC")).startsWith("*2 -WRONGTYPE");
    assertThat(ask("MULTI", "LLEN n", "PUBLISH c m", "EXEC")).startsWith(ABORTED);
  }

  /** Such a transaction is never rolled back, so a failed script would leave its message. */
  @Test
  void readOnlyScriptCannotPublishInALoggedTransaction() {
    String script = "EVAL_RO return(redis.call('PUBLISH','c','m')) 0";

    assertThat(ask("MULTI", script, once("EXEC"))).contains("not allowed from read-only scripts");
    assertThat(ask("MULTI", script, "INCR n", "EXEC")).contains("not allowed from read-only");
  }

  @Test
  void tokenStaysUnused() {
    set("scripts");
    ask("SET list text");
    String eval = once("EVAL redis.call('INCR','n')return(redis.call('LPUSH','list',1)) 0");
    assertThat(ask(eval)).startsWith("-WRONGTYPE");

    ask("DEL list");

    assertThat(ask(eval)).isEqualTo(":1");
    assertThat(ask(eval)).isEqualTo(":1");
    assertThat(ask("GET n")).isEqualTo("$1 1");
  }

  /** Clients such as ioredis send a script's text only once. */
  @Test
  void failedScriptStaysKnown() {
    set("scripts");
    String evalSha = evalSha(FAILING);

    client.run("EVAL " + FAILING + " 0", evalSha, evalSha);

    assertThat(client.heard.subList(1, 4)).allMatch(reply -> reply.startsWith("-WRONGTYPE"));
  }

  @Test
  void scriptAfterTheFailureOfATransactionIsKnown() {
    set("scripts");

    assertThat(ask("MULTI", "EVAL error('x') 0", "EVAL return(7) 0", "EXEC")).startsWith(ABORTED);

    assertThat(ask("MULTI", "INCR n", evalSha("return(7)"), "EXEC")).isEqualTo("*2 :1 :7");
  }

  @Test
  void onlyTheFailedCommandOfAnEntryIsRolledBack() {
    set("scripts");
    ScriptedClient worker = rig.proxiedClient().run("BLPOP q 0");

    client.run("INCR n", "EVAL redis.call('RPUSH','q','lost')" + FAILING + " 0", "RPUSH q job");

    assertThat(worker.heard).containsExactly("*2 $1 q $3 job");
    assertThat(ask("GET n")).isEqualTo("$1 1");
  }

  @Test
  void workerWhoseRetrySharesTheEntryKeepsItsTurn() {
    set("yes");
    ScriptedClient first = rig.proxiedClient().run("BLPOP q 0");
    ScriptedClient second = rig.proxiedClient().run("BLPOP q 0");

    ask("MULTI", "RPUSH q lost", "INCR q", "EXEC");
    assertThat(first.heard).isEmpty();
    ask("RPUSH q job");

    assertThat(first.heard).containsExactly("*2 $1 q $3 job");
    assertThat(second.heard).isEmpty();
  }

  @Test
  void forwardedAndSignedScriptsAreRolledBack() {
    set("scripts");

    rig.proxiedClient().viaFollower().run("EVAL " + FAILING + " 0");
    rig.proxiedClient().track(TrackingOptions.Mode.READ, true).run("EVAL " + FAILING + " 0");

    assertThat(ask("EXISTS n")).isEqualTo(":0");
    assertThat(rollbacks()).isEqualTo(2);
  }

  /** A drop-in exports its data after each counted FLUSHALL. */
  @Test
  void flushThatIsRolledBackIsNotCounted() {
    set("yes");

    ask("MULTI", "FLUSHALL", "INCR n", "LPOP n", "EXEC");
    ask("INCR n");
    assertThat(rig.state.statistics().flushAllCount()).isZero();

    ask("FLUSHALL");
    assertThat(rig.state.statistics().flushAllCount()).isEqualTo(1);
  }

  @Test
  void keyThatIsRolledBackIsNotAmongTheBusiest() {
    set("scripts");
    String large = "redis.call('SET',KEYS[1],string.rep('v',3e5))";

    ask("EVAL " + large + "error('x') 1 undone");
    ask("EVAL " + large + " 1 kept");

    assertThat(rig.engine.counters().busiestKeys().top())
        .extracting(key -> key.name())
        .containsExactly("kept");
  }

  @Test
  void otherValuesAreRefused() {
    assertThat(ask("CONFIG SET rollback-on-error 1")).endsWith("following: no, scripts, yes");
  }

  @Test
  void entriesOfVersion10DoNotRollBack() {
    OldCluster old = new OldCluster(10);

    assertThat(old.ask("CONFIG SET rollback-on-error yes")).contains("needs cluster version 11");
    assertThat(old.ask("EVAL " + FAILING + " 0", "GET n")).isEqualTo("$1 1");

    rig = old.upgrade();
    client = rig.proxiedClient();
    set("yes");
    assertThat(ask("EVAL " + FAILING + " 0", "GET n")).isEqualTo("$1 1");
  }

  @Test
  void newClusterHasItsFirstValue() {
    rig =
        DispatchRig.atVersion(
                ClusterVersion.LATEST, Map.of(SharedSetting.ROLLBACK_ON_ERROR, "scripts"))
            .lead();
    rig.tick();

    client = rig.proxiedClient();
    assertThat(ask("EVAL " + FAILING + " 0", "EXISTS n")).isEqualTo(":0");
  }

  private void set(String value) {
    assertThat(ask("CONFIG SET rollback-on-error " + value)).isEqualTo("+OK");
  }

  private static String evalSha(String script) {
    byte[] text = script.getBytes(StandardCharsets.US_ASCII);
    return "EVALSHA " + HexFormat.of().formatHex(Sha1.of(text, 0, text.length)) + " 0";
  }

  private String once(String command) {
    return "ONCE " + rig.clockMillis + "-1 " + command;
  }

  private String ask(String... commands) {
    return rig.ask(client, commands);
  }

  private long rollbacks() {
    return rig.engine.counters().rollbacks.sum();
  }
}
