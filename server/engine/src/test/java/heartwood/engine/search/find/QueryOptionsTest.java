package heartwood.engine.search.find;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Escapes, weights and options, from the command to its reply. */
class QueryOptionsTest extends SearchServer {
  QueryOptionsTest() {
    run("FT.CREATE idx SCHEMA t TEXT u TEXT g TAG n NUMERIC");
  }

  /** Each word is sent as it is written. */
  private String send(String line) {
    byte[][] words =
        Stream.of(line.split(" ", -1))
            .map(word -> word.getBytes(StandardCharsets.UTF_8))
            .toArray(byte[][]::new);
    return server.call(words).toString().replace("\"", "");
  }

  private String find(String query) {
    return send("FT.SEARCH idx " + query + " NOCONTENT DIALECT 2");
  }

  @Test
  void backslashEscapesPunctuationInParametersAndQuotedTags() {
    send("HSET a t a\\-b g a-b,CORP\\ada");

    assertThat(find("@t:$p PARAMS 2 p a\\-b")).isEqualTo("[1, a]");
    assertThat(find("@g:{$p} PARAMS 2 p a\\-b")).isEqualTo("[1, a]");
    assertThat(find("@g:{$p} PARAMS 2 p CORP\\ada")).isEqualTo("[1, a]");
    assertThat(find("@g:{\"CORP\\ada\"}")).isEqualTo("[1, a]");
    assertThat(find("@g:{\"CORP\\\\ada\"}")).isEqualTo("[1, a]");
  }

  @Test
  void dottedCapitalIEqualsItsLowerCase() {
    String lower = "İzmir".toLowerCase(Locale.ROOT);
    send("HSET a t İzmir,port g İzmir");
    send("HSET b t " + lower + ",port g " + lower);

    for (String query : List.of("#", "#*", "@g:{#}", "'#,port'", "w'#*'")) {
      assertThat(find(query.replace("#", lower))).as(query).isEqualTo("[2, a, b]");
      assertThat(find(query.replace("#", "İZMIR"))).as(query).isEqualTo("[2, a, b]");
    }
  }

  @Test
  void keyCanBeReturned() {
    run("HSET a n 1");

    assertThat(ask("FT.SEARCH idx * RETURN 1 __key")).isEqualTo("[1, a, [__key, a]]");
  }

  @Test
  void schemaPathNeedsNoDotAfterTheRoot() {
    run("FT.CREATE j ON JSON SCHEMA $t TAG", "FT.ALTER j SCHEMA ADD $u AS u TAG");
    send("JSON.SET a $ {\"t\":\"x\",\"u\":\"y\"}");

    assertThat(ask("FT.SEARCH j @u:{y} RETURN 1 $t")).isEqualTo("[1, a, [$t, x]]");
  }

  @Test
  void statisticsOfNoNumbersLookLikeNoPrice() {
    run("HSET a g x");

    assertThat(
            ask(
                "FT.AGGREGATE idx * GROUPBY 0 REDUCE MIN 1 n AS a REDUCE MAX 1 n AS b REDUCE AVG 1 n AS c"))
        .isEqualTo("[1, [a, inf, b, -inf, c, nan]]");
  }

  @Test
  void weightedAndOptionalConditionsRank() {
    run("HSET a g plain t word n 1", "HSET b g featured t word n 2");

    assertThat(find("~@g:{featured}")).isEqualTo("[2, b, a]");
    assertThat(find("word~@n:[2]")).isEqualTo("[2, b, a]");
    assertThat(find("@g:{plain}=>{$weight:0.5}|@g:{featured}")).isEqualTo("[2, b, a]");
  }

  @Test
  void exactWordRanksAboveItsOtherForms() {
    run("HSET a t universe", "HSET b t university");

    assertThat(find("university")).isEqualTo("[2, b, a]");
  }

  @Test
  void inkeysAndInfieldsNarrowTheSearch() {
    run("HSET a t word", "HSET b u word", "HSET c t other");
    long before = moment();

    assertThat(find("word INKEYS 4 b b c none")).isEqualTo("[1, b]");
    assertThat(find("word INFIELDS 1 t")).isEqualTo("[1, a]");
    assertThat(find("@u:word INFIELDS 1 t")).isEqualTo("[0]");
    assertThat(find("word INFIELDS 1 none")).startsWith("-Unknown field");
    run("DEL a b");
    moment();
    assertThat(askAt(before, keys("*") + " INKEYS 2 a c")).isEqualTo("[2, a, c]");
  }

  @Test
  void wildcardsMatchWordsAndTags() {
    send("HSET a t Grüße g a*b");
    send("HSET b t greet g axb");

    assertThat(find("w'GR??e'")).isEqualTo("[1, a]");
    assertThat(find("@t:w'$p' PARAMS 2 p *e*t")).isEqualTo("[1, b]");
    assertThat(find("@g:{w'a*b'}")).isEqualTo("[2, a, b]");
    assertThat(find("@g:{w'a\\*b'}")).isEqualTo("[1, a]");
  }

  @Test
  void queryOfThePastCanNameAFieldThatWasAddedLater() {
    run("HSET a customer ada n 5");
    long before = moment();

    run("DEL a", "FT.ALTER idx SCHEMA ADD customer TAG");
    assertThat(askAt(before, "FT.SEARCH idx @customer:{ada} NOCONTENT")).isEqualTo("[1, a]");
    assertThat(askAt(before, "FT.SEARCH idx -@customer:{ada}")).isEqualTo("[0]");

    run("FT.DROPINDEX idx", "FT.CREATE idx SCHEMA n TAG");
    assertThat(askAt(before, "FT.SEARCH idx @n:{5} NOCONTENT")).contains("NUMERIC field");
    assertThat(askAt(before, "FT.SEARCH idx @n:[5] NOCONTENT")).isEqualTo("[1, a]");
  }
}
