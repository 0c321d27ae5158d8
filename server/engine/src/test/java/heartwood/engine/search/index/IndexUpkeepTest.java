package heartwood.engine.search.index;

import static heartwood.testsupport.Texts.joined;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import heartwood.engine.history.rewind.ExactRewind;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.text.TermPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What writes, sweeps, flushes and rewinds do to the rows and definitions of indexes. */
class IndexUpkeepTest extends SteppedServer {
  private static final String CREATE =
      "FT.CREATE i PREFIX 1 d: SCHEMA t TAG INDEXMISSING n NUMERIC";

  IndexUpkeepTest() {
    server.sweepRows = 10_000;
  }

  @Test
  void rowsFollowAKeyThroughRenamesMovesAndOverwrites() {
    run(CREATE, "HSET d:1 t a", "HSET x t b", "RENAME x d:2", "COPY d:1 d:3", "HSET d:3 t c");
    assertThat(tags()).containsExactly("a d:1", "b d:2", "c d:3");

    run("SET d:1 text", "MOVE d:2 1", "RENAME d:3 x");
    assertThat(rowsOf(KeyLayout.INDEX)).as("the head and the rebuild's position").isEqualTo(2);

    run("SELECT 1", "MOVE d:2 0", "SELECT 0");
    assertThat(tags()).containsExactly("b d:2");
  }

  @Test
  void valueOfTheWrongTypeIsAFailureUntilItIsRepaired() {
    run(CREATE, "HSET d:1 t a n 1", "HSET d:1 n x", "HSET d:1 n y");
    assertThat(tags()).isEmpty();
    assertThat(rows().head().failures()).isOne();

    run("HSET d:1 n 2");
    assertThat(tags()).containsExactly("a d:1");
    assertThat(rows().head().failures()).isZero();
  }

  @Test
  void longTermsAndManyTermsAreFoundAndLeaveNoRows() {
    String longTag = "x".repeat(500);
    String many = joined(600, ",", i -> "m" + i);
    run(CREATE, "HSET d:1 t " + longTag + "a," + longTag + "b,m5", "HSET d:2 t " + many);

    assertThat(tags(longTag + "b", false)).containsExactly(longTag + "b d:1");
    assertThat(tags("m5", true)).containsExactly("m5 d:1", "m5 d:2");
    assertThat(tags("m59", false)).hasSize(11);
    assertThat(rowsOf(KeyLayout.INDEX)).isLessThan(11);
    run("DEL d:1 d:2");
    assertThat(rowsOf(KeyLayout.INDEX)).isEqualTo(2);
  }

  @Test
  void repeatedCreateWritesNothing() {
    run(CREATE);
    long digest = store.digest();

    assertThat(call(CREATE)).isEqualTo("-Index already exists");
    assertThat(store.digest()).isEqualTo(digest);
  }

  @Test
  void discardedRevisionLeavesTheIndexesAsTheyWere() {
    run(CREATE);
    server.setBudget(128 << 10);
    String script =
        "redis.call('ft.dropindex','i') redis.call('ft.create','j','schema','t','tag')"
            + " for i=1,9999 do redis.call('hset',i,'t',i) end";

    assertThat(call("EVAL \"" + script + "\" 0")).endsWith("nothing was written");

    run("HSET d:1 t a");
    assertThat(tags()).containsExactly("a d:1");
  }

  @Test
  void indexRowsCountInTheBudgetOfTheirWrite() {
    String tags = joined(500, ",", i -> "m" + i);
    run(CREATE);
    server.setBudget(32 << 10);

    assertThat(call("HSET x t " + tags)).isEqualTo("1");
    assertThat(call("RENAME x d:1")).endsWith("nothing was written");
  }

  @Test
  void shortWritesCannotReadALargeDocumentWithoutEnd() {
    run(CREATE, "HSET d:1 n 1 t " + "x".repeat(300_000));
    server.setBudget(128 << 10);

    assertThat(call("EVAL \"for i=1,3 do redis.call('hset','d:1','n',1) end\" 0"))
        .startsWith("-ERR indexing used up");
    assertThat(call("HSET d:1 n 1")).isEqualTo("0");
    assertThat(call("DEL d:1")).isEqualTo("1");
  }

  @Test
  void backfillKeepsUpWithWritesOnBothSidesOfItsPosition() {
    fill(300, "HSET d:# t old");
    run(CREATE);
    assertThat(rows().head().progress()).isStrictlyBetween(0.0, 1.0);

    fill(200, "HSET d:# t new");
    fill(50, "DEL d:#");
    while (server.backfill(200)) {
      server.reload();
    }

    assertThat(tags("new", true)).hasSize(150);
    assertThat(tags("old", true)).hasSize(100);
    assertThat(rows().head().documents()).isEqualTo(250);
  }

  @Test
  void onlyTheImporterDefinesIndexesAndTheirBackfillWaitsForItsEnd() {
    run("IMPORT BEGIN a", "IMPORT APPLY a b 5 FT.CREATE i SCHEMA t TAG 4 HSET d:1 t a");

    assertThat(call("FT.DROPINDEX i")).containsIgnoringCase("import");
    server.backfill(1000);
    assertThat(tags()).isEmpty();
    run("IMPORT END");
    server.backfill(1000);
    assertThat(tags()).containsExactly("a d:1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PEXPIRE d:# 1000", "HPEXPIRE d:# 1000 FIELDS 1 t"})
  void sweepCountsIndexRowsInItsLimit(String expire) {
    run(CREATE);
    fill(50, "HSET d:# t a n 1");
    fill(50, expire);
    server.stampMillis += 1000;

    server.sweepExpired(50);
    assertThat(tags()).hasSizeBetween(40, 49);
    server.sweepExpired(1000);
    assertThat(tags()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL d:1", "FLUSHDB", "FT.DROPINDEX i DD", "HSET d:1 t other"})
  void purgedValueIsInNoRow(String removal) {
    run(CREATE, "HSET d:1 t ADA@EXAMPLE");
    quiet();
    assertThat(isOnDisk("ada@example")).as("the folded tag").isTrue();

    run(removal, "TIMELINE PURGE d:1");
    quiet();

    assertThat(isOnDisk("ada@example")).isFalse();
  }

  @Test
  void flushDropsIndexesAndAliasesEvenWithoutKeys() {
    run(CREATE, "FT.ALIASADD a i", "FLUSHALL");
    server.endEntry();

    assertThat(call("FT._LIST")).isEqualTo("[]");
    assertThat(call("FT.ALIASDEL a")).isEqualTo("-Alias does not exist");
    assertThat(rowsOf(KeyLayout.INDEX)).isZero();
  }

  @Test
  void indexFollowsItsKeysThroughASwap() {
    run(CREATE, "HSET d:1 t a", "SWAPDB 0 1", "HSET d:2 t b", "SELECT 1", "HSET d:3 t c");

    assertThat(tags()).containsExactly("a d:1", "c d:3");
  }

  @Test
  void alterKeepsAliasesAndDropRemovesThem() {
    run("FT.CREATE i SCHEMA n NUMERIC", "FT.ALIASADD a i", "HSET d:1 t x");
    assertThat(call("FT.ALIASADD i i")).startsWith("-Alias conflicts");
    assertThat(call("FT.ALIASADD b a")).startsWith("-Unknown index name");

    run("FT.ALTER a SCHEMA ADD t TAG");
    assertThat(tags()).containsExactly("x d:1");

    run("FT.DROPINDEX a");
    server.endEntry();
    assertThat(catalog().aliases()).isEmpty();
    assertThat(rowsOf(KeyLayout.INDEX)).isZero();
    assertThat(call("FT.DROPINDEX i")).isEqualTo("-Unknown Index name");
  }

  @Test
  void numberOfIndexesIsLimitedForAKeyAndInAll() {
    fill(16, "FT.CREATE same# PREFIX 2 a: a:b SCHEMA t TAG");
    assertThat(call("FT.CREATE all SCHEMA t TAG")).contains("at most 16");
    assertThat(call("FT.CREATE few PREFIX 1 a:c SCHEMA t TAG")).contains("at most 16");

    fill(240, "FT.CREATE own# PREFIX 1 #: SCHEMA t TAG");
    assertThat(call(CREATE)).contains("at most 256");
  }

  @Test
  void restoreToAMomentGivesExactlyItsIndexes() {
    run(CREATE, "FT.ALIASADD a i");
    long moment = run("HSET d:1 t old");
    run("FT.ALTER i SCHEMA ADD u TAG", "FT.CREATE j SCHEMA t TAG", "FT.ALIASUPDATE a j", "DEL d:1");
    server.endEntry();

    server.lifecycle.begin(store.write(++server.revision), server.context());
    new ExactRewind(server.keyspace, moment, server.stampMillis).run(() -> {});
    server.lifecycle.commit();
    server.backfill(1000);

    assertThat(catalog().all())
        .extracting(each -> each.definition().fields().size())
        .containsExactly(2);
    assertThat(catalog().aliases()).isEqualTo(Map.of("a", "i"));
    assertThat(tags()).containsExactly("old d:1");
  }

  private void fill(int count, String command) {
    IntStream.range(0, count).forEach(i -> run(command.replace("#", Integer.toString(i))));
  }

  private Catalog catalog() {
    return new Catalog(store.read(), server.keyspace.databases().namespace(server.database));
  }

  private IndexRows rows() {
    return new IndexRows(store.read(), requireNonNull(catalog().find("i")), steps -> {});
  }

  private List<String> tags() {
    return tags("", false);
  }

  /** The postings of the field t, each as a tag and a key. */
  private List<String> tags(String prefix, boolean isExact) {
    Field field = requireNonNull(requireNonNull(catalog().find("i")).definition().field("t"));
    IndexRows rows = rows();
    List<String> found = new ArrayList<>();
    rows.forEachTerm(
        field,
        isExact ? new TermPattern.Exact(prefix) : new TermPattern.Prefix(prefix),
        (tag, number) -> found.add(tag + " " + new String(rows.key(number), ISO_8859_1)));
    return found.stream().sorted().toList();
  }
}
