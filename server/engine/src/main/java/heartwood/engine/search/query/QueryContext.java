package heartwood.engine.search.query;

import heartwood.engine.command.CommandException;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.version.Feature;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the meaning of a query depends on, and its meters. See {@link QueryParser}. */
record QueryContext(
    IndexDefinition index,
    Map<String, byte[]> parameters,
    int dialect,
    boolean isVerbatim,
    boolean isStrict,
    Predicate<Feature> features,
    LongConsumer steps,
    LongConsumer memory) {
  private static final int STEPS_A_FIELD = 10;

  /** The indexed field of a name. Null if dialect 1 finds nothing in it, where others fail. */
  @Nullable Field field(String name, FieldType type) {
    Field field = find(name);
    return dialect == 1 && !isStrict && (field == null || field.type() != type)
        ? null
        : requireField(name, type);
  }

  boolean has(Feature feature) {
    return features.test(feature);
  }

  Field requireField(String name, FieldType type) {
    Field field = requireField(name);
    if (field.type() != type) {
      throw new CommandException(
          "Syntax error: " + shown(name) + " is a " + field.type() + " field, not " + type);
    }
    return field;
  }

  Field requireField(String name) {
    Field field = find(name);
    if (field == null) {
      throw new CommandException("Unknown field " + shown(name));
    } else if (field.has(Field.Flag.NOINDEX)) {
      throw new CommandException("Field " + shown(name) + " has NOINDEX, and cannot be searched");
    }
    return field;
  }

  static String shown(String name) {
    return "`" + ByteStrings.shown(name) + "`";
  }

  private @Nullable Field find(String name) {
    steps.accept((long) STEPS_A_FIELD * index.fields().size());
    return index.field(name);
  }
}
