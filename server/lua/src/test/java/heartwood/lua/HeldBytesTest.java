package heartwood.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.lua.compiler.LuaCompiler;
import heartwood.lua.runtime.BudgetExceededException;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.Meter;
import heartwood.lua.runtime.Prototype;
import heartwood.testsupport.ProcessRun;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A meter of held bytes ignores garbage, counts all the rest, and counts alike in every run. */
class HeldBytesTest {
  private static final long STEPS = 100_000_000;
  private static final long BYTES = 1 << 20;

  private final Sandbox sandbox = new Sandbox(host -> {});

  private static Prototype compile(String script) {
    return LuaCompiler.compile("user_script", OurLua.bytes(script));
  }

  private @Nullable Object run(Prototype body, Meter meter) {
    LuaState run = sandbox.start(meter, 0);
    return run.callForOne(run.load(body));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local s = '' for i = 1, 10000 do s = s .. '0123456789' end return #s",
        "local t for i = 1, 1e5 do t = {i, name = 'n' .. i} end return t[1]",
        "for i = 1, 2e4 do coroutine.wrap(function() coroutine.yield() end)() end return 1",
        "for i = 1, 5e4 do pcall(string.gsub, 'abc', '.', error) end return 1",
        "for i = 1, 5e3 do cjson.decode(cjson.encode({id = i, tags = {'a', 'b'}})) end return 1",
        "return #('x'):rep(1e5):gsub('.', function(c) return c .. c end)",
        "local t = {} for i = 1, 2e4 do t[i] = i end return #table.concat(t)"
      })
  @Tag("long")
  void garbageDoesNotCountAsHeldMemory(String script) {
    Prototype body = compile(script);

    assertThat(run(body, Meter.ofHeldBytes(STEPS, BYTES)))
        .isEqualTo(run(body, new Meter(STEPS, Long.MAX_VALUE)));
    assertThatThrownBy(() -> run(body, new Meter(STEPS, BYTES)))
        .isInstanceOf(BudgetExceededException.class);
  }

  @Test
  void aValueCountsOnceHoweverManyReferencesItHas() {
    String script =
        """
        local made, t = ('x'):rep(1e5), {}
        for i = 1, 3e4, 3 do t[i], t[i + 1], t[i + 2] = made, 'a constant of the script', t end
        for i = 1, 100 do local garbage = made .. i end
        return #t
        """;

    assertThat(run(compile(script), Meter.ofHeldBytes(STEPS, BYTES))).isEqualTo(3e4);
  }

  @Test
  @Tag("long")
  void sharedCompiledCodeDoesNotChangeMemoryMeasurements() {
    String script =
        """
        local t = {}
        for i = 1, 3e4 do
          t[i % 900] = {'constant', type(i), tostring(ipairs(t)), string.rep, cjson, [t] = 'k' .. i}
        end
        return tostring(ipairs(t)) .. tostring(t)
        """;
    run(compile("return tostring({}), tostring({}), tostring(ipairs({}))"), new Meter(99, 999));
    Prototype shared = compile(script);

    List<String> outcomes = IntStream.range(0, 4).parallel().mapToObj(i -> count(shared)).toList();

    assertThat(outcomes).containsOnly(count(compile(script)));
  }

  private String count(Prototype body) {
    Meter meter = Meter.ofHeldBytes(STEPS, BYTES);
    return run(body, meter) + " " + meter.stepsUsed() + " " + meter.bytesUsed();
  }

  @Test
  void ipairsIteratorAddressDoesNotDependOnEarlierRuns() {
    Object first = run(compile("return tostring({}):match('0x.*')"), new Meter(STEPS, BYTES));
    run(compile("tostring({}) tostring(ipairs({}))"), new Meter(STEPS, BYTES));

    assertThat(run(compile("return tostring(ipairs({})):match('0x.*')"), new Meter(STEPS, BYTES)))
        .isEqualTo(first);
  }

  @Test
  void measurementsAreChargedAsSteps() {
    Prototype body =
        compile("local t = {} for i = 1, 5000 do t[i] = {} end for i = 1, 1e5 do local u = {} end");
    Meter roomy = Meter.ofHeldBytes(STEPS, 100 * BYTES);
    Meter tight = Meter.ofHeldBytes(STEPS, BYTES);

    run(body, roomy);
    run(body, tight);

    assertThat(tight.stepsUsed()).isGreaterThan(roomy.stepsUsed() + 10 * 5000);
  }

  @Test
  void resizingATableIsChargedAsSteps() {
    String script =
        "local t = {} for i = 1, 2^14 do t[i] = true end for i = 1, 1000 do t[-i] = 1 t[-i] = nil end";
    Meter meter = Meter.ofHeldBytes(STEPS, BYTES);

    run(compile(script), meter);

    assertThat(meter.stepsUsed()).isGreaterThan(1000L << 13);
  }

  /** {@code -Dbudget.mb=64} runs this at full size. */
  @Tag("slow")
  @Test
  @Tag("long")
  void noScriptExhaustsAHeapOfThreeTimesItsBudget() {
    int budgetMegabytes = Integer.getInteger("budget.mb", 12);
    List<String> heap = List.of("-Xmx" + 3 * budgetMegabytes + "m");

    ProcessRun run = ProcessRun.of(ProcessRun.java(heap, Hoarders.class, "" + budgetMegabytes));

    assertThat(run.requireSuccess()).isEmpty();
  }
}
