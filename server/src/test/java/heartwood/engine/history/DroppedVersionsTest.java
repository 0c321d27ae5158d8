package heartwood.engine.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.version.Feature;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.Twins;
import heartwood.testsupport.TestLog;
import org.junit.jupiter.api.Test;

/**
 * A logged query of history does not depend on whether a checkpoint has dropped hidden versions.
 * Entries of earlier cluster versions keep that fault.
 */
class DroppedVersionsTest {
  private static final int VERSION = Feature.SKIPPED_HIDDEN_VERSIONS.since();

  private final OldCluster fixed = new OldCluster(VERSION);
  private final OldCluster old = new OldCluster(VERSION - 1);

  @Test
  void undoSkipsTheTrimmedChangesOfAKeyAfterAFlush() {
    send(
        "SET old 1",
        "TIMELINE PIN a now",
        "FLUSHDB",
        "TIMELINE SET history-max-versions-per-key 1");
    for (int i = 0; i < 475; i++) {
      send("SET lock 1", "DEL lock");
    }
    send("TIMELINE SET history-max-versions-per-key 0", "SET order paid");
    send("CLIENT SETNAME bad", "DEL order");

    sendAfterOneCheckpoint("REWIND MATCH * TO #a UNTIL now CLIENT bad COUNT 1000");

    assertThat(send("GET order")).isEqualTo("$4 paid");
  }

  @Test
  void diffSkipsTheExpiredFieldsOfAnExcludedHash() {
    TestLog.current().allowErrors("command=timeline"); // The fault of the old version.
    send("TIMELINE PIN a now", "HSET session a 1 b 2", "HPEXPIRE session 10 FIELDS 1 a");
    send("TIMELINE SET history-exclude-pattern session*", "HSET session b 3");
    long dueMillis = fixed.rig.clockMillis + 10;
    fixed.rig.clockMillis = old.rig.clockMillis = dueMillis + 10;
    send("HSET session b 4");

    sendAfterOneCheckpoint("MULTI", "TIMELINE DIFF #a " + dueMillis, "SET paid 1", "EXEC");

    assertThat(send("GET paid")).isEqualTo("$1 1");
  }

  /** Only one twin checkpoints before these commands. */
  private void sendAfterOneCheckpoint(String... commands) {
    long index = fixed.rig.log.lastIndex() + 1;
    send(commands);
    assertThatThrownBy(() -> compare(old, index)).hasMessageContaining("but was: Result");
    compare(fixed, index);
  }

  private static void compare(OldCluster cluster, long checkpointIndex) {
    new Twins(cluster.rig)
        .requireEqual(
            twin -> {
              if (twin.nextIndex() == checkpointIndex) {
                twin.store.checkpoint();
              }
            });
  }

  /** Returns the last reply. */
  private String send(String... commands) {
    old.ask(commands);
    return fixed.ask(commands);
  }
}
