package heartwood.engine.search.query;

import heartwood.engine.command.Errors;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.text.CaseFolding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses the operators of one query by recursive descent. Confined to one thread.
 *
 * <pre>{@code
 *              dialect 1                      later dialects
 * expression   (operand ("|" operand)*)+      operand+ ("|" operand+)*
 * operand      word+                          word
 *              ("-" | "~") expression         ("-" | "~") operand
 *              @f: operand ("|" operand)*     @f: operand
 *              "(" expression ")", or a clause
 * }</pre>
 *
 * <p>A method returns null for a part that has only stop words. {@code fields} are the TEXT fields
 * in which its words are searched.
 */
final class Grammar {
  /** Keeps each recursion over a query well within a thread's stack. */
  static final int MAX_DEPTH = 128;

  private final QueryScanner in;
  private final QueryContext context;
  private final boolean isDialect1;
  private final TermClauses terms;
  private final NumberClauses numbers;
  private final VectorClauses vectors;

  /** The only TEXT fields in which words are searched. */
  private final List<Field> searched;

  private int depth;

  Grammar(QueryScanner in, QueryContext context, List<Field> searched) {
    this.searched = searched;
    this.in = in;
    this.context = context;
    isDialect1 = context.dialect() == 1;
    terms = new TermClauses(in, context);
    numbers = new NumberClauses(in, context);
    vectors = new VectorClauses(in, context);
  }

  ParsedQuery query() {
    Query filter = in.peek() == QueryScanner.END ? null : expression(searched);
    ParsedQuery.Nearest nearest = in.take("=>", "[") ? vectors.nearest() : null;
    in.require(in.peek() == QueryScanner.END, "expected the end of the query");
    return new ParsedQuery(
        filter == null ? Query.NONE : filter, nearest, vectors.distances(), null);
  }

  private @Nullable Query expression(List<Field> fields) {
    return isDialect1 ? intersection(fields, "") : union(fields);
  }

  private @Nullable Query union(List<Field> fields) {
    List<Query> parts = new ArrayList<>();
    do {
      add(parts, isDialect1 ? operand(fields) : intersection(fields, ""));
    } while (in.peek() == '|' && in.take("|"));
    return joined(parts, Query.Or::new);
  }

  /** Also ends before each of {@code weakerOperators}. */
  private @Nullable Query intersection(List<Field> fields, String weakerOperators) {
    String ends = ")|=" + weakerOperators;
    List<Query> parts = new ArrayList<>();
    do {
      add(parts, isDialect1 ? union(fields) : operand(fields));
    } while (in.peek() != QueryScanner.END && ends.indexOf(in.current()) < 0);
    return joined(parts, Query.And::new);
  }

  private @Nullable Query operand(List<Field> fields) {
    in.require(++depth <= MAX_DEPTH, "nested more than " + MAX_DEPTH + " levels deep");
    in.countPart();
    Query operand = bareOperand(fields);
    depth--;
    Map<String, String> attributes = Attributes.read(in);
    if (operand instanceof Query.VectorRange range) {
      vectors.takeAttributes(range.target(), attributes);
    }
    String weight = attributes.remove("weight");
    Attributes.refuseRest(attributes);
    return weight == null || operand == null
        ? operand
        : new Query.Weighted(operand, NumberClauses.amount(weight));
  }

  private @Nullable Query bareOperand(List<Field> fields) {
    in.peek();
    if (in.take("ismissing", "(", "@")) {
      return missing();
    } else if (in.isAtWord()) {
      return isDialect1 ? words(fields) : terms.text(fields);
    } else if (in.take("(")) {
      Query group = expression(fields);
      in.expect(")");
      return group;
    } else if (in.take("-")) {
      Query part = isDialect1 ? intersection(fields, "-~\"") : operand(fields);
      return part == null ? null : new Query.Not(part);
    } else if (in.take("~")) {
      Query part = isDialect1 ? intersection(fields, "~") : operand(fields);
      return part == null ? null : new Query.Maybe(part);
    }
    return in.take("@") ? inField() : terms.text(fields);
  }

  private @Nullable Query words(List<Field> fields) {
    List<Query> parts = new ArrayList<>();
    add(parts, terms.text(fields));
    while (in.peek() != QueryScanner.END && in.isAtWord() && !in.isAt("ismissing(")) {
      in.countPart();
      add(parts, terms.text(fields));
    }
    return joined(parts, Query.And::new);
  }

  private @Nullable Query inField() {
    String name = in.name();
    if (in.take(":", "{")) {
      return terms.tags(context.field(name, FieldType.TAG));
    } else if (in.take(":", "[")) {
      String first = numbers.bound();
      return CaseFolding.fold(first).equals("vector_range")
          ? vectors.range(name)
          : numbers.brackets(name, first);
    }
    Query comparison = numbers.comparison(name);
    if (comparison != null) {
      return comparison;
    }
    List<Field> fields = new ArrayList<>();
    add(fields, context.field(name, FieldType.TEXT));
    while (in.take("|")) {
      in.countPart();
      in.take("@");
      add(fields, context.field(in.name(), FieldType.TEXT));
    }
    in.expect(":");
    fields.retainAll(searched);
    return isDialect1 ? union(fields) : operand(fields);
  }

  private Query missing() {
    Field field = context.requireField(in.name());
    in.expect(")");
    Errors.require(
        field.has(Field.Flag.INDEXMISSING),
        "'ismissing' requires field '"
            + ByteStrings.shown(field.attribute())
            + "' to be defined with 'INDEXMISSING'");
    return new Query.Missing(field);
  }

  private static <T> void add(List<T> list, @Nullable T element) {
    if (element != null) {
      list.add(element);
    }
  }

  private static @Nullable Query joined(List<Query> parts, Function<List<Query>, Query> operator) {
    return parts.isEmpty() ? null : parts.size() == 1 ? parts.get(0) : operator.apply(parts);
  }
}
