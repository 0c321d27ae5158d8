package heartwood.lua;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.lua.compiler.LuaCompiler;
import heartwood.lua.runtime.LuaState;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Meter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Expressions with what Redis answers to them: cjson, cmsgpack, struct, bit, and what scripts may
 * do to globals. In libraries.txt, each expression is followed by its answer.
 */
class RedisLibrariesTest {
  private static final String EVALUATE =
      Lua.resource("evaluate.lua").replace("SHOW", Lua.resource("show.lua"));

  private static final List<String> EXPRESSIONS = new ArrayList<>();
  private static final List<String> ANSWERS = new ArrayList<>();

  static {
    List<String> lines = Lua.resource("libraries.txt").lines().toList();
    for (int i = 0; i < lines.size(); i += 2) {
      EXPRESSIONS.add(lines.get(i));
      ANSWERS.add(lines.get(i + 1).strip());
    }
  }

  @Test
  void expressionsAnswerAsInRedis() {
    Sandbox sandbox = new Sandbox(host -> {});
    LuaState run = sandbox.start(new Meter(100_000_000, 1_000_000_000), 0);
    run.globals().set("ARGV", LuaTable.listOf(EXPRESSIONS.stream().map(LuaString::of).toArray()));

    Object answers =
        run.callForOne(run.load(LuaCompiler.compile("user_script", OurLua.bytes(EVALUATE))));

    // The answers are those of Redis 7.0, whose list of cjson's functions lacks this one.
    String asOfRedis7 = String.valueOf(answers).replace(" cjson.decode_array_with_array_mt", "");
    assertThat(pairs(asOfRedis7.lines().toList())).isEqualTo(pairs(ANSWERS));
  }

  @Test
  void theRecordedAnswersAreThoseOfRedis() {
    try (RealRedis redis = new RealRedis()) {
      String[] words =
          Stream.concat(Stream.of("EVAL", EVALUATE, "0"), EXPRESSIONS.stream())
              .toArray(String[]::new);

      List<String> answers = redis.call(words).lines().toList();

      assertThat(pairs(answers)).isEqualTo(pairs(ANSWERS));
    }
  }

  private static String pairs(List<String> answers) {
    StringBuilder pairs = new StringBuilder();
    for (int i = 0; i < answers.size(); i++) {
      pairs.append(EXPRESSIONS.get(i)).append("\n  ").append(answers.get(i)).append('\n');
    }
    return pairs.toString();
  }
}
