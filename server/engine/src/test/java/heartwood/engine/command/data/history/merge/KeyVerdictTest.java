package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TIMELINE CONFLICTS … VERDICT. */
@NullMarked
class KeyVerdictTest {
  private final IncidentServer server = new IncidentServer();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HSET k a 1 b 1 | HSET k a 2     | HSET k b 2                 | KEEP     | [kept, 1, []
          HSET k a 1 b 1 | HSET k a 2     | HSET k a 3; HINCRBY k b 1  | KEEP     | [nil, 0, []
          HSET k a 1 b 1 | HSET k a 2 b 5 | HSET k a 3; HINCRBY k b 1  | MERGE    | [incremented, 1, [b]
          HSET k a 1 b 1 | HSET k a 2 b 5 | HSET k a 3; HINCRBY k b 1  | SUBTRACT | [nil, 0, []
          RPUSH k a      | DEL k          | RPUSH k b                  | MERGE    | [queue, 1, []
          RPUSH k a      | RPUSH k b      | RPUSH k c                  | SUBTRACT | [amended, 0, []
          """)
  void verdictIsTheSameWithAndWithoutTheCauseOfTheResult(
      String before, String bad, String good, String policy, String expected) {
    long to = server.write("good", before);
    long until = server.write("bad", bad);
    server.write("good", good);
    List<?> result =
        server
            .results("*", "TO @%d UNTIL @%d ONCONFLICT %s".formatted(to, until, policy), 1000)
            .get(0);
    List<String> words = result.stream().map(KeyValue::unquoted).toList();
    String ask =
        "TIMELINE CONFLICTS k @%d @%d ONCONFLICT %s VERDICT %s %s %s %s "
            .formatted(to, until, policy, words.get(1), words.get(3), words.get(4), words.get(5));

    for (String cause : List.of(words.get(7), "none")) {
      assertThat(KeyValue.unquoted(server.call(ask + cause)).replace("(nil)", "nil"))
          .as(cause)
          .startsWith("[0, [" + expected);
    }
  }

  @Test
  void wordsThatAreNoResultAreRefused() {
    server.write("good", "SET k 1");

    assertThat(server.call("TIMELINE CONFLICTS k now now VERDICT fine hash 1 1 none"))
        .asString()
        .contains("VERDICT takes a key's result");
    assertThat(server.call("TIMELINE CONFLICTS k now now VERDICT skipped"))
        .asString()
        .contains("syntax error");
  }

  @Test
  void transactionThatWritesGetsNoVerdict() {
    server.write("good", "SET k 1");
    String ask = "TIMELINE CONFLICTS k now now VERDICT skipped string 1 1 none";

    assertThat(server.data.exec(List.of(CommandLine.parse("SET x 1"), CommandLine.parse(ask))))
        .asString()
        .contains("syntax error");
  }
}
