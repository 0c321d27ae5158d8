package heartwood.engine.search.schema;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.search.schema.Field.Flag;
import heartwood.engine.search.schema.VectorOptions.Algorithm;
import heartwood.engine.search.schema.VectorOptions.ElementType;
import heartwood.engine.search.schema.VectorOptions.Metric;
import heartwood.resp.DoubleText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Reads one field of a schema. Its options may come in any order. Stateless. */
final class FieldParser {
  private static final int MAX_DIMENSIONS = 32_768;
  private static final int MAX_VECTOR_WORDS = 64;
  private static final Set<String> TUNING =
      Set.of("INITIAL_CAP", "BLOCK_SIZE", "M", "EF_CONSTRUCTION", "EF_RUNTIME", "EPSILON");
  private static final Set<String> AFTER_IDENTIFIER =
      Set.of("AS", "TAG", "NUMERIC", "TEXT", "GEO", "VECTOR");

  private FieldParser() {}

  static Field parse(Words words, int position, IndexedType keyType) {
    String identifier = words.next("SCHEMA");
    String attribute = words.tryTake("AS") ? words.next("AS") : identifier;
    FieldType type = type(words, attribute);
    VectorOptions vector = type == FieldType.VECTOR ? vector(words) : null;
    List<Flag> allowed = Arrays.stream(Flag.values()).filter(flag -> fits(flag, type)).toList();
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    boolean isJson = keyType == IndexedType.JSON;
    String separator = type == FieldType.TAG && !isJson ? "," : "";
    double weight = 1;
    while (true) {
      Flag flag = words.tryTake(allowed);
      if (flag != null) {
        flags.add(flag);
      } else if (AFTER_IDENTIFIER.contains(words.peek(1))) {
        break; // The next field may be named "weight".
      } else if (type == FieldType.TEXT && words.tryTake("WEIGHT")) {
        weight = words.number("WEIGHT", 0, Integer.MAX_VALUE);
      } else if (type == FieldType.TAG && words.tryTake("SEPARATOR")) {
        separator = words.next("SEPARATOR");
        Errors.require(
            separator.length() == 1 || (isJson && separator.isEmpty()),
            "Tag separator must be a single character");
      } else if (words.tryTake("PHONETIC")) {
        throw Words.unsupported("PHONETIC");
      } else {
        break;
      }
    }
    Errors.require(
        !flags.contains(Flag.NOINDEX) || !flags.contains(Flag.INDEXMISSING),
        "Field cannot be defined with both `NOINDEX` and `INDEXMISSING`");
    if (!flags.contains(Flag.SORTABLE)) {
      Errors.require(!flags.contains(Flag.UNF), "Field cannot have `UNF` without `SORTABLE`");
    } else if (isJson || type == FieldType.NUMERIC || flags.contains(Flag.CASESENSITIVE)) {
      flags.add(Flag.UNF);
    }
    return new Field(position, identifier, attribute, type, flags, separator, weight, vector);
  }

  private static FieldType type(Words words, String attribute) {
    if (words.tryTake("GEOSHAPE")) {
      throw Words.unsupported("GEOSHAPE");
    }
    FieldType type = words.tryTake(List.of(FieldType.values()));
    if (type == null) {
      throw new CommandException(
          "Invalid field type for field `" + ByteStrings.shown(attribute) + "`");
    }
    return type;
  }

  private static boolean fits(Flag flag, FieldType type) {
    return switch (flag) {
      case CASESENSITIVE -> type == FieldType.TAG;
      case NOSTEM -> type == FieldType.TEXT;
      case WITHSUFFIXTRIE, INDEXEMPTY -> type == FieldType.TAG || type == FieldType.TEXT;
      case SORTABLE, UNF, NOINDEX -> type != FieldType.VECTOR;
      case INDEXMISSING -> true;
    };
  }

  private static VectorOptions vector(Words words) {
    Algorithm algorithm = words.oneOf("VECTOR", Algorithm.values());
    Words pairs = new Words(words.counted("VECTOR", MAX_VECTOR_WORDS));
    ElementType elementType = null;
    Metric metric = null;
    int dimensions = 0;
    List<String> tuning = new ArrayList<>();
    while (pairs.hasNext()) {
      String name = pairs.peek(0);
      String written = pairs.next("VECTOR");
      switch (name) {
        case "TYPE" -> elementType = pairs.oneOf(name, ElementType.values());
        case "DIM" -> dimensions = pairs.integer(name, 1, MAX_DIMENSIONS);
        case "DISTANCE_METRIC" -> metric = pairs.oneOf(name, Metric.values());
        default -> {
          if (!TUNING.contains(name)) {
            throw Words.unsupported("the vector option " + written);
          }
          double value = pairs.number(name, 0, Integer.MAX_VALUE);
          tuning.add(name);
          tuning.add(
              value == (int) value ? Integer.toString((int) value) : DoubleText.of(value, false));
        }
      }
    }
    if (elementType == null || dimensions == 0 || metric == null) {
      throw new CommandException(
          "Missing mandatory parameter: a vector needs TYPE, DIM and DISTANCE_METRIC");
    }
    return new VectorOptions(algorithm, elementType, dimensions, metric, tuning);
  }
}
