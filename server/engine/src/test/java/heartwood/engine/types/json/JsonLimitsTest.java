package heartwood.engine.types.json;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.RespVersion;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that ask for too much get an error, and change nothing. */
@Tag("long")
class JsonLimitsTest {
  private static final String TOO_MUCH_MEMORY = "-ERR the command needs more than 8 MB of memory";
  private static final String TOO_MANY_STEPS = "-ERR JSON commands used up their budget of";
  private static final String TOO_DEEP = "-ERR recursion limit exceeded";

  /** 128 levels, with a number at each. */
  private static final String DEEP = "[1,".repeat(127) + "[1]" + "]".repeat(127);

  private static final String BOTTOM = "$" + "[1]".repeat(127);

  private final JsonRig rig = new JsonRig(RespVersion.RESP3);

  @BeforeEach
  void storeADeepDocument() {
    rig.server.setBudget(8 << 20);
    assertThat(rig.call("JSON.SET", "k", "$", DEEP)).startsWith("+OK");
  }

  @AfterEach
  void nothingHasChanged() {
    assertThat(rig.call("JSON.GET", "k")).isEqualTo("$" + DEEP);
    assertThat(rig.call("DBSIZE")).isEqualTo(":1");
    assertThat(rig.server.executor.internalErrors()).isZero();
  }

  @Test
  void textNestsAtMost128Deep() {
    assertThat(rig.call("JSON.SET", "k", "$", "[" + DEEP + "]"))
        .isEqualTo("-recursion limit exceeded at line 1 column 383");
    assertThat(rig.call("JSON.SET", "k", "$", "{\"a\":".repeat(100_000)))
        .startsWith("-recursion limit exceeded");
  }

  @Test
  void editsCannotNestDeeper() {
    assertThat(rig.call("JSON.SET", "k", BOTTOM + "[0]", "[]")).isEqualTo(TOO_DEEP);
    assertThat(rig.call("JSON.SET", "k", "$..[0]", "{}")).isEqualTo(TOO_DEEP);
    assertThat(rig.call("JSON.MERGE", "k", BOTTOM, "{\"a\":{}}")).isEqualTo(TOO_DEEP);
    assertThat(rig.call("JSON.ARRAPPEND", "k", "$..*", "[]")).isEqualTo(TOO_DEEP);
    assertThat(rig.call("JSON.ARRINSERT", "k", "$", "0", DEEP)).isEqualTo(TOO_DEEP);
    assertThat(rig.call("JSON.MSET", "new", "$", "1", "k", "$[0]", DEEP)).isEqualTo(TOO_DEEP);
  }

  @Test
  void matchesCountAsMemory() {
    assertThat(rig.call("JSON.GET", "k", "$..*..*..*")).startsWith(TOO_MUCH_MEMORY);
    assertThat(rig.call("JSON.DEL", "k", "$..*..*..*")).startsWith(TOO_MUCH_MEMORY);
  }

  @Test
  void textAndValuesCountAsMemory() {
    String large = "\"" + "x".repeat(100_000) + "\"";

    assertThat(rig.call("JSON.GET", "k", "INDENT", large)).startsWith(TOO_MUCH_MEMORY);
    assertThat(rig.call("JSON.SET", "k", "$..[0]", large)).startsWith(TOO_MUCH_MEMORY);
    assertThat(rig.call("JSON.GET", "k", "$" + ".a".repeat(100_000))).startsWith(TOO_MUCH_MEMORY);
  }

  @Test
  void pathsWithoutMatchesRunOutOfSteps() {
    String filters = "$" + "..[?(@".repeat(8) + ".a" + ")]".repeat(8);

    assertThat(rig.call("JSON.DEL", "k", "$" + "..*".repeat(10) + ".a")).startsWith(TOO_MANY_STEPS);
    assertThat(rig.call("JSON.TYPE", "k", filters)).startsWith(TOO_MANY_STEPS);
  }

  @Test
  void commandsOfOneRevisionShareTheirSteps() {
    String search = "redis.pcall('JSON.TYPE', 'k', '$..*..a') ";

    assertThat(rig.call("EVAL", search, "0")).isEqualTo("nil");
    assertThat(rig.call("EVAL", "redis.call('DEL', 'j') " + search.repeat(200), "0"))
        .startsWith(TOO_MANY_STEPS);
  }

  @Test
  void comparingLongNamesTakesSteps() {
    String document = "[[{\"" + "n".repeat(500_000) + "\":1}]]";
    String path = "$[0" + ",0".repeat(2000) + "][?(@==@)].a";
    assertThat(callOn(document, "JSON.DEL", "j", path)).startsWith(TOO_MANY_STEPS);
  }

  @Test
  void visitingPagesAgainTakesSteps() {
    String document = "[\"" + "s".repeat(1_000_000) + "\"]";
    String path = "$[0" + ",0".repeat(4000) + "]";
    assertThat(callOn(document, "JSON.DEBUG", "MEMORY", "j", path)).startsWith(TOO_MANY_STEPS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"$[?(@.*<@.*)]", "$[?(@.*=~@.*)]"})
  void eachPairOfAFilterTakesSteps(String path) {
    String document = "[[" + "\"(\",".repeat(2500) + "1]]";
    assertThat(callOn(document, "JSON.DEL", "j", path)).startsWith(TOO_MANY_STEPS);
  }

  @Test
  void operandsCountAsMemoryOnlyDuringTheirTest() {
    String numbers = "[" + "1,".repeat(499) + "1]";
    String text = "[[\"" + "s".repeat(500_000) + "\"]]";

    assertThat(rig.call("JSON.DEL", "k", "$[?(@..*..*..*==2)]")).startsWith(TOO_MUCH_MEMORY);
    assertThat(callOn(text, "JSON.DEL", "j", "$[?(@[0" + ",0".repeat(20) + "]=~'s')]"))
        .startsWith(TOO_MUCH_MEMORY);
    assertThat(callOn(numbers, "JSON.DEL", "j", "$[?($.*==2)]")).isEqualTo(":0");
  }

  /** The second path fails, so the text never counts as a reply. */
  @ParameterizedTest
  @ValueSource(strings = {"INDENT", "NEWLINE", "SPACE"})
  void textThatIsThrownAwayTakesSteps(String option) {
    String document = "[" + "{\"a\":1},".repeat(99) + "1]";
    String script =
        "for i = 1, 500 do redis.pcall('JSON.GET', 'j', ARGV[1], ARGV[2], '.', '.a') end";
    assertThat(callOn(document, "EVAL", script, "0", option, " ".repeat(2000)))
        .startsWith(TOO_MANY_STEPS);
  }

  /** Runs a command while the key j has a document. */
  private String callOn(String document, String... command) {
    assertThat(rig.call("JSON.SET", "j", "$", document)).startsWith("+OK");
    String reply = rig.call(command);
    rig.call("DEL", "j");
    return reply;
  }

  @Test
  void deletesThatRemoveNothingAddNoVersion() {
    String revision = rig.call("TIMELINE", "REVISION", "k");

    rig.call("JSON.ARRTRIM", "k", "$", "0", "-1");
    rig.call("JSON.DEL", "k", "$.a");
    rig.call("JSON.CLEAR", "k", "$.a");

    assertThat(rig.call("TIMELINE", "REVISION", "k")).startsWith("*1 :").isEqualTo(revision);
  }

  @Test
  void aLongPathDoesNotDeepenTheStack() {
    String conditions = String.join("||", Collections.nCopies(15_000, "@.a"));

    assertThat(rig.call("JSON.GET", "k", "$[0]" + "[?@]".repeat(20_000))).isEqualTo("$[]");
    assertThat(rig.call("JSON.GET", "k", "$[?(" + conditions + ")]")).isEqualTo("$[]");
    assertThat(rig.call("JSON.GET", "k", "$" + "[?@".repeat(9) + "]".repeat(9)))
        .isEqualTo("-ERR filters are nested too deeply");
    assertThat(rig.call("JSON.GET", "k", "$[?" + "(".repeat(50_000)))
        .isEqualTo("-ERR parentheses are nested too deeply");
  }

  @Test
  void regularExpressionsAreBounded() {
    String text = "'" + "a".repeat(50_000) + "'";

    assertThat(rig.call("JSON.GET", "k", "$[?(" + text + "=~'(a+)+b')]")).isEqualTo("$[]");
    assertThat(rig.call("JSON.DEL", "k", "$[?(" + text + "=~'a{9000}b')]"))
        .startsWith(TOO_MANY_STEPS);
    assertThat(rig.call("JSON.DEL", "k", "$[?(@=~'(((){999}){999}){999}')]"))
        .isEqualTo("-ERR the regular expression is too large");
    assertThat(rig.call("JSON.DEL", "k", "$[?(@=~'" + "(".repeat(9000) + "')]"))
        .isEqualTo("-ERR the regular expression is nested too deeply");
  }
}
