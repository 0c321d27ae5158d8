package heartwood.engine.types.json.value;

import static heartwood.engine.types.json.value.DocumentRig.at;
import static heartwood.engine.types.json.value.DocumentRig.literal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.keyspace.limit.LargeChangeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts the rows, steps and memory of documents. */
@Tag("long")
class DocumentCostTest {
  private static final int MAX_HISTORY_BYTES = 8 << 10;

  private final DocumentRig rig = new DocumentRig();

  /** Each has the number 9 near its start. */
  enum Shape {
    FLAT,
    DEEP,
    WIDE_ARRAY,
    LONG_STRING;

    /** A document of about so many bytes of text. */
    Object document(int bytes) {
      Map<String, Object> members = new LinkedHashMap<>(Map.of("n", 9L));
      switch (this) {
        case FLAT -> IntStream.range(0, bytes / 32).forEach(i -> members.put("m" + i, text(20)));
        case LONG_STRING -> members.put("text", text(bytes));
        case WIDE_ARRAY -> members.put("n", Collections.nCopies(bytes / 2, 9L));
        case DEEP -> {
          Object inner = 9L;
          for (int i = 0; i < JsonValue.MAX_DEPTH; i++) {
            Map<String, Object> level = new LinkedHashMap<>(Map.of("n", inner));
            level.put("text", text(bytes / JsonValue.MAX_DEPTH));
            inner = level;
          }
          return inner;
        }
      }
      return members;
    }

    List<?> number() {
      return switch (this) {
        case DEEP -> Collections.nCopies(JsonValue.MAX_DEPTH, "n");
        case WIDE_ARRAY -> List.of("n", 3);
        default -> List.of("n");
      };
    }
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  void growingNumberLeavesAtMost8KbOfHistory(Shape shape) {
    rig.edit(document -> document.set(literal(shape.document(100 << 10))));

    for (long number : new long[] {10, Long.MAX_VALUE}) { // The second needs more bytes.
      JsonValue value = JsonValue.of(number);
      assertThat(historyOf(each -> each.replace(at(each.root(), shape.number()), value)))
          .isBetween(1L, (long) MAX_HISTORY_BYTES);
    }
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  void tenfoldDocumentCostsAtMostElevenfold(Shape shape) {
    long[] small = costs(shape, 1 << 20);
    long[] large = costs(shape, 10 << 20);

    for (int i = 0; i < small.length; i++) {
      assertThat(large[i]).as("cost %d", i).isLessThanOrEqualTo(11 * small[i]);
    }
    assertThat(rig.heldBytes).as("memory of one edit").isLessThan(1 << 20);
  }

  /** The work and the memory to store a document, and to change one number in it. */
  private long[] costs(Shape shape, int bytes) {
    JsonValue value = literal(shape.document(bytes));
    rig.edit(document -> document.set(value));
    long[] costs = {rig.work, rig.heldBytes, 0, 0};
    rig.edit(each -> each.replace(at(each.root(), shape.number()), JsonValue.of(10)));
    costs[2] = rig.work;
    costs[3] = rig.heldBytes;
    return costs;
  }

  @Test
  void documentOf1KbIsOneRow() {
    rig.edit(document -> document.set(literal(Shape.FLAT.document(1 << 10))));

    assertThat(rig.rows()).hasSize(1);
  }

  @Test
  void addingToALargeValueRewritesAFewPages() {
    int bytes = 1 << 20;
    Object large = List.of(Shape.FLAT.document(bytes), Collections.nCopies(bytes, 1L), text(bytes));
    rig.edit(document -> document.set(literal(large)));
    byte[] name = "new".getBytes(UTF_8);
    List<Consumer<JsonDocument>> edits =
        List.of(
            each -> each.put(each.root().child(0), name, JsonValue.NULL),
            each -> each.insert(each.root().child(1), bytes, List.of(JsonValue.NULL)),
            each -> each.insert(each.root().child(1), 0, List.of(JsonValue.NULL)),
            each -> each.append(each.root().child(2), name));

    for (Consumer<JsonDocument> edit : edits) {
      assertThat(historyOf(edit)).isLessThan(MAX_HISTORY_BYTES);
      assertThat(rig.work).isLessThan(100);
    }
  }

  @Test
  void editsOfAllElementsTakeLinearWork() {
    assertThat(workToEditAll(40_000)).isLessThan(11 * workToEditAll(4_000));
  }

  private long workToEditAll(int count) {
    rig.edit(document -> document.set(literal(Collections.nCopies(count, Map.of("n", 1L)))));
    rig.edit(
        document -> {
          List<JsonValue> matches = new ArrayList<>();
          document.root().children().forEach(each -> matches.add(each.child(0)));
          matches.forEach(each -> document.replace(each, JsonValue.of(1000)));
        });
    return rig.work;
  }

  @Test
  void documentCannotGrowBeyondAQuarterOfTheBudget() {
    rig.server.setBudget(4 << 20);
    byte[] more = new byte[400 << 10];
    rig.edit(document -> document.set(JsonValue.ofString(more)));
    rig.edit(document -> document.append(document.root(), more));

    assertThatThrownBy(() -> rig.edit(document -> document.append(document.root(), more)))
        .isInstanceOf(LargeChangeException.class)
        .hasMessageContaining("larger than 1 MB");
    assertThat(rig.<Integer>read(document -> document.root().size())).isEqualTo(2 * more.length);
  }

  /** The bytes of the old rows that an edit replaces or deletes, with their keys. */
  private long historyOf(Consumer<JsonDocument> edit) {
    List<String> before = rig.server.store.dump();
    rig.edit(edit);
    before.removeAll(new HashSet<>(rig.server.store.dump()));
    return before.stream().mapToLong(hex -> hex.length() / 2).sum();
  }

  private static String text(int length) {
    return "x".repeat(length);
  }
}
