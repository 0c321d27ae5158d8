package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.RedisText;
import heartwood.engine.keyspace.script.ScriptBodies;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts among other commands. The words of a request have no spaces here, nor do its scripts. */
class ScriptsTest {
  private static final String GET = "return(redis.call('GET',KEYS[1]))";
  private static final String LONG_GET =
      "for(i)=1,1e6(do)end;return(redis.call('GET',KEYS[1]))"
          .replace("for(i)", "for\ti")
          .replace("(do)", "\tdo\t");

  private final DispatchRig rig = new DispatchRig();
  private final ScriptedClient client = rig.client();

  @BeforeEach
  void lead() {
    rig.lead();
  }

  private String ask(String command) {
    return client.ask(command);
  }

  @Test
  void readOnlyScriptRunsAtAHistoricalMoment() {
    ask("SET k old");
    long before = rig.state.applied().present().revision();
    String sha1 = ask("SCRIPT LOAD " + GET).substring(4);
    ask("SET k new");

    assertThat(ask("AT @" + before + " EVAL_RO " + GET + " 1 k")).isEqualTo("$3 old");
    assertThat(ask("AT @" + before + " EVALSHA_RO " + sha1 + " 1 k"))
        .as("the script is younger than the moment")
        .isEqualTo("$3 old");
    assertThat(ask("EVAL_RO " + GET + " 1 k")).isEqualTo("$3 new");
    assertThat(ask("AT @" + before + " EVAL " + GET + " 1 k")).startsWith("-");
  }

  @Test
  void longReadOnlyScriptDoesNotDelayOtherClients() {
    ask("SET k v");
    ScriptedClient other = rig.client();
    rig.areReadersStuck = true;
    client.send("EVAL_RO " + LONG_GET + " 1 k");
    rig.settle();

    assertThat(other.ask("SET k later")).isEqualTo("+OK");
    assertThat(client.heard).isEmpty();

    rig.areReadersStuck = false;
    rig.settle();
    assertThat(client.heard).containsExactly("$1 v");
  }

  @Test
  void aScriptThatReadsForTooLongIsEnded() {
    rig.longReadMaxMillis = 0;

    assertThat(ask("EVAL_RO " + LONG_GET + " 1 k")).contains("long-read-max-ms");
  }

  @Test
  void aFollowerRunsScriptsThatOnlyRead() {
    ask("SET k v");
    String sha1 = ask("SCRIPT LOAD " + GET).substring(4);
    rig.follow();
    client.state().readonly(true);

    assertThat(ask("EVALSHA_RO " + sha1 + " 1 k")).isEqualTo("$1 v");
    assertThat(ask("EVALSHA " + sha1 + " 1 k")).startsWith("-MOVED");
  }

  @Test
  void exhaustedBudgetDiscardsTheWholeTransaction() {
    ask("SET k old");
    ask("MULTI");
    ask("SET k new");
    ask("EVAL return('x'):rep(2e9+1e8) 0");

    assertThat(ask("EXEC")).startsWith("-ERR script used up its budget");
    assertThat(ask("GET k")).isEqualTo("$3 old");
  }

  @Test
  @Tag("long")
  void theRingOfVersion7BecomesTheLruOrder() {
    OldCluster old = new OldCluster(7);
    for (int i = 0; i < ScriptBodies.MAX_PASSING + 10; i++) {
      old.ask("EVAL return(" + i + ") 0");
    }
    old.ask("EVALSHA " + sha1("return(11)") + " 0"); // This renews nothing yet.
    ScriptedClient user = old.upgrade().client();

    user.send("EVALSHA " + sha1("return(10)") + " 0", "EVAL return(-1) 0");
    user.sendWords("SCRIPT", "EXISTS", sha1("return(10)"), sha1("return(11)"), sha1("return(12)"));
    old.rig.settle();

    assertThat(user.heard).last().isEqualTo("*3 :1 :0 :1");
  }

  @Test
  void aFlushAlsoEndsAScriptThatAWriteAlreadyCarries() {
    ask("EVAL_RO return(7) 0");

    client.send("SCRIPT FLUSH", "EVALSHA " + sha1("return(7)") + " 0");
    rig.settle();

    assertThat(client.heard).last().asString().startsWith("-NOSCRIPT");
  }

  @Test
  void aWriteThatCarriesItsScriptIsRedirectedByADeposedLeader() {
    ask("EVAL_RO " + GET + " 1 k");

    client.send("EVALSHA " + sha1(GET) + " 1 k");
    rig.follow();
    rig.settle();

    assertThat(client.heard).singleElement().asString().startsWith("-MOVED");
  }

  @Test
  void aScriptIsKnownAfterAFullDiskHasRefusedIt() {
    rig.refusalOfData = "MISCONF full";
    assertThat(ask("EVAL return(7) 0")).isEqualTo("-MISCONF full");
    rig.refusalOfData = null;

    assertThat(rig.ask(client, "MULTI", "DECR a", "EVALSHA " + sha1("return(7)") + " 0", "EXEC"))
        .isEqualTo("*2 :-1 :7");
  }

  private static String sha1(String script) {
    return HexFormat.of().formatHex(Sha1.of(RedisText.ascii(script), 0, script.length()));
  }

  @Test
  void historyShowsTheCommandsOfAScript() {
    ask("EVAL redis.call('SET','a',1)redis.call('INCR','b') 0");

    assertThat(ask("HISTORY a")).contains(" set ");
    assertThat(ask("HISTORY b")).contains(" incr ");
  }

  @Test
  void cachedScriptsAreCountedOnceAndNotWhenDiscarded() {
    ask("EVAL return(1) 0");
    ask("SCRIPT LOAD return(1)");
    ask("SCRIPT LOAD return(2)");
    assertThat(ask("EVAL string.rep('x',2^30) 0")).startsWith("-");
    assertThat(rig.state.statistics().scriptCount()).isEqualTo(2);

    for (int i = 0; i <= ScriptBodies.MAX_PASSING; i++) {
      client.send("EVAL return(-" + i + ") 0");
    }
    rig.settle();
    client.heard.clear();
    assertThat(rig.state.statistics().scriptCount()).isEqualTo(2 + ScriptBodies.MAX_PASSING);

    rig.state.load(rig.state.store());
    assertThat(rig.state.statistics().scriptCount()).isEqualTo(2 + ScriptBodies.MAX_PASSING);

    ask("SCRIPT FLUSH");
    assertThat(rig.state.statistics().scriptCount()).isZero();
  }
}
