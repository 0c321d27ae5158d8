package heartwood.engine.search.query;

import heartwood.engine.command.Errors;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.text.TermPattern;
import heartwood.resp.DoubleText;
import java.util.Arrays;
import java.util.List;

/** Shows how a query was understood, with one part on each line. Confined to one thread. */
public final class Explanation {
  /** A short query can name many long fields in each line. */
  private static final int MAX_BYTES = 1 << 20;

  private final StringBuilder text = new StringBuilder();
  private int depth;

  private Explanation() {}

  /** A string with one character for each byte. */
  public static String of(ParsedQuery query) {
    Explanation explanation = new Explanation();
    ParsedQuery.Nearest nearest = query.nearest();
    if (nearest == null) {
      explanation.add(query.filter());
    } else {
      String field = nearest.target().field().attribute();
      explanation.group(
          "KNN " + nearest.count() + " @" + field + " AS " + nearest.name(),
          List.of(query.filter()));
    }
    return explanation.text.toString();
  }

  private void add(Query query) {
    if (query instanceof Query.All) {
      line("ALL");
    } else if (query.equals(Query.NONE)) {
      line("NOTHING");
    } else if (query instanceof Query.And and) {
      group("AND", and.parts());
    } else if (query instanceof Query.Or or) {
      group("OR", or.parts());
    } else if (query instanceof Query.Not not) {
      group("NOT", List.of(not.part()));
    } else if (query instanceof Query.Maybe maybe) {
      group("OPTIONAL", List.of(maybe.part()));
    } else if (query instanceof Query.Weighted weighted) {
      group("WEIGHT " + numbers(weighted.weight()), List.of(weighted.part()));
    } else if (query instanceof Query.Text word) {
      clause(word.fields(), pattern(word.pattern()));
    } else if (query instanceof Query.Phrase phrase) {
      clause(phrase.fields(), '"' + String.join(" ", phrase.terms()) + '"');
    } else if (query instanceof Query.Tag tag) {
      clause(List.of(tag.field()), "{" + pattern(tag.pattern()) + "}");
    } else if (query instanceof Query.Range range) {
      clause(List.of(range.field()), "[" + numbers(range.min(), range.max()) + "]");
    } else if (query instanceof Query.Circle circle) {
      String numbers = numbers(circle.longitude(), circle.latitude(), circle.radiusMetres());
      clause(List.of(circle.field()), "[" + numbers + " m]");
    } else if (query instanceof Query.VectorRange range) {
      clause(List.of(range.target().field()), "[VECTOR_RANGE " + numbers(range.radius()) + "]");
    } else if (query instanceof Query.Missing missing) {
      line("ismissing(@" + missing.field().attribute() + ")");
    } else {
      throw new AssertionError(query);
    }
  }

  private void group(String operator, List<Query> parts) {
    line(operator + " {");
    depth++;
    parts.forEach(this::add);
    depth--;
    line("}");
  }

  private void clause(List<Field> fields, String condition) {
    line("@" + String.join("|", fields.stream().map(Field::attribute).toList()) + ":" + condition);
  }

  private void line(String line) {
    text.append("  ".repeat(depth)).append(line).append('\n');
    Errors.require(text.length() <= MAX_BYTES, "Query is too large to explain");
  }

  private static String pattern(TermPattern pattern) {
    if (pattern instanceof TermPattern.Stemmed forms) {
      return forms.word() + " (stem " + forms.stem() + ")";
    } else if (pattern instanceof TermPattern.Suffix suffix) {
      return "*" + suffix.text();
    } else if (pattern instanceof TermPattern.Infix infix) {
      return "*" + infix.text() + "*";
    } else if (pattern instanceof TermPattern.Wildcard wildcard) {
      return "w'" + wildcard.text() + "'";
    } else if (pattern instanceof TermPattern.Fuzzy fuzzy) {
      return "%".repeat(fuzzy.maxEdits()) + fuzzy.text() + "%".repeat(fuzzy.maxEdits());
    }
    return pattern.isExact() ? pattern.prefix() : pattern.prefix() + "*";
  }

  private static String numbers(double... numbers) {
    return String.join(
        " ", Arrays.stream(numbers).mapToObj(each -> DoubleText.of(each, false)).toList());
  }
}
