package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Installed;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.Texts;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Index definitions on their way in and out. */
@Tag("slow")
@Tag("long")
class IndexImportTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  private static final String PLAIN_ITEMS =
      " plain 83 1  n 0 2 0 -1  HASH 1 u: 0 0 0 0 1.0 0  0 0 ";
  private static final String PLAIN = "FT.CREATE plain ON HASH PREFIX 1 u: SCHEMA n AS n NUMERIC";

  private static final String[] EVERY_OPTION = {
    "FT.CREATE docs ON JSON PREFIX 2 a: b: SCORE 0.5 MAXTEXTFIELDS STOPWORDS 1 foo SCHEMA"
        + " $.t AS t TEXT WEIGHT 2.5 NOSTEM SORTABLE UNF"
        + " $.c AS c TAG CASESENSITIVE INDEXEMPTY INDEXMISSING $.s AS s TAG SEPARATOR - NOINDEX"
        + " $.g AS g GEO $.f AS f VECTOR FLAT 6 TYPE FLOAT64 DIM 2 DISTANCE_METRIC IP INDEXMISSING"
        + " $.v AS v VECTOR HNSW 12 TYPE FLOAT32 DIM 3 DISTANCE_METRIC COSINE"
        + " M 16 EF_CONSTRUCTION 200 EF_RUNTIME 10",
    "FT.ALIASUPDATE current docs"
  };

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @ParameterizedTest
  @CsvSource({
    "23, 1024 1024, 1024 16 200 10, ''",
    "24, 1024 1024, 1024 16 200 10, 0",
    "26, '', 16 200 10 0.01, 0",
    "27, '', 16 200 10 0.01 1, 1",
    "29, '', 16 200 10 0.01 1 10240 1, 1",
    "99, '', 16 200 10 0.01 0 0 1, 1"
  })
  void aFileKeepsEveryOption(int encoding, String flat, String graph, String indexAll)
      throws IOException {
    String items =
        """
        1 docs 219 6
        t 1 $.t 1 35 0  0 2.5
        c 1 $.c 8 768 -1  7 ''
        s 1 $.s 8 4 -1  6 -
        g 1 $.g 4 0 -1
        f 1 $.f 16 512 -1  16 0 1 2 1 0 %s
        v 1 $.v 16 0 -1  12 2 1 1024 0 3 2 0 %s
        JSON 2 a: b: 0 0 0 0 0.5 0 %s
        1 foo  0  1 current
        """
            .formatted(flat, graph, indexAll);
    SearchFile file =
        new SearchFile().module("scdtype00", 1, "0").module("ft_index0", encoding, items);

    assertThat(importing(file.writeTo(directory)).expect(0)).contains("1 key and 1 index");

    assertThat(definitions()).containsExactly(EVERY_OPTION);
  }

  @Test
  void whatAFileCannotKeepIsNamed() throws IOException {
    String items =
        """
        6 filtered 83 1  n 0 2 0 -1  HASH 1 '' 1 @n>1 0 0 0 1.0 0  0 1 lost
        german 83 1  t 0 1 0 -1 0 1.0  HASH 1 '' 0 0 0 0 1.0 9  0 0
        sounds 83 1  t 0 1 8 -1 0 1.0  HASH 1 '' 0 0 0 0 1.0 0  0 0
        shapes 83 1  s 0 32 0 -1 1  HASH 1 '' 0 0 0 0 1.0 0  0 0
        brief 595 1  n 0 2 0 -1  HASH 1 '' 0 0 0 0 1.0 0  5000 0
        plain 339 1  n 0 2 0 -1  HASH 1 u: 0 0 0 0 1.0 0  1 boy 1 group  0 0
        """;
    Path file =
        new SearchFile()
            .module("ft_index0", 23, items)
            .module("scdtype00", 1, "1 words 0")
            .writeTo(directory);
    String[] names = {
      "the index \"filtered\": FILTER is not supported",
      "the index \"german\": LANGUAGE other than English",
      "the index \"sounds\": PHONETIC",
      "the index \"shapes\": GEOSHAPE",
      "the index \"brief\": TEMPORARY",
      "the synonyms of the index \"plain\"",
      "RediSearch's dictionaries"
    };

    assertThat(importing(file).expect(1)).contains("nothing was imported").contains(names);
    assertThat(importing(file, "--skip-unsupported").expect(0))
        .contains("Skipped 7")
        .contains(names);

    assertThat(definitions()).containsExactly(PLAIN);
    assertThat(countOf("plain", "@n:[7 7]")).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"99, 1, ''", "23, 1, 5", "23, 2, ''"})
  void anUnknownLayoutGivesNoIndex(int encoding, int count, String extra) throws IOException {
    Path file =
        new SearchFile()
            .module("ft_index0", encoding, count + PLAIN_ITEMS + extra)
            .writeTo(directory);

    assertThat(importing(file, "--skip-unsupported").expect(0))
        .contains("Skipped RediSearch's indexes in encoding " + encoding, "Compared 1 key");

    assertThat(definitions()).isEmpty();
  }

  @Test
  void anIndexOfTheClusterIsReplacedOnlyOnRequest() throws IOException {
    String other = PLAIN.replace("plain", "other");
    heartwood.run("FT.CREATE plain SCHEMA old TAG", other);
    Path file = new SearchFile().module("ft_index0", 23, 1 + PLAIN_ITEMS).writeTo(directory);

    assertThat(importing(file, "--check").expect(1)).contains("Use --replace");
    assertThat(importing(file).expect(1)).contains("Use --replace");
    importing(file, "--replace").expect(0);

    assertThat(definitions()).containsExactly(other, PLAIN);
  }

  @Test
  void replicatedCommandsMayComeOnceForEachShard() throws IOException {
    Path file =
        log(
            2,
            "HSET u:1 n 7 t red",
            "FT._CREATEIFNX plain PREFIX 1 u: SCHEMA n NUMERIC",
            "_FT._ALTERIFNX plain SCHEMA ADD t TAG",
            "_FT._CREATEIFNX old SCHEMA n NUMERIC",
            "FT._ALIASADDIFNX current old",
            "FT._ALIASADDIFNX gone plain",
            "FT.ALIASUPDATE current plain",
            "FT._ALIASDELIFX gone",
            "FT._DROPINDEXIFX old _FORCEKEEPDOCS");

    importing(file).expect(0);

    assertThat(definitions())
        .containsExactly(PLAIN + " t AS t TAG SEPARATOR \",\"", "FT.ALIASUPDATE current plain");
    assertThat(countOf("current", "@t:{red}")).isEqualTo(1);
  }

  @Test
  void commandsOnASkippedIndexDoNotStopTheImport() throws IOException {
    Path file =
        log(
            1,
            PLAIN,
            "FT._ALIASADDIFNX current plain",
            "FT._CREATEIFNX de LANGUAGE german SCHEMA t TEXT",
            "FT._ALTERIFNX de SCHEMA ADD n NUMERIC",
            "FT.ALIASUPDATE current de",
            "FT._ALTERIFNX plain SCHEMA ADD s GEOSHAPE",
            "FT.SYNUPDATE plain group boy child");
    String[] names = {"\"de\": LANGUAGE german", "\"plain\": GEOSHAPE", "FT.SYNUPDATE"};

    assertThat(importing(file).expect(1)).contains(names);
    assertThat(importing(file, "--skip-unsupported").expect(0))
        .contains("Skipped 3")
        .contains(names);

    assertThat(definitions()).containsExactly(PLAIN);
  }

  @Test
  void aScanRebuildsDefinitionsFromInfo() throws IOException {
    String unscored = "FT.CREATE unscored ON HASH PREFIX 1 u: SCORE 0 SCHEMA n AS n NUMERIC";
    try (LocalCluster other = LocalCluster.of(1)) {
      other.awaitVersion();
      try (Client source = new Client(other.address(1).proxyPort())) {
        source.run(EVERY_OPTION);
        source.run("SELECT 3", PLAIN, unscored);

        assertThat(importing("redis://127.0.0.1:" + source.port, "--scan").expect(0))
            .contains("EPSILON");
      }
    }

    assertThat(definitions())
        .containsExactly(EVERY_OPTION[0], EVERY_OPTION[1], "SELECT 3", PLAIN, unscored);
  }

  @Test
  void anExportBringsItsIndexesBack() throws IOException {
    heartwood.run(EVERY_OPTION);
    heartwood.run("SELECT 3", PLAIN, "HSET u:1 n 7");
    List<String> before = definitions();
    Path file = Files.move(directory.resolve("out.rdb"), directory.resolve("kept.rdb"));
    heartwood.run("FLUSHALL");
    assertThat(definitions()).isEmpty();

    assertThat(importing(file).expect(0)).contains("2 indexes");

    assertThat(definitions()).hasSize(4).isEqualTo(before);
    assertThat(countOf("plain", "@n:[7 7]")).isEqualTo(1);
  }

  @Test
  void redisLoadsTheExportAndItsClientRunsTheScript() throws Exception {
    Installed.require("redis-cli");
    heartwood.call("FT.CREATE", "a \"b'\\\né", "SCHEMA", "n", "TAG", "SEPARATOR", " ");
    heartwood.run("HSET u:1 n 7");
    List<String> before = definitions();
    try (Redis redis = new Redis(directory, "--dbfilename", "out.rdb")) {
      assertSameAs(redis);
    }
    heartwood.run("FLUSHALL");

    new ProcessBuilder("redis-cli", "-h", "127.0.0.1", "-p", "" + heartwood.port)
        .redirectInput(directory.resolve("out.rdb.indexes").toFile())
        .start()
        .waitFor();

    assertThat(definitions()).hasSize(1).isEqualTo(before);
  }

  @Test
  void anIndexOfKvrocksIsNamed() throws IOException {
    try (Redis kvrocks = new Redis(RealServer.KVROCKS, directory)) {
      kvrocks.client.run("FT.CREATE theirs ON HASH PREFIX 1 u: SCHEMA n NUMERIC", "HSET u:1 n 7");

      assertThat(importing(kvrocks.url(), "--check").expect(1)).contains("the index \"theirs\"");
      assertThat(importing(kvrocks.url(), "--scan", "--skip-unsupported").expect(0))
          .contains("Skipped the index \"theirs\"", "Compared 1 key");
    }
  }

  /** The lines of the script beside an export. */
  private List<String> definitions() throws IOException {
    new ToolRun("export", "-p", heartwood.port, "--force", "--to", directory.resolve("out.rdb"))
        .expect(0);
    Path script = directory.resolve("out.rdb.indexes");
    return Files.exists(script) ? Files.readAllLines(script) : List.of();
  }

  private long countOf(String index, String query) {
    Reply found = heartwood.call("FT.SEARCH", index, query);
    return Words.number(Words.list(found).get(0));
  }

  private Path log(int repeats, String... lines) throws IOException {
    String text =
        Texts.joined(lines.length, "", i -> Texts.request(lines[i].split(" ", -1)).repeat(repeats));
    return Files.writeString(directory.resolve("search.aof"), text);
  }
}
