package heartwood.engine.search.find;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import heartwood.engine.keyspace.KeyLayout;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IndexRebuildTest extends SteppedServer {
  private static final String TEXT = joined(40, "", i -> ",w" + i);
  private static final String SEARCH = "FT.SEARCH i g7 NOCONTENT WITHSCORES";

  @Test
  void indexOfVersion5AnswersAlikeWhileItGetsPostings() {
    startAtVersion(5);
    run("FT.CREATE i SCHEMA t TEXT");
    IntStream.range(0, 100).forEach(i -> run("HSET d" + i + " t g" + i / 3 + TEXT));
    String answer = call(SEARCH);
    long oldRows = server.keyspace.budget().visitedRows();
    assertThat(server.backfill(500)).isFalse();

    store.takeRules(6);
    for (int i = 50; server.backfill(500); i++) {
      run("HSET d" + i + " t other" + TEXT);
      server.reload();
      assertThat(call(SEARCH)).isEqualTo(answer);
      assertThat(server.keyspace.budget().visitedRows()).isLessThanOrEqualTo(oldRows);
    }

    assertThat(call(SEARCH)).isEqualTo(answer);
    assertThat(server.keyspace.budget().visitedRows()).isLessThan(oldRows / 3);
    IntStream.range(0, 100).forEach(i -> run("DEL d" + i));
    assertThat(rowsOf(KeyLayout.INDEX)).as("the head and the rebuild's position").isEqualTo(2);
  }
}
