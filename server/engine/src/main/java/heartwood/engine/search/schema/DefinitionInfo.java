package heartwood.engine.search.schema;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.search.schema.Field.Flag;
import heartwood.engine.search.text.StopWords;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The definition's part of FT.INFO. Clients read it by position, so its order is fixed. Libraries
 * rebuild a definition from it and compare that with their own, so it shows a default only where
 * RediSearch does. Immutable.
 *
 * @param isLogged whether a logged command asks. That gets the definition as it is stored, because
 *     every release must compute the same reply
 */
public record DefinitionInfo(IndexDefinition definition, boolean isLogged) {
  /** How many pairs {@link #reply} writes. */
  public static final int PAIRS = 4;

  /** With more indexed TEXT fields, RediSearch adds MAXTEXTFIELDS. */
  private static final int NARROW_TEXT_FIELDS = 32;

  private static final List<Flag> FLAG_ORDER =
      List.of(
          Flag.CASESENSITIVE,
          Flag.SORTABLE,
          Flag.UNF,
          Flag.NOSTEM,
          Flag.NOINDEX,
          Flag.WITHSUFFIXTRIE,
          Flag.INDEXEMPTY,
          Flag.INDEXMISSING);

  /** The only tuning options that RediSearch shows, each with its default. */
  private static final List<String> HNSW_DEFAULTS =
      List.of("M", "16", "EF_CONSTRUCTION", "200", "EF_RUNTIME", "10");

  /** Writes the first pairs of the reply. */
  public void reply(ReplySink reply) {
    pair("index_name", definition.name(), reply);
    pair("index_options", isLogged ? definition.options() : impliedOptions(), reply);
    reply.bulk("index_definition");
    reply.map(isLogged ? 3 : 4);
    pair("key_type", definition.keyType().name(), reply);
    pair("prefixes", definition.prefixes(), reply);
    reply.bulk("default_score"); // RediSearch leaves out 0, but released importers need it.
    reply.doubleValue(definition.score());
    if (!isLogged) {
      pair("indexes_all", "false", reply);
    }
    reply.bulk("attributes");
    reply.array(definition.fields().size());
    definition.fields().forEach(field -> replyField(field, reply));
  }

  public boolean showsStopWords() {
    return isLogged || !definition.stopWords().equals(StopWords.DEFAULT);
  }

  private List<String> impliedOptions() {
    List<String> given = definition.options();
    List<String> options = new ArrayList<>();
    if (given.contains("NOOFFSETS")) {
      options.add("NOOFFSETS");
    }
    if (given.contains("NOOFFSETS") || given.contains("NOHL")) {
      options.add("NOHL");
    }
    long textCount =
        definition.fields().stream()
            .filter(field -> field.type() == FieldType.TEXT && !field.has(Flag.NOINDEX))
            .count();
    if (given.contains("MAXTEXTFIELDS") || textCount > NARROW_TEXT_FIELDS) {
      options.add("MAXTEXTFIELDS");
    }
    return options;
  }

  private void replyField(Field field, ReplySink reply) {
    Collection<Flag> order = isLogged ? field.flags() : FLAG_ORDER;
    List<String> flags = order.stream().filter(field::has).map(Flag::name).toList();
    int pairs =
        switch (field.type()) {
          case NUMERIC, GEO -> 3;
          case TAG, TEXT -> 4;
          case VECTOR -> 7 + tuningOf(field.vector()).size() / 2;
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

  private void replyPairs(Field field, ReplySink reply) {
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

  private void replyVector(VectorOptions vector, ReplySink reply) {
    pair("algorithm", vector.algorithm().name(), reply);
    pair("data_type", vector.elementType().name(), reply);
    field(reply, "dim", vector.dimensions());
    pair("distance_metric", vector.metric().name(), reply);
    List<String> tuning = tuningOf(vector);
    for (int i = 0; i < tuning.size(); i += 2) {
      String name = tuning.get(i);
      double value = Decimals.parse(tuning.get(i + 1));
      reply.bulk(name.equals("M") ? name : name.toLowerCase(Locale.ROOT));
      if (value == (int) value) {
        reply.integer((int) value);
      } else {
        reply.doubleValue(value);
      }
    }
  }

  private List<String> tuningOf(VectorOptions vector) {
    if (isLogged) {
      return vector.tuning();
    }
    List<String> shown =
        new ArrayList<>(
            vector.algorithm() == VectorOptions.Algorithm.HNSW ? HNSW_DEFAULTS : List.of());
    for (int i = 0; i < shown.size(); i += 2) {
      int given = vector.tuning().lastIndexOf(shown.get(i));
      if (given >= 0) {
        shown.set(i + 1, vector.tuning().get(given + 1));
      }
    }
    return shown;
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
