package heartwood.engine.command.data.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.Replies;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.keyspace.StrictStore;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The history of a field, in a hash with more versions than a write may read. */
class FieldHistoryTest {
  private static final int WRITES = KeyHistory.MAX_VERSIONS + 1000;

  private static final DataServer server = new DataServer(StrictStore.stepped(1 << 28));

  @BeforeAll
  static void writeOneFieldOften() {
    IntStream.range(0, 200).forEach(i -> server.ask("HSET stats f" + i + " 0"));
    server.ask("HSET stats rare first");
    server.ask("HSET stats rare second");
    byte[][] increment = CommandLine.parse("HINCRBY stats hits 1");
    for (int i = 0; i < WRITES; i++) {
      server.call(increment);
    }
    server.endEntry();
  }

  @Test
  void busyFieldShowsEachOfItsLastValues() {
    assertThat(values("HISTORY stats FIELD hits COUNT 1000"))
        .isEqualTo(IntStream.range(0, 1000).mapToObj(i -> "\"" + (WRITES - i) + '"').toList());
  }

  @Test
  void rarelyWrittenFieldIsFoundBehindTheWritesOfOthers() {
    assertThat(values("HISTORY stats FIELD rare")).containsExactly("\"second\"", "\"first\"");
  }

  @Test
  void transactionThatWritesKeepsItsLimit() {
    List<byte[][]> commands =
        List.of(
            CommandLine.parse("SET a 1"), CommandLine.parse("HISTORY stats FIELD hits COUNT 1"));

    assertThat(server.exec(commands).toString()).contains("more than 100000 versions to read");
  }

  private static List<String> values(String line) {
    return Replies.list(server.ask(line)).stream()
        .map(event -> Replies.list(event).get(4).toString())
        .toList();
  }
}
