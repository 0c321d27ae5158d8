package heartwood.engine.types.json;

import static java.util.Collections.disjoint;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.RespVersion;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Filters on rows of numbers. The model has no paths: it says what a user means by each filter. */
class JsonFilterModelTest {
  private final JsonRig rig = new JsonRig(RespVersion.RESP2);
  private final Random random = new Random(Long.getLong("seed", 1));

  @Test
  void filtersReadAndChangeTheRowsThatTheyDescribe() {
    for (int i = 0; i < 100; i++) {
      List<List<Integer>> rows = Stream.generate(this::sortedRow).limit(6).toList();
      int n = random.nextInt(6);

      check(rows, "@.*", row -> !row.isEmpty());
      check(rows, "@.*==" + n, row -> row.contains(n));
      check(rows, "@..*!=" + n, row -> !row.contains(n));
      check(rows, "@[:]<" + n, row -> !row.isEmpty() && row.get(0) < n);
      check(rows, n + "<=@.*", row -> !row.isEmpty() && row.get(row.size() - 1) >= n);
      check(rows, "@.*>@.*", row -> row.stream().distinct().count() > 1);
      check(rows, "@.*!=$[0][0].*", row -> disjoint(row, rows.get(0)));
      check(rows, "@[?(@==" + n + ")]", row -> row.contains(n));
      assertThat(after(rows, "JSON.NUMINCRBY", "k", "$..[?(@>" + n + ")]", "10"))
          .isEqualTo(
              text(rows.stream().map(row -> row.stream().map(x -> x > n ? x + 10 : x).toList())));
    }
  }

  private void check(List<List<Integer>> rows, String filter, Predicate<List<Integer>> isMeant) {
    String path = "$[0][?(" + filter + ")]";
    assertThat(after(rows, "JSON.DEL", "k", path))
        .as("%s in %s", path, rows)
        .isEqualTo(text(rows.stream().filter(isMeant.negate())));
    store(rows);
    assertThat(rig.call("JSON.GET", "k", path))
        .isEqualTo("$" + text(rows.stream().filter(isMeant)));
  }

  private String after(List<List<Integer>> rows, String... command) {
    store(rows);
    rig.call(command);
    return rig.call("JSON.GET", "k", "[0]").substring(1);
  }

  private void store(List<List<Integer>> rows) {
    rig.call("JSON.SET", "k", "$", List.of(rows).toString());
  }

  private List<Integer> sortedRow() {
    return random.ints(random.nextInt(5), 0, 6).sorted().boxed().toList();
  }

  private static String text(Stream<List<Integer>> rows) {
    return RandomJsonText.text(rows.toList());
  }
}
