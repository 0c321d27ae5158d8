package heartwood.tests.process.disk;

import static heartwood.tests.process.disk.FullDiskTest.onSmallDisk;
import static heartwood.tests.process.disk.FullDiskTest.told;
import static heartwood.tests.process.disk.TruncatedFileTest.cutInHalf;
import static heartwood.tests.process.disk.TruncatedFileTest.stateFile;
import static heartwood.tests.process.disk.TruncatedFileTest.write;
import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.LocalClusterTest;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.tls.OpenSslFiles;
import heartwood.testsupport.Await;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only a real process shows: exit codes, limits of the kernel, and settings of the JVM. */
@Tag("slow")
@Tag("long")
@Tag("disk")
@Order(1)
class NodeProcessTest {
  private static final Reply OK = new Reply.SimpleString("OK");

  @Test
  void errorInTheLogOfAProcessFailsTheTest() {
    LocalClusterTest.plantAnError(ClusterLayout.of(1).asProcesses());
  }

  @Test
  void connectionsOnAllPortsLeaveDescriptorsForTheLog() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/prlimit")), "needs prlimit");
    List<Socket> crowd = new ArrayList<>();
    try (LocalCluster cluster = ClusterLayout.of(1).asProcesses().start();
        RawConnection client = cluster.connect(cluster.awaitLeader())) {
      cluster.awaitServing(client);
      String pid = cluster.tryInfo(1, "server").get("process_id");
      assertThat(new ProcessBuilder("prlimit", "--nofile=400", "--pid", pid).start().waitFor())
          .isZero();

      for (int port : List.of(cluster.address(1).proxyPort(), cluster.layout().peerPort(1))) {
        for (int i = 0; i < 300; i++) {
          crowd.add(new Socket(InetAddress.getLoopbackAddress(), port));
        }
      }

      Socket last = crowd.get(crowd.size() - 1);
      last.setSoTimeout((int) BOUND.toMillis());
      assertThat(last.getInputStream().read()).as("it is closed").isNegative();
      for (int i = 0; i < 20; i++) { // The journal opens another file every 4 MB.
        assertThat(client.call("SET", "key", "x".repeat(1 << 20))).isEqualTo(OK);
      }
    } finally {
      for (Socket socket : crowd) {
        socket.close();
      }
    }
  }

  @Test
  void singleNodeReportsATruncatedFileAndKeepsIt() throws IOException {
    try (LocalCluster cluster = ClusterLayout.of(1).asProcesses().start()) {
      write(cluster, 1);
      cluster.stop(1);
      LoneNode.compactLog(cluster.directory(1));
      Path file = stateFile(cluster, 1);
      cutInHalf(file);
      long left = Files.size(file);

      cluster.launch(1);

      assertThat(cluster.awaitExit(1)).isEqualTo(1); // No signal.
      assertThat(cluster.log(1))
          .contains("the file was cut short", "heartwood recover --salvage --dir");
      assertThat(file).hasSize(left);
    }
  }

  /** The JVM reads the setting for this once, so the node is a process. */
  @Test
  void jdkTakesServerNamesThatAreNotHostNames(@TempDir Path directory) {
    OpenSslFiles files = new OpenSslFiles(directory);
    files.issue("node", "ca", OpenSslFiles.P_256, OpenSslFiles.PEER);
    String[] flags =
        files.flags(
            "node", "--tls-provider", "jdk", "--tls-clients", "allow", "--tls-auth-clients", "no");
    try (LocalCluster cluster = ClusterLayout.of(1, flags).asProcesses().start()) {
      cluster.awaitLeader();
      String address = "127.0.0.1:" + cluster.address(1).proxyPort();

      for (String name : List.of("redis_1", "db.example.org.")) {
        assertThat(
                files.run("s_client -CAfile ca.crt -connect " + address + " -servername " + name))
            .contains("BEGIN CERTIFICATE", "Verification: OK");
      }
    }
  }

  @Test
  void nodeStopsOnAFullDiskAndRestartsWithoutDataLoss() throws IOException {
    TestLog.current()
        .allowErrors(
            "log write failed",
            "checkpoint failed",
            "node failed, stopping",
            "node stopped after a failure");
    onSmallDisk(
        ClusterLayout.of(3, "--disk-min-free", "0").asProcesses(),
        (cluster, disks, disk) -> {
          try (RawConnection client = cluster.connect(2)) {
            cluster.transferTo(1);
            disks.fill(disk);

            int[] written = new int[1];
            writeUntilItStops(cluster, client, written);

            assertThat(cluster.awaitExit(1)).isEqualTo(1);
            assertThat(cluster.errors(1))
                .last()
                .asString()
                .contains(
                    "node stopped after a failure node=n1 reason=\"No space left on device: "
                        + disk
                        + " has ");
            cluster.launch(1); // In vain: nothing is freed.
            writeUntilItStops(cluster, client, written);
            assertThat(cluster.awaitExit(1)).isEqualTo(1);
            assertThat(cluster.describe().split("No space left on device: " + disk, -1))
                .hasSizeGreaterThan(2);
            disks.free(disk);
            cluster.start(1);
            cluster.awaitEqualStates();
            for (int i = 0; i < written[0]; i++) {
              assertThat(client.call("EXISTS", "key:" + i)).isEqualTo(new Reply.IntegerReply(1));
            }
          }
        });
  }

  private static void writeUntilItStops(LocalCluster cluster, RawConnection client, int[] written) {
    String value = "v".repeat(100_000);
    Await.until(
        "the node stops",
        () -> {
          for (int i = 0; i < 20; i++) {
            boolean isTaken = told(client, "SET", "key:" + written[0], value).equals("OK");
            written[0] += isTaken ? 1 : 0;
          }
          return cluster.exitCode(1) != null;
        });
  }
}
