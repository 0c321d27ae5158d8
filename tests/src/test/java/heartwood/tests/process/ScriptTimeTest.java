package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The TIME of logged scripts only rises, and all nodes compute the same one. */
@Tag("slow")
class ScriptTimeTest {
  private static final String[] STORE_TIME = {
    "EVAL",
    "local t = redis.call('TIME') t = t[1] * 1e6 + t[2] redis.call('RPUSH', 'times', t) return t",
    "0"
  };

  private final List<Long> times = new ArrayList<>();

  /** Each new leader's clock is behind that of the one before. */
  @Test
  @Tag("long")
  void timeRisesThroughAFailoverASnapshotAndARestart() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(3, "--log-max-bytes", "1mb")) {
      cluster.awaitVersion();
      int away = cluster.awaitLeader();
      cluster.clock(away).advance(Duration.ofMillis(900));
      runScripts(cluster, away);

      long term = cluster.term(away);
      long lastOfAway = cluster.lastLogIndex(away);
      cluster.kill(away);
      int leader = cluster.awaitLeaderAfter(term);
      runScripts(cluster, 6 - away - leader);
      while (cluster.raft(leader, "first_log_index") <= lastOfAway + 1) {
        cluster.call(leader, "SET", "filler", "x".repeat(300_000));
      }

      cluster.clock(away).set(Duration.ZERO);
      cluster.launch(away);
      cluster.awaitEqualStates();
      cluster.makeLeader(away);
      runScripts(cluster, away);
      cluster.awaitEqualStates();

      cluster.killAll();
      for (int node : cluster.members()) {
        cluster.clock(node).set(Duration.ofSeconds(-50));
        cluster.launch(node);
      }
      cluster.awaitAllAnswering();
      runScripts(cluster, cluster.awaitLeader());
      cluster.awaitEqualStates();
    }

    assertThat(times).hasSize(400).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void aScriptsTimeDoesNotPrecedeAnEarlierPlainTime() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection client = cluster.connect(1)) {
      cluster.awaitVersion();
      for (int i = 0; i < 100; i++) {
        List<String> plain = Replied.texts(client.call("TIME"));
        long micros = Long.parseLong(plain.get(0)) * 1_000_000 + Long.parseLong(plain.get(1));

        assertThat(Replied.number(client.call(STORE_TIME))).isGreaterThanOrEqualTo(micros);
      }
    }
  }

  private void runScripts(LocalCluster cluster, int node) throws IOException {
    try (RawConnection client = cluster.connect(node)) {
      cluster.awaitServing(client);
      Replied.pipelined(client, Collections.nCopies(100, STORE_TIME))
          .forEach(reply -> times.add(Replied.number(reply)));
    }
  }
}
