package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.RevisionGaps;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncarnationTest {
  private static final long NOW_MILLIS = 1_800_000_000_000L;

  private final Replica replica = new Replica();

  @Test
  void aNewIncarnationKeepsDataAndTimeAndSurvivesARestart() {
    replica.write(1000, "a SET k v");

    replica.apply(incarnationOfVersion3(0xCAFE_F00DL), null);
    replica.store.checkpoint();

    Replica restarted = replica.restarted();
    assertThat(replica.state.applied().incarnation()).isEqualTo(0xCAFE_F00DL);
    assertThat(restarted.state.applied().incarnation()).isEqualTo(0xCAFE_F00DL);
    assertThat(restarted.state.stampMillis()).isEqualTo(1000);
    restarted.write(2000, "a APPEND k w");
    assertThat(restarted.takeAnswers()).containsExactly("a :2");
  }

  @Test
  void eachNewIncarnationSkipsRevisionsAndRemembersWhich() {
    replica.write(1000, "a SET k v");
    long first = replica.store.applied().revision();
    replica.apply(incarnationOfVersion3(0), null);
    long second = replica.store.applied().revision();
    replica.apply(incarnationOfVersion3(-1), null);
    replica.store.checkpoint();

    Replica restarted = replica.restarted();
    long third = restarted.store.applied().revision();
    RevisionGaps gaps = restarted.state.applied().gaps();

    assertThat(second - first).isBetween(1L << 40, (1L << 40) + 10);
    assertThat(third - second).isBetween(1L << 41, (1L << 41) + 10);
    assertThat(gaps.distance(first, third)).isBetween(2L, 10L);
    assertThat(List.of(first, second, third)).allMatch(r -> gaps.around(r) == null);
    assertThat(List.of(first + 10, second - 10, second + 1, third - 10))
        .noneMatch(r -> gaps.around(r) == null);
  }

  @Test
  void skippedEntryWithAGapKeepsTheGap() {
    byte[] gap = EntryFormat.revisionGap(NOW_MILLIS);
    Replica twin = new Replica();
    twin.write(1000, "a SET k v");
    twin.apply(gap, null);
    replica.write(1000, "a SET k v");

    replica.apply(EntryFormat.replaceCommands(gap, new byte[0], 0), null);

    assertThat(replica.state.revision()).isEqualTo(twin.state.revision());
  }

  @Test
  void laterRestoreOfOneBackupHasHigherRevisions() {
    for (int second = 1; second < 8; second++) {
      long millis = NOW_MILLIS + 1000L * second;

      assertThat(restoredAt(millis + 1000)).isGreaterThan(restoredAt(millis) + 199_000);
      assertThat(restoredAt(millis + 1000)).isGreaterThan(restoredAt(NOW_MILLIS, millis));
    }
  }

  @Test
  void wrongClockStillSkipsRevisionsAndKeepsThe14DigitsThatLuaPrints() {
    assertThat(restoredAt(5)).isBetween(1L << 40, (long) 1e14);
    assertThat(restoredAt(10 * NOW_MILLIS)).isBetween(1L << 40, (long) 1e14);
    assertThat(restoredAt(NOW_MILLIS, NOW_MILLIS - 1))
        .isBetween(restoredAt(NOW_MILLIS) + (1L << 40), (long) 1e14);
  }

  /** The revision after successive restores of a state whose log time is far ahead. */
  private static long restoredAt(long... clocksMillis) {
    Replica restored = new Replica();
    restored.write(2 * NOW_MILLIS, "a SET k v");
    for (long millis : clocksMillis) {
      restored.apply(EntryFormat.newIncarnation(millis, -millis << 20), null);
    }
    restored.store.checkpoint();
    return restored.restarted().store.applied().revision();
  }

  @Test
  void theNewIncarnationDiffersEvenIfTheSeedRepeatsTheOldOne() {
    replica.write(1000, "a SET k v");
    long former = replica.state.applied().incarnation();

    replica.apply(incarnationOfVersion3(former), null);

    assertThat(replica.state.applied().incarnation()).isNotEqualTo(former);
  }

  /** Old logs have this entry, whose seed is random and not a time. */
  private static byte[] incarnationOfVersion3(long seed) {
    byte[] payload = EntryFormat.newIncarnation(0, 0);
    EntryFormat.seal(payload, payload[1], 3, 0, seed, 0);
    return payload;
  }
}
