package heartwood.engine.search.query;

import static heartwood.engine.search.query.Samples.floats;
import static heartwood.engine.search.query.Samples.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.FieldValues;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MatcherTest {
  private static final Document DOCUMENT =
      Document.of(
          texts("red running shoes", "red socks"),
          texts("flies"),
          new FieldValues.Tags(List.of("new york", "sale"), null),
          new FieldValues.Numbers(List.of(1.0, 5.0)),
          new FieldValues.Points(List.of(new GeoPoint(179.5, 0))),
          new FieldValues.Vectors(List.of(floats(9, 9), floats(4, 6))));

  /** Seven documents of twelve terms on average. Each word is in one of them. */
  private static final class Seven implements Scores.Statistics {
    @Override
    public long documentCount() {
      return 7;
    }

    @Override
    public long termCount() {
      return 84;
    }

    @Override
    public long matchCount(Query.Text word) {
      return 1;
    }
  }

  @Test
  void separatesMatchesFromNearMisses() {
    assertOnlyFirstMatches("runs", "\"runs\"");
    assertOnlyFirstMatches("flies", "fly");
    assertOnlyFirstMatches("'running shoes'", "'shoes red'");
    assertOnlyFirstMatches("*unn* *ks", "*unn");
    assertOnlyFirstMatches("red ~blue", "red blue");
    assertOnlyFirstMatches("@t:{New*}", "@t:{york}");
    assertOnlyFirstMatches("@n:[(1 5]", "@n:[(1 (5]");
    assertOnlyFirstMatches("@p:[-179.5 0 112 km]", "@p:[-179.5 0 111 km]");
    assertOnlyFirstMatches("@v:[VECTOR_RANGE 25 $b]", "@v:[VECTOR_RANGE 24.9 $b]");
    assertOnlyFirstMatches("-@c:{x}", "ismissing(@n)");
  }

  @Test
  void aFailedDocumentMatchesNoNegation() {
    assertThat(matches("-red", Document.failed("why"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"L2, 2, 25", "IP, -23, 1", "COSINE, 0.04, 1"})
  void measuresDistances(String metric, double toOther, double toZero) {
    String create = "FT.CREATE i SCHEMA v VECTOR FLAT 6 TYPE FLOAT64 DIM 5 DISTANCE_METRIC ";
    VectorTarget target =
        new VectorTarget(Samples.index(create + metric).fields().get(0), vector(3, 4));

    assertThat(target.distanceTo(ByteBuffer.wrap(vector(4, 3)))).isCloseTo(toOther, within(1e-12));
    assertThat(target.distanceTo(ByteBuffer.wrap(vector(0, 0)))).isEqualTo(toZero);
  }

  /** The weighted frequency of "red" is 4, the document has 6 terms, and log2(1 + 7) is 3. */
  @Test
  void scoresByTheDocumentedFormulas() {
    assertThat(score("TFIDF", "red")).isEqualTo(4 * 3 / 2.0);
    assertThat(score("TFIDF.DOCNORM", "red ~flies ~blue")).isEqualTo((4 + 1) * 3 / 6.0);
    assertThat(score("DISMAX", "(red|flies)=>{$weight:10} 'red socks'")).isEqualTo(40 + 4 + 2);
    assertThat(score("DISMAX", "(red blue) | flies")).isEqualTo(1);
    assertThat(score("BM25STD", "red"))
        .isCloseTo(Math.log(1 + 6.5 / 1.5) * 4 * 2.2 / (4 + 1.2 * 0.625), within(1e-12));
    assertThat(score("BM25STD", "@t:{sale} -blue")).isEqualTo(1);
  }

  private static double score(String scorer, String text) {
    Query query = Samples.parse(2, text).filter();
    return new Scores(Scorer.named(scorer), query, Samples.INDEX, new Seven(), true, steps -> {})
        .of(DOCUMENT);
  }

  private static byte[] vector(double first, double last) {
    return ByteBuffer.allocate(40)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putDouble(0, first)
        .putDouble(32, last)
        .array();
  }

  private static void assertOnlyFirstMatches(String match, String miss) {
    assertThat(matches(match, DOCUMENT)).as(match).isTrue();
    assertThat(matches(miss, DOCUMENT)).as(miss).isFalse();
  }

  private static boolean matches(String query, Document document) {
    return new Matcher(steps -> {}).matches(Samples.parse(2, query).filter(), document);
  }
}
