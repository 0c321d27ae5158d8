package heartwood.engine.search.index;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The limits that keep definitions and sweeps within a node's heap. */
class IndexLimitsTest extends SteppedServer {
  private static final String MANY_FIELDS = joined(1000, "", i -> " f" + i + " TAG");

  @Test
  void veryLongKeyIsAFailure() {
    String longest = "k".repeat(64 << 10);
    run("FT.CREATE i SCHEMA t TAG", "HSET " + longest + " t a", "HSET " + longest + "k t b");

    assertThat(call("FT.TAGVALS i t")).contains("a").doesNotContain("b");
    assertThat(call("FT.INFO i")).contains("the key is longer than 64 KiB");
  }

  @Test
  void smallBudgetAllowsFewerIndexesOnAKey() {
    server.setBudget(32 << 20);
    IntStream.range(0, 4).forEach(i -> run("FT.CREATE i" + i + " PREFIX 1 a SCHEMA t TAG"));
    assertThat(call("FT.CREATE more SCHEMA t TAG")).contains("at most 4 indexes");

    server.setBudget(40 << 20);
    assertThat(call("FT.CREATE more SCHEMA t TAG")).contains("OK");
  }

  @Test
  void definitionsTogetherTakeAPartOfTheBudget() {
    server.setBudget(4 << 20);
    run("FT.CREATE a SCHEMA" + MANY_FIELDS, "FT.CREATE b SCHEMA" + MANY_FIELDS);
    run("FT.CREATE small SCHEMA t TAG");

    assertThat(call("FT.CREATE c SCHEMA" + MANY_FIELDS)).contains("definitions of all indexes");
    assertThat(call("FT.ALTER small SCHEMA ADD" + MANY_FIELDS)).contains("definitions of all");
    assertThat(call("FT.ALTER a SCHEMA ADD t TAG")).contains("OK");
  }

  @Test
  void readingADefinitionCountsAsWork() {
    run("FT.CREATE i SCHEMA" + MANY_FIELDS, "FT.ALIASADD a i");

    assertThat(server.keyspace.budget().visitedRows()).isGreaterThan(1000);
  }
}
