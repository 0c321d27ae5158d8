package heartwood.engine.command.data.history.summary;

import static heartwood.engine.command.data.history.summary.SummaryRig.BAD;
import static heartwood.engine.command.data.history.summary.SummaryRig.GOOD;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The summary of a JSON document that is stored in several rows. */
class LargeDocumentTest {
  private static final String DEEP = "{\"d\":".repeat(18) + "1" + "}".repeat(18);

  private static final List<String> EDITS =
      List.of(
          "JSON.NUMMULTBY doc $.price 100",
          "JSON.SET doc $.added '{\"x\":{\"y\":1},\"z\":2}'",
          "JSON.SET doc $.offer.net 7; JSON.SET doc $.tags[0] 5",
          "EXPIRE doc 1000",
          "JSON.NUMINCRBY doc $.price 1",
          "JSON.SET doc $.offer '{\"gross\":2,\"net\":7}'",
          "JSON.SET doc $.deep" + ".d".repeat(18) + " 2",
          "JSON.SET doc $.added.x 3",
          "JSON.ARRAPPEND doc $.tags 9",
          "JSON.MERGE doc $ '{\"a b\":{},\"offer\":null}'",
          "JSON.SET doc $.price 90001",
          "JSON.SET doc $.tags '{\"first\":1}'",
          "JSON.DEL doc $.deep");

  private static String members(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "\"item" + i + "\":{\"price\":" + i + "}")
        .collect(joining(","));
  }

  /** A small document is compared by its text. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "ADDRESS " + BAD,
        "PATH $.added.x.y PATH $.offer.net",
        "PREVIEW ONCONFLICT MERGE"
      })
  @Tag("long")
  void hasTheSameRowsAsASmallOne(String options) {
    assertThat(rowsOfAllIntervals(3000, options))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(rowsOfAllIntervals(1, options));
  }

  private static List<String> rowsOfAllIntervals(int memberCount, String options) {
    SummaryRig rig = new SummaryRig();
    String edited = "\"price\":900,\"offer\":{\"net\":1,\"gross\":2},\"tags\":[1],\"deep\":" + DEEP;
    rig.write("JSON.SET doc $ '{" + members(memberCount) + "," + edited + "}'");
    List<String> moments = new ArrayList<>(List.of(rig.now()));
    for (int i = 0; i < EDITS.size(); i++) {
      rig.writeFrom(i % 2 == 0 ? BAD : GOOD, EDITS.get(i));
      moments.add(rig.now());
    }
    List<String> rows = new ArrayList<>();
    for (int until = 1; until < moments.size(); until++) {
      for (int from = 0; from < until; from++) {
        for (SummaryRig.Fields row :
            rig.summary(moments.get(from), moments.get(until), options).maps("rows")) {
          String values = row.text("part").equals("key") ? "" : row.example();
          rows.add(List.of(from, until, row.line(), values, row.get("writers")).toString());
        }
      }
    }
    return rows;
  }

  @Test
  void furtherVersionsCostLittleBesideTheDocument() {
    String object = "{" + members(5000) + "}";
    String array = "[" + object + "]";

    assertThat(rowsToSumUp(object, "", 50)).isLessThan(10 * rowsToSumUp(object, "", 1));
    assertThat(rowsToSumUp(array, "[0]", 50)).isLessThan(10 * rowsToSumUp(array, "[0]", 1));
  }

  /** The oldest write is to another member, so the summary looks for it in all versions. */
  private static long rowsToSumUp(String items, String step, int versionCount) {
    SummaryRig rig = new SummaryRig();
    rig.write("JSON.SET doc $ '{\"version\":1,\"items\":" + items + "}'");
    String from = rig.now();
    rig.write("JSON.SET doc $.version 10");
    rig.writeEach(versionCount, GOOD, "JSON.NUMINCRBY doc $.items" + step + ".item#0.price 1");
    assertThat(rig.since(from, "").lines()).contains("doc $.version changed 1");
    return rig.server.keyspace.budget().visitedRows();
  }
}
