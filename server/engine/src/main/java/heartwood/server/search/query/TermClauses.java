package heartwood.server.search.query;

import heartwood.server.command.Errors;
import heartwood.server.search.schema.ByteStrings;
import heartwood.server.search.schema.Field;
import heartwood.server.search.text.CaseFolding;
import heartwood.server.search.text.TermPattern;
import heartwood.server.search.text.Tokenizer;
import java.util.ArrayList;
import java.util.List;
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
    refuseWildcards();
    if (in.isAt("%")) {
      return inFields(fields, fuzzy());
    } else if (in.isAtQuote()) {
      return phrase(fields);
    }
    boolean isOpenAtStart = in.takeAdjacent("*");
    if (isOpenAtStart && !in.isAtWord()) {
      return Query.ALL;
    }
    String word = CaseFolding.fold(in.word());
    TermPattern pattern = pattern(isOpenAtStart, word, in.takeAdjacent("*"));
    if (!pattern.isExact()) {
      return inFields(fields, pattern);
    }
    return context.index().stopWords().contains(word)
        ? null
        : inFields(fields, context.isVerbatim() ? pattern : TermPattern.formsOf(word));
  }

  /** What follows the opening brace. Without a field it matches nothing. */
  Query tags(@Nullable Field field) {
    List<Query> parts = new ArrayList<>();
    do {
      in.countPart();
      boolean isOpenAtStart = in.take("*");
      String tag = tag();
      boolean isOpenAtEnd = in.take("*");
      if (field != null) {
        String folded = field.has(Field.Flag.CASESENSITIVE) ? tag : CaseFolding.fold(tag);
        TermPattern pattern = pattern(isOpenAtStart, folded, isOpenAtEnd);
        requireIndexed(pattern, List.of(field));
        parts.add(new Query.Tag(field, pattern));
      }
    } while (in.take("|"));
    in.expect("}");
    return parts.size() == 1 ? parts.get(0) : new Query.Or(parts);
  }

  private String tag() {
    in.skipSpaces();
    refuseWildcards();
    if (in.isAtQuote()) {
      return in.quoted(false);
    } else if (in.takeAdjacent("$")) {
      return in.parameter();
    }
    String tag = in.upTo("{}|*");
    in.require(!tag.isEmpty(), "expected a tag");
    return tag;
  }

  private TermPattern fuzzy() {
    int edits = 0;
    while (edits < MAX_EDITS && in.take("%")) {
      edits++;
    }
    in.skipSpaces();
    String word = CaseFolding.fold(in.word());
    in.expect("%".repeat(edits));
    return new TermPattern.Fuzzy(word, edits);
  }

  private @Nullable Query phrase(List<Field> fields) {
    String text = in.quoted(true);
    in.require(!in.isAt("*"), "a phrase cannot be a prefix");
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

  private void refuseWildcards() {
    Errors.require(
        context.dialect() == 1 || !in.isAt("w'"), "Wildcard patterns (w'...') are not supported");
  }

  private static TermPattern pattern(boolean isOpenAtStart, String text, boolean isOpenAtEnd) {
    if (isOpenAtStart) {
      return isOpenAtEnd ? new TermPattern.Infix(text) : new TermPattern.Suffix(text);
    }
    return isOpenAtEnd ? new TermPattern.Prefix(text) : new TermPattern.Exact(text);
  }
}
