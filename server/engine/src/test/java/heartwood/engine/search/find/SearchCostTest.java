package heartwood.engine.search.find;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A query costs what it returns, and a write what it changes. Costs are counted in rows. */
class SearchCostTest extends SearchServer {
  private static final int FEW_ROWS = 150;

  private static String words(int count) {
    return joined(count, ",", i -> "w" + i);
  }

  private String askCheaply(String line) {
    String reply = ask(line);
    assertThat(server.keyspace.budget().visitedRows()).as(line).isLessThan(FEW_ROWS);
    return reply;
  }

  @Test
  void rareWordReadsNoOtherParagraphs() {
    run(CREATE, "HSET p:rare bio zebra," + words(40));
    IntStream.range(0, FEW_ROWS).forEach(i -> run("HSET p:" + i + " bio " + words(40)));

    assertThat(askCheaply(keys("zebras"))).isEqualTo("[1, p:rare]");
  }

  @Test
  void firstPageReadsFewDocuments() {
    run(CREATE);
    addPeople(300);
    run("HSET p:tie age 299", "HSET p:none city oslo");

    assertThat(askCheaply(keys("*") + " SORTBY age DESC LIMIT 0 3"))
        .isEqualTo("[302, p:tie, p:299, p:298]");
    assertThat(askCheaply("FT.AGGREGATE idx * LOAD 1 age LIMIT 1 1")).isEqualTo("[302, [age, 1]]");
    assertThat(askCheaply("FT.AGGREGATE idx * LOAD 1 __key SORTBY 2 @age DESC MAX 1"))
        .isEqualTo("[302, [__key, p:299, age, 299]]");
    assertThat(ask("FT.AGGREGATE idx * FILTER @age>297 LIMIT 0 1")).isEqualTo("[3, [age, 298]]");
    assertThat(ask("FT.AGGREGATE idx * LOAD 3 city AS age SORTBY 1 @age MAX 1"))
        .isEqualTo("[302, [age, oslo]]");
  }

  @Test
  void arraySortsByItsFirstNumberAndAMissingOneLast() {
    run(
        "FT.CREATE idx ON JSON SCHEMA $[*] AS n NUMERIC",
        "JSON.SET a $ [5,0,9]",
        "JSON.SET b $ [6]");
    run("JSON.SET many $ [4," + words(600).replace("w", "") + "]");
    IntStream.range(0, 40).forEach(i -> run("JSON.SET none" + i + " $ []"));

    assertThat(ask(keys("*") + " SORTBY n LIMIT 0 2")).isEqualTo("[43, many, a]");
    assertThat(ask(keys("*") + " SORTBY n DESC LIMIT 0 1")).isEqualTo("[43, b]");
    assertThat(ask(keys("*") + " SORTBY n LIMIT 0 4")).isEqualTo("[43, many, a, b, none0]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "EXPIRE p:h 99",
        "PERSIST p:h",
        "HINCRBY p:h views 1",
        "HDEL p:h views",
        "HEXPIRE p:h 99 FIELDS 1 bio",
        "EXPIRE j 99",
        "JSON.NUMINCRBY j $.views 1",
        "JSON.SET j $.more 1",
        "JSON.DEL j $.views"
      })
  void writeOutsideTheSchemaReadsNoText(String write) {
    run(CREATE, "HSET p:h views 1 bio " + words(500), "EXPIRE p:h 999");
    run("FT.CREATE json ON JSON SCHEMA $.bio TEXT");
    run("JSON.SET j $ {\"views\":1,\"bio\":\"" + words(500) + "\"}");

    assertThat(askCheaply(write)).doesNotStartWith("-");
  }

  @Test
  void sweepOfAFieldOutsideTheSchemaReadsNoText() {
    run(CREATE, "HSET p:h views 1 bio " + words(500), "HPEXPIRE p:h 5 FIELDS 1 views");
    server.stampMillis += 5;

    server.sweepExpired(10);

    assertThat(server.keyspace.budget().visitedRows()).isLessThan(FEW_ROWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"$..n", "$.*.n", "$['a','b'].n", "b.n", "$.a[?(@==$.b.n)]"})
  void pathThatReachesAnotherMemberSeesItsChange(String path) {
    run("FT.CREATE idx ON JSON SCHEMA " + path + " AS n NUMERIC");
    run("JSON.SET j $ {\"a\":[2],\"b\":{\"n\":1}}", "JSON.NUMINCRBY j $.b.n 1");

    assertThat(ask(keys("@n:[2 2]"))).isEqualTo("[1, j]");
  }

  @Test
  void oldFieldsStayFastAndNewOnesAreCompleteDuringAnAlter() {
    run("FT.CREATE idx SCHEMA age NUMERIC");
    addPeople(300);
    run("HDEL p:7 city", "FT.ALTER idx SCHEMA ADD city TAG INDEXMISSING");
    run("FT.ALTER idx SCHEMA ADD bio TEXT age AS years NUMERIC");
    assertThat(ask("FT.INFO idx")).contains("indexing, 1,");

    for (boolean isLast = false; !isLast; ) {
      isLast = !server.backfill(1000);
      assertThat(askCheaply(keys("@age:[4 5]"))).isEqualTo("[2, p:4, p:5]");
      assertThat(ask(keys("ismissing(@city)"))).isEqualTo("[1, p:7]");
      assertThat(ask(keys("category") + " LIMIT 0 2")).isEqualTo("[300, p:0, p:1]");
      assertThat(ask(keys("*") + " SORTBY years DESC LIMIT 0 2")).isEqualTo("[300, p:299, p:298]");
    }
    assertThat(askCheaply(keys("ismissing(@city)"))).isEqualTo("[1, p:7]");
  }
}
