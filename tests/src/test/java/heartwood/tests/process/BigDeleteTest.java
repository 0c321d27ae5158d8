package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.HugeHash;
import heartwood.tests.rig.WaitProbe;
import heartwood.testsupport.Await;
import heartwood.testsupport.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A huge hash goes at once, in whatever way, its past stays, and its elements go later, while
 * others are served. {@code -Dbig.fields=10000000} for a really huge one, {@code -Dseed=…} for the
 * same fields asked again.
 */
@Tag("slow")
@Tag("long")
class BigDeleteTest {
  private static final int FIELDS = Integer.getInteger("big.fields", 50_000);
  private static final long SEED = Seeds.of("seed");
  private static final String REPLAY =
      "-Dtest=BigDeleteTest -Dseed=" + SEED + " -Dbig.fields=" + FIELDS;
  private static final Duration BOUND = Duration.ofSeconds(120 + FIELDS / 10_000);
  private static final String BIG = "big";
  private static final String SMALL = "{big}small"; // In one slot.

  /** The log stands still when it did so often that it was looked at. */
  private static final int LOOKS = 50;

  @AutoClose private final LocalCluster cluster = LocalCluster.of(3, "--overlay-max-bytes", "16mb");

  private final HugeHash hash = new HugeHash(BIG, FIELDS);
  private final Random random = new Random(SEED);

  @Test
  void hugeHashIsDeletedAtOnceAndKeepsItsHistory() throws IOException {
    int leader = cluster.awaitLeader();
    try (RawConnection connection = cluster.connectRedirect(leader);
        WaitProbe others = new WaitProbe(cluster, leader)) {
      goes(connection, List.of("DEL", BIG));
      goes(connection, List.of("PEXPIRE", BIG, "1"));
      connection.call("SET", SMALL, "x");
      goes(connection, List.of("RENAME", SMALL, BIG));
      goes(connection, List.of("FLUSHALL"));
      assertThat(others.successes()).as("commands of others").isPositive();
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\nreplay: " + REPLAY, e);
    }
    forget(leader);
    requireSpaceIsUsedAgain(leader);
    cluster.awaitEqualStates();
  }

  private void goes(RawConnection connection, List<String> command) throws IOException {
    connection.call("DEL", BIG);
    hash.load(connection);
    long revision = Replied.lastRevision(connection);
    Reply reply = connection.call(command.toArray(String[]::new));
    assertThat(RawConnection.errorOf(reply)).as(command.toString()).isNull();
    Await.until(
        command + ": it is gone",
        BOUND,
        () -> !replyOf(connection, "TYPE", BIG).equals(new Reply.SimpleString("hash")));
    for (int i = 0; i < 100; i++) {
      int field = random.nextInt(FIELDS);
      assertThat(
              Replied.text(
                  connection.call("AT", "@" + revision, "HGET", BIG, HugeHash.name(field))))
          .isEqualTo(HugeHash.value(field));
    }
    assertThat(connection.call("AT", "@" + revision, "HLEN", BIG))
        .isEqualTo(new Reply.IntegerReply(FIELDS));
  }

  private static Reply replyOf(RawConnection connection, String... words) {
    return connection.ask(words);
  }

  /** Returns when nothing is left of what is gone: then the leader proposes no more sweeps. */
  private void forget(int leader) throws IOException {
    try (RawConnection connection = cluster.connectRedirect(leader)) {
      long gone = Replied.lastRevision(connection);
      connection.call("TIMELINE", "SET", "history-retention", "500ms");
      Await.until(
          "what is gone is forgotten",
          BOUND,
          () -> history(leader, "history_horizon_revision") >= gone);
    }
    long[] last = new long[1];
    int[] looks = new int[1];
    Await.until(
        "the elements are gone",
        BOUND,
        () -> {
          long index = cluster.raft(leader, "applied_index");
          looks[0] = index == last[0] ? looks[0] + 1 : 0;
          last[0] = index;
          return looks[0] == LOOKS;
        });
  }

  private long history(int node, String field) {
    return Long.parseLong(cluster.tryInfo(node, "history").getOrDefault(field, "0"));
  }

  private void requireSpaceIsUsedAgain(int leader) throws IOException {
    long full = history(leader, "state_bytes");
    try (RawConnection connection = cluster.connectRedirect(leader)) {
      hash.load(connection);
      connection.call("DEL", BIG);
    }
    assertThat(history(leader, "state_bytes"))
        .as("bytes of the state's file")
        .isPositive()
        .isLessThan(full + full / 4);
  }
}
