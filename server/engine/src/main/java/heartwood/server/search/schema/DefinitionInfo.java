package heartwood.server.search.schema;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** The definition's part of FT.INFO. Clients read it by position, so its order is fixed. */
public final class DefinitionInfo {
  /** How many pairs {@link #reply} writes. */
  public static final int PAIRS = 4;

  private DefinitionInfo() {}

  /** Writes the first pairs of the reply. */
  public static void reply(IndexDefinition definition, ReplySink reply) {
    pair("index_name", definition.name(), reply);
    pair("index_options", definition.options(), reply);
    reply.bulk("index_definition");
    reply.map(3);
    pair("key_type", definition.keyType().name(), reply);
    pair("prefixes", definition.prefixes(), reply);
    reply.bulk("default_score");
    reply.doubleValue(definition.score());
    reply.bulk("attributes");
    reply.array(definition.fields().size());
    definition.fields().forEach(field -> replyField(field, reply));
  }

  /** Writes one pair. */
  public static void replyStopWords(IndexDefinition definition, ReplySink reply) {
    pair("stopwords_list", definition.stopWords(), reply);
  }

  private static void replyField(Field field, ReplySink reply) {
    List<String> flags = field.flags().stream().map(Field.Flag::name).toList();
    int pairs =
        switch (field.type()) {
          case NUMERIC, GEO -> 3;
          case TAG, TEXT -> 4;
          case VECTOR -> 7 + field.vector().tuning().size() / 2;
        };
    if (reply.version() == RespVersion.RESP3) {
      reply.map(pairs + 1);
      replyPairs(field, reply);
      pair("flags", flags, reply);
    } else {
      reply.array(2 * pairs + flags.size());
      replyPairs(field, reply);
      flags.forEach(reply::bulk);
    }
  }

  private static void replyPairs(Field field, ReplySink reply) {
    pair("identifier", field.identifier(), reply);
    pair("attribute", field.attribute(), reply);
    pair("type", field.type().name(), reply);
    if (field.type() == FieldType.TAG) {
      pair("SEPARATOR", field.separator(), reply);
    } else if (field.type() == FieldType.TEXT) {
      reply.bulk("WEIGHT");
      reply.doubleValue(field.weight());
    } else if (field.type() == FieldType.VECTOR) {
      replyVector(field.vector(), reply);
    }
  }

  private static void replyVector(VectorOptions vector, ReplySink reply) {
    pair("algorithm", vector.algorithm().name(), reply);
    pair("data_type", vector.elementType().name(), reply);
    reply.bulk("dim");
    reply.integer(vector.dimensions());
    pair("distance_metric", vector.metric().name(), reply);
    for (int i = 0; i < vector.tuning().size(); i += 2) {
      String name = vector.tuning().get(i);
      double value = Decimals.parse(vector.tuning().get(i + 1));
      reply.bulk(name.equals("M") ? name : name.toLowerCase(Locale.ROOT));
      if (value == (int) value) {
        reply.integer((int) value);
      } else {
        reply.doubleValue(value);
      }
    }
  }

  private static void pair(String name, String value, ReplySink reply) {
    reply.bulk(name);
    reply.bulk(ByteStrings.bytes(value));
  }

  /** Writes a name, and an array of strings that have one char for each byte. */
  public static void pair(String name, Collection<String> values, ReplySink reply) {
    reply.bulk(name);
    reply.array(values.size());
    values.forEach(value -> reply.bulk(ByteStrings.bytes(value)));
  }
}
