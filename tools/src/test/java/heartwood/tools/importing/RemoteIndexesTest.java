package heartwood.tools.importing;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemoteIndexesTest {
  @Test
  void scoreThatRedisLeavesOutIsZero() {
    Reply info = array("index_definition", array("indexes_all", "false"), "attributes", array());

    assertThat(RemoteIndexes.arguments("i", info)).containsExactly("i", "SCORE", "0", "SCHEMA");
  }

  @Test
  void compressionOfVectorsIsDropped() {
    String vector =
        "identifier v attribute v type VECTOR algorithm HNSW dim 2 compression SQ8 training_threshold 0";
    Reply info =
        array(
            "index_definition",
            array(),
            "attributes",
            array(array((Object[]) vector.split(" ", -1))));

    assertThat(RemoteIndexes.arguments("i", info)).endsWith("VECTOR", "HNSW", "2", "dim", "2");
  }

  private static Reply array(Object... elements) {
    return new Reply.Array(
        Stream.of(elements)
            .<Reply>map(
                each -> each instanceof Reply reply ? reply : Reply.BulkString.utf8((String) each))
            .toList());
  }
}
