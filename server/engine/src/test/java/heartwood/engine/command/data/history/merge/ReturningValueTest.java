package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large value leaves its key and comes back. The good writes in between must still count. */
class ReturningValueTest {
  private IncidentServer server = new IncidentServer();

  @ParameterizedTest
  @ValueSource(ints = {1, 64, 65})
  void anIncrementBetweenTwoRenamesIsKept(int laterReplacementCount) {
    assertThat(undoWith(laterReplacementCount)).isEmpty();

    assertThat(KeyValue.unquoted(server.call("ZSCORE k n"))).isEqualTo("2");
  }

  @Test
  void afterTooManyReplacementsTheKeyIsInDoubtInVersion12() {
    server = new IncidentServer(12);
    assertThat(undoWith(65)).isEqualTo(Map.of("k", "doubt"));
  }

  private Map<String, String> undoWith(int laterReplacementCount) {
    long to = server.write("good", "ZADD k 1 n 1 " + "x".repeat(5000));
    server.write("bad", "RENAME k away");
    server.write("good", "ZINCRBY k 1 n");
    server.write("bad", "RENAME away k");
    long until = server.write("bad", "ZADD k 1 other");
    for (int i = 0; i < laterReplacementCount; i++) {
      until = server.write("bad", "ZUNIONSTORE k 1 k");
    }
    return server.undo("TO @" + to + " UNTIL @" + until + " CLIENT bad ONCONFLICT SUBTRACT", 300);
  }
}
