package heartwood.engine.search.schema;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.TreeSink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DocumentsTest {
  private static final String VECTOR = "VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

  private final DataServer server = new DataServer();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          f TAG                 | B , a,,b         | tags=[a, b], sortText=B , a,,b
          f TAG INDEXEMPTY      | a,               | tags=[, a]
          f TAG CASESENSITIVE   | A,a              | tags=[A, a]
          f TEXT SORTABLE       | The Red-Fox      | texts=[[red, fox]], sortText=the red-fox
          f NUMERIC             | -0               | [0.0]
          f NUMERIC             | -inf             | [-Infinity]
          f GEO                 | 1.5, 2           | longitude=1.5, latitude=2.0
          $.f TAG               | ["A,b",true,null] | tags=[a,b, true]
          $.f TEXT SORTABLE     | ["Big cat","dog"] | texts=[[big, cat], [dog]], sortText=Big cat
          $.f[*].n NUMERIC      | [{"n":2},{"n":-0.0}] | [2.0, 0.0]
          $.f NUMERIC           | null             | null
          """)
  void valuesAreNormalisedAndSurviveTheirEncoding(String field, String value, String expected) {
    IndexDefinition definition = definitionOf(field);
    Field only = definition.fields().get(0);

    Document document = extract(field, value);

    assertThat(document.failure()).isNull();
    assertThat(String.valueOf(document.values(only))).contains(expected);
    ByteBuffer encoded = ByteBuffer.wrap(DocumentCodec.encode(definition, document));
    assertThat(DocumentCodec.decode(definition, encoded).values(only))
        .isEqualTo(document.values(only));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          f NUMERIC   | nan        | not a number
          f NUMERIC   | 1d         | not a number
          f GEO       | 0,89       | not a valid longitude,latitude
          f GEO       | 5          | not a valid longitude,latitude
          f VECTOR    | 1234567    | DIM and TYPE
          $.f VECTOR  | [1,2,3]    | DIM and TYPE
          $.f VECTOR  | [1]        | DIM and TYPE
          $.f VECTOR  | [1,1e300]  | an infinity
          $.f NUMERIC | "1"        | a string cannot be indexed as NUMERIC
          $.f TAG     | 1          | a number cannot be indexed as TAG
          $.f TEXT    | [["a"]]    | a nested array
          """)
  void aWrongValueFailsTheDocument(String field, String value, String reason) {
    assertThat(extract(field.replace("VECTOR", VECTOR), value).failure()).contains(reason);
  }

  @Test
  void aPathMaySelectSeveralVectors() {
    String field = "$.f[*] " + VECTOR;

    assertThat(extract(field, "[[2,0],[0,2]]").vectors(definitionOf(field).fields().get(0)))
        .containsExactly(
            new byte[] {0, 0, 0, 64, 0, 0, 0, 0}, new byte[] {0, 0, 0, 0, 0, 0, 0, 64});
  }

  @Test
  void aDocumentOverALimitFailsWithoutAnException() {
    String deep = "[".repeat(100) + "]".repeat(100);

    assertThat(extract("f TAG", "a,".repeat(4096)).failure()).isNull();
    assertThat(extract("f TAG", "a,".repeat(4097)).failure()).contains("4096 values");
    assertThat(extract("f TEXT", "x".repeat((2 << 20) + 1)).failure()).contains("2 MiB");
    assertThat(extract("$..*..*..*..*..*..*.x TAG", deep).failure()).contains("too many steps");
  }

  private static IndexDefinition definitionOf(String field) {
    return DefinitionParserTest.create(
        (field.startsWith("$") ? "ON JSON " : "") + "SCHEMA " + field);
  }

  /** The document of a key whose field or member {@code f} has a value. */
  private Document extract(String field, String value) {
    call("DEL", "k");
    if (field.startsWith("$")) {
      call("JSON.SET", "k", "$", "{\"f\":" + value + "}");
    } else {
      call("HSET", "k", "f", value);
    }
    List<@Nullable Document> found = new ArrayList<>();
    server.executor.lifecycle().begin(server.store.write(++server.revision), server.context());
    server.executor.run(
        (args, keyspace, reply) ->
            found.add(
                Documents.extract(definitionOf(field), keyspace, keyspace.find(args.bytes(1)))),
        Arguments.of("GET", "k"),
        0,
        new TreeSink());
    server.executor.lifecycle().discard();
    return requireNonNull(found.get(0));
  }

  private void call(String... words) {
    server.call(Arrays.stream(words).map(ByteStrings::bytes).toArray(byte[][]::new));
  }
}
