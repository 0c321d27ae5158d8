package heartwood.server.replication;

import static heartwood.server.replication.Replica.entry;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A node goes on from its checkpoint, or from that of another. */
class ReplicaRestartTest {
  private static final long NOON = 1_700_000_000_000L;

  private final Replica replica = new Replica();

  ReplicaRestartTest() {
    replica.clockMillis = NOON;
  }

  @Test
  void replicaResumesFromItsCheckpoint() {
    Replica lasting = new Replica();
    feedBoth(lasting, "a SET k 1", "a HSET h f v");
    replica.store.checkpoint();

    Replica restarted = replica.restarted();
    assertThat(restarted.state.digest()).isEqualTo(lasting.state.digest());
    assertThat(restarted.store.applied())
        .usingRecursiveComparison()
        .isEqualTo(lasting.store.applied());
    EntryProposal next = entry(NOON + 1, lasting.batch("a INCR k", "a HDEL h f"));
    restarted.follow(next);
    lasting.lead(next);

    assertThat(restarted.state.digest()).isEqualTo(lasting.state.digest());
    restarted.read(restarted.batch("b GET k", "b EXISTS h"));
    assertThat(restarted.answers).containsExactly("b $1 2", "b :0");
  }

  @Test
  void entriesAfterTheCheckpointAreReplayed() {
    replica.write(NOON, "a SET k 1");
    replica.store.checkpoint();
    EntryProposal lost = entry(NOON, replica.batch("a INCR k"));
    replica.lead(lost);

    Replica restarted = replica.restarted();
    assertThat(restarted.state.appliedIndex()).isEqualTo(1);
    restarted.follow(lost);

    assertThat(restarted.state.digest()).isEqualTo(replica.state.digest());
  }

  @Test
  void installedStateReplacesTheWholeStore() { // Raft §7: a snapshot was installed.
    Replica ahead = new Replica();
    ahead.write(NOON + 5_000, "a SET k 1", "a SET l 2");
    replica.write(NOON, "a SET k old");
    ahead.store.checkpoint();

    replica.state.load(ahead.restarted().store);

    assertThat(replica.state.digest()).isEqualTo(ahead.state.digest());
    assertThat(replica.state.revision()).isEqualTo(ahead.state.revision());
    assertThat(replica.state.stampMillis()).isEqualTo(NOON + 5_000);
    replica.takeAnswers();
    replica.read(replica.batch("b GET k"));
    assertThat(replica.answers).containsExactly("b $1 1");
  }

  private void feedBoth(Replica other, String... operations) {
    EntryProposal entry = entry(NOON, replica.batch(operations));
    replica.lead(entry);
    other.lead(entry);
  }

  @Test
  void aConfigurationIsKeptWithTheState() {
    replica.configure(new byte[] {1, 2, 3});
    replica.write(NOON, "a SET k 1");
    replica.store.checkpoint();

    assertThat(replica.restarted().store.applied().configuration()).containsExactly(1, 2, 3);
  }
}
