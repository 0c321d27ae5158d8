package heartwood.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.lua.compiler.LuaCompiler;
import heartwood.lua.library.Functions;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Meter;
import heartwood.lua.runtime.Prototype;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a host does with the module, and what one run leaves for the next: nothing. */
class SandboxTest {
  /** What the host keeps for one run. */
  private record Calls(List<String> names) {}

  private final Sandbox sandbox =
      new Sandbox(
          host ->
              host.set(
                  "redis",
                  new Functions(new LuaTable())
                      .add(
                          "call",
                          call -> {
                            Calls calls =
                                call.state()
                                    .attachment(Calls.class, () -> new Calls(new ArrayList<>()));
                            calls.names().add(call.string(1).toString());
                            return call.get(2);
                          })
                      .add(
                          "fail",
                          call -> {
                            LuaTable error = call.meter().table();
                            error.set("err", LuaString.of("ERR no"));
                            throw call.state().error(error);
                          })
                      .table()));

  private LuaState start(int seed) {
    return sandbox.start(new Meter(1_000_000, 10_000_000), seed);
  }

  private static Prototype compile(String script) {
    return LuaCompiler.compile("user_script", OurLua.bytes(script));
  }

  private @Nullable Object run(String script) {
    LuaState run = start(0);
    return run.callForOne(run.load(compile(script)));
  }

  @Test
  void scriptsCallTheHost() {
    LuaState run = start(0);
    Calls calls = new Calls(new ArrayList<>());
    run.attach(Calls.class, calls);
    run.globals().set("KEYS", LuaTable.listOf(LuaString.of("k1")));

    Object[] results = run.call(run.load(compile("return redis.call('GET', KEYS[1]), #KEYS")));

    assertThat(results).containsExactly(LuaString.of("k1"), 1.0);
    assertThat(calls.names()).containsExactly("GET");
  }

  @Test
  void hostErrorsKeepTheirValueAndPosition() {
    assertThat(run("local ok, e = pcall(redis.fail) return e.err")).hasToString("ERR no");
    assertThatThrownBy(() -> run("\nredis.fail()"))
        .isInstanceOfSatisfying(
            LuaError.class,
            error -> {
              assertThat(error.value()).isInstanceOf(LuaTable.class);
              assertThat(error.chunk()).isEqualTo("user_script");
              assertThat(error.line()).isEqualTo(2);
            });
  }

  @Test
  void compiledScriptStartsFreshOnEveryRun() {
    Prototype body =
        compile(
            """
            cjson.encode_number_precision(cjson.encode_number_precision() - 1)
            return cjson.encode(1 / 3) .. tostring({}) .. math.random() .. tostring(print == nil)
            """
                .replace("print", "rawget(_G, 'print')"));
    LuaState first = start(0);
    LuaState second = start(0);

    Object result = first.callForOne(first.load(body));

    assertThat(second.callForOne(second.load(body))).isEqualTo(result);
    assertThat(result).asString().startsWith("0.3333333333333table: 0x7f");
  }

  @Test
  void randomNumbersFollowFromTheSeed() {
    String script = "return math.random(1000000)";
    LuaState zero = start(0);
    LuaState five = start(5);

    assertThat(five.callForOne(five.load(compile(script))))
        .isEqualTo(run("math.randomseed(5) " + script))
        .isNotEqualTo(zero.callForOne(zero.load(compile(script))));
  }

  @Test
  void tablesAreTraversedInInsertionOrder() {
    assertThat(
            run(
                """
                local t, order = {}, {}
                for _, k in ipairs({ "z", "a", "m", "k1", "k2", "b", "y", "c", "x", "d" }) do t[k] = 1 end
                t.m = nil
                t.last = 1
                t.m = 2
                for k in pairs(t) do order[#order + 1] = k end
                return table.concat(order, " ")
                """))
        .hasToString("z a m k1 k2 b y c x d last");
  }

  @Test
  void syntaxErrorMessagesMatchLua() {
    assertThatThrownBy(() -> compile("return ="))
        .isInstanceOf(LuaError.class)
        .hasMessage("user_script:1: unexpected symbol near '='");
  }
}
