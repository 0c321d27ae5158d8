package heartwood.engine.command.data.history.summary;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import heartwood.engine.command.data.history.summary.SummaryRig.Fields;
import heartwood.storage.Sender;
import java.lang.management.ManagementFactory;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A summary of large values, with the budget of a heap of 16 MB. */
class SummaryLimitsTest {
  private static final int BUDGET_BYTES = 4 << 20;

  private final SummaryRig rig = new SummaryRig();

  @BeforeEach
  void limitMemory() {
    rig.server.setBudget(BUDGET_BYTES);
  }

  @Test
  void nestedWideObjectsNeedLittleMoreMemoryThanTheirTexts() {
    String above = ("{" + members(20_000, 0) + ",\"next\":").repeat(4);
    set("k", above + "1}}}}");
    String from = rig.now();
    set("k", above + "2}}}}");

    assertThat(rig.since(from, "").lines()).containsExactly("k $.next.next.next.next changed 1");
  }

  @Test
  void aLongNameIsNotCopiedForEachMemberBelowIt() {
    String above = "{\"" + "n".repeat(500_000) + "\":{";
    set("k", above + members(2000, 1) + "}}");
    String from = rig.now();
    set("k", above + members(2000, 2) + "}}");
    set("k", above + members(2000, 3) + "}}");
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    Fields summary = rig.since(from, "PATH $.*");

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(50_000_000);
    assertThat(summary.maps("rows").get(0).number("values")).isEqualTo(2000);
  }

  @Test
  void longValuesThatDifferOnlyAtTheirEndsAreToldApart() {
    String start = "v".repeat(10_000);
    set("k", start + 1);
    set("same", start + 1);
    String from = rig.now();
    set("k", start + 2);
    set("same", start + 2);
    rig.writeFrom(SummaryRig.BAD, "EXPIRE k 100; EXPIRE same 100");
    set("k", start + 3);
    set("same", start + 1);

    assertThat(rig.since(from, "ADDRESS " + SummaryRig.GOOD).lines())
        .contains("k (key) changed 1")
        .doesNotContain("same (key) changed 1");
  }

  @Test
  void namesAreComparedWithoutTheirEscapesAndTheLastOfTwoCounts() {
    set("k", "{\"\\u00e9\\ud83d\\ude00\\n\":1, \"twice\":1, \"twice\":2, \"n\":1}");
    String from = rig.now();
    set("k", "{\"twice\" : 2, \"é😀\\u000a\":1, \"n\":2}");

    assertThat(rig.since(from, "").lines()).containsExactly("k $.n changed 1");
  }

  @Test
  void changesThatDoNotFitIntoTheBudgetAreCountedAsIncomplete() {
    set("k", "{" + members(30_000, 1) + "}");
    String from = rig.now();
    set("k", "{" + members(30_000, 2) + "}");

    Fields listed = rig.since(from, "LIST");

    assertThat(listed.number("incomplete")).isEqualTo(1);
    assertThat(listed.maps("changes")).hasSizeBetween(5000, 15_000);
  }

  @Test
  void rowsWithLongNamesStayWithinTheBudget() {
    String above = ("{\"" + "ab:".repeat(80) + "\":").repeat(15) + "{";
    String below = "}".repeat(16);
    IntStream.range(0, 150).forEach(i -> set(wordOf(i), above + members(16, 1) + below));
    String from = rig.now();
    IntStream.range(0, 150).forEach(i -> set(wordOf(i), above + members(16, 2) + below));

    Fields summary = rig.since(from, "");

    assertThat(summary.number("incomplete")).isBetween(1L, 149L);
    assertThat(summary.maps("rows")).isNotEmpty().allMatch(row -> row.number("estimated") == 1);
  }

  private static String wordOf(int number) {
    return "k" + (char) ('g' + number % 20) + (char) ('g' + number / 20) + ":";
  }

  private static String members(int count, int value) {
    return IntStream.range(0, count).mapToObj(i -> "\"" + i + "\":" + value).collect(joining(","));
  }

  private void set(String key, String value) {
    rig.server.sender = new Sender(1, SummaryRig.GOOD);
    rig.server.call(
        Stream.of("SET", key, value).map(w -> w.getBytes(UTF_8)).toArray(byte[][]::new));
    rig.server.endEntry();
  }
}
