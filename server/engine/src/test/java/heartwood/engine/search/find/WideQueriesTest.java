package heartwood.engine.search.find;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A read takes shortcuts through many matches. Its reply is that of a write, which takes none. */
class WideQueriesTest extends SearchServer {
  private static final int PEOPLE = 300;
  private static final String BY_CITY = "FT.AGGREGATE idx * GROUPBY 1 @city REDUCE SUM 1 @age AS s";

  /** Runs a query in a transaction that writes, and returns the query's reply. */
  private String logged(String query) {
    Object replies = server.exec(List.of(CommandLine.parse("SET x 1"), CommandLine.parse(query)));
    return String.valueOf(((List<?>) replies).get(1));
  }

  @Test
  void groupingByIndexedFieldsOpensNoKey() {
    run(CREATE);
    addPeople(PEOPLE);

    assertThat(ask(BY_CITY)).isEqualTo("[2, [city, rome, s, 22350], [city, oslo, s, 22500]]");
    assertThat(server.keyspace.budget().visitedRows()).isLessThan(7L * PEOPLE);
  }

  @Test
  void scoresOfNeighbouringDocumentsComeFromOneScan() {
    run(CREATE);
    addPeople(PEOPLE);
    run("HSET p:7 bio other", "DEL p:8", "HSET p:298 bio category,category");
    long before = store.scanSteps();

    assertThat(ask(keys("category") + " LIMIT 0 2")).isEqualTo("[298, p:298, p:0]");
    assertThat(store.scanSteps() - before).as("postings and documents").isGreaterThan(590);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TAG", "TAG SORTABLE", "TAG SORTABLE UNF", "TEXT", "TEXT SORTABLE"})
  void groupsShowValuesAsTheKeysSpellThem(String type) {
    run("FT.CREATE idx SCHEMA c AS city " + type + " age NUMERIC");
    String prefix = "X".repeat(256);
    List<String> cities = List.of("Rome", "rome", " a,B ", "", prefix, prefix + 1, prefix + 2);
    for (int i = 0; i < cities.size(); i++) {
      run("HSET p:" + i + " c \"" + cities.get(i) + "\" age 0" + i % 3 + ".0");
    }
    run("HSET p:ageless c Rome", "HSET p:homeless age 1e1");

    for (String steps :
        List.of(
            "GROUPBY 1 @city REDUCE AVG 1 @age REDUCE QUANTILE 2 @age 1",
            "LOAD 2 @city @age GROUPBY 1 @city REDUCE MIN 1 @age",
            "LOAD 3 @age AS years GROUPBY 1 @years REDUCE SUM 1 @age",
            "GROUPBY 1 @age REDUCE SUM 1 @age REDUCE TOLIST 1 @city",
            "GROUPBY 0 REDUCE FIRST_VALUE 1 @age REDUCE MAX 1 @age",
            "APPLY @age AS copy GROUPBY 1 @copy",
            "LOAD 2 @city @age")) {
      String query = "FT.AGGREGATE idx * " + steps;
      assertThat(call(query)).as(steps).doesNotStartWith("-").isEqualTo(logged(query));
      server.endEntry();
    }
  }

  @Test
  void groupsLackExpiredKeysAndFieldsBeforeTheirSweep() {
    run(CREATE, "HSET p:1 city a age 1", "HSET p:2 city a age 2", "HSET p:3 city a age 4");
    run("PEXPIRE p:1 5", "HPEXPIRE p:2 5 FIELDS 1 city");
    server.stampMillis += 5;

    assertThat(ask(BY_CITY)).isEqualTo("[2, [city, a, s, 4], [city, nil, s, 2]]");
  }

  @Test
  void groupsHaveAFieldThatAnAlterIsStillAdding() {
    run("FT.CREATE idx SCHEMA age NUMERIC");
    addPeople(PEOPLE);
    run("FT.ALTER idx SCHEMA ADD city TAG");

    assertThat(ask(BY_CITY)).isEqualTo("[2, [city, rome, s, 22350], [city, oslo, s, 22500]]");
  }

  /** The counts are those of release 0.11.0. */
  @ParameterizedTest
  @CsvSource({
    "FT.AGGREGATE idx * GROUPBY 1 @city REDUCE SUM 1 @age, 2844",
    "FT.AGGREGATE idx @city:{rome} LOAD 1 @__key, 1018",
    "FT.SEARCH idx categories, 1025",
    "FT.SEARCH idx dog, 849",
    "FT.SEARCH idx ca*|*gory|%dug% SCORER TFIDF, 2352",
    "FT.SEARCH idx \"w'd?g'\" DIALECT 2, 1304"
  })
  void loggedQueryKeepsItsSteps(String query, long rows) {
    startAtVersion(11);
    run(CREATE);
    addPeople(PEOPLE);
    for (int i = 0; i < PEOPLE; i += 3) {
      run("HSET p:" + i + " bio dog,cat,category,doghouse", "HSET p:" + (i + 1) + " bio dog");
    }

    assertThat(logged(query)).doesNotStartWith("-");
    assertThat(server.keyspace.budget().visitedRows()).isEqualTo(rows);
  }
}
