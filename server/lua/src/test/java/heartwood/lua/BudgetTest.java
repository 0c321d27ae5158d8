package heartwood.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.lua.compiler.LuaCompiler;
import heartwood.lua.runtime.BudgetExceededException;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.Meter;
import heartwood.lua.runtime.Prototype;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Scripts that would go on for ever, or take all memory: each ends, at the same place each time.
 */
class BudgetTest {
  private static final long STEPS = 1_000_000;
  private static final long BYTES = 50_000_000;

  private final Sandbox sandbox =
      new Sandbox(
          host ->
              host.add(
                  "visit",
                  call -> {
                    call.meter().steps(call.integer(1));
                    return null;
                  }));

  static java.util.List<String> hogs() {
    return Lua.resource("hogs.lua").lines().filter(line -> !line.startsWith("--")).toList();
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("hogs")
  @Tag("long")
  void everyRunawayScriptStopsAtTheSamePoint(String hog) {
    Meter first = runOut(hog, Meter.ofHeldBytes(STEPS, BYTES));
    Meter second = runOut(hog, Meter.ofHeldBytes(STEPS, BYTES));

    assertThat(second.stepsUsed()).isEqualTo(first.stepsUsed());
    assertThat(second.bytesUsed()).isEqualTo(first.bytesUsed());
  }

  /** The expected sum comes from release 0.1.0, whose logs must replay to the same results. */
  @Tag("slow")
  @Test
  @Tag("long")
  void legacyMeterThatCountsGarbageChargesUnchangedAmounts() {
    long sum = 0;
    for (String hog : hogs()) {
      Meter meter = runOut(hog, new Meter(STEPS, BYTES));
      sum = (sum * 31 + meter.stepsUsed()) * 31 + meter.bytesUsed();
    }

    assertThat(sum).isEqualTo(982531638923849885L);
  }

  private Meter runOut(String script, Meter meter) {
    LuaState run = sandbox.start(meter, 0);
    Prototype body = LuaCompiler.compile("user_script", OurLua.bytes(script));
    assertThatThrownBy(() -> run.call(run.load(body)))
        .as(script)
        .isInstanceOf(BudgetExceededException.class);
    return meter;
  }

  @Test
  void theMessageNamesTheLimit() {
    assertThatThrownBy(() -> run("while true do end", new Meter(1000, 1000)))
        .hasMessage("script used up its budget of 1000 steps");
    assertThatThrownBy(() -> run("return ('x'):rep(1000)", new Meter(1000, 1000)))
        .hasMessage("script used up its budget of 1000 bytes");
  }

  @Test
  void hostCallsAreChargedForVisitedRows() {
    assertThat(run("visit(999990) return 'done'")).hasToString("done");
    assertThatThrownBy(() -> run("visit(999990) visit(10)"))
        .isInstanceOf(BudgetExceededException.class);
  }

  @Test
  void infiniteRecursionRaisesACatchableError() {
    assertThat(run("local function f() return 1 + f() end return (select(2, pcall(f)))"))
        .hasToString("user_script:1: stack overflow");
    assertThat(run("local function f() return (('x'):gsub('x', f)) end return select(2, pcall(f))"))
        .hasToString("C stack overflow");
    assertThatThrownBy(() -> run("local function f() return 1 + f() end f()"))
        .isInstanceOf(LuaError.class)
        .hasMessage("user_script:1: stack overflow");
  }

  @Test
  void theDeepestCallsNeedHalfOfTheStackAtMost() throws InterruptedException {
    String deepest =
        """
        local function f(n)
          if n > 0 then
            return (string.gsub("x", "x", function() return f(n - 1) end))
          end
          local t = {}
          for i = 1, 999 do t = { a = t } end
          return cjson.encode(cjson.decode(cjson.encode(t)))
        end
        return #f(196)
        """;
    Object[] result = new Object[1];
    Thread thread =
        new Thread(null, () -> result[0] = run(deepest), "deep", Sandbox.STACK_BYTES / 2);
    thread.start();
    thread.join();

    assertThat(result[0]).isEqualTo(5996.0);
  }

  private @Nullable Object run(String script) {
    return run(script, new Meter(STEPS, BYTES));
  }

  private @Nullable Object run(String script, Meter meter) {
    LuaState run = sandbox.start(meter, 0);
    return run.callForOne(run.load(LuaCompiler.compile("user_script", OurLua.bytes(script))));
  }
}
