package heartwood.tools.init;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.command.AclFile;
import heartwood.server.config.Directives;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.storage.Directories;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.client.ClusterDir;
import heartwood.tools.cluster.FreeBasePort;
import heartwood.tools.console.ExitCode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InitCommandTest {
  private final Path out;

  InitCommandTest(@TempDir Path parent) {
    out = parent.resolve("it's a $folder #1");
  }

  @Test
  void applicationsGetTheSentinelPortsOfAllNodes() {
    assertThat(init("db1 db2 db3").requireExit(0))
        .containsSubsequence(
            "Connect to rediss://db1:",
            " or rediss://db3:",
            "db1:6383,db2:6383,db3:6383",
            "mymaster");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void filesMayComeFromAnyEditor(Charset charset) throws IOException {
    init("db1").requireExit(0);
    Path users = out.resolve("db1/users.acl");
    Files.writeString(out.resolve("admin-password"), "\uFEFFsecret\r\n", charset);
    Files.writeString(users, "\uFEFF user  archive\ton\r\nuser büro\r\n", charset);

    assertThat(ClusterDir.read(out).secret("admin-password", "")).isEqualTo("secret");
    assertThat(AclFile.read(users, ReplayCommands.table())).containsOnlyKeys("archive", "büro");
    NodeFolder.putUser(out.resolve("db1"), "archive", "user archive off");
    assertThat(Files.readAllLines(users)).containsExactly("user büro", "user archive off");
  }

  @Test
  void eachHostGetsAFolderWithItsOwnKeyAndNoSecretOfTheCluster() throws IOException {
    String printed = init("--port 7000 DB1.example.org 10.0.0.2 [2001:DB8:0::3]").requireExit(0);

    Path third = out.resolve("[2001:DB8:0::3]");
    ServerConfig config = NodeFolder.config(third);
    assertThat(config.get(Directives.CLUSTER_PEERS))
        .map(PeerAddress::toString)
        .containsExactly("db1.example.org:7002", "10.0.0.2:7002", "[2001:db8::3]:7002");
    assertThat(config.get(Directives.BIND)).containsExactly("2001:db8::3");
    assertThat(config.get(Directives.PROXY_PORT)).isEqualTo(7000);
    assertThat(NetworkRules.reasonsNotToStart(config)).isEmpty();
    assertThat(namesIn(third))
        .containsExactly("ca.crt", "heartwood.conf", "node.crt", "node.key", "users.acl");
    assertThat(third.resolve("node.key"))
        .content()
        .isNotEqualTo(Files.readString(out.resolve("10.0.0.2/node.key")));
    String files =
        Files.readString(third.resolve("heartwood.conf"))
            + Files.readString(third.resolve("users.acl"));
    for (String name : List.of("admin-password", "admin-token", "archive-password", "ca.key")) {
      assertThat(files + printed).doesNotContain(Files.readString(out.resolve(name)).strip());
      assertThat(Files.getPosixFilePermissions(out.resolve(name)))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
    assertThat(printed).contains("it'\\''s a $folder #1' --user archive").doesNotContain("Warning");
  }

  @ParameterizedTest
  @CsvSource({
    "db1 db2 DB1, two nodes would have the host db1",
    "::1 0:0::1, two nodes would have the host ::1",
    "localhost 127.0.0.1, two nodes would have",
    "127.0.0.1 db2 db3, cannot reach a loopback address",
    "db1:6379, Give the port with --port",
    "../db1, is not a host name",
    "*.example.org, is not a host name",
    "10.0.0, is not a host name",
    "0.0.0.0, is not an address at which",
    "fe80::1, is not an address at which",
    "ca.key, a file in DIR has that name",
    "--port 65531 db1, (expected: 1..65530)",
    "--shared-name db:1 db1, is not a host name",
    "--learner db1, --learner needs --add",
    "--add, name the HOST",
    "--leader-priority db2=1 db1, expected: a new HOST",
    "--leader-priority db1=1001 db1, 0..1000",
    "--replace db1 db2 db3, take one new HOST",
    "--remove db1 db2, take no further HOST",
    "--add --remove db1 db2, choose one of",
    "--add --port 7000 db1, leave out --port"
  })
  void wrongArgumentsAreNamedAndNothingIsWritten(String arguments, String message) {
    assertThat(init(arguments).requireExit(ExitCode.USAGE)).contains(message);
    assertThat(out).doesNotExist();
  }

  @Test
  void nodesFoundTheirClusterOnlyOnTheFirstDay() throws IOException {
    Instant before = Instant.now();
    String printed = init("db1").requireExit(0);
    init("--add db2").requireExit(0);

    String date = printed.replaceFirst("(?s).*Start all nodes before (\\S+Z).*", "$1");
    for (String host : List.of("db1", "db2")) {
      assertThat(Files.readAllLines(out.resolve(host).resolve(NodeFolder.CONFIG)))
          .contains("cluster-found-before " + date);
    }
    assertThat(Instant.parse(date).minus(Duration.ofDays(1)))
        .isBetween(before.minusSeconds(1), Instant.now());
  }

  @Test
  void onlyTheNamedHostsGetALeaderPriority() {
    init("--port " + FreeBasePort.find(3) + " --leader-priority 127.0.0.11=10 127.0.0.11")
        .requireExit(0);
    init("--add --leader-priority 127.0.0.13=5 127.0.0.12 127.0.0.13").requireExit(0);

    assertThat(List.of("127.0.0.11", "127.0.0.12", "127.0.0.13"))
        .map(host -> NodeFolder.config(out.resolve(host)).get(Directives.LEADER_PRIORITY))
        .containsExactly(10, 0, 5);
  }

  @Test
  void evenCountGetsAWarning() {
    assertThat(init("a b").requireExit(0)).contains("2 nodes survive no more failures than 1");
  }

  @ParameterizedTest
  @CsvSource({"ca.key", "admin-password", "db1"})
  void fileOfAnEarlierRunIsNeverReplaced(String name) throws IOException {
    Files.writeString(Files.createDirectory(out).resolve(name), "mine");

    assertThat(init("db1").requireExit(ExitCode.FAILED)).contains(name + " exists");
    assertThat(init("--add db2").requireExit(ExitCode.FAILED)).contains("folder of an earlier");

    assertThat(namesIn(out)).containsExactly(name);
    assertThat(out.resolve(name)).hasContent("mine");
  }

  @Test
  void runThatFailsLateDoesNotBlockTheNext() throws IOException {
    Path redis = Files.createDirectory(out).resolve("redis.conf");
    Files.writeString(redis, "tls-protocols TLSv1.1");

    assertThat(ToolRun.failing("init", "--out", out, "--from-redis", redis, "db1"))
        .contains("the nodes would not start", "tls-protocols");

    assertThat(namesIn(out)).containsExactly("redis.conf");
    init("db1").requireExit(ExitCode.OK);
  }

  @Test
  void addedNodesKnowAllEarlierOnes() throws IOException {
    init("--port 7000 db1").requireExit(ExitCode.OK);
    String first = Files.readString(out.resolve("db1/heartwood.conf"));
    init("--add db2").requireExit(ExitCode.OK);

    assertThat(init("--add db3").requireExit(ExitCode.OK))
        .contains("cluster-peers db1:7002 db2:7002 db3:7002");

    assertThat(out.resolve("db1/heartwood.conf")).hasContent(first);
    assertThat(init("--add db2").requireExit(ExitCode.USAGE)).contains("the host db2");
  }

  private ToolRun init(String arguments) {
    Stream<Object> words = Stream.of("init", "--out", out);
    return ToolRun.of(Stream.concat(words, Stream.of(arguments.split(" ", -1))).toArray());
  }

  private static List<String> namesIn(Path directory) {
    return Directories.list(directory).stream().map(path -> "" + path.getFileName()).toList();
  }
}
