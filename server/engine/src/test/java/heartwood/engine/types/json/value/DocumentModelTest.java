package heartwood.engine.types.json.value;

import static heartwood.engine.types.json.value.DocumentRig.at;
import static heartwood.engine.types.json.value.DocumentRig.literal;
import static heartwood.engine.types.json.value.DocumentRig.plain;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random edits of a document and of plain lists and maps. {@code -Djson.seeds=…} runs more. */
@SuppressWarnings("unchecked") // The model has only lists and maps of objects.
class DocumentModelTest {
  private final DocumentRig rig = new DocumentRig();
  private final Map<String, Object> model = new LinkedHashMap<>();
  private SplittableRandom random = new SplittableRandom(0);

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Sizes.of("json.seeds", 1, 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void documentEqualsAPlainTreeAndLeaksNoPage(long seed) {
    random = new SplittableRandom(seed);
    rig.edit(document -> document.set(literal(model)));
    for (int revision = 0; revision < 120; revision++) {
      rig.edit(
          document -> {
            for (int i = random.nextInt(4); i >= 0; i--) {
              edit(document, new ArrayList<>(), model);
            }
          });

      if (revision % 4 == 3) {
        rig.compare((is, was) -> checkSpans(is.comparedWith(was), is.root(), was.root()));
        assertThat(rig.<String>read(each -> plain(each.root()).toString())).isEqualTo("" + model);
        long pageBytes = rig.rows().values().stream().mapToLong(row -> row.length).sum();
        pageBytes -= requireNonNull(rig.rows().get("key")).length;
        long size = pageBytes + rig.read(document -> document.root().end);
        assertThat(rig.<Long>read(each -> JsonDocument.estimatedBytes(each.root())))
            .isEqualTo(size);
        assertThat(rig.<Long>read(each -> each.entry().size())).isEqualTo(size);
      }
    }
  }

  @Test
  void comparisonSeesThatSharedPagesHaveMoved() {
    for (long middle : new long[] {0, 1}) {
      List<Object> elements = new ArrayList<>(Collections.nCopies(5000, 0L));
      elements.set(2500, middle);
      rig.edit(document -> document.set(literal(elements)));

      rig.edit(
          document -> {
            document.insert(document.root(), 5000, List.of(literal(0L)));
            document.removeRange(document.root(), 0, 1);
          });

      rig.compare(
          (is, was) ->
              assertThat(is.comparedWith(was).isSame(is.root(), was.root()))
                  .isEqualTo(middle == 0));
    }
  }

  /** The old entries with the spans replaced must be the new entries. */
  private static void checkSpans(VersionComparison versions, JsonValue is, JsonValue was) {
    boolean isSame = is.isSameInOrder(was);
    assertThat(versions.isSame(is, was)).isEqualTo(isSame);
    if (isSame || is.tag != was.tag || is.tag < Encoding.ARRAY) {
      return;
    }
    List<JsonValue> patched = new ArrayList<>();
    int next = 0;
    for (VersionComparison.Span span : versions.spans(is, was)) {
      was.children(next, span.oldFrom()).forEach(patched::add);
      is.children(span.newFrom(), span.newTo()).forEach(patched::add);
      next = span.oldTo();
    }
    was.children(next).forEach(patched::add);
    assertThat(patched).hasSize(is.size());
    for (JsonValue child : is.children()) {
      JsonValue twin = patched.get(child.index());
      assertThat(child.hasNameOf(twin) && child.isSameInOrder(twin)).isTrue();
      if (child.index() < was.size()) {
        checkSpans(versions, child, was.child(child.index()));
      }
    }
  }

  /** Edits a container, or one below it. */
  private void edit(JsonDocument document, List<Object> path, Object container) {
    List<Object> steps = new ArrayList<>();
    if (container instanceof Map<?, ?> members) {
      steps.addAll(members.keySet());
    } else {
      Stream.iterate(0, i -> i + 1).limit(((List<?>) container).size()).forEach(steps::add);
    }
    JsonValue address = at(document.root(), path);
    assertThat(address.size()).isEqualTo(steps.size());
    if (!steps.isEmpty() && random.nextInt(5) > (steps.size() > 20 ? 2 : 0)) {
      Object step = steps.get(random.nextInt(steps.size()));
      path.add(step);
      editChild(document, path, container, step);
    } else if (container instanceof Map<?, ?> members) {
      editObject(document, address, (Map<String, Object>) members, path.isEmpty() ? 1 : count());
    } else {
      editArray(document, address, (List<Object>) container);
    }
  }

  private void editChild(JsonDocument document, List<Object> path, Object container, Object step) {
    Object child =
        requireNonNull(
            step instanceof Integer index
                ? ((List<?>) container).get(index)
                : ((Map<?, ?>) container).get(step));
    if ((child instanceof Map || child instanceof List) && random.nextInt(12) > 0) {
      edit(document, path, child);
      return;
    }
    Object value = value(2);
    if (child instanceof String old && random.nextBoolean()) {
      String more = string();
      document.append(at(document.root(), path), more.getBytes(UTF_8));
      value = old + more;
    } else {
      document.replace(at(document.root(), path), literal(value));
    }
    if (step instanceof Integer index) {
      ((List<Object>) container).set(index, value);
    } else {
      ((Map<Object, Object>) container).put(step, value);
    }
  }

  private void editObject(
      JsonDocument document, JsonValue object, Map<String, Object> members, int count) {
    if (random.nextInt(5) < 3) {
      for (int i = 0; i < count; i++) {
        Object value = value(count > 5 ? 0 : 2);
        String name = name();
        document.put(object, name.getBytes(UTF_8), literal(value));
        members.put(name, value);
      }
      return;
    }
    List<String> names = new ArrayList<>(members.keySet());
    for (int i = 0; i < count && !names.isEmpty(); i++) {
      int gap = random.nextInt(names.size());
      document.remove(at(requireNonNull(document.find(object)), List.of(names.get(gap))));
      names.set(gap, names.get(names.size() - 1));
      names.remove(names.size() - 1);
    }
    Map<String, Object> old = new LinkedHashMap<>(members);
    members.clear();
    names.forEach(name -> members.put(name, old.remove(name)));
    JsonValue now = requireNonNull(document.find(object));
    old.keySet().forEach(name -> assertThat(now.member(name.getBytes(UTF_8))).isNull());
  }

  private void editArray(JsonDocument document, JsonValue array, List<Object> elements) {
    int from = random.nextBoolean() ? random.nextInt(elements.size() + 1) : 0;
    if (random.nextBoolean()) {
      List<Object> added = values(count(), 1);
      document.insert(array, from, added.stream().map(DocumentRig::literal).toList());
      elements.addAll(from, added);
    } else {
      int to = Math.min(elements.size(), from + count());
      document.removeRange(array, from, to);
      elements.subList(from, to).clear();
    }
  }

  private Object value(int levels) {
    return switch (random.nextInt(levels == 0 ? 4 : 10)) {
      case 0 -> random.nextLong() >> random.nextInt(64);
      case 1 -> random.nextDouble();
      case 2 -> random.nextBoolean();
      case 3 -> string();
      case 4, 5, 6 -> values(count(), levels - 1);
      default -> {
        Map<String, Object> members = new LinkedHashMap<>();
        values(count(), levels - 1).forEach(each -> members.put(name(), each));
        yield members;
      }
    };
  }

  private List<Object> values(int count, int levels) {
    List<Object> values = new ArrayList<>();
    // With an element in each page, 400 of them need two levels of branches.
    boolean isWide = count > 5 && random.nextInt(6) == 0;
    for (int i = 0; i < count; i++) {
      values.add(isWide ? i + "w".repeat(1100) : value(count > 5 ? 0 : levels));
    }
    return values;
  }

  private int count() {
    return random.nextInt(random.nextInt(3) == 0 ? 500 : 6);
  }

  private String name() {
    return "n" + random.nextInt(2000) + (random.nextInt(300) == 0 ? "x".repeat(2500) : "");
  }

  private String string() {
    int words = random.nextInt(40) == 0 ? random.nextInt(1500) : random.nextInt(4);
    return (random.nextInt(10_000) + " ").repeat(words);
  }
}
