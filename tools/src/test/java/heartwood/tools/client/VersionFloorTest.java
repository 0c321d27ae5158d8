package heartwood.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.version.ClusterVersion;
import heartwood.server.report.BuildInfo;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionFloorTest {
  private static final int FLOOR = ClusterVersion.FLOOR;
  private static final String CURRENT = BuildInfo.CURRENT.version();
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @AutoClose
  private final ServerSocket node = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

  private final List<String> requests = new CopyOnWriteArrayList<>();

  /** The node's replies to INFO, in turn. It repeats the last one. */
  private volatile List<String> infos = List.of("");

  private volatile String rightToInfo = "+OK";

  VersionFloorTest() throws IOException {
    inBackground(this::accept);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rewind --all --to -1m --yes",
        "erase --yes key",
        "changes",
        "diff --from -1m",
        "writers",
        "usage",
        "import --abort",
        "export --to -"
      })
  void toolStopsBeforeItsFirstCommand(String line) {
    infos = List.of(info("0.10.0", 10));

    assertThat(run(line).requireExit(ExitCode.FAILED))
        .contains("runs release 0.10.0", "nothing was done", VersionFloor.REMEDY);
    assertThat(requests).allMatch(request -> request.matches("(ACL CHECK|HELLO|INFO) .*"));
  }

  @Test
  void nodeAtTheFloorIsAskedOnce() throws IOException {
    infos = List.of(info(ClusterVersion.FLOOR_RELEASE, FLOOR));

    check(PATIENCE);

    assertThat(infoCount()).isEqualTo(1);
  }

  @Test
  void clusterThatIsHeldBelowTheFloorIsRefusedAtOnce() {
    infos = List.of(info(ClusterVersion.FLOOR_RELEASE, FLOOR - 1));

    assertThatThrownBy(() -> check(PATIENCE))
        .isInstanceOf(Failure.class)
        .hasMessageContainingAll("has cluster version " + (FLOOR - 1), VersionFloor.REMEDY);
    assertThat(infoCount()).isEqualTo(1);
  }

  @Test
  void clusterThatIsNewOrRaisingItsDataIsAwaited() throws IOException {
    infos = List.of(info(CURRENT, 0), info(CURRENT, 5) + "loading:1\r\n", info(CURRENT, FLOOR + 1));

    check(PATIENCE);

    assertThat(infoCount()).isEqualTo(3);
  }

  @Test
  void clusterThatCannotRiseIsNotAwaited() {
    infos = List.of(info(CURRENT, 5) + "loading:1\r\nwarning_BelowFloor:n2 is too old.\r\n");

    assertThatThrownBy(() -> check(PATIENCE)).hasMessageContaining("has cluster version 5");
    assertThat(infoCount()).isEqualTo(1);
  }

  @Test
  void lastingVersionZeroIsRefusedUnlessTheStateIsEmpty() throws IOException {
    infos = List.of(info(CURRENT, 0) + "raft_applied_index:0\r\n");
    check(Duration.ZERO);

    infos = List.of(info(CURRENT, 0) + "raft_applied_index:9\r\n");
    assertThatThrownBy(() -> check(Duration.ZERO)).hasMessageContaining("has cluster version 0");
  }

  @Test
  void userWithoutTheRightToInfoIsNotRefusedAndSendsNone() throws IOException {
    infos = List.of(info("0.10.0", 10));
    rightToInfo = "*2\r\n+command\r\n+info";

    check(PATIENCE);

    assertThat(infoCount()).isZero();
  }

  @Test
  void anotherServerIsLeftToTheToolsOwnRequests() throws IOException {
    infos = List.of("redis_version:7.0.15\r\nloading:1\r\n");
    rightToInfo = "-ERR unknown subcommand 'CHECK'";

    check(PATIENCE);

    assertThat(infoCount()).isEqualTo(1);
  }

  @Test
  void releasesAreComparedByTheirNumbers() {
    assertThat(List.of("0.2.0", "0.10.3", "0.10.0-SNAPSHOT")).allMatch(VersionFloor::isTooOld);
    assertThat(List.of(CURRENT, "0.100.0", "1.0.0", "unknown", ""))
        .noneMatch(VersionFloor::isTooOld);
  }

  @Test
  void statusNamesAnOldRelease() {
    infos = List.of(info("0.10.0", 10));

    assertThat(run("status --timeout 1m").requireExit(ExitCode.OK))
        .contains("leader", "runs release 0.10.0", VersionFloor.REMEDY);
    assertThat(run("status --timeout 1m --json").text()).contains("\"name\":\"OldRelease\"");
  }

  @Test
  void statusPrefersTheRemedyOfANodeThatRefusesTheOldOne() {
    infos = List.of(info("0.10.0", 10) + "warning_PeerRefused:Install this release on n3.\r\n");

    assertThat(run("status --timeout 1m").text())
        .contains("Install this release on n3.")
        .doesNotContain(VersionFloor.REMEDY);
  }

  @Test
  void statusShowsTheNodesOwnWarningAndIsUnhealthy() {
    infos = List.of(info(CURRENT, 10) + "loading:1\r\nwarning_BelowFloor:n2 is too old.\r\n");

    assertThat(run("status --timeout 1m").requireExit(ExitCode.UNHEALTHY))
        .contains("Warning: n2 is too old.")
        .doesNotContain("runs release");
  }

  @Test
  void cliAndBugReportReachAnOldNode(@TempDir Path directory) throws IOException {
    infos = List.of(info("0.10.0", 10));
    Path report = directory.resolve("report");

    assertThat(ToolRun.succeeding("cli", "-p", node.getLocalPort(), "INFO")).contains("0.10.0");
    ToolRun.succeeding("bug-report", "-p", node.getLocalPort(), "--to", report);
    assertThat(Files.readString(report)).contains("heartwood_version:0.10.0");
  }

  private static String info(String release, int version) {
    return "heartwood_version:%s\r\nraft_cluster_version:%d\r\n".formatted(release, version)
        + "raft_role:leader\r\nraft_has_leader:1\r\n";
  }

  private void check(Duration patience) throws IOException {
    try (RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", node.getLocalPort()))) {
      VersionFloor.require(client, patience);
    }
  }

  private ToolRun run(String line) {
    return ToolRun.of((Object[]) (line + " -p " + node.getLocalPort()).split(" ", -1));
  }

  private int infoCount() {
    return (int) requests.stream().filter(request -> request.startsWith("INFO")).count();
  }

  private static void inBackground(Callable<Void> task) {
    new Thread(new FutureTask<>(task), "mock-node").start();
  }

  /** Ends with an exception when the listener is closed. */
  private Void accept() throws IOException {
    while (true) {
      Socket client = node.accept();
      inBackground(() -> serve(client));
    }
  }

  private Void serve(Socket client) throws IOException {
    try (client) {
      BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      for (String head; (head = in.readLine()) != null; ) {
        StringJoiner words = new StringJoiner(" ");
        for (int i = Integer.parseInt(head.substring(1)); i > 0; i--) {
          in.readLine();
          words.add(in.readLine());
        }
        requests.add(words.toString());
        client.getOutputStream().write((replyTo(words.toString()) + "\r\n").getBytes(UTF_8));
      }
    }
    return null;
  }

  private String replyTo(String request) {
    if (request.startsWith("INFO")) {
      String info = infos.get(Math.min(infoCount(), infos.size()) - 1);
      return "$" + info.length() + "\r\n" + info;
    }
    return switch (request) {
      case "ACL CHECK INFO" -> rightToInfo;
      case "RAFT STATUS" -> "*2\r\n+node\r\n+n1";
      case "RAFT MEMBERS" -> "*0";
      default -> "-ERR unknown command";
    };
  }
}
