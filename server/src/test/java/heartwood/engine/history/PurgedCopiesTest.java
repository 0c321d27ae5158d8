package heartwood.engine.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.report.SlowLog;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A purge also covers the copies of a value outside its history. */
class PurgedCopiesTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  @ParameterizedTest
  @ValueSource(
      strings = {"% GETEX k", "MULTI|GET k|% EXEC", "% EVAL return(redis.call('GET','k')) 0"})
  void storedReplyIsWithheldAndItsTokenStaysUsed(String commands) {
    String[] once = commands.replace("%", "ONCE " + rig.clockMillis + "-a").split("\\|", -1);
    String unrelated = "ONCE " + rig.clockMillis + "-b GETDEL other";
    rig.ask(client, "MSET k secret other kept", unrelated);
    assertThat(rig.ask(client, once)).contains("secret");

    rig.ask(client, "RENAME k last", "DEL last", "TIMELINE PURGE last");

    assertThat(rig.ask(client, once)).contains("-EXECUTED");
    assertThat(rig.ask(client, unrelated)).contains("kept");
    String later = "ONCE " + rig.clockMillis + "-c GETDEL k";
    rig.ask(client, "SET k new", later);
    assertThat(rig.ask(client, later)).contains("new");
  }

  @Test
  void slowLogLosesOnlyTheCommandsThatMayHaveUsedTheKey() {
    SlowLog slowLog = rig.engine.observer().slowLog();
    for (String command : List.of("SET k secret", "SET other kept", "EVAL script 0 secret")) {
      Arguments args = Arguments.of(command.split(" ", -1));
      slowLog.ran(
          requireNonNull(rig.engine.table().lookup(args)), args, client.atNode(), Long.MAX_VALUE);
    }

    rig.ask(client, "TIMELINE PURGE k");

    assertThat(
            slowLog.latest(10).stream()
                .flatMap(entry -> entry.arguments().stream())
                .map(word -> new String(word, UTF_8)))
        .contains("kept")
        .doesNotContain("secret");
  }
}
