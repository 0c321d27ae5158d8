package heartwood.engine.search.schema;

import static heartwood.engine.search.schema.SearchSyntax.counted;
import static heartwood.engine.search.schema.SearchSyntax.cursorOver;
import static heartwood.engine.search.schema.SearchSyntax.number;
import static heartwood.engine.search.schema.SearchSyntax.oneOf;
import static heartwood.engine.search.schema.SearchSyntax.unsupported;
import static heartwood.engine.search.schema.SearchSyntax.upperCase;
import static heartwood.engine.search.schema.SearchSyntax.word;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandException.Kind;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.search.text.CaseFolding;
import heartwood.engine.search.text.StopWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the arguments of FT.CREATE and FT.ALTER. Each method throws a {@link CommandException} for
 * a definition that is malformed, too large or not supported. Stateless.
 */
public final class DefinitionParser {
  private static final int MAX_NAME_BYTES = 400;
  private static final int MAX_FIELDS = 1024;
  private static final int MAX_PREFIXES = 128;
  private static final int MAX_STOP_WORDS = 1024;
  private static final int MAX_BYTES = 128 << 10;
  private static final String TOO_LARGE = "ERR an index definition is limited to 128 KiB";

  private DefinitionParser() {}

  /** FT.CREATE index [option ...] SCHEMA field [field ...] */
  public static IndexDefinition create(Arguments args) {
    return requireSmall(parse(wordsOf(args, 1)));
  }

  /** FT.ALTER index SCHEMA ADD field [field ...]: returns the longer definition. */
  public static IndexDefinition alter(IndexDefinition old, Arguments args) {
    OptionCursor head = cursorOver(wordsOf(args, 2));
    if (head.tryTake("skipinitialscan")) {
      throw unsupported("SKIPINITIALSCAN");
    }
    Errors.require(head.tryTake("schema"), "ALTER must be followed by SCHEMA");
    Errors.require(head.tryTake("add"), "Unknown action passed to ALTER SCHEMA");
    Errors.require(head.hasNext(), "No fields provided");
    List<String> words = new ArrayList<>(DefinitionCodec.arguments(old));
    words.addAll(wordsOf(args, 4));
    IndexDefinition altered = parse(words);
    int oldCount = old.fields().size();
    Errors.require(
        altered.fields().size() > oldCount
            && altered.fields().subList(0, oldCount).equals(old.fields()),
        "ADD must be followed by a field, not by an option");
    return requireSmall(altered);
  }

  private static List<String> wordsOf(Arguments args, int first) {
    List<String> words = new ArrayList<>();
    long bytes = 0;
    for (int i = first; i < args.count(); i++) {
      bytes += 1 + args.length(i);
      Errors.require(bytes <= MAX_BYTES, TOO_LARGE);
      words.add(ByteStrings.of(args, i));
    }
    return words;
  }

  private static IndexDefinition requireSmall(IndexDefinition definition) {
    Errors.require(DefinitionCodec.encode(definition).length <= MAX_BYTES, TOO_LARGE);
    return definition;
  }

  /** Reads the arguments of FT.CREATE from the index's name on. */
  static IndexDefinition parse(List<String> arguments) {
    OptionCursor words = cursorOver(arguments);
    String name = word(words, "FT.CREATE");
    Errors.require(
        name.length() <= MAX_NAME_BYTES,
        "ERR an index name is limited to " + MAX_NAME_BYTES + " bytes");
    IndexedType keyType = IndexedType.HASH;
    List<String> prefixes = List.of();
    Set<String> stopWords = StopWords.DEFAULT;
    double score = 1;
    Set<String> options = new TreeSet<>();
    while (!words.tryTake("schema")) {
      Errors.require(words.hasNext(), "No schema found");
      String written = word(words, "FT.CREATE");
      String option = upperCase(written);
      switch (option) {
        case "ON" -> keyType = oneOf(words, option, IndexedType.values());
        case "PREFIX" -> prefixes = counted(words, option, MAX_PREFIXES);
        case "STOPWORDS" -> stopWords = folded(counted(words, option, MAX_STOP_WORDS));
        case "SCORE" -> score = number(words, option, 0, 1);
        case "LANGUAGE" -> {
          if (!words.tryTake("english")) {
            throw unsupported("LANGUAGE " + word(words, option));
          }
        }
        case "MAXTEXTFIELDS", "NOHL", "NOOFFSETS" -> options.add(option);
        case "FILTER",
            "LANGUAGE_FIELD",
            "SCORE_FIELD",
            "PAYLOAD_FIELD",
            "TEMPORARY",
            "SKIPINITIALSCAN",
            "NOFIELDS",
            "NOFREQS",
            "INDEXALL" ->
            throw unsupported(option);
        default ->
            throw new CommandException("Unknown argument `" + ByteStrings.shown(written) + "`");
      }
    }
    prefixes = prefixes.isEmpty() ? List.of("") : prefixes;
    return new IndexDefinition(
        name, keyType, prefixes, stopWords, score, List.copyOf(options), fields(words, keyType));
  }

  private static Set<String> folded(List<String> words) {
    return new TreeSet<>(words.stream().map(CaseFolding::fold).toList());
  }

  private static List<Field> fields(OptionCursor words, IndexedType keyType) {
    Errors.require(words.hasNext(), "Fields arguments are missing");
    List<Field> fields = new ArrayList<>();
    Set<String> attributes = new TreeSet<>();
    while (words.hasNext()) {
      Errors.require(fields.size() < MAX_FIELDS, "Schema is limited to " + MAX_FIELDS + " fields");
      Field field = FieldParser.parse(words, fields.size(), keyType);
      if (!attributes.add(field.attribute())) {
        throw new CommandException(
            Kind.DUPLICATE_FIELD,
            "Duplicate field in schema - " + ByteStrings.shown(field.attribute()));
      }
      fields.add(field);
    }
    return fields;
  }
}
