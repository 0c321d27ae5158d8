package heartwood.engine.search.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.CommandException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each line of a table has a query, an arrow, and its explanation or a part of its error. */
class QueryParserTest {
  /** The groupings of words are those that FT.EXPLAIN of RediSearch 1.2 shows. */
  private static final String DIALECT_1 =
      """
      aa bb|cc dd          → OR { AND { aa bb } AND { cc dd } }
      (aa) bb|(cc) dd      → AND { aa OR { bb cc } dd }
      -aa bb               → NOT { AND { aa bb } }
      -@t:{x} @n:[1 2]     → NOT { AND { @t:{x} @n:[1 2] } }
      aa -bb -cc           → AND { aa NOT { bb } NOT { cc } }
      ~aa bb ~cc           → AND { OPTIONAL { AND { aa bb } } OPTIONAL { cc } }
      @f:aa bb @g:cc       → AND { AND { @f:aa @f:bb } @g:cc }
      @f:aa|bb             → OR { @f:aa @f:bb }
      @f:(aa) bb           → AND { @f:aa bb }
      (@f:'aa bb')         → AND { @f:aa @f:bb }
      @no:aa | @no:[1 2]   → OR { NOTHING NOTHING }
      -@f:{aa}             → NOT { NOTHING }
      """;

  private static final String DIALECT_2 =
      """
      *                    → ALL
      the -of              → NOTHING
      (aa) bb|cc the dd    → OR { AND { aa bb } AND { cc dd } }
      -aa ~bb cc           → AND { NOT { aa } OPTIONAL { bb } cc }
      @f:aa bb             → AND { @f:aa bb }
      @g|f:(AA|-bb)        → OR { @g|f:aa NOT { @g|f:bb } }
      aa* *bb *cc* %%dd%%  → AND { aa* *bb *cc* %%dd%% }
      "aa, the BB" 'cc dd' → AND { "aa bb" "cc dd" }
      aa.bb cc\\.dd -5 3.5 → AND { aa bb cc.dd -5 3.5 }
      o'neil o'hara        → AND { o neil o hara }
      @g:"" @c:{''} $s     → AND { @g: @c:{} a|b} }
      (aa=>{$weight:2;})   → WEIGHT 2 { aa }
      @t:{ A\\|b | c d }   → OR { @t:{a|b} @t:{c d} }
      @c:{"A|b"|$s|E*|*f}  → OR { @c:{A|b} @c:{A|b}} @c:{E*} @c:{*f} }
      @t:{ada@example.com} → @t:{ada@example.com}
      @n:[(1 +inf]         → @n:[1.0000000000000002 inf]
      @n:[-$k, $k] @n:[-0] → AND { @n:[-3 3] @n:[0 0] }
      @n:[(inf inf]        → NOTHING
      (@n>=1) @n!=$k       → AND { @n:[1 inf] NOT { @n:[3 3] } }
      @p:[-1 2 $k KM]      → @p:[-1 2 3000 m]
      ismissing(@n)        → ismissing(@n)
      *=>[KNN $k @v $b]    → KNN 3 @v AS __v_score { ALL }
      (aa) => [knn 1 @v $b EF_RUNTIME 9 AS d]         → KNN 1 @v AS d { aa }
      *=>[KNN 1 @v $b]=>{$YIELD_DISTANCE_AS: d}       → KNN 1 @v AS d { ALL }
      @v:[VECTOR_RANGE $k $b]=>{$yield_distance_as:d} → @v:[VECTOR_RANGE 3]
      """;

  private static final String ERRORS =
      """
      (aa                  → Syntax error at offset 3 near the end: expected )
      aa) bb               → Syntax error at offset 2 near ) bb
      aa |                 → expected a word
      "aa                  → expected a closing quote
      %aa                  → expected %
      @t:{}                → expected a tag
      @t:{a @c:{b}         → expected }
      @t:{""}              → Use `INDEXEMPTY` in field creation
      @no:aa               → Unknown field `no`
      @t:aa                → `t` is a TAG field, not TEXT
      @x:aa                → has NOINDEX
      @n:[nan 1]           → expected a number
      @p:[1 91 1 m]        → Invalid GeoFilter lat/lon
      @p:[WITHIN $s]       → GEOSHAPE queries are not supported
      $no                  → No such parameter `no`
      ismissing(@t)        → INDEXMISSING
      aa=>{$slop: 1}       → `slop` is not supported
      w'a?                 → expected a closing quote
      *=>[KNN 1.5 @v $b]   → expected a whole number
      *=>[KNN 1 @v $k]     → blob size (1) does not match
      *=>[KNN 1 @v $nan]   → not finite
      *=>[KNN 1 @v $b AS n] → already exists in schema
      """;

  /** The queries of all tables. */
  static List<String> queries() {
    return rows(DIALECT_1 + DIALECT_2 + ERRORS).stream().map(row -> row[0]).toList();
  }

  @Test
  void parsesDialect1() {
    rows(DIALECT_1).forEach(row -> assertThat(explained(1, row[0])).as(row[0]).isEqualTo(row[1]));
  }

  @Test
  void parsesDialect2() {
    rows(DIALECT_2).forEach(row -> assertThat(explained(2, row[0])).as(row[0]).isEqualTo(row[1]));
  }

  @Test
  void saysWhatIsWrong() {
    rows(ERRORS).forEach(row -> assertRefused(row[0], row[1]));
  }

  @Test
  void limitsDepthPartsAndBytes() {
    int groups = Grammar.MAX_DEPTH - 1;
    assertThat(explained(2, "(".repeat(groups) + "aa" + ")".repeat(groups))).isEqualTo("aa");

    for (String opening : List.of("(", "-", "~", "@f:")) {
      assertRefused(opening.repeat(10_000) + "aa", "levels deep");
    }
    assertRefused("@c:{" + "x|".repeat(QueryScanner.MAX_PARTS) + "x}", "parts");
    assertRefused("@" + "f|".repeat(999) + "f:(" + "aa ".repeat(300) + ")", "pairs");
    assertRefused("x".repeat(QueryScanner.MAX_BYTES + 1), "bytes");
    assertRefused("$b" + " ".repeat(QueryScanner.MAX_BYTES - 2), "bytes");
  }

  private static void assertRefused(String query, String error) {
    assertThatThrownBy(() -> Samples.parse(2, query), "%s", error)
        .isInstanceOf(CommandException.class)
        .hasMessageContaining(error);
  }

  /** On one line, without the default fields and the stems. */
  private static String explained(int dialect, String query) {
    return Explanation.of(Samples.parse(dialect, query))
        .replaceAll("@f\\|g:| \\(stem \\w+\\)", "")
        .replaceAll("\\s+", " ")
        .strip();
  }

  private static List<String[]> rows(String table) {
    return table.lines().map(line -> line.split(" +→ ", -1)).toList();
  }
}
