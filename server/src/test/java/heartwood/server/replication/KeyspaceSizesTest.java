package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.statistics.KeyspaceSizes;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is counted of the keys in each database. */
class KeyspaceSizesTest {
  private static final long NOON = 1_700_000_000_000L;

  private final Replica replica = new Replica();

  KeyspaceSizesTest() {
    replica.clockMillis = NOON;
  }

  @Test
  void sizesAreCountedForEachDatabaseThatHoldsKeys() {
    replica.client("b").database = 3;
    replica.write(NOON, "a SET k 1", "a SET l 1 EX 10", "b SET m 1");

    assertThat(replica.state.statistics().sizes())
        .isEqualTo(List.of(new KeyspaceSizes(0, 2, 1, 0), new KeyspaceSizes(3, 1, 0, 0)));

    replica.write(NOON, "b FLUSHDB");
    assertThat(replica.state.statistics().sizes())
        .isEqualTo(List.of(new KeyspaceSizes(0, 2, 1, 0)));
    replica.write(NOON, "a SWAPDB 0 5");
    assertThat(replica.state.statistics().sizes())
        .isEqualTo(List.of(new KeyspaceSizes(5, 2, 1, 0)));
  }

  @Test
  void averageTtlIsExactForFewKeysAndApproximateForMany() {
    replica.clockMillis = NOON;
    replica.client("b").database = 3;
    replica.write(NOON, "a SET j 1 PX 1000", "a SET k 1 PX 3000", "a SET l 1", "b SET k 1");
    replica.state.statistics().sample();
    assertThat(replica.state.statistics().averageTtlMillis(0)).isEqualTo(2000);
    assertThat(replica.state.statistics().averageTtlMillis(3)).isZero();

    String[] writes = new String[1000];
    Arrays.setAll(writes, i -> "b SET " + i + (i % 2 == 0 ? " 1" : " 1 PX " + (100_000 + i * 100)));
    replica.write(NOON, writes);
    for (int i = 0; i < 100; i++) {
      replica.state.statistics().sample();
    }

    assertThat(replica.state.statistics().averageTtlMillis(3)).isBetween(140_000L, 160_000L);
  }
}
