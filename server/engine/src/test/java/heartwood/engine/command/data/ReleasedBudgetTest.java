package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction that fit its budget in the previous cluster version must still fit. */
class ReleasedBudgetTest extends SteppedServer {
  private static final int KEYS = 20;

  @ParameterizedTest
  @CsvSource({"9000, 9000", "9000, 5000", "8100, 4100", "4100, 1100", "60000, 1800", "2000, 9000"})
  @Tag("long")
  void replacedStringsNeedNoMoreBudget(int oldBytes, int newBytes) {
    assertNeedsNoMoreBudget(
        List.of("SET k%d " + "a".repeat(oldBytes)), "SET k%d " + "b".repeat(newBytes));
  }

  @ParameterizedTest
  @CsvSource({
    "array, 90, 90, 0",
    "array, 90, 70, 0",
    "array, 90, 52, 0",
    "array, 60, 25, 0",
    "array, 90, 90, 1",
    "object, 90, 90, 0",
    "object, 90, 56, 0",
    "object, 300, 268, 0",
    "object, 90, 90, 1"
  })
  @Tag("long")
  void replacedDocumentsNeedNoMoreBudget(String kind, int oldItems, int newItems, int edits) {
    String old = "JSON.SET k%d $ {\"v\":" + container(kind, oldItems, "a") + "}";
    List<String> setUp = new ArrayList<>(List.of(old));
    // An edit gives the pages other numbers than a new document has.
    for (int i = 0; i < edits; i++) {
      setUp.add("JSON.SET k%d $.v " + container(kind, oldItems, "c"));
    }

    assertNeedsNoMoreBudget(setUp, "JSON.SET k%d $ {\"v\":" + container(kind, newItems, "b") + "}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DEL k%d",
        "SET k%d short",
        "SET k%d LESS",
        "RENAME k%1$d other|DEL other",
        "APPEND k%1$d LESS|DEL k%1$d"
      })
  @Tag("long")
  void aRewrittenStringThatIsDroppedAgainNeedsNoMoreBudget(String later) {
    assertNeedsNoMoreBudget(
        List.of("SET k%d " + "a".repeat(9_000)),
        "SET k%1$d " + "b".repeat(9_000) + "|" + later.replace("LESS", "c".repeat(5_000)));
  }

  @Test
  void aRewrittenDocumentThatIsDroppedAgainNeedsNoMoreBudget() {
    assertNeedsNoMoreBudget(
        List.of("JSON.SET k%d $ " + container("array", 90, "a")),
        "JSON.SET k%1$d $ " + container("array", 90, "b") + "|JSON.DEL k%1$d");
  }

  @Test
  void editsAfterARewriteNeedNoMoreBudget() {
    assertNeedsNoMoreBudget(
        List.of("SET k%d " + "a".repeat(9_000)),
        "SET k%1$d " + "b".repeat(9_000) + "|APPEND k%1$d c".repeat(38));
  }

  /** The values are older than their exclusion, so the store queues their rows for a count. */
  @ParameterizedTest
  @ValueSource(strings = {"DEL k%d", "SET k%d short", "RENAME k%1$d order%1$d"})
  void keysWithoutHistoryNeedNoMoreBudget(String write) {
    List<String> setUp =
        List.of("SET k%d " + "a".repeat(9_000), "TIMELINE SET history-exclude-pattern k*");

    assertNeedsNoMoreBudget(Feature.COUNTED_REMAINS, setUp, write);
  }

  private static String container(String kind, int items, String letter) {
    String item = '"' + letter.repeat(100) + '"';
    boolean isArray = kind.equals("array");
    return IntStream.range(0, items)
        .mapToObj(i -> isArray ? item : "\"" + letter + i + "\":" + item)
        .collect(Collectors.joining(",", isArray ? "[" : "{", isArray ? "]" : "}"));
  }

  private void assertNeedsNoMoreBudget(List<String> setUp, String write) {
    assertNeedsNoMoreBudget(Feature.STRING_DIFFERENCES, setUp, write);
  }

  private void assertNeedsNoMoreBudget(Feature feature, List<String> setUp, String write) {
    int version = feature.since();

    assertThat(leastBudget(version, setUp, write))
        .isLessThanOrEqualTo(leastBudget(version - 1, setUp, write));
  }

  private int leastBudget(int version, List<String> setUp, String write) {
    int tooSmall = 0;
    int enough = 1 << 21;
    while (enough - tooSmall > 1) {
      int budget = (tooSmall + enough) / 2;
      if (fits(version, setUp, write, budget)) {
        enough = budget;
      } else {
        tooSmall = budget;
      }
    }
    assertThat(enough).isLessThan(1 << 21);
    return enough;
  }

  private boolean fits(int version, List<String> setUp, String write, int budget) {
    startAtVersion(version);
    for (String line : setUp) {
      for (int key = 0; key < KEYS; key++) {
        assertThat(server.call(CommandLine.parse(line.formatted(key)))).hasToString("OK");
      }
    }
    List<byte[][]> writes = new ArrayList<>();
    for (int key = 0; key < KEYS; key++) {
      for (String line : write.formatted(key).split("\\|", -1)) {
        writes.add(CommandLine.parse(line));
      }
    }
    server.endEntry();
    server.setBudget(budget);
    String reply = server.exec(writes).toString();
    return reply.startsWith(write.startsWith("DEL") ? "[1" : "[OK") && !reply.contains("ERR");
  }
}
