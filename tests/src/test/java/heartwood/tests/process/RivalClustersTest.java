package heartwood.tests.process;

import static heartwood.tests.process.PeerMachines.run;
import static heartwood.tests.process.PeerMachines.succeed;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.config.PeerAddress;
import heartwood.server.disk.recovery.OtherPeers;
import heartwood.server.net.probe.ProbeClient;
import heartwood.server.net.tls.ProbeTls;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.process.PeerMachines.Machine;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import heartwood.testsupport.NodeLogs;
import heartwood.tools.console.ExitCode;
import heartwood.tools.proxy.FaultProxy;
import heartwood.tools.proxy.LinkCondition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A slip founds a new cluster on the first machine, and the old one survives on the other two.
 * {@code tests/check rivals} runs all combinations, with {@code -Drivals.all=true}.
 */
@Tag("slow")
@Tag("long")
class RivalClustersTest {
  private static final boolean RUNS_ALL = Boolean.getBoolean("rivals.all");
  private static final String SPLIT = "Two clusters claim the same nodes";
  private static final String MIXED = "The voters belong to different clusters";
  private static final String FOREIGN = "Another cluster answers at the address of a voter: ";

  enum Slip {
    /** The recipe that restores one node is used on three. */
    RESTORE,
    /** A node grows beside the volumes of an earlier growth. */
    GROWTH
  }

  private final PeerMachines machines;
  private final Machine first;
  private final Machine second;
  private final Machine third;
  private final Path backup;

  RivalClustersTest(@TempDir Path directory) {
    machines = new PeerMachines(directory);
    first = machines.first;
    second = machines.second;
    third = machines.third;
    backup = directory.resolve("backup");
  }

  @AfterEach
  void stopAll() {
    machines.close();
  }

  static List<Arguments> slips() {
    List<Arguments> all = new ArrayList<>();
    for (Slip slip : Slip.values()) {
      for (boolean hasTls : List.of(false, true)) {
        all.add(Arguments.of(slip, hasTls, "new"));
        all.add(Arguments.of(slip, hasTls, "old"));
      }
    }
    return RUNS_ALL ? all : List.of(all.get(0), all.get(all.size() - 1));
  }

  @ParameterizedTest
  @MethodSource("slips")
  void onlyTheSideThatStartsFirstTakesWrites(Slip slip, boolean hasTls, String kept)
      throws InterruptedException {
    split(slip, hasTls);
    machines.three.forEach(Machine::launch);
    awaitAlarms();
    assertThat(first.acceptsClients() && (second.acceptsClients() || third.acceptsClients()))
        .isFalse();

    // The two runs of a slip share the six orders. In each, the side to keep is the held one last.
    for (String order :
        kept.equals("new") ? List.of("012", "120", "102") : List.of("210", "201", "021")) {
      machines.down();
      order.chars().forEach(digit -> machines.three.get(digit - '0').start());
      awaitAlarms();

      boolean isNewFirst = order.startsWith("0");
      Machine serving = isNewFirst ? first : second;
      Machine held = isNewFirst ? second : first;
      serving.call("SET", "order", order);
      requireFailedStatus(serving);
      assertThat(machines.three)
          .as(order)
          .map(Machine::acceptsClients)
          .containsExactly(isNewFirst, !isNewFirst, !isNewFirst);
      assertThat(HttpCall.to(held.adminPort, "/readyz").get().body())
          .contains("holds its clients back");
      assertThat(HttpCall.to(held.adminPort, "/livez").get().statusCode()).isEqualTo(200);
      assertThat(OtherPeers.splitOf(held.config())).isNotNull();
    }

    keep(kept);
  }

  @ParameterizedTest
  @MethodSource("slips")
  void splitBehindAPartitionIsReportedByBothSides(Slip slip, boolean hasTls, String kept)
      throws IOException {
    split(slip, hasTls);
    try (FaultProxy network = new FaultProxy(1)) {
      for (Machine machine : machines.three) {
        putBehind(network, machine);
      }
      network.set(
          FaultProxy.ANY_SERVER,
          FaultProxy.ANY_SERVER,
          kept.equals("new") ? LinkCondition.CLOGGED : LinkCondition.CUT);
      machines.three.forEach(Machine::launch);
      assertThat(machines.three).allMatch(each -> each.alarm().isEmpty() && each.acceptsClients());

      network.heal();
      long healedNanos = System.nanoTime();
      awaitAlarms();

      if (RUNS_ALL) { // Only the long check has the machine to itself.
        Duration delay = Duration.ofNanos(System.nanoTime() - healedNanos);
        System.out.println("all nodes reported the split after " + delay.toMillis() + " ms");
        assertThat(delay).isLessThan(Duration.ofSeconds(10));
      }
      for (Machine machine : machines.three) {
        machine.call("SET", "still", "serving");
        requireFailedStatus(machine);
      }
      keep(kept);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void statusFailsIfARecoveredNodeListsOnlyItself(boolean hasAdminPorts) {
    for (Machine machine : machines.three) {
      machine.leave();
      machine.settings.put("cluster-id", "shop");
      machine.settings.put("cluster-bootstrap", "yes");
      machine.settings.put("node-id", machines.three.indexOf(machine) + 1);
      if (!hasAdminPorts) {
        machine.settings.remove("admin-port");
      }
    }
    machines.three.forEach(each -> each.settings.put("cluster-members", members(machines.three)));
    machines.up(machines.three);
    machines.down();
    machines.three.forEach(each -> each.settings.remove("cluster-bootstrap"));
    succeed("recover", first.file(), "--new-cluster-id", "shop-2", "--yes");
    first.settings.put("cluster-id", "shop-2");
    first.settings.put("cluster-members", members(List.of(first)));

    machines.three.forEach(Machine::start);

    requireMixedVoters();
    if (hasAdminPorts) {
      assertThat(HttpCall.to(second.adminPort, "/metrics").get().body())
          .containsPattern("heartwood_foreign_voter\\S* 1\\.0\n");
      assertThat(HttpCall.to(second.adminPort, "/v1/status").get().body())
          .doesNotContain("Start n1 again");
    }
  }

  @Test
  void statusFailsIfNewPeersHaveReplacedTheLostOnes() {
    found();
    machines.down();
    first.enrol("shop", List.of(first, machines.new Machine(), machines.new Machine()));
    succeed("recover", first.file(), "--new-cluster-id", "shop-2", "--yes");
    first.settings.put("cluster-id", "shop-2");

    machines.three.forEach(Machine::start);

    requireMixedVoters();
  }

  @Test
  void oldNodeWithoutAMajorityHoldsNoClusterBack() {
    found();
    machines.down();
    succeed("recover", first.file(), "--new-cluster-id", "shop-2", "--yes");
    second.wipe();
    List<Machine> recovered = List.of(first, second);
    recovered.forEach(machine -> machine.enrol("shop-2", machines.three));
    recovered.forEach(Machine::start);
    first.awaitStatus("healthy: 2 of 2");
    recovered.forEach(Machine::stop);
    third.start();

    recovered.forEach(Machine::start);

    assertThat(second.acceptsClients()).isTrue();
    recovered.forEach(machine -> machine.call("SET", "still", "serving"));
    awaitAlarms();
    requireFailedStatus(first);
    assertThat(second.alarm()).contains(third.peer + " has lost its majority (keys: ");
  }

  @Test
  void rivalThatNeedsOverASecondToAnswerHoldsANodeBack() throws IOException {
    split(Slip.GROWTH, false);
    try (FaultProxy network = new FaultProxy(1)) {
      putBehind(network, first);
      first.start();
      network.set(FaultProxy.ANY_SERVER, FaultProxy.ANY_SERVER, LinkCondition.slow(600, 600));

      second.start();

      assertThat(second.acceptsClients()).isFalse();
      assertThat(second.alarm()).contains(SPLIT);
    }
  }

  @Test
  void frozenPeerDoesNotKeepThePortsClosed() throws IOException {
    found();
    machines.down();
    try (ServerSocket frozen =
        new ServerSocket(third.peerPort, 50, InetAddress.getLoopbackAddress())) {
      first.start();

      assertThat(first.acceptsClients()).as("beside %s", frozen).isTrue();
    }
  }

  @Test
  void sideWithoutAMajorityIsKeptByARecovery() {
    split(Slip.GROWTH, false);
    second.wipe();
    first.start();
    second.start();
    first.awaitStatus("healthy: 2 of 2");
    third.start();

    assertThat(third.alarm())
        .contains(
            "run heartwood recover --new-cluster-id NEW-NAME with the settings of " + third.peer);
    List<Machine> dropped = giveUpRivalOf(third);
    third.stop();
    assertThat(succeed("recover", third.file(), "--new-cluster-id", "shop-2", "--yes"))
        .contains("set cluster-id to shop-2 on all nodes");
    machines.three.forEach(machine -> machine.enrol("shop-2", machines.three));
    machines.up(machines.three);

    assertThat(dropped).hasSize(2).allMatch(machine -> machine.call("GET", "side").contains("old"));
  }

  @Test
  void replacedNodeAndRestoreByTheChartRaiseNoAlarm() {
    found();
    for (List<Machine> lost : List.of(List.of(first), machines.three)) {
      lost.forEach(Machine::wipe);
      lost.stream().skip(1).forEach(Machine::launch);
      assertThat(succeed("restore", backup, "--if-needed", "--config", first.file()))
          .doesNotContain("Warning");

      first.start();

      requireCalm(first, second, third);
      machines.up(List.of());
      assertThat(first.call("GET", "side")).contains(lost.size() == 1 ? "old" : "new");
    }
  }

  @Test
  void standbyCloneAndUnrelatedClusterRaiseNoAlarm() throws InterruptedException, IOException {
    found();
    Machine standby = addStandby();
    requireCalm(standby);
    standby.stop();
    assertThat(succeed("recover", standby.file(), "--new-cluster-id", "shop-2", "--yes"))
        .contains("Warning: other nodes run with data", first.peer);
    standby.settings.put("cluster-id", "shop-2");
    standby.settings.remove("cluster-expect-id");
    standby.start();

    Machine clone = machines.new Machine();
    clone.enrol("shop", List.of(clone, first, second, third));
    succeed("restore", backup, "--config", clone.file());
    clone.start();
    requireCalm(first, second, third, standby, clone);
    assertThat(List.of(first, second, third, standby, clone))
        .noneMatch(RivalClustersTest::warnsOfAForeignVoter);
    List.of(first, standby, clone)
        .forEach(each -> succeed("status", "-p", each.port, "--timeout", "1m"));

    third.wipe();
    third.enrol("blog", List.of(third));
    third.start();
    requireCalm(first, second, third, standby, clone);
    Await.until("the warning", () -> warnsOfAForeignVoter(first));

    List.of(first, second).forEach(Machine::stop);
    List.of(first, second).forEach(Machine::start);
    requireCalm(first, second, third, standby, clone);

    List.of(first, second, standby).forEach(Machine::stop);
    try (ServerSocket paused =
        new ServerSocket(second.peerPort, 1, InetAddress.getLoopbackAddress())) {
      assertThat(run("restore", backup, "--replace", "--config", first.file()).text())
          .contains("other nodes are running", ":" + paused.getLocalPort())
          .doesNotContain(third.peer);
    }
  }

  @Test
  void nodesThatAllPutTheirDataAsideFoundNoEmptyCluster() {
    found();
    machines.down();
    machines.three.forEach(
        each -> succeed("restore", "--from-peers", "--replace", "--config", each.file()));

    machines.three.forEach(Machine::launch);

    String advice = "heartwood restore " + first.data.resolve("before-load");
    Await.until("a decision", () -> first.acceptsClients() || first.readiness().contains(advice));
    assertThat(machines.three).noneMatch(Machine::acceptsClients);
  }

  @Test
  void eachVolumeBecomesASingleNodeByThePrintedCommand() {
    machines.requireTls();
    found();
    third.stop();
    third.leave();
    Object[] early = printedCommand(third);
    assertThat(run(early).text())
        .contains("other nodes still run", first.peer, "Nothing was changed");
    machines.down();

    for (Machine machine : machines.three) {
      machine.leave();
      Object[] command = printedCommand(machine);
      succeed(command);
      succeed(command);
      machine.start();

      assertThat(machine.call("GET", "side")).contains("old");
      assertThat(machine.node().peerPort()).isZero();
      machine.awaitStatus("healthy: 1 of 1");
    }
    first.wipe();
    second.wipe();
    grow(third);
    machines.up(machines.three);
    assertThat(first.call("GET", "side")).contains("old");
  }

  /** Node 1 starts as a member, and logs the command. Any other refuses. */
  private static Object[] printedCommand(Machine machine) {
    Queue<String> lines = new ConcurrentLinkedQueue<>();
    try {
      NodeLogs.copyTo(
          lines::add,
          () -> new NodeControl(ServerNode.start(machine.config(), null)).closeWithCluster());
    } catch (StartException e) {
      lines.add(String.valueOf(e.getMessage()));
    }
    return find("heartwood (recover --new-cluster-id [^\"\n]+)", String.join("\n", lines))
        .split(" ", -1);
  }

  private Machine addStandby() throws InterruptedException {
    Machine standby = machines.new Machine();
    String address =
        "9@127.0.0.1:%s:0:%s:%s".formatted(standby.port, standby.peerPort, standby.adminPort);
    PeerAddress asked = new PeerAddress("127.0.0.1", first.peerPort);
    Answer answer =
        ProbeClient.ask(List.of(asked), new Probe.Survey(0), new ProbeTls(first.config()))
            .get(asked);
    String id = ClusterIds.text(((Answer.Running) requireNonNull(answer)).clusterId());
    standby.settings.putAll(
        Map.of(
            "cluster-id",
            "shop",
            "cluster-expect-id",
            id,
            "cluster-join",
            "yes",
            "node-id",
            9,
            "cluster-members",
            address));
    standby.start();
    first.call("RAFT", "ADD", address, "LEARNER");
    first.awaitStatus("healthy: 4 of 4");
    return standby;
  }

  /** The key {@code side} is "old" in the cluster, and "new" in the backup. */
  private void found() {
    startSingle();
    succeed("backup", "-p", first.port, "--to", backup);
    first.call("SET", "side", "old");
    grow(first);
    machines.up(machines.three);
  }

  private void startSingle() {
    first.leave();
    first.start();
    first.call("SET", "side", "new");
  }

  private void grow(Machine single) {
    single.stop();
    machines.three.forEach(machine -> machine.enrol("shop", machines.three));
    assertThat(
            succeed("recover", single.file(), "--if-needed", "--new-cluster-id", "shop", "--yes"))
        .contains("has all acknowledged writes")
        .doesNotContain("lost", "does not know");
  }

  private void split(Slip slip, boolean hasTls) {
    if (hasTls) {
      machines.requireTls();
    }
    found();
    for (Machine machine : machines.three) {
      Await.until(
          "it votes", () -> HttpCall.to(machine.adminPort, "/readyz").get().statusCode() == 200);
    }
    first.wipe();
    if (slip == Slip.RESTORE) {
      assertThat(succeed("restore", backup, "--config", first.file()))
          .contains("Warning: other nodes run with data");
      machines.down();
    } else {
      machines.down();
      startSingle();
      grow(first);
    }
  }

  private static void putBehind(FaultProxy network, Machine machine) throws IOException {
    int hidden = FreePorts.find(1).get(0);
    machine.settings.put("cluster-port", hidden);
    network.listen(FaultProxy.ANY_SERVER, machine.peerPort, hidden);
  }

  private static String members(List<Machine> listed) {
    return listed.stream()
        .map(
            each ->
                "%s@127.0.0.1:%s:0:%s:%s"
                    .formatted(
                        each.settings.get("node-id"),
                        each.port,
                        each.peerPort,
                        each.settings.getOrDefault("admin-port", 0)))
        .collect(Collectors.joining(" "));
  }

  /** The first node is a cluster of its own, and does not name the other two. */
  private void requireMixedVoters() {
    List.of(first, second).forEach(machine -> machine.call("SET", "lock", "mine", "NX"));
    PeerMachines.Output status = run("status", "-p", second.port, "--timeout", "1m");
    assertThat(status.exitCode()).as(status.text()).isEqualTo(ExitCode.UNHEALTHY);
    assertThat(status.text()).contains("degraded: 3 of 3", MIXED);
    assertThat(run("status", "--json", "-p", second.port, "--timeout", "1m").text())
        .contains("\"healthy\":false");
    second.awaitStatus(FOREIGN + first.peer);
    assertThat(machines.three).allMatch(Machine::acceptsClients);
  }

  private static boolean warnsOfAForeignVoter(Machine machine) {
    return new NodeControl(machine.node())
        .warnings().stream().anyMatch(each -> each.name().equals("ForeignVoter"));
  }

  private void awaitAlarms() {
    machines.three.forEach(
        machine -> Await.value("the alarm", machine::alarm, text -> text.contains(SPLIT)));
  }

  private static void requireFailedStatus(Machine machine) {
    assertThat(machine.awaitStatus("Warning: " + SPLIT).exitCode()).isEqualTo(ExitCode.UNHEALTHY);
    assertThat(HttpCall.to(machine.adminPort, "/metrics").get().body())
        .containsPattern("heartwood_rival_cluster\\S* 1\\.0\n");
  }

  private void keep(String kept) {
    machines.up(giveUpRivalOf(kept.equals("new") ? first : second));

    assertThat(machines.three)
        .allMatch(
            machine -> machine.call("GET", "side").contains(kept) && machine.alarm().isEmpty());
  }

  /** Follows the printed steps up to the start, and returns the machines that they name. */
  private List<Machine> giveUpRivalOf(Machine kept) {
    String alarm = kept.alarm();
    String letter = find("Cluster (\\w) on [^(]*" + kept.peer + " ", alarm);
    List<String> named =
        List.of(find("To keep cluster " + letter + ", stop ([^,]+),", alarm).split(" and ", -1));
    List<Machine> dropped =
        machines.three.stream().filter(machine -> named.contains(machine.peer)).toList();
    dropped.forEach(Machine::stop);
    String command = find("To keep cluster " + letter + ", [^,]+, run heartwood (.+?) on ", alarm);
    for (Machine machine : dropped) {
      succeed(
          Stream.of(command.split(" ", -1))
              .map(word -> word.equals("NODE.conf") ? machine.file() : word)
              .toArray());
      assertThat(machine.data.resolve("before-load/log")).exists();
    }
    return dropped;
  }

  /** Each serves, and raises no alarm during two rounds of questions. */
  private static void requireCalm(Machine... all) {
    NodeControl clock = new NodeControl(all[0].node());
    long end = clock.tickCount() + 250;
    Await.until(
        "two rounds",
        () -> {
          assertThat(all).allSatisfy(machine -> assertThat(machine.alarm()).isEmpty());
          return clock.tickCount() >= end;
        });
    Stream.of(all).forEach(machine -> machine.call("SET", "still", "serving"));
  }

  private static String find(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
    return matcher.group(1);
  }
}
