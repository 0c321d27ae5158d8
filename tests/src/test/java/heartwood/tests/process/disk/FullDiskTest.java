package heartwood.tests.process.disk;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.resp.Reply;
import heartwood.tests.chaos.SmallDisks;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes whose disks are full. Needs the right to mount small ones. */
@Tag("slow")
@Tag("long")
@Order(1)
class FullDiskTest {

  @Test
  void singleNodeLowOnDiskStaysUpAndAcceptsWritesOnceSpaceReturns() throws IOException {
    onSmallDisk(
        ClusterLayout.of(1, "--disk-min-free", "64mb"),
        (cluster, disks, disk) -> {
          try (RawConnection client = cluster.connectRedirect(1)) {
            cluster.awaitServing(client);
            client.call("SET", "kept", "1");
            client.call("SET", "deleted", "1");

            disks.fill(disk);
            Await.until("data is refused", () -> isRefused(client));
            assertThat(client.call("GET", "kept")).isEqualTo(Reply.BulkString.utf8("1"));
            assertThat(client.call("DEL", "deleted")).isEqualTo(new Reply.IntegerReply(1));
            disks.free(disk);
            Await.until("data is taken", () -> !isRefused(client));
          }
        });
  }

  /** The disk gets no byte back: LMDB's file keeps its length, and has free pages inside. */
  @Test
  void writesResumeAfterDataIsDeletedAndCompacted() throws IOException {
    String[] flags = {
      "--disk-min-free", "64mb", "--overlay-max-bytes", "8mb", "--log-max-bytes", "8mb"
    };
    onSmallDisk(
        ClusterLayout.of(1, flags),
        (cluster, disks, disk) -> {
          try (RawConnection client = cluster.connectRedirect(1)) {
            cluster.awaitServing(client);
            disks.fillBut(disk, 256 << 20);
            String value = "v".repeat(100_000);
            int[] written = new int[1];
            Await.until(
                "the disk is short of room",
                () -> {
                  String told = told(client, "SET", "key:" + written[0], value);
                  written[0] += told.equals("OK") ? 1 : 0;
                  return told.startsWith("MISCONF") && told.contains("history-retention");
                });

            for (int i = 0; i < written[0]; i++) {
              client.call("DEL", "key:" + i);
            }
            client.call("CONFIG", "SET", "history-retention", "0");
            for (int i = 0; i < written[0] / 4; i++) {
              awaitTaken(client, "key:" + i, value);
            }
          }
        });
  }

  @Test
  void leaderLowOnDiskTransfersLeadership() throws IOException {
    onSmallDisk(
        ClusterLayout.of(3, "--disk-min-free", "64mb"),
        (cluster, disks, disk) -> {
          try (RawConnection client = cluster.connect(1)) {
            cluster.transferTo(1);

            disks.fill(disk);
            Await.until("another leads", () -> cluster.leader() > 1);

            Await.until("data is taken", () -> told(client, "SET", "probe", "1").equals("OK"));
            disks.free(disk);
            cluster.awaitEqualStates();
          }
        });
  }

  interface Case {
    void run(LocalCluster cluster, SmallDisks disks, Path disk) throws IOException;
  }

  /** Node 1 has the small disk. */
  static void onSmallDisk(ClusterLayout layout, Case body) throws IOException {
    Path disk = layout.directory(1);
    try (SmallDisks disks = mounted(disk)) {
      LocalCluster cluster = layout.withOwnElections().start();
      try {
        body.run(cluster, disks, disk);
        cluster.members().forEach(cluster::requireNoFailure);
      } finally {
        cluster.killAll();
        disks.unmountAll();
        cluster.close();
      }
    }
  }

  static SmallDisks mounted(Path disk) {
    return mounted(disk, SmallDisks.SIZE);
  }

  static SmallDisks mounted(Path disk, String size) {
    SmallDisks disks = new SmallDisks();
    boolean isMounted = false;
    try {
      disks.mount(disk, size);
      isMounted = true;
    } catch (IOException e) {
      disks.close();
    }
    assumeTrue(isMounted, "needs the right to mount a tmpfs");
    return disks;
  }

  private static void awaitTaken(RawConnection client, String key, String value) {
    String[] reply = {""};
    Await.until(
        () -> key + " is taken; the last reply: " + reply[0],
        BOUND.multipliedBy(2),
        () -> {
          reply[0] = told(client, "SET", key, value);
          return reply[0].equals("OK");
        });
  }

  private static boolean isRefused(RawConnection client) {
    return told(client, "SET", "probe", "1").startsWith("MISCONF");
  }

  /** What a client hears, in words. */
  static String told(RawConnection client, String... words) {
    Reply reply = client.ask(words);
    @Nullable String error = RawConnection.errorOf(reply);
    return error != null ? error : reply.equals(new Reply.SimpleString("OK")) ? "OK" : "" + reply;
  }
}
