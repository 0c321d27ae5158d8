package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptStepSettingTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  @ParameterizedTest
  @ValueSource(strings = {"EVAL", "EVAL_RO", "FCALL", "FCALL_RO"})
  void settingLimitsAllSteps(String command) {
    String calls = "for i = 1, 10000 do redis.call('GET', 'k') end return 1";

    set(1_000_000);
    assertThat(run(command, calls))
        .isEqualTo(
            "-ERR script used up its budget of 1000000 steps, nothing was written (script-max-steps)");

    set(2_000_000);
    assertThat(run(command, calls)).isEqualTo(":1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"EVAL", "EVAL_RO", "FCALL", "FCALL_RO"})
  void instructionsGetHalf(String command) {
    set(1_000_000);

    assertThat(run(command, "for i = 1, 499000 do end return 1")).isEqualTo(":1");
    assertThat(run(command, "pcall(function() for i = 1, 502000 do end end)"))
        .isEqualTo(
            "-ERR script used up its budget of 500000 steps, nothing was written"
                + " (Lua itself may use half of script-max-steps)");
  }

  @Test
  void settingHasAFixedRange() {
    assertThat(set(999_999)).endsWith("between 1000000 and 5000000000 inclusive");
    assertThat(set(5_000_000_001L)).startsWith("-ERR CONFIG SET failed");
    assertThat(set(5_000_000_000L)).isEqualTo("+OK");
  }

  private String set(long steps) {
    return rig.ask(client, "CONFIG SET script-max-steps " + steps);
  }

  private String run(String command, String body) {
    if (command.startsWith("EVAL")) {
      return ask(command, body, "0");
    }
    String library =
        """
        #!lua name=library
        redis.register_function{function_name='f', flags={'no-writes'}, callback=function() %s end}
        """
            .formatted(body);
    ask("FUNCTION", "LOAD", "REPLACE", library);
    return ask(command, "f", "0");
  }

  private String ask(String... words) {
    client.heard.clear();
    client.runWords(words);
    return client.heard.get(0);
  }
}
