package heartwood.server.dispatch.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.TenantRequests;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the leader still logs while {@code max-data-bytes} is exceeded. */
class QuotaRefusalsTest {
  private static final String OVER = "OOM over the quota";

  /** Repeating one of these ends when the data is gone. A new write must be refused, or be here. */
  private static final String DELETES =
      """
      del unlink getdel delex delifeq flushall flushdb hdel hgetdel
      lpop rpop lmpop blpop brpop blmpop lrem ltrim spop srem
      zpopmin zpopmax zmpop bzpopmin bzpopmax bzmpop zrem
      zremrangebylex zremrangebyrank zremrangebyscore
      xack xackdel xdel xdelex xtrim xgroup|delconsumer xgroup|destroy
      function|delete function|flush script|flush timeline|unpin timeline|purge
      timeline|set import|begin import|end json.del json.forget json.clear json.arrpop json.arrtrim
      ft.dropindex ft.aliasdel
      """;

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();
  private int tokenCount;

  private String once(String command) {
    return "ONCE " + rig.clockMillis + "-" + ++tokenCount + " " + command;
  }

  @Test
  @Tag("long")
  void onlyDeletesAreLoggedHoweverTheyAreSent() {
    TenantRequests requests = new TenantRequests(1);
    requests.aimAt("@1");
    rig.refusalOfQuota = OVER;
    Set<String> logged = new TreeSet<>();

    for (CommandSpec command : rig.engine.table().all()) {
      boolean isOnData = (command.isWrite() || command.isRead()) && !command.isContainer();
      for (int i = 0; isOnData && i < 2 * TenantRequests.WAYS; i++) {
        String line = requests.next(command);
        List<String> sent = requests.wrapped(line, i, "default", rig.clockMillis);
        ScriptedClient each = rig.proxiedClient();
        if (i >= TenantRequests.WAYS) { // Its writes travel inside another command.
          rig.ask(each, "CLIENT TRACKING ON NOLOOP");
        }
        long lastIndex = rig.node.core().lastIndex();
        each.run(sent.toArray(String[]::new));
        if (rig.node.core().lastIndex() > lastIndex && !isPageOfRewind(line)) {
          logged.add(command.name());
        }
        each.disconnect();
        rig.settle();
      }
    }

    assertThat(logged).containsExactlyInAnyOrder(DELETES.strip().split("\\s+", -1));
  }

  /** Such a page is logged to hold its moment, and changes no key: see {@code UndoHoldTest}. */
  private static boolean isPageOfRewind(String line) {
    return line.matches("(?is)rewind (db|match .*) to .*");
  }

  @Test
  void transactionThatWasQueuedBeforeIsRefusedAtExec() {
    rig.ask(client, "SET a v", "MULTI", "RENAME a b");
    rig.refusalOfQuota = OVER;

    assertThat(rig.ask(client, "EXEC")).contains(OVER);
  }

  @Test
  void onceStoresNoLongReplyButStillDeletes() {
    rig.ask(client, "MSET big v other v");
    rig.refusalOfQuota = OVER;

    assertThat(rig.ask(client, "MULTI", "GET big", once("EXEC"))).contains(OVER);
    assertThat(rig.ask(client, once("HGETDEL h FIELDS 99" + " f".repeat(99)))).contains(OVER);
    assertThat(rig.ask(client, "MULTI", "GET big", "DEL big", "EXEC")).isEqualTo("*2 $1 v :1");
    assertThat(rig.ask(client, once("DEL other"))).isEqualTo(":1");
  }

  @Test
  void onlyAStoredScriptWithoutWritesRuns() {
    String reads = "#!lua flags=no-writes\nreturn(1)";
    String mayAdd = "#!lua flags=allow-oom\nreturn(1)";
    client.sendWords("SCRIPT", "LOAD", reads).sendWords("SCRIPT", "LOAD", mayAdd);
    client.sendWords(
        "FUNCTION",
        "LOAD",
        """
        #!lua name=all
        redis.register_function{function_name='f', callback=function() end, flags={'allow-oom'}}
        """);
    rig.settle();
    client.heard.clear();
    rig.refusalOfQuota = OVER;

    client.sendWords("EVAL", reads, "0").sendWords("EVAL_RO", reads + " -- new", "0");
    client.sendWords("EVAL", mayAdd, "0").sendWords("FCALL", "f", "0");
    client.sendWords("EVAL", reads + " -- new", "0");
    client.runWords("ONCE", rig.clockMillis + "-t", "EVAL", reads, "0");

    String refused = "-" + OVER;
    assertThat(client.heard).containsExactly(":1", ":1", refused, refused, refused, refused);
  }

  @Test
  void fullDiskStillAllowsWhatRedisAllowsWithoutMemory() {
    rig.ask(client, "SET a v");
    rig.refusalOfData = "MISCONF no room";

    assertThat(rig.ask(client, "EXPIRE a 100")).isEqualTo(":1");
    assertThat(rig.ask(client, "MULTI", "GET a", once("EXEC"))).contains("MISCONF");
  }
}
