package heartwood.engine.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecentCreationsTest {
  private final DataServer server = new DataServer();
  private final RecentCreations creations = new RecentCreations(server.keyspace.command());

  @Test
  void bucketIsExactForFourKeysAndThenRulesNothingOut() {
    run("TIMELINE SET history-retention 0");
    byte[] bucket = bucketOf("k0");
    List<String> keys =
        Stream.iterate(0, i -> i + 1)
            .map(i -> "k" + i)
            .filter(key -> Arrays.equals(bucketOf(key), bucket))
            .limit(5)
            .toList();
    long since = server.revision;

    for (int created : new int[] {0, 1, 2, 1, 3, 0}) {
      run("SET " + keys.get(created) + " v");
      run("DEL " + keys.get(created));
    }
    assertThat(keys).filteredOn(key -> isRuledOut(key, since)).containsExactly(keys.get(4));

    long later = server.revision;
    run("SET " + keys.get(4) + " v");
    assertThat(keys).noneMatch(key -> isRuledOut(key, since));
    assertThat(keys).filteredOn(key -> isRuledOut(key, later)).isEqualTo(keys.subList(0, 4));
  }

  private byte[] bucketOf(String key) {
    return RecentCreations.bucketKey(creations.hashOf(0, key.getBytes(UTF_8)));
  }

  private boolean isRuledOut(String key, long since) {
    server.lifecycle.begin(server.store.read(), server.context());
    return creations.rulesOutSince(0, server.keyspace.find(key.getBytes(UTF_8)), since);
  }

  private void run(String line) {
    server.call(
        Stream.of(line.split(" ", -1)).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new));
  }
}
