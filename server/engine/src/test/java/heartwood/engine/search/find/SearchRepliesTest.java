package heartwood.engine.search.find;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.RespText;
import heartwood.resp.RespVersion;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SearchRepliesTest extends SearchServer {
  @BeforeEach
  void threePeople() {
    run(
        CREATE,
        "HSET p:c city Oslo age 30",
        "HSET p:a city Rome,Oslo bio \"runs and swims daily\" home 10,60 v " + vector(1),
        "HSET p:b age 30 bio running v " + vector(4));
  }

  @Test
  void pageHasTheTotalAndTheChosenFields() {
    assertThat(ask("FT.SEARCH idx * LIMIT 0 1")).isEqualTo("[3, p:c, [city, Oslo, age, 30]]");
    assertThat(ask("FT.SEARCH idx * LIMIT 1 5 RETURN 4 age AS years none"))
        .isEqualTo("[3, p:a, [], p:b, [years, 30]]");
    assertThat(ask("FT.SEARCH idx * RETURN 0")).isEqualTo("[3, p:c, p:a, p:b]");
    assertThat(ask("FT.SEARCH idx * LIMIT 0 0")).isEqualTo("[3]");
    assertThat(ask("FT.SEARCH idx * LIMIT 9223372036854775807 2147483647")).isEqualTo("[3]");
  }

  @Test
  void descendingOrderReversesTiesButKeepsMissingValuesLast() {
    assertThat(ask(keys("*") + " SORTBY age")).isEqualTo("[3, p:c, p:b, p:a]");
    assertThat(ask(keys("*") + " SORTBY age DESC WITHSORTKEYS"))
        .isEqualTo("[3, p:b, #30, p:c, #30, p:a, nil]");
    assertThat(ask(keys("*") + " SORTBY bio")).isEqualTo("[3, p:b, p:a, p:c]");
    assertThat(ask("FT.SEARCH idx * SORTBY age WITHSORTKEYS LIMIT 0 1"))
        .isEqualTo("[3, p:c, $30, [age, 30, city, Oslo]]");
  }

  @Test
  void textIsOrderedByScore() {
    assertThat(ask(keys("runs"))).isEqualTo("[2, p:b, p:a]");
    assertThat(ask(keys("runs") + " VERBATIM")).isEqualTo("[1, p:a]");
    assertThat(ask(keys("run ~swim") + " WITHSCORES SCORER DISMAX"))
        .isEqualTo("[2, p:a, 2, p:b, 1]");
  }

  @Test
  void filterOptionsNarrowTheQuery() {
    assertThat(ask(keys("@city:{oslo}") + " FILTER age (29 +inf")).isEqualTo("[1, p:c]");
    assertThat(ask(keys("*") + " GEOFILTER home 10 60.01 2 km")).isEqualTo("[1, p:a]");
  }

  @Test
  void nearestAreChosenAmongTheMatchesThatHaveAVector() {
    String options = " SORTBY d RETURN 1 d DIALECT 2 PARAMS 2 b " + vector(3.1f);

    assertThat(ask("FT.SEARCH idx \"*=>[KNN 5 @v $b AS d]\"" + options))
        .isEqualTo("[2, p:b, [d, 0.810000181198], p:a, [d, 4.40999937057]]");
    assertThat(ask("FT.SEARCH idx \"@city:{oslo}=>[KNN 1 @v $b AS d]\" NOCONTENT" + options))
        .isEqualTo("[1, p:a]");
  }

  @Test
  void jsonIsReturnedWholeOrByAttributesAndPaths() {
    run("FT.CREATE j ON JSON SCHEMA $.n AS name TAG", "JSON.SET k $ {\"n\":\"Ada\",\"m\":[1,2]}");

    assertThat(ask("FT.SEARCH j *")).isEqualTo("[1, k, [$, {n:Ada,m:[1,2]}]]");
    assertThat(ask("FT.SEARCH j * RETURN 3 name $.m[*] @n"))
        .isEqualTo("[1, k, [name, Ada, $.m[*], 1]]");
    assertThat(ask("FT.SEARCH j * RETURN 1 $.m[*] DIALECT 3")).isEqualTo("[1, k, [$.m[*], [1,2]]]");
  }

  @Test
  void resp3HasAMapForEachResult() {
    Arguments args = Arguments.of("FT.SEARCH idx * WITHSCORES RETURN 1 age LIMIT 0 1".split(" "));
    KeyspaceCommand search = requireNonNull(server.table.lookup(args)).keyspaceCommand();
    RespText reply = new RespText(() -> RespVersion.RESP3);

    server.executor.read(search, args, 0, store.read(), server.context(), reply);

    assertThat(reply.toString().replace("\r\n", " "))
        .isEqualTo(
            "%5 +attributes *0 +format +STRING +results *1 %4 +id $3 p:c +score ,1"
                + " +extra_attributes %1 $3 age $2 30 +values *0 +total_results :3 +warning *0 ");
  }

  @Test
  void tagsAreListedOnceAndQueriesAreExplained() {
    assertThat(ask("FT.TAGVALS idx city")).isEqualTo("[oslo, rome]");
    assertThat(ask("FT.TAGVALS idx age")).isEqualTo("-Not a tag field");
    assertThat(ask("FT.TAGVALS idx none")).isEqualTo("-No such field");
    assertThat(ask("FT.EXPLAIN idx @city:{$c} PARAMS 2 c Bonn DIALECT 2")).contains("city", "bonn");
  }

  @Test
  void badOptionsAreRefusedByName() {
    String options =
        "LIMIT 0,LIMIT -1 1,RETURN 2 a,RETURN 2 a AS,RETURN 9999999999 a,SORTBY,SORTBY home,"
            + "PARAMS 4 a b,DIALECT 5,TIMEOUT x,FILTER age 1,GEOFILTER home 1,SCORER x,"
            + "LANGUAGE german,HIGHLIGHT,SLOP 1,BOGUS";
    for (String option : options.split(",", -1)) {
      assertThat(ask("FT.SEARCH idx * " + option))
          .startsWith("-")
          .contains(option.split(" ", -1)[0]);
    }
    assertThat(ask("FT.SEARCH idx * SORTBY x")).isEqualTo("-Property `x` not loaded nor in schema");
    assertThat(ask("FT.SEARCH none *")).isEqualTo("-none: no such index");
  }
}
