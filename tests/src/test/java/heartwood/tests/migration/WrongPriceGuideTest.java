package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.docs.DocPages;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The README and the guide to undo show what the tools really print. */
@Tag("slow")
@NullMarked
class WrongPriceGuideTest extends UndoRig {
  private static final String GUIDE = "history/undo.md";

  @AutoClose private final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  void wrongPricesAreFoundAndUndoneBesideSales() throws IOException {
    forProducts(1, 800, "'HSET', key, 'price', 450, 'stock', 100");
    cluster.clock(1).advance(Duration.ofMinutes(20));
    forProducts(1, 800, "'HSET', key, 'price', 45000");
    forProducts(1, 300, "'HINCRBY', key, 'stock', -1");

    String diff = "heartwood diff -p " + heartwood.port + " --from -10m";
    String rows = "$ " + diff + "\n" + run(diff).expect(0);
    String output = run(commandAfter("450 -> 45000", rows) + " --yes").expect(0);

    requireShown(rows, "../README.md", "## Undo an incident");
    requireShown(rows, GUIDE, "### A field is wrong");
    requireShown(output, GUIDE, "## 2. Preview");
    assertThat(texts("HMGET product:1 price stock")).containsExactly("450", "99");
    assertThat(texts("HMGET product:800 price stock")).containsExactly("450", "100");
  }

  @Test
  void verdictNamesTheCounters() throws IOException {
    forProducts(1, 800, "'HSET', key, 'stock', 100");
    String before = now();
    forProducts(1, 800, "'HSET', key, 'stock', 0");
    String interval = " --to " + before + " --until " + now();
    forProducts(1, 2, "'HINCRBY', key, 'stock', -1");
    forProducts(3, 7, "'HSET', key, 'stock', 50");

    String output = rewind("--match product:* --field stock --yes" + interval).expect(4);

    requireShown(output, GUIDE, "## 5. Read the last lines");
    run(commandAfter("incremented", output) + " --yes").expect(0);
    assertThat(texts("HMGET product:1 stock")).containsExactly("99");
  }

  private void forProducts(int first, int last, String arguments) {
    String script = "for i = %d, %d do local key = 'product:' .. i redis.call(%s) end";
    heartwood.call("EVAL", script.formatted(first, last, arguments), "0");
  }

  private static void requireShown(String output, String page, String heading) throws IOException {
    List<String> blocks = DocPages.codeBlocks(DocPages.section(page, heading), "text");
    assertThat(withoutVaryingParts(output))
        .as("%s in %s:%n%s", heading, page, output)
        .contains(withoutVaryingParts(blocks.get(0)));
  }

  /** Drops the port, the revisions, and which product is an example. */
  private static String withoutVaryingParts(String text) {
    return text.replaceAll("(-p |@|product:)\\d+", "$1")
        .replace('×', 'x')
        .replace('÷', '/')
        .replaceAll(" +", " ");
  }
}
