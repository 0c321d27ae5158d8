package heartwood.server.replication;

import static heartwood.engine.version.ClusterVersion.LATEST;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The names in the log, and the table of authors, on a leader and on its followers. */
class ReplicaAuthorsTest {
  private static final long NOON = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;

  private final Replica leader = new Replica();
  private Replica follower = new Replica();

  @Test
  void entryHasEachNameOnce() {
    EntryProposal entry =
        entry(
            LATEST,
            NOON,
            leader.batch("alice SET a 1", "bob SET b 1"),
            leader.batch("alice SET c 1"));

    applyToBoth(entry);

    assertThat(new String(entry.payload(), ISO_8859_1)).containsOnlyOnce("alice");
    assertThat(lastOf("b")).endsWith("bob");
    assertThat(lastOf("c")).endsWith("alice");
  }

  @Test
  void entryOfVersion3StoresNoAuthor() {
    leader.lead(entry(3, NOON, leader.batch(" SET k 1"))); // No such entry has names.

    assertThat(leader.state.statistics().authorCount()).isZero();
  }

  @Test
  void entryThatWasProposedBeforeTheUpgradeHasUnknownNames() {
    applyToBoth(entry(LATEST, NOON));

    applyToBoth(entry(3, NOON, leader.batch(" SET k 1")));

    assertThat(lastOf("k")).endsWith("$7 default $-1");
  }

  @Test
  void numberIsFreeOnlyWhenTheHorizonHasPassedItsLastRevision() {
    write(NOON, "alice SET a 1", "bob SET b 1");
    write(NOON + 20 * HOUR, "alice SET a 2");
    follower.store.checkpoint();
    follower = follower.restarted();

    sweep(NOON + 25 * HOUR);
    assertThat(follower.state.statistics().authorCount()).isEqualTo(1);
    write(NOON + 25 * HOUR, "carol SET c 1");

    assertThat(lastOf("a")).endsWith("alice");
    assertThat(lastOf("b")).contains("earlier").endsWith("$-1 $-1");
    assertThat(lastOf("c")).endsWith("carol");
    sweep(NOON + 50 * HOUR);
    assertThat(follower.state.statistics().authorCount()).isZero();
  }

  @Test
  void authorsThatOneSweepLeavesAskForAnother() {
    write(
        NOON, IntStream.range(0, 3000).mapToObj(i -> "c" + i + " SET k 1").toArray(String[]::new));
    checkpointBoth();
    assertThat(leader.state.sweeper().wantsSweep()).isFalse();

    sweep(NOON + 25 * HOUR);
    checkpointBoth();
    assertThat(leader.state.sweeper().wantsSweep()).isTrue();
    sweep(NOON + 25 * HOUR);

    assertThat(leader.state.statistics().authorCount()).isZero();
    assertThat(leader.state.sweeper().wantsSweep()).isFalse();
  }

  @Test
  void snapshotReplacesTheAuthorsOfAFollower() {
    follower.follow(entry(LATEST, NOON, follower.batch("bob SET b 1")));
    leader.lead(entry(LATEST, NOON, leader.batch("alice SET a 1")));
    leader.store.checkpoint();

    follower.state.load(leader.restarted().store);
    write(NOON, "bob SET b 1");

    assertThat(lastOf("a")).endsWith("alice");
    assertThat(lastOf("b")).endsWith("bob");
  }

  private void write(long stampMillis, String... operations) {
    applyToBoth(entry(LATEST, stampMillis, leader.batch(operations)));
  }

  private void sweep(long stampMillis) {
    applyToBoth(
        new EntryProposal(List.of(), EntryFormat.SWEEP, LATEST, stampMillis, 42, ended -> {}));
  }

  private static EntryProposal entry(int version, long stampMillis, CommandBatch... batches) {
    return new EntryProposal(List.of(batches), 0, version, stampMillis, 42, ended -> {});
  }

  private void applyToBoth(EntryProposal entry) {
    leader.lead(entry);
    follower.follow(entry);
    assertThat(follower.state.digest()).isEqualTo(leader.state.digest());
  }

  /** A replica has no checkpoint thread, so it would wait for ever with a full overlay. */
  private void checkpointBoth() {
    leader.store.checkpoint();
    follower.store.checkpoint();
  }

  private String lastOf(String key) {
    follower.read(follower.batch("reader HISTORY " + key + " COUNT 1 WITHAUTHOR"));
    return follower.takeAnswers().get(0);
  }
}
