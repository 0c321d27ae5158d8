package heartwood.engine.search.schema;

import heartwood.engine.search.text.StopWords;
import heartwood.resp.DoubleText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * Turns a definition back into arguments of FT.CREATE. It is also stored as these: their count, and
 * then the length and the bytes of each. Counts and lengths are varints. Stateless.
 */
public final class DefinitionCodec {
  private DefinitionCodec() {}

  public static byte[] encode(IndexDefinition definition) {
    List<String> words = arguments(definition);
    ByteBuffer out = ByteBuffer.allocate(ValuesCodec.lengthOf(words));
    ValuesCodec.putStrings(out, words);
    return out.array();
  }

  /** Leaves the buffer's position unchanged. */
  public static IndexDefinition decode(ByteBuffer encoded) {
    return DefinitionParser.parse(ValuesCodec.getStrings(encoded.duplicate()));
  }

  /** The arguments from the index's name on, in an order that RediSearch accepts too. */
  public static List<String> arguments(IndexDefinition definition) {
    List<String> words = new ArrayList<>();
    Collections.addAll(words, definition.name(), "ON", definition.keyType().name());
    addCounted(words, "PREFIX", definition.prefixes());
    if (definition.score() != 1) {
      Collections.addAll(words, "SCORE", DoubleText.of(definition.score(), false));
    }
    words.addAll(definition.options());
    if (!definition.stopWords().equals(StopWords.DEFAULT)) {
      addCounted(words, "STOPWORDS", definition.stopWords());
    }
    words.add("SCHEMA");
    definition.fields().forEach(field -> addField(words, field));
    return words;
  }

  private static void addField(List<String> words, Field field) {
    Collections.addAll(words, field.identifier(), "AS", field.attribute(), field.type().name());
    if (field.type() == FieldType.VECTOR) {
      VectorOptions vector = field.vector();
      List<String> pairs = new ArrayList<>(List.of("TYPE", vector.elementType().name()));
      Collections.addAll(pairs, "DIM", Integer.toString(vector.dimensions()));
      Collections.addAll(pairs, "DISTANCE_METRIC", vector.metric().name());
      pairs.addAll(vector.tuning());
      addCounted(words, vector.algorithm().name(), pairs);
    } else if (!field.separator().isEmpty()) {
      Collections.addAll(words, "SEPARATOR", field.separator());
    } else if (field.weight() != 1) {
      Collections.addAll(words, "WEIGHT", DoubleText.of(field.weight(), false));
    }
    field.flags().forEach(flag -> words.add(flag.name()));
  }

  private static void addCounted(List<String> words, String option, Collection<String> values) {
    Collections.addAll(words, option, Integer.toString(values.size()));
    words.addAll(values);
  }
}
