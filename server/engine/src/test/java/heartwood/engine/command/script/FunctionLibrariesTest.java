package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** What {@code functions.script} cannot show: restarts, limits and older cluster versions. */
class FunctionLibrariesTest extends DataRig.OfTexts {
  private String load(String name, String code) {
    return call(loadCommand(name, code));
  }

  private static String loadCommand(String name, String code) {
    return "FUNCTION LOAD \"#!lua name=" + name + "\\x0a" + code + "\"";
  }

  @Test
  void librariesSurviveARestart() {
    load("a", "redis.register_function('f', function(keys, args) return args[1] end)");

    server.reload();

    assertThat(call("FCALL f 0 x")).isEqualTo("\"x\"");
  }

  @Test
  void aDumpRestoresAllLibraries() {
    load("a", "redis.register_function('f', function() return 1 end)");
    load("b", "redis.register_function('g', function() return 2 end)");
    String listed = call("FUNCTION LIST WITHCODE");
    String payload = call("FUNCTION DUMP");
    call("FUNCTION FLUSH");

    assertThat(call("FUNCTION RESTORE " + payload)).isEqualTo("OK");

    assertThat(call("FUNCTION LIST WITHCODE")).isEqualTo(listed).contains("return 2");
  }

  @Test
  void registeredFunctionsCountTowardTheBudget() {
    server.setBudget(1 << 20);

    String reply =
        load(
            "a",
            "local f = function() end for i = 1, 1e9 do redis.register_function('f' .. i, f) end");

    assertThat(reply).endsWith("bytes, nothing was written");
    assertThat(call("FUNCTION LIST")).isEqualTo("[]");
  }

  @Test
  void valuesThatOnlyAFunctionReachesCountTowardTheBudget() {
    server.setBudget(1 << 20);

    String reply =
        load(
            "a",
            "for i = 1, 100 do local s = string.rep('x', 100000) .. i redis.register_function('f' .. i, function() return s end) end");

    assertThat(reply).endsWith("bytes, nothing was written");
  }

  @Test
  void aNameThatDoesNotFitInARowKeyIsRefused() {
    String name = "n".repeat(257);

    assertThat(load(name, "")).contains("at most 256 characters");
    assertThat(load("a", "redis.register_function('" + name + "', type)"))
        .contains("at most 256 characters");
    assertThat(call("FCALL " + name + " 0")).isEqualTo("-ERR Function not found");
  }

  @Test
  void aCallAllocatesNothingForTheOtherFunctionsOfItsLibrary() {
    server.ask(
        loadCommand(
            "a",
            "for i = 1, 1000 do redis.register_function('f' .. i, function() return i end) end"));
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

    ScriptThread.run(
        () -> {
          server.ask("FCALL f1 0");
          server.ask("FCALL f2 0");
          long before = threads.getCurrentThreadAllocatedBytes();
          Object reply = server.ask("FCALL f3 0");
          assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000);
          assertThat(reply).hasToString("3");
        });
    assertThat(server.executor.internalErrors()).isZero();
  }

  @Test
  void aReadSeesAReplacedLibrary() {
    for (int version = 1; version <= 2; version++) {
      call("FUNCTION FLUSH");
      load(
          "a",
          "redis.register_function{function_name='f', flags={'no-writes'}, callback=function() return "
              + version
              + " end}");

      assertThat(call("FCALL_RO f 0")).isEqualTo("" + version);
    }
  }

  @Test
  void evalshaCannotNameALibrary() {
    load("a".repeat(20), "redis.register_function('f', function() end)");
    call("FCALL f 0");

    assertThat(call("EVALSHA " + "61".repeat(20) + " 0")).startsWith("-NOSCRIPT");
  }
}
