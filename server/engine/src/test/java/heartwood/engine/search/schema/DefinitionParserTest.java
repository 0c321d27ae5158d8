package heartwood.engine.search.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.TreeSink;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefinitionParserTest {
  @ParameterizedTest
  @CsvSource({
    "ON HASH, No schema found",
    "SCHEMA, Fields arguments are missing",
    "FAST SCHEMA a TAG, Unknown argument `FAST`",
    "PREFIX 9 a SCHEMA a TAG, Bad arguments for PREFIX",
    "SCORE nan SCHEMA a TAG, Bad arguments for SCORE",
    "LANGUAGE german SCHEMA a TEXT, ERR LANGUAGE german is not supported",
    "skipinitialscan SCHEMA a TEXT, ERR SKIPINITIALSCAN is not supported",
    "SCHEMA a TEXT PHONETIC dm:en, ERR PHONETIC is not supported",
    "SCHEMA a TAG b AS a TEXT, Duplicate field in schema - a",
    "SCHEMA a NUMERIC NOSTEM, Invalid field type for field `NOSTEM`",
    "SCHEMA a TAG SEPARATOR ab, Tag separator must be a single character",
    "SCHEMA a VECTOR FLAT 2 DIM 3, Missing mandatory parameter",
    "SCHEMA a VECTOR FLAT 2 DIM 0, Bad arguments for DIM",
    "SCHEMA a VECTOR FLAT 2 TYPE INT8, ERR TYPE INT8 is not supported"
  })
  void aBadDefinitionIsRefusedByName(String words, String error) {
    assertThatThrownBy(() -> create(words)).hasMessageStartingWith(error);
  }

  @Test
  void aFieldMayHaveTheNameOfAnOptionOrAType() {
    assertThat(create("SCHEMA a TEXT weight NUMERIC SORTABLE text TEXT").fields())
        .extracting(Field::attribute)
        .containsExactly("a", "weight", "text");
  }

  @Test
  void alterAddsFieldsAndChangesNone() {
    IndexDefinition old = create("SCHEMA a TAG");

    assertThat(DefinitionParser.alter(old, arguments("SCHEMA ADD b GEO")))
        .isEqualTo(create("SCHEMA a TAG b GEO"));
    assertThatThrownBy(() -> DefinitionParser.alter(old, arguments("SCHEMA ADD NOINDEX b GEO")))
        .hasMessageContaining("not by an option");
  }

  /** A stored definition that does not decode would stop every node. */
  @Test
  void whateverIsAcceptedDecodesToItself() {
    String[] names =
        "a,b,,\377,as,tag,weight,separator,sortable,unf,nostem,phonetic,schema".split(",", -1);
    String[] types = {
      "TAG",
      "TEXT",
      "NUMERIC",
      "GEO",
      "VECTOR HNSW 8 dim 2 epsilon 1e-9 type float64 distance_metric ip"
    };
    String[] options = {"", "", " SORTABLE", " INDEXMISSING", " WEIGHT 1e-7", " SEPARATOR \0"};
    Random random = new Random(1);
    Function<String[], String> any = words -> words[random.nextInt(words.length)];
    int accepted = 0;
    for (int i = 0; i < 2000; i++) {
      StringBuilder words = new StringBuilder(random.nextBoolean() ? "ON JSON" : "SCORE 0.1");
      words.append(" STOPWORDS 1 ").append(any.apply(names)).append(" SCHEMA");
      for (int field = 0; field < 2; field++) {
        words.append(' ').append(any.apply(names));
        words.append(random.nextBoolean() ? "" : " AS " + any.apply(names));
        words.append(' ').append(any.apply(types)).append(any.apply(options));
      }
      IndexDefinition definition;
      try {
        definition = create(words.toString());
      } catch (CommandException refused) {
        continue;
      }
      accepted++;
      assertThat(DefinitionCodec.decode(ByteBuffer.wrap(DefinitionCodec.encode(definition))))
          .isEqualTo(definition);
    }
    assertThat(accepted).isGreaterThan(500);
  }

  @Test
  void infoHasTheOrderThatClientsReadByPosition() {
    TreeSink reply = new TreeSink();
    reply.map(DefinitionInfo.PAIRS);

    new DefinitionInfo(
            create(
                "PREFIX 1 p SCHEMA a TEXT SORTABLE v VECTOR HNSW 8 M 4 DIM 2 TYPE FLOAT32 DISTANCE_METRIC L2"),
            true)
        .reply(reply);

    assertThat(reply.take().toString().replaceAll("[\",]", ""))
        .isEqualTo(
            "[index_name i index_options [] index_definition [key_type HASH prefixes [p]"
                + " default_score 1] attributes [[identifier a attribute a type TEXT WEIGHT 1"
                + " SORTABLE] [identifier v attribute v type VECTOR algorithm HNSW data_type"
                + " FLOAT32 dim 2 distance_metric L2 M 4]]]");
  }

  static IndexDefinition create(String words) {
    return DefinitionParser.create(arguments(words));
  }

  private static Arguments arguments(String words) {
    return Arguments.of(("command i " + words).split(" ", -1));
  }
}
