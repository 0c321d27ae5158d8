package heartwood.tests.process;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.engine.version.ClusterVersion;
import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.OtherPeers;
import heartwood.storage.Directories;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.NodeMain;
import heartwood.tests.cluster.NodeProcess;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import heartwood.testsupport.Printed;
import heartwood.testsupport.Unchecked;
import heartwood.tools.Main;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that found a cluster by themselves, and that lose their disks. */
@Tag("slow")
@Tag("long")
class ClusterPeersTest {

  private final List<MemberAddress> addresses = ClusterLayout.freeAddresses(3);
  private final List<Integer> adminPorts = FreePorts.find(3);
  private final ExecutorService starters = Executors.newCachedThreadPool();
  private final Map<Integer, ServerNode> nodes = new ConcurrentHashMap<>();
  private final List<Process> processes = new ArrayList<>();
  private final Path directory;
  private String clusterId = "shop";

  ClusterPeersTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @AfterEach
  void stopAll() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    starters.shutdownNow();
    assertThat(starters.awaitTermination(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
    nodes.values().forEach(node -> new NodeControl(node).halt());
  }

  @Test
  void aWipedNodeReplacesItselfButTwoFoundNoCluster() throws Exception {
    for (int peer = 0; peer < 3; peer++) {
      startInBackground(peer);
    }
    for (int peer = 0; peer < 3; peer++) {
      awaitReady(peer);
    }
    awaitReply(1, "OK", "SET", "key", "kept");
    awaitReply(1, "raft_cluster_version:" + ClusterVersion.LATEST, "INFO", "raft");
    assertThat(directoryOf(0).resolve("FOUNDING")).doesNotExist();

    wipe(0);
    startProcess(0);
    awaitReady(0);
    awaitReply(0, "kept", "GET", "key");
    awaitReply(0, "raft_members:3", "INFO", "raft");
    assertThat(call(0, "RAFT", "MEMBERS")).contains("n2", "n3").doesNotContain("n1");

    processes.get(0).destroyForcibly().waitFor();
    Directories.delete(directoryOf(0));
    wipe(1);
    Await.until("the survivor has no leader", () -> !isReady(2));
    startInBackground(1);
    startProcess(0);
    Await.until(this::processLog, () -> processLog().contains("but no leader that can add"));
    assertThat(directoryOf(0)).doesNotExist();
    assertThat(directoryOf(1)).doesNotExist();
  }

  @Test
  void aNodeThatWaitsForItsPeersIsLiveAndSaysWhyItIsNotReady() throws Exception {
    startInBackground(0);

    String missing = "missing: " + addresses.get(1).peer();
    Await.until(() -> get(0, "/readyz"), () -> get(0, "/readyz").contains(missing));
    assertThat(get(0, "/readyz")).startsWith("503 [-]cluster failed: ");
    assertThat(get(0, "/livez")).isEqualTo("200 ok\n");
  }

  /** As the containers of the Helm chart run them, before each start of a node. */
  @Test
  void recoverAndRestoreIfNeededFoundNoSecondCluster() throws Exception {
    for (int peer = 0; peer < 3; peer++) {
      startInBackground(peer);
    }
    for (int peer = 0; peer < 3; peer++) {
      awaitReady(peer);
    }
    wipe(0);
    awaitReply(2, "OK", "SET", "key", "kept"); // Both remaining nodes must have it.
    assertThat(runIfNeeded(0, "restore", "no-such-backup", "--config"))
        .contains("Nothing is restored");

    crash(2);
    clusterId = "second";
    List<String> reasons = new ArrayList<>();
    OtherPeers others =
        new OtherPeers(
            configOf(2),
            reason -> {
              reasons.add(reason);
              wipe(1);
            });
    for (int attempt = 0; attempt < 50 && reasons.isEmpty(); attempt++) {
      others.awaitStopped(); // On a busy machine, a probe may time out.
    }
    assertThat(reasons).singleElement().asString().contains(addresses.get(1).peer().toString());

    Path recoveries = directoryOf(2).resolve("recoveries.txt");
    for (int peer : List.of(0, 2, 2)) {
      runIfNeeded(peer, "recover", "--yes", "--new-cluster-id", clusterId);
    }
    assertThat(directoryOf(0)).doesNotExist();
    assertThat(recoveries).content().hasLineCount(1);

    clusterId = "third";
    runIfNeeded(2, "recover", "--yes", "--new-cluster-id", clusterId);
    assertThat(recoveries).content().hasLineCount(2);
    startInBackground(2);
    awaitReady(2);
    awaitReply(2, "kept", "GET", "key");
  }

  @Test
  void aRestoreWaitsUntilEveryPeerSaysThatItIsEmpty() throws Exception {
    startInBackground(1);
    ServerConfig late = configOf(2);
    String onlyMissing = "Missing: " + addresses.get(2).peer();
    AtomicBoolean hasWaited = new AtomicBoolean();
    OtherPeers others =
        new OtherPeers(
            configOf(0),
            reason -> {
              if (reason.contains(onlyMissing) && !hasWaited.getAndSet(true)) {
                startInBackground(2, late);
              }
            });

    assertThat(others.awaitThoseWithData()).isEmpty();
    assertThat(hasWaited).isTrue();
  }

  /** Runs a tool, with a file of the peer's settings after these words, and returns its output. */
  private String runIfNeeded(int peer, String... words) throws IOException {
    List<String> lines = new ArrayList<>();
    environment(peer)
        .forEach(
            (name, value) ->
                lines.add(name.replace("HEARTWOOD_", "").replace('_', '-') + " " + value));
    List<String> arguments = new ArrayList<>(List.of(words));
    arguments.add(Files.write(directory.resolve("node.conf"), lines).toString());
    arguments.add("--if-needed");
    Printed output = new Printed();
    int exitCode = Stdio.redirect(output, () -> Main.execute(arguments.toArray(String[]::new)));
    assertThat(exitCode).as(output.toString()).isZero();
    return output.toString();
  }

  /** Each peer may know the name by one family only, as with DNS in Kubernetes. */
  @Test
  void aNodeListensOnBothFamiliesOfItsName() throws Exception {
    InetAddress ipv6 = InetAddress.getAllByName("::1")[0];
    assumeTrue(NetworkInterface.getByInetAddress(ipv6) != null, "needs IPv6 on loopback");
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 a.test\n::1 a.test\n");
    MemberAddress own = addresses.get(0);
    String self = "a.test:" + own.peerPort();
    Map<String, String> named = new HashMap<>(environment(0));
    named.put("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
    named.put("HEARTWOOD_PEER_INSECURE", "yes");
    named.put("HEARTWOOD_CLUSTER_SELF", self);
    named.put("HEARTWOOD_CLUSTER_PEERS", self + "," + addresses.get(1).peer());
    startProcess(named);
    Await.until(this::processLog, () -> get(0, "/readyz").contains("missing"));

    requireListener(own.peerPort(), "127.0.0.1", "::1");

    processes.get(0).destroyForcibly().waitFor();
    named.put("HEARTWOOD_CLUSTER_PEERS", self);
    startProcess(named);
    awaitReady(0);

    requireListener(own.peerPort(), "127.0.0.1", "::1");
  }

  private static void requireListener(int port, String... hosts) {
    for (String host : hosts) {
      assertThatCode(() -> new Socket(host, port).close()).as(host).doesNotThrowAnyException();
    }
  }

  @Test
  void bootstrapIsRefusedForANumberThatAMemberHasMet() throws Exception {
    nodes.put(0, ServerNode.start(bootstrapping(0), null));
    nodes.put(1, ServerNode.start(bootstrapping(1), null));
    awaitReply(0, "OK", "SET", "key", "kept");
    wipe(1);

    assertThatThrownBy(() -> nodes.put(1, ServerNode.start(bootstrapping(1), null)))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("knew node 2 with other data");
    assertThat(directoryOf(1)).doesNotExist();

    nodes.put(2, ServerNode.start(bootstrapping(2), null)); // A late founder is no risk.
    awaitReply(2, "kept", "GET", "key");
  }

  private ServerConfig bootstrapping(int peer) throws ConfigException {
    List<String> flags = new ArrayList<>(List.of("--dir", directoryOf(peer).toString()));
    flags.addAll(List.of("--cluster-id", "shop", "--cluster-bootstrap", "yes"));
    flags.addAll(List.of("--node-id", String.valueOf(peer + 1), "--cluster-members"));
    addresses.forEach(address -> flags.add(address.toString()));
    return ConfigReader.read(flags);
  }

  private Map<String, String> environment(int peer) {
    MemberAddress own = addresses.get(peer);
    String peers =
        addresses.stream().map(each -> each.peer().toString()).collect(Collectors.joining(","));
    return Map.of(
        "HEARTWOOD_CLUSTER_ID", clusterId,
        "HEARTWOOD_CLUSTER_PEERS", peers,
        "HEARTWOOD_CLUSTER_SELF", own.peer().toString(),
        "HEARTWOOD_NODE_ID", "auto",
        "HEARTWOOD_PORT", String.valueOf(own.redirectPort()),
        "HEARTWOOD_PROXY_PORT", String.valueOf(own.proxyPort()),
        "HEARTWOOD_ADMIN_PORT", String.valueOf(adminPorts.get(peer)),
        "HEARTWOOD_DIR", directoryOf(peer).toString());
  }

  private ServerConfig configOf(int peer) throws ConfigException {
    return ConfigReader.read(List.of(), environment(peer), remark -> {});
  }

  private void startInBackground(int peer) throws ConfigException {
    startInBackground(peer, configOf(peer));
  }

  private void startInBackground(int peer, ServerConfig config) {
    starters.execute(
        () -> {
          try {
            nodes.put(peer, ServerNode.start(config, null));
          } catch (StartException e) {
            if (!starters.isShutdown()) {
              throw e;
            }
          }
        });
  }

  private void startProcess(int peer) throws IOException {
    startProcess(environment(peer));
  }

  private void startProcess(Map<String, String> environment) throws IOException {
    List<String> command = new ArrayList<>(NodeProcess.java());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), NodeMain.class.getName()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment);
    processes.add(builder.redirectOutput(directory.resolve("process.log").toFile()).start());
  }

  private void crash(int peer) {
    Await.until("the node has started", () -> nodes.containsKey(peer));
    new NodeControl(Objects.requireNonNull(nodes.remove(peer))).halt();
  }

  private void wipe(int peer) {
    crash(peer);
    Directories.delete(directoryOf(peer));
  }

  private Path directoryOf(int peer) {
    return directory.resolve("peer-" + peer);
  }

  private String processLog() {
    return Unchecked.get(
        () -> Files.readString(directory.resolve("process.log"), StandardCharsets.ISO_8859_1));
  }

  private void awaitReady(int peer) {
    Await.until("peer " + peer + " is ready", () -> isReady(peer));
  }

  private boolean isReady(int peer) {
    return get(peer, "/readyz").startsWith("200 ");
  }

  /** The status code and the body, or the error while the port is closed. */
  private String get(int peer, String path) {
    try {
      HttpResponse<String> response = HttpCall.to(adminPorts.get(peer), path).get();
      return response.statusCode() + " " + response.body();
    } catch (UncheckedIOException e) {
      return String.valueOf(e.getCause());
    }
  }

  /** Repeats a command, because a busy machine may cause elections. */
  private void awaitReply(int peer, String part, String... command) {
    Await.until(
        () -> part + " in " + call(peer, command), () -> call(peer, command).contains(part));
  }

  private String call(int peer, String... command) {
    return RawConnection.askAt(addresses.get(peer).proxyPort(), command).toString();
  }
}
