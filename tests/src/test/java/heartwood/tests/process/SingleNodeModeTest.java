package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
import heartwood.tools.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A new node without peers is a plain Redis, and data keeps the mode with which it began. */
@Tag("slow")
class SingleNodeModeTest {
  private static final String PLAIN = "standalone";
  private static final String CLUSTER = "cluster";

  private final Path directory;

  SingleNodeModeTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void newNodeIsAPlainRedisAlsoAfterARestart() throws Exception {
    for (int start = 0; start < 2; start++) {
      try (ServerNode node = start("data", "--port 0")) {
        assertThat(Replied.fields(RawConnection.askAt(node.port(), "INFO")))
            .containsEntry("redis_mode", PLAIN)
            .containsEntry("cluster_enabled", "0");
        assertThat(errorOf(node, "CLUSTER", "NODES")).contains("cluster support disabled");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--cluster-enabled yes",
        "--cluster-allow-cross-slot no",
        "--cluster-primaries all"
      })
  @Tag("long")
  void nodeThatBeganInClusterModeStaysInIt(String flag) throws Exception {
    assertThat(modeOf("data", "--port 0 " + flag)).isEqualTo(CLUSTER);

    assertThat(modeOf("data", "--port 0")).isEqualTo(CLUSTER);
  }

  @ParameterizedTest
  @CsvSource({"--port 0, zero", "--port 0 --cluster-version-max 12, error"})
  @Tag("long")
  void lostMessageRepliesZeroOnlyInDataThatBeganAtVersion13(String firstFlags, String value)
      throws Exception {
    for (String flags : List.of(firstFlags, "--port 0")) {
      try (ServerNode node = start("data", flags)) {
        assertThat(Replied.plain(RawConnection.askAt(node.port(), "CONFIG", "GET", "publish-unc*")))
            .contains(value);
      }
    }
  }

  @Test
  @Tag("long")
  void directiveOverridesTheDataAndDoesNotChangeIt() throws Exception {
    modeOf("data", "--port 0");

    assertThat(modeOf("data", "--port 0 --cluster-enabled yes")).isEqualTo(CLUSTER);
    assertThat(modeOf("data", "--port 0")).isEqualTo(PLAIN);
  }

  @Test
  @Tag("long")
  void dataAndBackupFromBeforeVersion12StayInClusterMode() throws Exception {
    ReleasedFormat released = new ReleasedFormat(14);
    released.unpack(directory.resolve("upgraded"));
    run("restore", released.file("backup"), "--dir", directory.resolve("restored"));

    for (String name : List.of("upgraded", "restored", "upgraded")) {
      try (SingleNode node = new SingleNode(directory.resolve(name), released.clock())) {
        node.awaitInfo("raft_cluster_version:" + ClusterVersion.LATEST);
        assertThat(modeAt(node.port)).as(name).isEqualTo(CLUSTER);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"--port 0," + PLAIN, "--port 0 --cluster-enabled yes," + CLUSTER})
  @Tag("long")
  void modeTravelsWithABackup(String flags, String mode) throws Exception {
    Path backup = directory.resolve("backup");
    try (ServerNode node = start("data", flags)) {
      run("backup", "--to", backup, "-p", node.port());
    }

    run("restore", backup, "--dir", directory.resolve("restored"));

    assertThat(modeOf("restored", "--port 0")).isEqualTo(mode);
  }

  @ParameterizedTest
  @CsvSource({"--port 0," + PLAIN, "--port 0 --cluster-enabled yes," + CLUSTER})
  @Tag("long")
  void restoredDumpKeepsTheModeOfTheDataThatItReplaces(String flags, String mode) throws Exception {
    Path dump = directory.resolve("dump.rdb");
    try (ServerNode node = start("data", flags)) {
      errorOf(node, "SET", "k", "v");
      run("export", "--to", dump, "-p", node.port());
    }

    run("restore", dump, "--replace", "--dir", directory.resolve("data"));

    assertThat(modeOf("data", "--port 0")).isEqualTo(mode);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void rewrittenConfigurationHasTheModeOnlyIfItWasGiven(boolean isGiven) throws Exception {
    Path file = Files.writeString(directory.resolve("heartwood.conf"), "port 0\n");
    List<String> flags =
        new ArrayList<>(List.of("" + file, "--dir", "" + directory.resolve("data")));
    flags.addAll(isGiven ? List.of("--cluster-enabled", "yes") : List.of());
    try (ServerNode node = ServerNode.start(ConfigReader.read(flags), file)) {
      assertThat(errorOf(node, "CONFIG", "REWRITE")).isEqualTo("null");
    }

    assertThat(Files.readString(file).contains("cluster-enabled")).isEqualTo(isGiven);
  }

  @Test
  @Tag("long")
  void allNodesOfAGrownClusterServePlainClients() throws Exception {
    List<Integer> ports = FreePorts.find(4);
    MemberAddress one = new MemberAddress(1, "127.0.0.1", ports.get(0), 0, ports.get(1), 0);
    MemberAddress two = new MemberAddress(2, "127.0.0.1", ports.get(2), 0, ports.get(3), 0);
    modeOf("one", "--cluster-id shop --port " + one.redirectPort());

    String member = "--cluster-id shop --cluster-members ";
    try (ServerNode first = start("one", member + one);
        ServerNode second = start("two", member + two + " --node-id 2 --cluster-join yes");
        RawConnection early = RawConnection.open(second.port())) {
      early.call("PING");
      Await.until("the move", () -> errorOf(first, "RAFT", "MOVE", "" + one).equals("null"));
      Await.until("the new node", () -> errorOf(first, "RAFT", "ADD", "" + two).equals("null"));

      Await.until("the end of the connection in cluster mode", () -> isClosed(early));
      for (ServerNode node : List.of(first, second)) {
        assertThat(modeAt(node.port())).isEqualTo(PLAIN);
        Await.until("a write", () -> errorOf(node, "MSET", "a", "1", "b", "2").equals("null"));
      }
    }
  }

  private static boolean isClosed(RawConnection connection) {
    try {
      connection.call("PING");
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  private static String errorOf(ServerNode node, String... words) {
    return String.valueOf(RawConnection.errorOf(RawConnection.askAt(node.port(), words)));
  }

  private static void run(Object... words) {
    assertThat(Main.execute(List.of(words).stream().map(String::valueOf).toArray(String[]::new)))
        .isZero();
  }

  private static String modeAt(int port) {
    return Replied.fields(RawConnection.askAt(port, "INFO", "server")).get("redis_mode");
  }

  private String modeOf(String name, String flags) throws ConfigException {
    try (ServerNode node = start(name, flags)) {
      return modeAt(node.port());
    }
  }

  private ServerNode start(String name, String flags) throws ConfigException {
    List<String> words = new ArrayList<>(List.of(SteadyFlags.with(flags.split(" ", -1))));
    words.addAll(List.of("--dir", directory.resolve(name).toString()));
    return ServerNode.start(ConfigReader.read(words), null);
  }
}
