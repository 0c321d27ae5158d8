package heartwood.engine.types.set;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Intersections and differences of sets whose rows are partly in LMDB and partly in the overlay.
 */
class SetJoinTest {
  private final SplittableRandom random = new SplittableRandom(1);
  private final LmdbTables tables;
  private final VersionedStore store;
  private final DataServer server;

  SetJoinTest(@TempDir Path directory) {
    tables = LmdbTables.open(directory, LmdbOptions.forState());
    store =
        VersionedStore.openStepped(
            tables, KeyspaceLifecycle.rowKinds(), 16 << 20, () -> Long.MAX_VALUE);
    store.takeRules(VersionedStore.LAST_RULES);
    server = new DataServer(store);
  }

  @AfterEach
  void close() {
    store.close();
    tables.close();
  }

  @ParameterizedTest
  @CsvSource({"700, 700, 0", "150, 700, 0", "700, 250, 0", "20, 300, 0", "300, 300, 600"})
  void resultsAreThoseOfAModel(int firstSize, int secondSize, int longBytes) {
    Map<String, Integer> first = fill(1, firstSize, longBytes);
    Map<String, Integer> second = fill(2, secondSize, longBytes);
    List<String> shared = first.keySet().stream().filter(second::containsKey).toList();
    String count = Integer.toString(shared.size());

    assertThat(members("SINTER s1 s2")).isEqualTo(shared);
    assertThat(members("ZINTER 3 z1 s2 z2")).isEqualTo(shared);
    assertThat(members("SDIFF s1 s2"))
        .isEqualTo(members("ZDIFF 2 z1 s2"))
        .isEqualTo(first.keySet().stream().filter(each -> !second.containsKey(each)).toList());
    assertThat(call("SINTERCARD 3 s1 s1 s2")).isEqualTo(count);
    assertThat(call("ZINTERCARD 2 z1 s2 LIMIT 9999")).isEqualTo(count);
    assertThat(call("SDIFFSTORE rest s1 s2"))
        .isEqualTo(Integer.toString(firstSize - shared.size()));
    assertThat(call("SINTERSTORE s2 s1 s2")).isEqualTo(count);
    assertThat(members("SMEMBERS s2")).isEqualTo(shared);
    assertThat(call("ZINTERSTORE z2 2 z1 z2 WEIGHTS 2 3")).isEqualTo(count);
    for (String member : shared) {
      assertThat(Integer.parseInt(unquoted(call("ZSCORE z2 " + member))))
          .isEqualTo(2 * first.getOrDefault(member, 0) + 3 * second.getOrDefault(member, 0));
    }
  }

  /** Fills a set and a sorted set with the same members, and returns their scores. */
  private Map<String, Integer> fill(int number, int size, int longBytes) {
    Map<String, Integer> scores = new TreeMap<>();
    for (int i = 0; scores.size() < size; i++) {
      int drawn = random.nextInt(1200);
      String member = "m".repeat(drawn % 40 == 0 ? 1 + longBytes : 1) + drawn;
      if (i % 10 == 0) {
        scores.remove(member);
        call("SREM s" + number + " " + member);
        call("ZREM z" + number + " " + member);
      } else {
        scores.put(member, i);
        call("SADD s" + number + " " + member);
        call("ZADD z" + number + " " + i + " " + member);
      }
      if (i == size / 2) {
        server.endEntry();
        store.checkpoint();
      }
    }
    return scores;
  }

  private List<String> members(String line) {
    return ((List<?>) call(line)).stream().map(SetJoinTest::unquoted).sorted().toList();
  }

  private static String unquoted(Object bulk) {
    return bulk.toString().replace("\"", "");
  }

  private Object call(String line) {
    return server.call(CommandLine.parse(line));
  }
}
