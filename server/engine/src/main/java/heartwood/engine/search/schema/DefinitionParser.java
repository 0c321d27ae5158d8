package heartwood.engine.search.schema;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandException.Kind;
import heartwood.engine.command.Errors;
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
    Words head = new Words(wordsOf(args, 2));
    if (head.tryTake("SKIPINITIALSCAN")) {
      throw Words.unsupported("SKIPINITIALSCAN");
    }
    Errors.require(head.tryTake("SCHEMA"), "ALTER must be followed by SCHEMA");
    Errors.require(head.tryTake("ADD"), "Unknown action passed to ALTER SCHEMA");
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
    Words words = new Words(arguments);
    String name = words.next("FT.CREATE");
    Errors.require(
        name.length() <= MAX_NAME_BYTES,
        "ERR an index name is limited to " + MAX_NAME_BYTES + " bytes");
    IndexedType keyType = IndexedType.HASH;
    List<String> prefixes = List.of();
    Set<String> stopWords = StopWords.DEFAULT;
    double score = 1;
    Set<String> options = new TreeSet<>();
    while (!words.tryTake("SCHEMA")) {
      Errors.require(words.hasNext(), "No schema found");
      String option = words.peek(0);
      String written = words.next(option);
      switch (option) {
        case "ON" -> keyType = words.oneOf(option, IndexedType.values());
        case "PREFIX" -> prefixes = words.counted(option, MAX_PREFIXES);
        case "STOPWORDS" -> stopWords = folded(words.counted(option, MAX_STOP_WORDS));
        case "SCORE" -> score = words.number(option, 0, 1);
        case "LANGUAGE" -> {
          if (!words.tryTake("ENGLISH")) {
            throw Words.unsupported("LANGUAGE " + words.next(option));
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
            throw Words.unsupported(option);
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

  private static List<Field> fields(Words words, IndexedType keyType) {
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
