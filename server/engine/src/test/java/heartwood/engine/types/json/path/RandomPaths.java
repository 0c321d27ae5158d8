package heartwood.engine.types.json.path;

import static java.util.stream.Collectors.joining;

import heartwood.engine.types.json.RandomJsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes random paths, each with a naive evaluator that works on the trees of the tests. */
public final class RandomPaths {
  /** Some text of a path, and what it selects from a value, given the root. */
  public record Naive(String text, BiFunction<Object, Object, Stream<?>> select) {
    Naive then(Naive next) {
      return new Naive(
          text + next.text,
          (value, root) ->
              select.apply(value, root).flatMap(each -> next.select.apply(each, root)));
    }

    boolean any(Object value, Object root, Predicate<Object> test) {
      return select.apply(value, root).anyMatch(test);
    }
  }

  private record Test(String text, BiPredicate<Object, Object> holds) {}

  private final Random random;
  private final RandomJsonText values;

  public RandomPaths(Random random) {
    this.random = random;
    values = new RandomJsonText(random);
  }

  public Naive next() {
    return path(new Naive("$", (value, root) -> Stream.of(root)), 4, 2);
  }

  private Naive path(Naive start, int lengths, int depth) {
    Naive path = start;
    for (int i = random.nextInt(lengths); i > 0; i--) {
      boolean isDescent = random.nextInt(4) == 0;
      Naive selector = selector(depth);
      path =
          isDescent
              ? path.then(new Naive("..", (value, root) -> descendants(value))).then(selector)
              : path.then(new Naive(dotBefore(selector), (v, root) -> Stream.of(v))).then(selector);
    }
    return path;
  }

  private String dotBefore(Naive selector) {
    return selector.text.startsWith("[") && random.nextInt(4) > 0 ? "" : ".";
  }

  private Naive selector(int depth) {
    return switch (random.nextInt(depth > 0 ? 7 : 5)) {
      case 0 -> new Naive(values.pick(List.of("*", "[*]")), (value, root) -> children(value));
      case 1 -> {
        String name = values.pick(List.of("a", "b", "c", "1"));
        yield new Naive(name, (value, root) -> member(value, name));
      }
      case 2 -> {
        List<String> names =
            Stream.generate(() -> values.pick(RandomJsonText.NAMES)).limit(count()).toList();
        yield new Naive(
            names.stream().map(RandomJsonText::quoted).collect(joining(", ", "[", "]")),
            (value, root) -> names.stream().flatMap(name -> member(value, name)));
      }
      case 3 -> {
        List<Integer> indexes = Stream.generate(this::index).limit(count()).toList();
        yield new Naive(
            indexes.toString(),
            (value, root) -> indexes.stream().flatMap(i -> slice(value, i, 99, 1).limit(1)));
      }
      case 4 -> {
        int start = random.nextBoolean() ? 0 : index();
        int end = random.nextBoolean() ? 99 : index();
        int step = count();
        String bounds = (start == 0 ? "" : start) + ":" + (end == 99 ? "" : end);
        yield new Naive(
            "[" + bounds + (step == 1 ? "" : ":" + step) + "]",
            (value, root) -> slice(value, start, end, step));
      }
      default -> {
        Test test = condition(depth - 1);
        yield new Naive(
            "[?" + (random.nextBoolean() ? test.text : "(" + test.text + ")") + "]",
            (value, root) -> children(value).filter(each -> test.holds.test(each, root)));
      }
    };
  }

  private Test condition(int depth) {
    Test a = test(depth);
    Test b = test(depth);
    Test c = test(depth);
    return switch (random.nextInt(6)) {
      case 0 ->
          new Test(a.text + "||" + b.text + " && " + c.text, a.holds.or(b.holds.and(c.holds)));
      case 1 ->
          new Test(
              "(" + a.text + " || " + b.text + ")&&" + c.text, a.holds.or(b.holds).and(c.holds));
      default -> a;
    };
  }

  private Test test(int depth) {
    Naive left = operand(depth);
    String operator = values.pick(List.of("", "=~", "==", "!=", "<", "<=", ">", ">="));
    if (operator.isEmpty()) {
      return new Test(left.text, (value, root) -> left.any(value, root, each -> true));
    }
    if (operator.equals("=~")) {
      Pattern pattern = Pattern.compile(values.pick(List.of("^a", "b$", "(?i)A|é", "^.?$")));
      return new Test(
          left.text + " =~ '" + pattern + "'",
          (value, root) ->
              left.any(
                  value,
                  root,
                  each -> each instanceof String text && pattern.matcher(text).find()));
    }
    Object literal = values.scalar();
    Naive right =
        random.nextInt(3) == 0
            ? operand(depth)
            : new Naive(RandomJsonText.text(literal), (value, root) -> Stream.of(literal));
    String positive = operator.replace('!', '=');
    BiPredicate<Object, Object> holds =
        (value, root) ->
            left.any(value, root, a -> right.any(value, root, b -> compare(a, positive, b)));
    return new Test(
        left.text + operator + right.text, operator.equals("!=") ? holds.negate() : holds);
  }

  private Naive operand(int depth) {
    boolean isRoot = random.nextInt(6) == 0;
    Naive start = new Naive(isRoot ? "$" : "@", (value, root) -> Stream.of(isRoot ? root : value));
    return path(start, 2, depth);
  }

  private static boolean compare(Object left, String operator, Object right) {
    int order;
    if (left instanceof Number a && right instanceof Number b) {
      order = Double.compare(a.doubleValue(), b.doubleValue());
    } else if (left instanceof String a && right instanceof String b) {
      order = a.compareTo(b);
    } else if (left instanceof Boolean a && right instanceof Boolean b) {
      order = a.compareTo(b);
    } else if (left == RandomJsonText.NULL && right == RandomJsonText.NULL) {
      order = 0;
    } else {
      return operator.equals("==") && left.equals(right);
    }
    return operator.contains(order < 0 ? "<" : order > 0 ? ">" : "=");
  }

  private int count() {
    return 1 + random.nextInt(3);
  }

  private int index() {
    return random.nextInt(10) - 5;
  }

  private static Stream<?> children(Object value) {
    return value instanceof Map<?, ?> object ? object.values().stream() : slice(value, 0, 99, 1);
  }

  private static Stream<?> descendants(Object value) {
    List<Object> all = new ArrayList<>(List.of(value));
    children(value).forEach(child -> descendants(child).forEach(all::add));
    return all.stream();
  }

  private static Stream<?> member(Object value, String name) {
    return Stream.ofNullable(value instanceof Map<?, ?> object ? object.get(name) : null);
  }

  private static Stream<?> slice(Object value, int start, int end, int step) {
    List<?> array = value instanceof List<?> list ? list : List.of();
    int first = start < 0 ? Math.max(0, array.size() + start) : start;
    int last = Math.min(array.size(), end < 0 ? array.size() + end : end);
    return IntStream.iterate(first, i -> i < last, i -> i + step).mapToObj(array::get);
  }
}
