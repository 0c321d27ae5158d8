package heartwood.engine.search.schema;

import static heartwood.engine.search.schema.SearchSyntax.counted;
import static heartwood.engine.search.schema.SearchSyntax.cursorOver;
import static heartwood.engine.search.schema.SearchSyntax.integer;
import static heartwood.engine.search.schema.SearchSyntax.number;
import static heartwood.engine.search.schema.SearchSyntax.oneOf;
import static heartwood.engine.search.schema.SearchSyntax.unsupported;
import static heartwood.engine.search.schema.SearchSyntax.upperCase;
import static heartwood.engine.search.schema.SearchSyntax.word;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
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

  static Field parse(OptionCursor words, int position, IndexedType keyType) {
    String identifier = word(words, "SCHEMA");
    String attribute = words.tryTake("as") ? word(words, "AS") : identifier;
    FieldType type = type(words, attribute);
    VectorOptions vector = type == FieldType.VECTOR ? vector(words) : null;
    Flag[] allowed =
        Arrays.stream(Flag.values()).filter(flag -> fits(flag, type)).toArray(Flag[]::new);
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    boolean isJson = keyType == IndexedType.JSON;
    String separator = type == FieldType.TAG && !isJson ? "," : "";
    double weight = 1;
    while (true) {
      Flag flag = words.tryTake(allowed);
      if (flag != null) {
        flags.add(flag);
      } else if (isIdentifierNext(words)) {
        break; // The next field may be named "weight".
      } else if (type == FieldType.TEXT && words.tryTake("weight")) {
        weight = number(words, "WEIGHT", 0, Integer.MAX_VALUE);
      } else if (type == FieldType.TAG && words.tryTake("separator")) {
        separator = word(words, "SEPARATOR");
        Errors.require(
            separator.length() == 1 || (isJson && separator.isEmpty()),
            "Tag separator must be a single character");
      } else if (words.tryTake("phonetic")) {
        throw unsupported("PHONETIC");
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

  /** Whether the next word begins another field, as the word after it shows. */
  private static boolean isIdentifierNext(OptionCursor words) {
    return words.remaining() > 1
        && AFTER_IDENTIFIER.contains(upperCase(ByteStrings.of(words.args(), words.position() + 1)));
  }

  private static FieldType type(OptionCursor words, String attribute) {
    if (words.tryTake("geoshape")) {
      throw unsupported("GEOSHAPE");
    }
    FieldType type = words.tryTake(FieldType.values());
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

  private static VectorOptions vector(OptionCursor words) {
    Algorithm algorithm = oneOf(words, "VECTOR", Algorithm.values());
    OptionCursor pairs = cursorOver(counted(words, "VECTOR", MAX_VECTOR_WORDS));
    ElementType elementType = null;
    Metric metric = null;
    int dimensions = 0;
    List<String> tuning = new ArrayList<>();
    while (pairs.hasNext()) {
      String written = word(pairs, "VECTOR");
      String name = upperCase(written);
      switch (name) {
        case "TYPE" -> elementType = oneOf(pairs, name, ElementType.values());
        case "DIM" -> dimensions = integer(pairs, name, 1, MAX_DIMENSIONS);
        case "DISTANCE_METRIC" -> metric = oneOf(pairs, name, Metric.values());
        default -> {
          if (!TUNING.contains(name)) {
            throw unsupported("the vector option " + written);
          }
          double value = number(pairs, name, 0, Integer.MAX_VALUE);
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
