package heartwood.engine.search.query;

import heartwood.engine.command.CommandException;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.version.Feature;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Parses the queries of one command. Each method throws {@link CommandException} for a query that
 * is malformed, unsupported or too large. Confined to the thread of its meters.
 */
public final class QueryParser {
  private final QueryContext context;

  /**
   * @param isVerbatim whether words match without stemming
   * @param isStrict whether an unknown field is an error in dialect 1 too
   * @param features those of the cluster version
   * @param steps counts steps of about a nanosecond; may throw
   * @param memory counts bytes that are held until the command ends; may throw
   */
  public QueryParser(
      IndexDefinition index,
      Map<String, byte[]> parameters,
      int dialect,
      boolean isVerbatim,
      boolean isStrict,
      Predicate<Feature> features,
      LongConsumer steps,
      LongConsumer memory) {
    context =
        new QueryContext(index, parameters, dialect, isVerbatim, isStrict, features, steps, memory);
  }

  public ParsedQuery parse(byte[] query) {
    return parse(query, List.of());
  }

  /** Parses a query whose words are searched only in the fields of INFIELDS, if it names any. */
  public ParsedQuery parse(byte[] query, List<String> inFields) {
    List<Field> fields =
        inFields.isEmpty()
            ? Query.Text.fieldsOf(context.index())
            : inFields.stream()
                .distinct()
                .map(name -> context.requireField(name, FieldType.TEXT))
                .toList();
    return new Grammar(new QueryScanner(query, context), context, fields).query();
  }

  public Query numericFilter(String field, String min, String max) {
    return NumberClauses.range(context.field(field, FieldType.NUMERIC), min, max);
  }

  public Query geoFilter(
      String field, String longitude, String latitude, String radius, String unit) {
    return NumberClauses.circle(
        context.field(field, FieldType.GEO), List.of(longitude, latitude, radius, unit));
  }
}
