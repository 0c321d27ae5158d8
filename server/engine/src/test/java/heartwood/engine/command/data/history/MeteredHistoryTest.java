package heartwood.engine.command.data.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.command.Replies;
import heartwood.engine.keyspace.StrictStore;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads of history count their old values and long names, but not in entries of version 12. */
class MeteredHistoryTest {
  private static final int MB = 1 << 20;

  private DataServer server = serverAt(13);

  @Test
  void aDiffPrintsOnlyTheBeginningOfALongText() {
    call("JSON.SET k $ 1");
    long revision = server.revision + 1;
    call("JSON.SET k $ \"" + "\\u0001".repeat(MB) + "\"");
    server.keyspace.meter().afford(4 * MB);

    assertThat(call("TIMELINE SHOW @" + revision).toString())
        .contains("cut")
        .hasSizeBetween(MB, 3 * MB);
  }

  @Test
  void theVersionsThatAReadOpensShareItsMemory() {
    call("JSON.SET k $ [" + ("\"" + "a".repeat(1000) + "\",").repeat(1000) + "1]");
    call("JSON.SET k $ [" + ("\"" + "a".repeat(1000) + "\",").repeat(1000) + "2,3]");
    call("JSON.SET k $ [" + ("\"" + "a".repeat(1000) + "\",").repeat(1000) + "4]");

    server.keyspace.meter().afford(3 * MB);
    assertThat(Replies.list(call("HISTORY k"))).as("one version at a time").hasSize(3);
    server.keyspace.meter().afford(3 * MB / 2);
    assertThat(call("HISTORY k")).isEqualTo("-ERR the reply is too large for this node's memory");
  }

  @ParameterizedTest
  @CsvSource({"TIMELINE DIFF @0 now", "TIMELINE KEYS *"})
  void aPageOfLongNamesEndsEarly(String read) {
    for (int i = 0; i < 8; i++) {
      call("SET " + i + "k".repeat(MB) + " v");
    }

    List<?> page = Replies.list(call(read));

    assertThat(Replies.list(page.get(1))).hasSize(4);
    assertThat(page.get(0)).isNotEqualTo("\"0\"");
  }

  @ParameterizedTest
  @CsvSource({"12, false", "13, true"})
  void aWritePaysForTheLongNameInEachVersion(int version, boolean pays) {
    server = serverAt(version);
    String key = "k".repeat(100_000);
    for (int i = 0; i < 10; i++) {
      call("SET " + key + " " + i);
    }

    server.exec(List.of(words("INCR n"), words("HISTORY " + key + " NOVALUES")));

    assertThat(server.keyspace.budget().visitedRows() > 10_000).isEqualTo(pays);
  }

  @ParameterizedTest
  @CsvSource({"12, true", "13, false"})
  void aWriteCountsThePagesOfAnOldDocumentBesideItsText(int version, boolean fits) {
    server = serverAt(version);
    call("JSON.SET k $ [" + ("\"" + "a".repeat(1000) + "\",").repeat(1000) + "1]");
    server.setBudget(7 * MB / 4);

    Object reply = server.exec(List.of(words("INCR n"), words("HISTORY k")));

    assertThat(reply instanceof List).isEqualTo(fits);
  }

  @ParameterizedTest
  @CsvSource({"12, false", "13, true"})
  void aWritePaysForPrintingAnOldDocument(int version, boolean pays) {
    server = serverAt(version);
    call("JSON.SET k $ [" + "1.5,".repeat(20_000) + "1]");

    server.exec(List.of(words("INCR n"), words("HISTORY k")));

    assertThat(server.keyspace.budget().visitedRows() > 5000).isEqualTo(pays);
  }

  private static DataServer serverAt(int clusterVersion) {
    return new DataServer(StrictStore.stepped(1 << 28, clusterVersion));
  }

  private Object call(String line) {
    return server.call(words(line));
  }

  private static byte[][] words(String line) {
    return Stream.of(line.split(" ", -1)).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
  }
}
