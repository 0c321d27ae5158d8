package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.Unchecked;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What gives way to max-data-bytes on real nodes. */
@Tag("slow")
@Tag("long")
class GivingWayTest {
  private static final long MB = 1 << 20;

  /** Longer than a node takes to measure its state, and the leader to cut the history. */
  private static final int CUT_TICKS = 300;

  private final Random random = new Random(1);

  /** Values of 1,000 bytes are stored in their keys' rows, and those of 2,000 in objects. */
  @ParameterizedTest
  @CsvSource({"2000, 7250, 64", "1000, 12000, 42"})
  void anUndoNearTheQuotaKeepsLaterMomentsAndItsWayBack(int valueBytes, int keyCount, int megabytes)
      throws IOException {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      cluster.awaitVersion();
      int leader = cluster.awaitLeader();
      long quota = megabytes * MB;
      cluster.call(leader, "CONFIG", "SET", "max-data-bytes", "" + quota);
      try (RawConnection client = cluster.connect(leader)) {
        assertThat(errorsOfSets(client, "key:", keyCount, valueBytes)).isEmpty();
        long before = Replied.lastRevision(client);
        for (int first = 0; first < keyCount; first += 250) {
          Replied.pipelined(
              client,
              IntStream.range(first, first + 250)
                  .mapToObj(i -> new String[] {"DEL", "key:" + i})
                  .toList());
          cluster.awaitTicks(leader, 1);
        }
        long deleted = Replied.lastRevision(client);
        client.call("SET", "small", "1");
        long moment = Replied.lastRevision(client);
        cluster.awaitTicks(leader, 1);
        client.call("SET", "small", "2");

        int port = cluster.address(leader).proxyPort();
        try (ToolRun run =
            new ToolRun(
                "rewind",
                "-p",
                port,
                "--match",
                "key:*",
                "--to",
                "@" + before,
                "--until",
                "@" + deleted,
                "--yes")) {
          run.expect(0);
        }
        Await.until("a cut", () -> number(cluster, leader, "history_horizon_revision") > before);
        cluster.awaitTicks(leader, CUT_TICKS);

        assertThat(number(cluster, leader, "history_horizon_revision")).isLessThanOrEqualTo(moment);
        assertThat(Replied.text(client.call("AT", "@" + moment, "GET", "small"))).isEqualTo("1");
        assertThat(number(cluster, leader, "data_bytes")).isBetween(quota * 3 / 4, quota * 9 / 10);
        try (ToolRun run = new ToolRun("status", "-p", port)) {
          assertThat(run.expect(run.awaitExitCode()))
              .contains("max-data-bytes leaves too little space, so the oldest history is dropped");
        }
      }
    }
  }

  @Test
  void lastingWritesAreNotRefusedWhileTheCacheCanShrink() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      cluster.call(1, "CONFIG", "SET", "max-data-bytes", "32mb");
      cluster.call(1, "CONFIG", "SET", "cache-keys", "page:*");
      cluster.call(1, "CONFIG", "SET", "cache-max-bytes", "32mb");
      try (RawConnection client = cluster.connect(1)) {
        Await.until(
            "a full cache",
            () -> {
              Unchecked.get(() -> errorsOfSets(client, "page:" + random.nextLong(), 50, 20_000));
              return number(cluster, 1, "cache_evicted_keys") > 0
                  && number(cluster, 1, "data_bytes") > 24 * MB;
            });

        // A lower quota is exceeded for certain, and a burst only if it outruns the eviction.
        client.call("CONFIG", "SET", "max-data-bytes", "20mb");
        List<String> errors = new ArrayList<>(errorsOfSets(client, "order:", 600, 20_000));
        for (int i = 0; i < CUT_TICKS; i++) {
          errors.addAll(errorsOfSets(client, "job:", 1, 10));
          cluster.awaitTicks(1, 1);
        }

        assertThat(errors).isEmpty();
        assertThat(number(cluster, 1, "data_bytes")).isLessThan(20 * MB);
      }
    }
  }

  private List<String> errorsOfSets(RawConnection client, String prefix, int count, int valueBytes)
      throws IOException {
    List<String[]> writes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] bytes = new byte[valueBytes / 4 * 3];
      random.nextBytes(bytes);
      writes.add(new String[] {"SET", prefix + i, Base64.getEncoder().encodeToString(bytes)});
    }
    return Replied.pipelined(client, writes).stream()
        .map(RawConnection::errorOf)
        .filter(Objects::nonNull)
        .toList();
  }

  private static long number(LocalCluster cluster, int node, String field) {
    return Long.parseLong(
        cluster
            .info(node, field.startsWith("cache") ? "cache" : "history")
            .getOrDefault(field, "0"));
  }
}
