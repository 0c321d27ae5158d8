package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replies in transactions and scripts, and what observers see of them, as in Redis. */
class RedisRepliesTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  private String lastReply(String commands) {
    return rig.ask(client, commands.split(";", -1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "MULTI;SET k v;WAIT 9 0;GET k;EXEC | *3 +OK :1 $1 v",
        "MULTI;WAITAOF 1 9 0;EXEC | *1 *2 :1 :1",
        "MULTI;SET k v;WAIT 1 -1;EXEC | *2 +OK -ERR timeout is negative",
        "EVAL return(redis.call('WAIT',9,0)) 0 | :0",
        "EVAL_RO return(redis.call('WAITAOF',1,9,0)) 0 | *2 :1 :0",
        "EVAL return(redis.pcall('WAIT',1,-1)) 0 | -ERR timeout is negative"
      })
  void waitRepliesAtOnceWhereItCannotBlock(String commands, String reply) {
    assertThat(lastReply(commands)).isEqualTo(reply);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "EVAL return(redis.call('WAIT',0,0)) 0 | -ERR This Redis command is not allowed | :0",
        "EVAL error({code=4}) 0 | -ERR (error object is a table | -ERR unknown error script",
        "CONFIG SET notify-keyspace-events KEAoca | -ERR CONFIG SET failed | +OK"
      })
  void loggedRepliesChangeWithClusterVersion8(String command, String before, String after) {
    assertThat(new OldCluster(7).ask(command)).startsWith(before);
    assertThat(lastReply(command)).startsWith(after);
  }

  @Test
  void helloInATransactionTakesEffectOnlyIfThatRuns() {
    String transaction = "MULTI;HELLO 3 SETNAME me;EXEC;CLIENT GETNAME";

    assertThat(lastReply("WATCH k;SET k v;" + transaction)).isEqualTo("$-1");
    assertThat(lastReply(transaction)).isEqualTo("$2 me");
    assertThat(lastReply("GET none")).isEqualTo("_");
  }

  @Test
  void helloInATransactionLimitsTheLaterCommandsToItsUser() {
    lastReply("ACL SETUSER reader on nopass ~* +get");

    assertThat(lastReply("MULTI;HELLO 2 AUTH reader x;SET k v;EXEC")).contains("-NOPERM");
    assertThat(lastReply("GET k")).isEqualTo("$-1");
  }

  @Test
  void monitorShowsWatchedKeysAndAnAbortedExec() {
    List<String> lines = new ArrayList<>();
    rig.observer.monitors().add((line, maxBytes) -> lines.add(line.split("] ", 2)[1]));

    lastReply("WATCH a;MULTI;SET a;EXEC");

    assertThat(lines).containsExactly("\"WATCH\" \"a\"", "\"MULTI\"", "\"EXEC\"");
  }

  @Test
  void aclLogShowsTheRefusedCommandInItsClientsLine() {
    lastReply("ACL SETUSER w on nopass +ping");
    rig.ask(rig.loggedIn("w"), "PING", "HGET h f");

    assertThat(lastReply("ACL LOG")).contains(" cmd=hget ");
  }

  @Test
  void keyRuleWithoutAPatternAllowsOnlyTheEmptyName() {
    assertThat(lastReply("ACL SETUSER w on nopass +get %R;ACL GETUSER w")).contains("$3 %R~ ");
    assertThat(rig.ask(rig.loggedIn("w"), "GET k")).startsWith("-NOPERM");
  }
}
