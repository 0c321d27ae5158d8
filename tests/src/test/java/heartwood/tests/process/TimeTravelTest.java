package heartwood.tests.process;

import static heartwood.tests.cluster.Replied.text;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.Sizes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reading the past by every port of every node. */
@Tag("slow")
class TimeTravelTest {

  /** In milliseconds: a follower may lag behind for a while. */
  private static final String LONG_WAIT = "60000";

  @AutoClose
  private static final LocalCluster cluster = LocalCluster.of(3, "--asof-max-wait", LONG_WAIT);

  private static RawConnection connectLeader() throws IOException {
    return cluster.connectRedirect(cluster.awaitLeader());
  }

  private static long number(Reply reply, int element) {
    return Replied.number(Replied.elements(reply).get(element));
  }

  /** Revision and time of the present, by the leader. */
  private static Reply now(RawConnection connection) throws IOException {
    return connection.call("AT", "now", "WITHREV");
  }

  @Test
  void everyPortOfEveryNodeServesHistoricalReads() throws IOException {
    long revision;
    long millis;
    try (RawConnection leader = connectLeader()) {
      leader.call("SET", "travel", "old");
      Reply then = leader.call("AT", "-0s", "WITHREV", "GET", "travel");
      revision = number(then, 0);
      millis = number(then, 1);
      assertThat(text(Replied.elements(then).get(2))).isEqualTo("old");
      leader.call("SET", "travel", "new");
      long last = number(now(leader), 0);

      for (int node = 1; node <= cluster.size(); node++) {
        for (RawConnection each : List.of(cluster.connectRedirect(node), cluster.connect(node))) {
          try (each) {
            assertThat(text(each.call("AT", "@" + last, "GET", "travel"))).isEqualTo("new");
            assertThat(text(each.call("AT", "@" + revision, "GET", "travel"))).isEqualTo("old");
            assertThat(text(each.call("AT", "" + millis, "GET", "travel"))).isEqualTo("old");
            assertThat(text(each.call("AT", "now", "GET", "travel"))).isEqualTo("new");
            assertThat(text(each.call("AT", "-0s", "GET", "travel"))).isEqualTo("new");
            assertThat(each.call("AT", "-1h", "GET", "travel")).isEqualTo(Reply.Null.BULK);
          }
        }
      }
    }
  }

  @Test
  void relativeTimeIsMeasuredByTheClock() throws IOException {
    try (RawConnection leader = connectLeader();
        RawConnection follower = cluster.connectRedirect(cluster.follower())) {
      leader.call("SET", "ago", "old");
      leader.call("SET", "ago", "new");
      for (RawConnection each : List.of(leader, follower)) {
        Await.until(
            "so long ago it was new already",
            () -> text(each.ask("AT", "-300ms", "GET", "ago")).equals("new"));
      }
    }
  }

  @Test
  @Tag("long")
  void remainingNodesServeHistoryAfterTheLeaderIsLost() throws IOException {

    try (LocalCluster cluster =
        LocalCluster.of(3, "--leader-wait-ms", "100", "--election-timeout-ms", "1500")) {
      cluster.allowElections(); // After a start, a read waits for three election timeouts.
      int leader = cluster.awaitLeader();
      long revision;
      try (RawConnection connection = cluster.connectRedirect(leader)) {
        connection.call("SET", "k", "old");
        revision = number(now(connection), 0);
        connection.call("SET", "k", "new");
        connection.call("WAIT", "2", "0");
      }
      int follower = cluster.follower();
      try (RawConnection frozen = cluster.connectRedirect(follower)) {
        frozen.call("CLIENT", "ASOF", "@" + revision);
        cluster.killAll(); // Of whom one comes back: there is no majority.
        cluster.launch(follower);
      }
      cluster.awaitAllAnswering();
      try (RawConnection alone = cluster.connectRedirect(follower)) {
        assertThat(text(alone.call("AT", "@" + revision, "GET", "k"))).isEqualTo("old");
        assertThat(text(alone.call("GET", "k"))).doesNotContain("new");
      }
    }
  }

  @Test
  void aRevisionOfTheLeaderCanBeAskedOfAFollowerAtOnce() throws IOException {
    try (RawConnection leader = connectLeader();
        RawConnection follower = cluster.connectRedirect(cluster.follower())) {
      for (int i = 0; i < Sizes.of("travel.rounds", 40, 200); i++) {
        leader.call("SET", "token", "" + i);
        long revision = number(now(leader), 0);

        assertThat(text(follower.call("AT", "@" + revision, "GET", "token"))).isEqualTo("" + i);
      }
    }
  }

  @Test
  void nearFutureIsAwaitedAndFarFutureIsRefused() throws IOException {
    try (RawConnection leader = connectLeader()) {
      leader.call("SET", "k", "1");
      long revision = number(now(leader), 0);
      long soon = System.currentTimeMillis() + 300;

      assertThat(text(leader.call("AT", "" + soon, "GET", "k"))).isEqualTo("1");
      leader.call("CONFIG", "SET", "asof-max-wait", "100");
      assertThat(RawConnection.errorOf(leader.call("AT", "@" + (revision + 1000), "GET", "k")))
          .startsWith("FUTURE @" + (revision + 1000) + " does not exist yet: this node is at @");
      assertThat(RawConnection.errorOf(leader.call("AT", "" + (soon + 3_600_000), "GET", "k")))
          .startsWith("FUTURE ");
      leader.call("CONFIG", "SET", "asof-max-wait", LONG_WAIT);
    }
  }

  @Test
  void frozenConnectionOnAFollowerKeepsItsMoment() throws IOException {
    try (RawConnection leader = connectLeader()) {
      leader.call("SET", "frozen", "old");
      for (RawConnection each :
          List.of(
              cluster.connectRedirect(cluster.follower()), cluster.connect(cluster.follower()))) {
        try (each) {
          leader.call("SET", "frozen", "old");
          assertThat(each.call("CLIENT", "ASOF", "now")).isEqualTo(new Reply.SimpleString("OK"));
          long revision = number(each.call("CLIENT", "ASOF"), 0);
          leader.call("SET", "frozen", "new");

          assertThat(text(each.call("GET", "frozen"))).isEqualTo("old");
          assertThat(RawConnection.errorOf(each.call("SET", "frozen", "no")))
              .startsWith("ASOF connection is frozen at @" + revision + " (2");
          each.call("CLIENT", "ASOF", "OFF");
          assertThat(text(each.call("AT", "now", "GET", "frozen"))).isEqualTo("new");
        }
      }
    }
  }

  @Test
  void pipelinedHistoricalReadsKeepTheirOrder() throws IOException {
    for (RawConnection each : List.of(connectLeader(), cluster.connect(cluster.follower()))) {
      try (each) {
        each.call("SET", "place", "0");
        long revision = number(now(each), 0);
        for (int i = 1; i <= 50; i++) {
          each.send("INCR", "place");
          each.send("AT", "@" + revision, "GET", "place");
          each.send("AT", "now", "GET", "place");
          each.send("AT", "-0s", "GET", "place");
        }
        each.flush();
        for (int i = 1; i <= 50; i++) {
          assertThat(each.receive()).isEqualTo(new Reply.IntegerReply(i));
          assertThat(text(each.receive())).isEqualTo("0");
          assertThat(text(each.receive())).isEqualTo("" + i);
          assertThat(text(each.receive())).isEqualTo("" + i);
        }
      }
    }
  }
}
