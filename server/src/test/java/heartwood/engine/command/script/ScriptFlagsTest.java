package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.ClientPause;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which scripts and functions run while the leader refuses or pauses writes. */
class ScriptFlagsTest {
  private static final String FULL = "MISCONF no room";
  private static final String LIBRARY =
      """
      #!lua name=all
      local function run() return 1 end
      redis.register_function('plain', run)
      redis.register_function{function_name='Reads', callback=run, flags={'no-writes'}}
      redis.register_function{function_name='frees', callback=run, flags={'allow-oom'}}
      """;

  private final DispatchRig rig = new DispatchRig().lead();

  /** Calls a script by its text and by its SHA-1, and a function, after the trouble has begun. */
  private List<ScriptedClient> callEachWay(String flags, String function, Runnable trouble) {
    String script = "#!lua " + flags + "\nreturn 1";
    ScriptedClient loader = rig.client().sendWords("SCRIPT", "LOAD", script);
    loader.runWords("FUNCTION", "LOAD", LIBRARY);
    String sha1 = loader.heard.get(0).replaceAll(".*([0-9a-f]{40}).*", "$1");
    trouble.run();
    List<ScriptedClient> clients =
        List.of(
            rig.client().sendWords("EVAL", script, "0"),
            rig.client().sendWords("EVALSHA", sha1, "0"),
            rig.client().sendWords("FCALL", function, "0"));
    rig.settle();
    return clients;
  }

  @ParameterizedTest
  @CsvSource({"'', plain, -" + FULL, "flags=no-writes, reads, :1", "flags=allow-oom, frees, :1"})
  void fullDiskLetsThroughNoWritesAndAllowOom(String flags, String function, String reply) {
    List<ScriptedClient> clients = callEachWay(flags, function, () -> rig.refusalOfData = FULL);

    assertThat(clients).allSatisfy(client -> assertThat(client.heard).containsExactly(reply));
  }

  @ParameterizedTest
  @CsvSource({"'', plain, 0", "flags=no-writes, reads, 1", "flags=allow-oom, frees, 0"})
  void writePauseLetsThroughOnlyNoWrites(String flags, String function, int replies) {
    Runnable pause = () -> rig.engine.pause().begin(ClientPause.Mode.WRITE, 3_600_000);

    List<ScriptedClient> clients = callEachWay(flags, function, pause);

    assertThat(clients).allSatisfy(client -> assertThat(client.heard).hasSize(replies));
  }

  @Test
  void flagsOfOneCallDoNotCountForTheNext() {
    rig.client().runWords("FUNCTION", "LOAD", LIBRARY);
    rig.refusalOfData = FULL;

    ScriptedClient client = rig.client().run("FCALL frees 0", "FCALL plain 0", "FCALL none 0");

    assertThat(client.heard).containsExactly(":1", "-" + FULL, "-" + FULL);
  }
}
