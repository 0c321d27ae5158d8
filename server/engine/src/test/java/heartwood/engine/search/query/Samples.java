package heartwood.engine.search.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.engine.search.schema.DefinitionParser;
import heartwood.engine.search.schema.FieldValues;
import heartwood.engine.search.schema.IndexDefinition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** An index with a field of each kind, its documents, and the parameters of queries. */
final class Samples {
  static final String CREATE =
      "FT.CREATE i SCHEMA f TEXT WEIGHT 2 g TEXT NOSTEM INDEXEMPTY t TAG n NUMERIC INDEXMISSING"
          + " p GEO v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2"
          + " c TAG CASESENSITIVE INDEXEMPTY x TEXT NOINDEX";
  static final IndexDefinition INDEX = index(CREATE);
  static final Map<String, byte[]> PARAMETERS =
      Map.of(
          "k",
          "3".getBytes(UTF_8),
          "s",
          "A|b}".getBytes(UTF_8),
          "b",
          floats(1, 2),
          "nan",
          floats(1, Float.NaN));

  private Samples() {}

  static IndexDefinition index(String create) {
    return DefinitionParser.create(Arguments.of(create.split(" ", -1)));
  }

  static ParsedQuery parse(int dialect, String query) {
    return new QueryParser(
            INDEX, PARAMETERS, dialect, false, false, feature -> true, steps -> {}, bytes -> {})
        .parse(query.getBytes(UTF_8));
  }

  static FieldValues texts(String... texts) {
    return new FieldValues.Texts(
        Stream.of(texts).map(text -> List.of(text.split(" ", -1))).toList(), null);
  }

  static byte[] floats(float... numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * numbers.length);
    bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(numbers);
    return bytes.array();
  }
}
