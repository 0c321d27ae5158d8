package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IncarnationTest {
  private final Replica replica = new Replica();

  @Test
  void aNewIncarnationKeepsDataAndTimeAndSurvivesARestart() {
    replica.write(1000, "a SET k v");

    replica.apply(EntryFormat.newIncarnation(0xCAFE_F00DL), null);
    replica.store.checkpoint();

    Replica restarted = replica.restarted();
    assertThat(replica.state.applied().incarnation()).isEqualTo(0xCAFE_F00DL);
    assertThat(restarted.state.applied().incarnation()).isEqualTo(0xCAFE_F00DL);
    assertThat(restarted.state.stampMillis()).isEqualTo(1000);
    restarted.write(2000, "a APPEND k w");
    assertThat(restarted.takeAnswers()).containsExactly("a :2");
  }

  @Test
  void theNewIncarnationDiffersEvenIfTheSeedRepeatsTheOldOne() {
    replica.write(1000, "a SET k v");
    long former = replica.state.applied().incarnation();

    replica.apply(EntryFormat.newIncarnation(former), null);

    assertThat(replica.state.applied().incarnation()).isNotEqualTo(former);
  }
}
