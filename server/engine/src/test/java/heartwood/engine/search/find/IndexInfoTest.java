package heartwood.engine.search.find;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected parts follow RediSearch's info_command.c and spec.c. */
class IndexInfoTest extends SearchServer {
  private static final String VECTOR = " TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

  @ParameterizedTest
  @CsvSource({
    "SCHEMA t TEXT, default_score 1 indexes_all false]",
    "SCHEMA t TEXT, index_total 0] Index Errors",
    "STOPWORDS 0 SCHEMA t TEXT, index_total 0] stopwords_list [] Index Errors",
    "STOPWORDS 2 B a SCHEMA t TEXT, stopwords_list [a b]",
    "PREFIX 1 p LANGUAGE english SCORE 0 SCHEMA t TEXT, prefixes [p] default_score 0 indexes_all false]",
    "MAXTEXTFIELDS NOOFFSETS SCHEMA t TEXT, index_options [NOOFFSETS NOHL MAXTEXTFIELDS]",
    "SCHEMA t TEXT NOSTEM INDEXEMPTY SORTABLE NOINDEX, 1 SORTABLE NOSTEM NOINDEX INDEXEMPTY]",
    "SCHEMA t TAG INDEXMISSING CASESENSITIVE SORTABLE, CASESENSITIVE SORTABLE UNF INDEXMISSING]",
    "SCHEMA v VECTOR FLAT 10 INITIAL_CAP 5 BLOCK_SIZE 5" + VECTOR + ", distance_metric L2]",
    "SCHEMA v VECTOR HNSW 6" + VECTOR + ", L2 M 16 ef_construction 200 ef_runtime 10]",
    "SCHEMA v VECTOR HNSW 12 EF_RUNTIME 7 EPSILON 0.5 M 4"
        + VECTOR
        + ", L2 M 4 ef_construction 200 ef_runtime 7]"
  })
  void definitionReadsBackAsOnRedis(String definition, String expected) {
    run("FT.CREATE i " + definition);

    assertThat(ask("FT.INFO i").replace(",", "")).contains(expected);
  }

  @ParameterizedTest
  @CsvSource({"32, []", "33, [MAXTEXTFIELDS]"})
  void manyTextFieldsImplyTheirOption(int count, String expected) {
    run(
        "FT.CREATE i SCHEMA"
            + IntStream.range(0, count).mapToObj(i -> " t" + i + " TEXT").collect(joining()));

    assertThat(ask("FT.INFO i")).contains("index_options, " + expected);
  }

  @Test
  void loggedScriptGetsTheReleasedReply() {
    run(
        "FT.CREATE i SCORE 0 NOOFFSETS SCHEMA t TEXT NOSTEM SORTABLE v VECTOR HNSW 8 INITIAL_CAP 5"
            + VECTOR);

    assertThat(ask("EVAL \"return redis.call('FT.INFO','i')\" 0").replace(",", ""))
        .contains(
            "[NOOFFSETS]",
            "default_score 0]",
            "NOSTEM SORTABLE]",
            "L2 initial_cap 5]",
            "stopwords_list [a an")
        .endsWith("aliases []]");
  }
}
