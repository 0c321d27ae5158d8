package heartwood.engine.command.script;

import static heartwood.testsupport.Texts.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.StrictStore;
import heartwood.engine.keyspace.limit.HeapTooSmallException;
import heartwood.storage.version.VersionedStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A script's reachable values share the command budget with its rows and its reply. The workloads
 * and their budget are scaled down; {@code -Dscript.scale=1} runs them at full size.
 */
class ScriptBudgetTest {
  private static final int SCALE = Integer.getInteger("script.scale", 32);
  private static final long BUDGET_BYTES = (256L << 20) / SCALE;
  private static final String OVER_BUDGET =
      "-ERR (script used up its budget of \\d+ bytes|.* \\(command-budget\\)), nothing was written";

  private VersionedStore store = StrictStore.stepped(1 << 30);
  private DataServer server = new DataServer(store);

  @AfterEach
  void nothingFailedBecauseOfABug() {
    assertThat(server.executor.internalErrors()).isZero();
  }

  private void startAtVersion(int clusterVersion) {
    store = StrictStore.stepped(1 << 30, clusterVersion);
    server = new DataServer(store);
  }

  private void setBudget(long bytes) {
    server.setBudget(bytes);
  }

  private String call(String line) {
    return server.ask(line).toString();
  }

  /** Runs a script as an entry of its own. It gets the budget in bytes as B. */
  private String eval(String command, String script) {
    String text = "local B = " + server.keyspace.meter().budgetBytes() + " " + script;
    Object reply = server.call(utf8(command), utf8(text), utf8("0"));
    server.endEntry();
    return reply.toString();
  }

  private String eval(String script) {
    return eval("EVAL", script);
  }

  private void fill(int count, String statements) {
    for (int first = 1; first <= count; first += 1000) {
      int last = Math.min(count, first + 999);
      assertThat(eval("for i = " + first + ", " + last + " do " + statements + " end return 1"))
          .isEqualTo("1");
    }
  }

  @Test
  void aScriptDrainsALongQueue() {
    setBudget(BUDGET_BYTES);
    fill(
        300_000 / SCALE,
        "redis.call('HSET', 'q:' .. i, 'name', 'job', 'data', i) redis.call('LPUSH', 'wait', i)");

    String reply =
        eval(
            """
            local ids = redis.call('LRANGE', 'wait', 0, -1)
            for _, id in ipairs(ids) do
              local key = 'q:' .. id
              redis.call('HMGET', key, 'parentKey', 'deid')
              redis.call('DEL', key, key .. ':logs', key .. ':failed', key .. ':processed')
            end
            return redis.call('LTRIM', 'wait', #ids, -1)
            """);

    assertThat(reply).isEqualTo("OK");
    assertThat(call("DBSIZE")).isEqualTo("0");
  }

  @Test
  void aScriptMovesDueJobsToAList() {
    setBudget(BUDGET_BYTES);
    fill(70_000 / SCALE, "redis.call('ZADD', 'due', i, i .. ('x'):rep(695))");

    String reply =
        eval(
            """
            for _, job in ipairs(redis.call('ZRANGEBYSCORE', 'due', '-inf', '+inf')) do
              redis.call('ZREM', 'due', job)
              redis.call('RPUSH', 'ready', job)
            end
            return redis.call('LLEN', 'ready')
            """);

    assertThat(reply).isEqualTo(String.valueOf(70_000 / SCALE));
  }

  @Test
  void aScriptMovesAListToASortedSet() {
    int count = 150_000 / SCALE;
    setBudget(BUDGET_BYTES);
    fill(count, "redis.call('RPUSH', 'l', 'job:' .. i)");

    eval("for i = 1, " + count + " do redis.call('ZADD', 'z', i, redis.call('LPOP', 'l')) end");

    assertThat(call("ZCARD z")).isEqualTo(String.valueOf(count));
  }

  @Test
  void garbageCountsOnlyBelowClusterVersion3() {
    String script = "local s = '' for i = 1, 10000 do s = s .. '0123456789' end return #s";
    startAtVersion(2);
    assertThat(eval(script))
        .isEqualTo("-ERR script used up its budget of 268435456 bytes, nothing was written");

    store.takeRules(3);
    setBudget(1 << 20);

    assertThat(eval(script)).isEqualTo("100000");
    assertThat(eval("EVAL_RO", script)).isEqualTo("100000");
  }

  @Test
  void aRewrittenRowCountsOnce() {
    setBudget(1 << 20);

    assertThat(eval("for i = 1, 3000 do redis.call('SET', 'k', ('x'):rep(900)) end return 1"))
        .isEqualTo("1");
  }

  @Test
  void droppedValuesMakeSpaceForACommandAndForTheReply() {
    String garbage = "local t = {('x'):rep(B * 0.8)} t = nil local a, b, c, d = 1, 2, 3, 4 ";
    setBudget(1 << 20);
    eval("redis.call('SET', 'k', ('x'):rep(B * 0.25))");

    assertThat(eval(garbage + "return redis.call('COPY', 'k', 'copy')")).isEqualTo("1");
    assertThat(eval(garbage + "return #redis.call('GET', 'k')")).isEqualTo("262144");
    assertThat(eval(garbage + "return ('y'):rep(B * 0.15)")).startsWith("\"yyy");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local s = ('x'):rep(B * 0.6) for i = 1, B * 0.6 / 1e4 do redis.call('SET', i, s:sub(1, 1e4)) end",
        "for i = 1, B * 0.6 / 1e4 do redis.call('SET', i, ('x'):rep(1e4)) end local s = ('x'):rep(B * 0.6)",
        "pcall(function() for i = 1, 1e9 do redis.pcall('SET', i, ('x'):rep(1e4)) end end)",
        "local t = {} for i = 1, 7000 do t[i] = 'large' end pcall(redis.pcall, 'MGET', unpack(t))",
        "local t = {} while true do t[#t + 1] = redis.call('GET', 'large') end",
        "local s, t = ('x'):rep(1e4), {} for i = 1, 7000 do t[i] = s end redis.call('DEL', unpack(t))",
        "local s, t = ('x'):rep(1000), {} for i = 1, 1e4 do t[i] = s end return t",
        "local e, t = {err = ('x'):rep(1000)}, {} for i = 1, 2000 do t[i] = e end return t",
        "local t, u = {}, {} for i = 1, 900 do t = {t} end for i = 1, 900 do u[i] = t end return u",
        "error(('\\255'):rep(B / 2))"
      })
  void aScriptOverItsBudgetChangesNothing(String script) {
    setBudget(1 << 20);
    eval("redis.call('SET', 'large', ('x'):rep(1e4))");

    assertThat(
            eval("redis.call('DEL', 'large') redis.call('SET', 'large', ('y'):rep(1e4)) " + script))
        .matches(OVER_BUDGET);

    assertThat(call("GETRANGE large 0 0")).isEqualTo("\"x\"");
    assertThat(call("DBSIZE")).isEqualTo("1");
  }

  @Test
  void replyOfAReadOnlyScriptCountsAgainstTheBudget() {
    String script = "local s, t = ('x'):rep(1000), {} for i = 1, 1000 do t[i] = s end return t";
    setBudget(1 << 20);

    assertThat(eval("EVAL_RO", script)).matches(OVER_BUDGET);
  }

  @Test
  void aReadGetsHalfOfTheBudget() {
    setBudget(1 << 20);

    assertThat(eval("EVAL_RO", "return #('x'):rep(B * 0.4)")).isEqualTo("419430");
    assertThat(eval("EVAL_RO", "return #('x'):rep(B * 0.6)")).matches(OVER_BUDGET);
  }

  @Test
  void theCountDoesNotDependOnTheCacheOfCompiledScripts() {
    String script =
        """
        local t = {}
        for i = 1, 2e4 do t[i % 500] = {'constant', redis.call('INCRBY', 'n', 0), 'k' .. i} end
        return os.clock() .. ' ' .. collectgarbage('count') -- compiled by the first call
        """;
    setBudget(1 << 20);
    eval("redis.call('SET', 'n', 0)");
    // The first EVAL stores the text in a row, which would count. EVAL_RO stores nothing.
    String read = script.replace("'INCRBY', 'n', 0", "'GET', 'n'");

    assertThat(eval("EVAL_RO", read))
        .matches("\"[0-9.]+ [0-9.]+\"")
        .isEqualTo(eval("EVAL_RO", read));
    eval(script);
    assertThat(eval(script)).matches("\"[0-9.]+ [0-9.]+\"").isEqualTo(eval(script));
  }

  @Test
  void nodeWithTooSmallAHeapStopsInsteadOfDiverging() {
    setBudget(8 << 20);
    server.keyspace.meter().afford(1 << 20);

    assertThat(eval("return #('x'):rep(1000)")).isEqualTo("1000");
    assertThatThrownBy(() -> eval("return #('x'):rep(B / 2)"))
        .isInstanceOf(HeapTooSmallException.class);
  }

  @Test
  void largeIntegerKeysAreJsonObjectsFromClusterVersion3() {
    String script = "return cjson.encode({[1700000000123] = 1}) == '{\"1700000000123\":1}'";
    startAtVersion(2);
    assertThat(eval(script)).contains("excessively sparse array");

    store.takeRules(3);

    assertThat(eval(script)).isEqualTo("1");
  }
}
