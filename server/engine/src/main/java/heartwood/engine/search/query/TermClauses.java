package heartwood.engine.search.query;

import heartwood.engine.command.Errors;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.text.CaseFolding;
import heartwood.engine.search.text.TermPattern;
import heartwood.engine.search.text.Tokenizer;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses the conditions on TEXT and TAG fields of one query. Confined to one thread. */
final class TermClauses {
  private static final int MAX_EDITS = 3;

  /** Each word is looked up in each of its fields. */
  private static final int MAX_LOOKUPS = 262_144;

  private static final String NEEDS_INDEXEMPTY =
      "Use `INDEXEMPTY` in field creation in order to index and query for empty strings";

  private final QueryScanner in;
  private final QueryContext context;
  private long lookupCount;

  TermClauses(QueryScanner in, QueryContext context) {
    this.in = in;
    this.context = context;
  }

  /** A word, a pattern, a phrase or a lone star. Null if it has only stop words. */
  @Nullable Query text(List<Field> fields) {
    if (takeWildcardMark()) {
      return anySpelling(
          CaseFolding.fold(wildcard()), each -> inFields(fields, new TermPattern.Wildcard(each)));
    } else if (in.isAt("%")) {
      return fuzzy(fields);
    } else if (in.isAtQuote()) {
      return phrase(fields);
    }
    boolean isOpenAtStart = in.takeAdjacent("*");
    if (isOpenAtStart && !in.isAtWord()) {
      return Query.ALL;
    }
    String word = CaseFolding.fold(in.word());
    boolean isOpenAtEnd = in.takeAdjacent("*");
    boolean isWhole = !isOpenAtStart && !isOpenAtEnd;
    if (isWhole && context.index().stopWords().contains(word)) {
      return null;
    }
    boolean isStemmed = isWhole && !context.isVerbatim();
    return anySpelling(
        word,
        each ->
            inFields(
                fields,
                isStemmed ? TermPattern.formsOf(each) : pattern(isOpenAtStart, each, isOpenAtEnd)));
  }

  private Query anySpelling(String text, Function<String, Query> condition) {
    List<String> spellings =
        context.has(Feature.CORRECTED_QUERIES) ? CaseFolding.spellings(text) : List.of(text);
    return union(spellings.stream().map(condition).toList());
  }

  private static Query union(List<Query> parts) {
    return parts.size() == 1 ? parts.get(0) : new Query.Or(parts);
  }

  /** What follows the opening brace. Without a field it matches nothing. */
  Query tags(@Nullable Field field) {
    List<Query> parts = new ArrayList<>();
    do {
      in.countPart();
      boolean isOpenAtStart = in.take("*");
      in.skipSpaces();
      boolean isWildcard = takeWildcardMark();
      String tag = isWildcard ? wildcard() : tag();
      boolean isOpenAtEnd = in.take("*");
      in.require(!isWildcard || !(isOpenAtStart || isOpenAtEnd), "expected * inside the quotes");
      if (field != null) {
        Function<String, Query> condition =
            each ->
                hasTag(
                    field,
                    isWildcard
                        ? new TermPattern.Wildcard(each)
                        : pattern(isOpenAtStart, each, isOpenAtEnd));
        parts.add(
            field.has(Field.Flag.CASESENSITIVE)
                ? condition.apply(tag)
                : anySpelling(CaseFolding.fold(tag), condition));
      }
    } while (in.take("|"));
    in.expect("}");
    return union(parts);
  }

  private Query hasTag(Field field, TermPattern pattern) {
    requireIndexed(pattern, List.of(field));
    return new Query.Tag(field, pattern);
  }

  private String tag() {
    if (in.isAtQuote()) {
      return in.quotedTag();
    } else if (in.takeAdjacent("$")) {
      return in.tagParameter();
    }
    String tag = in.upTo("{}|*");
    in.require(!tag.isEmpty(), "expected a tag");
    return tag;
  }

  private Query fuzzy(List<Field> fields) {
    int edits = 0;
    while (edits < MAX_EDITS && in.take("%")) {
      edits++;
    }
    in.skipSpaces();
    String word = CaseFolding.fold(in.word());
    in.expect("%".repeat(edits));
    int maxEdits = edits;
    return anySpelling(word, each -> inFields(fields, new TermPattern.Fuzzy(each, maxEdits)));
  }

  private @Nullable Query phrase(List<Field> fields) {
    String text = in.quoted(true);
    in.require(!in.isAt("*"), "a phrase cannot be a prefix");
    Query asWritten = phrase(fields, text);
    return asWritten == null
        ? null
        : anySpelling(
            text,
            each ->
                each.equals(text)
                    ? asWritten
                    : Objects.requireNonNullElse(phrase(fields, each), Query.NONE));
  }

  private @Nullable Query phrase(List<Field> fields, String text) {
    List<String> words = new ArrayList<>(text.isEmpty() ? List.of("") : List.of());
    Tokenizer.forEach(
        ByteStrings.bytes(text),
        context.index().stopWords(),
        word -> {
          in.countPart();
          words.add(word);
        });
    if (words.size() < 2) {
      return words.isEmpty() ? null : inFields(fields, new TermPattern.Exact(words.get(0)));
    }
    countLookups((long) fields.size() * words.size());
    return fields.isEmpty() ? Query.NONE : new Query.Phrase(fields, words);
  }

  private Query inFields(List<Field> fields, TermPattern pattern) {
    if (fields.isEmpty()) {
      return Query.NONE;
    }
    requireIndexed(pattern, fields);
    countLookups(fields.size());
    return new Query.Text(fields, pattern);
  }

  private void countLookups(long more) {
    lookupCount += more;
    Errors.require(
        lookupCount <= MAX_LOOKUPS,
        "Query has more than " + MAX_LOOKUPS + " pairs of a word and a field");
  }

  private void requireIndexed(TermPattern pattern, List<Field> fields) {
    if (pattern.isExact() && pattern.prefix().isEmpty()) {
      context.steps().accept(10L * fields.size());
      Errors.require(
          fields.stream().anyMatch(field -> field.has(Field.Flag.INDEXEMPTY)), NEEDS_INDEXEMPTY);
    }
  }

  /** Takes the w before a quoted pattern. */
  private boolean takeWildcardMark() {
    if (context.dialect() == 1 || !in.isAt("w'")) {
      return false;
    }
    Errors.require(
        context.has(Feature.SEARCH_OPTIONS), "Wildcard patterns (w'...') are not supported");
    return in.takeAdjacent("w");
  }

  private String wildcard() {
    if (!in.takeAdjacent("'$")) {
      return in.quoted(true);
    }
    String pattern = in.parameter();
    in.expect("'");
    return pattern;
  }

  private static TermPattern pattern(boolean isOpenAtStart, String text, boolean isOpenAtEnd) {
    if (isOpenAtStart) {
      return isOpenAtEnd ? new TermPattern.Infix(text) : new TermPattern.Suffix(text);
    }
    return isOpenAtEnd ? new TermPattern.Prefix(text) : new TermPattern.Exact(text);
  }
}
