package heartwood.tools.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.disk.recovery.Recovery;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.testsupport.TestLog;
import heartwood.tools.backup.PlantedEntry;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import picocli.CommandLine;

/** Two of three nodes are lost for good. A node runs as a process only if a test needs that. */
@Tag("slow")
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class RecoverCommandTest {
  private static final int KEYS = 200;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Path directory;
  private final ClusterFiles files;
  @AutoClose private final NodesInJvm inJvm;

  RecoverCommandTest(@TempDir Path directory) {
    this.directory = directory;
    files = ClusterFiles.create(directory, 3, FreeBasePort.find(3));
    inJvm = new NodesInJvm(directory);
  }

  @AfterEach
  void killAll() {
    if (ClusterFiles.exists(directory)) {
      ClusterFiles.open(directory)
          .nodes()
          .forEach(node -> NodeProcess.of(node).ifPresent(ProcessHandle::destroyForcibly));
    }
  }

  @Test
  void aSurvivingNodeStartsANewCluster() throws IOException {
    ProcessCluster cluster = new ProcessCluster(files);
    inJvm.startAll();
    inJvm.crash(2);
    cluster.restart(2);
    for (int i = 0; i < KEYS; i++) {
      assertThat(call(files, 1, "SET", "key:" + i, "value:" + i))
          .isEqualTo(new Reply.SimpleString("OK"));
    }
    String lostIncarnation = incarnation(files, 1);
    assertThat(call(files, 1, "WAIT", "2", "100000")).isEqualTo(new Reply.IntegerReply(2));
    assertThat(recover("--dir", directory.toString(), "--node", "2", "--yes"))
        .as("while nodes run")
        .isEqualTo(ExitCode.FAILED);
    cluster.kill(2);
    inJvm.crash(1);
    inJvm.crash(3);

    assertThat(recover("--dir", directory.toString(), "--node", "2", "--yes"))
        .isEqualTo(ExitCode.OK);

    ClusterFiles alone = ClusterFiles.open(directory);
    assertThat(alone.nodes()).extracting(NodeFiles::number).containsExactly(2);
    assertThat(directory.resolve("node-1-removed")).isDirectory();
    assertThat(alone.node(2).data().resolve("recoveries.txt")).content().contains("RECOVER n2");
    new ProcessCluster(alone).start();
    requireAllKeys(alone, 2);
    assertThat(call(alone, 2, "SET", "later", "1")).isEqualTo(new Reply.SimpleString("OK"));
    assertThat(call(alone, 2, "AT", "@5." + lostIncarnation, "GET", "key:0").toString())
        .contains("is a revision of another cluster");
    String newIncarnation = incarnation(alone, 2);

    assertThat(new ProcessCluster(alone).add()).isEqualTo(4);
    assertThat(inJvm.add()).isEqualTo(5);
    ClusterFiles three = ClusterFiles.open(directory);
    new ProcessCluster(three).kill(2);
    requireAllKeys(three, 5);
    assertThat(incarnation(three, 5)).isEqualTo(newIncarnation);
    assertThat(ProcessClusterTest.votersOf(three)).doesNotContain("n1");
    new ProcessCluster(three).stop();
  }

  @Test
  void clusterGoesOnWithoutAFatalEntryAndAWrongDate() throws Exception {
    inJvm.startAll();
    call(files, 1, "SET", "before", "1");
    assertThat(call(files, 1, "WAIT", "2", "100000")).isEqualTo(new Reply.IntegerReply(2));
    inJvm.stopAll();
    long nextYear = Instant.now().plus(Duration.ofDays(365)).toEpochMilli();
    long index =
        commitEverywhere(
            PlantedEntry.fatal("SET", "bad", "secret"),
            PlantedEntry.of(nextYear, "SET", "after", "1"));

    NodeFiles survivor = files.node(2);
    NodeProcess.start(files, survivor, false).onExit().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(NodeProcess.lastLines(survivor, 1)).contains("index=" + index + " command=set");
    assertThat(survivor.log()).content().doesNotContain("secret");
    TestLog.current().allowErrors("token: time", "index=" + index + " command=set");
    assertThat(inJvm.fails(1)).isTrue();
    assertThat(inJvm.fails(3)).isTrue();
    String dir = "--dir=" + directory;
    assertThat(recover(dir, "--node=2", "--yes", "--skip-entry=99999")).isEqualTo(ExitCode.FAILED);
    assertThat(recover(dir, "--node=2", "--yes", "--skip-entry=" + index, "--reset-time"))
        .isEqualTo(ExitCode.OK);
    inJvm.startAll();
    inJvm.add();
    inJvm.add();

    ClusterFiles three = ClusterFiles.open(directory);
    inJvm.crash(2);
    call(
        three,
        5,
        "SET",
        "dated",
        "1",
        "EXAT",
        Long.toString(Instant.now().getEpochSecond() + 3600));
    assertThat(call(three, 5, "EXISTS", "before", "after", "dated"))
        .isEqualTo(new Reply.IntegerReply(3));
    assertThat(call(three, 5, "EXISTS", "bad")).isEqualTo(new Reply.IntegerReply(0));
    assertThat(three.node(2).data().resolve("recoveries.txt"))
        .content()
        .contains("without the entries [" + index + "]");
  }

  /** Commits two entries in the logs of the stopped nodes, and returns the first one's index. */
  private long commitEverywhere(byte[] first, byte[] second) {
    long index = 1000;
    long term = 1000;
    for (NodeFiles node : files.nodes()) {
      try (LmdbLogStore log = LmdbLogStore.open(node.data().resolve("log"), LmdbOptions.forLog())) {
        List<LogEntry> entries = new ArrayList<>();
        for (long next = log.lastIndex() + 1;
            next < index;
            next++) { // The logs may differ in length.
          entries.add(new LogEntry(next, term, EntryKind.NOOP, new byte[0]));
        }
        entries.add(new LogEntry(index, term, EntryKind.COMMANDS, first));
        entries.add(new LogEntry(index + 1, term, EntryKind.COMMANDS, second));
        log.write(new LogBatch(entries, new HardState(term, null, index + 1)));
      }
    }
    return index;
  }

  @Test
  void nothingChangesUntilItIsConfirmed() throws IOException {
    inJvm.startAll();
    inJvm.stopAll();
    String before = Files.readString(files.node(1).config());

    String[] phoenix = {
      "--dir", directory.toString(), "--node", "1", "--new-cluster-id", "phoenix"
    };
    assertThat(recoverAfter("", phoenix)).as("nothing typed").isEqualTo(ExitCode.FAILED);
    assertThat(recoverAfter("yes\n", phoenix)).as("not the name").isEqualTo(ExitCode.FAILED);

    assertThat(Files.readString(files.node(1).config())).isEqualTo(before);
    assertThat(files.node(1).data().resolve("log-before-recovery")).doesNotExist();
    assertThat(files.nodes()).allMatch(node -> Files.exists(node.config()));
    inJvm.startAll();
    inJvm.stopAll();

    assertThat(recoverAfter("phoenix\n", phoenix)).isEqualTo(ExitCode.OK);
  }

  /**
   * The process died after it had recovered the node but before it had changed its configuration.
   */
  @Test
  void anInterruptedRecoveryIsFinishedUnderTheSameName() throws IOException {
    inJvm.startAll();
    inJvm.stopAll();
    Recovery.of(files.config(files.node(2))).carryOut("phoenix");
    Path data = files.node(2).data();
    Files.delete(data.resolve("recoveries.txt"));

    assertThat(recover("--dir", directory.toString(), "--node", "2", "--yes"))
        .isEqualTo(ExitCode.OK);

    ClusterFiles alone = ClusterFiles.open(directory);
    assertThat(alone.config(alone.node(2)).get(Directives.CLUSTER_ID)).isEqualTo("phoenix");
    assertThat(data.resolve("recoveries.txt")).content().hasLineCount(1).contains("phoenix");
    assertThat(data.resolve("log-before-recovery")).isDirectory();
    assertThat(data.resolve("log-before-recovery-2")).doesNotExist();
    inJvm.startAll();
  }

  @Test
  void aLostNodeCannotReturnEvenUnderTheNewName() throws IOException {
    inJvm.startAll();
    inJvm.stopAll();
    assertThat(
            recover(
                "--dir",
                directory.toString(),
                "--node",
                "3",
                "--yes",
                "--new-cluster-id",
                "phoenix"))
        .isEqualTo(ExitCode.OK);

    Path lost = directory.resolve("node-1-removed");
    Path config = lost.resolve("node.conf");
    String told =
        Files.readString(config)
            .replaceAll("cluster-id .*", "cluster-id phoenix")
            .replace("node-1/data", "node-1-removed/data");
    Files.writeString(config, told);

    assertThatThrownBy(() -> ServerNode.start(ConfigReader.read(config), null))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("of another cluster");
  }

  private static int recover(String... arguments) {
    return recoverAfter("", arguments);
  }

  private static int recoverAfter(String typed, String... arguments) {
    return Stdio.redirect(
        new ByteArrayInputStream(typed.getBytes(UTF_8)),
        Stdio.out(),
        Stdio.err(),
        () ->
            new CommandLine(new RecoverCommand())
                .setExecutionExceptionHandler((e, command, parsed) -> ExitCode.FAILED)
                .execute(arguments));
  }

  private static String incarnation(ClusterFiles cluster, int node) throws IOException {
    List<Reply> info = ((Reply.Array) call(cluster, node, "TIMELINE", "INFO")).elements();
    Reply value = info.get(info.indexOf(Reply.BulkString.utf8("incarnation")) + 1);
    return ((Reply.BulkString) value).value().utf8();
  }

  private void requireAllKeys(ClusterFiles cluster, int node) throws IOException {
    for (int i = 0; i < KEYS; i++) {
      assertThat(call(cluster, node, "GET", "key:" + i))
          .isEqualTo(Reply.BulkString.utf8("value:" + i));
    }
  }

  /**
   * Repeats a command, which must be idempotent, while the leader is missing or changes. A busy
   * machine causes elections.
   */
  private static Reply call(ClusterFiles cluster, int node, String... words) throws IOException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    Reply reply = callOnce(cluster, node, words);
    while (reply instanceof Reply.SimpleError error
        && error.message().matches("(CLUSTERDOWN|UNCERTAIN|UNBLOCKED) .*")
        && System.nanoTime() < deadline) {
      reply = callOnce(cluster, node, words);
    }
    return reply;
  }

  private static Reply callOnce(ClusterFiles cluster, int node, String... words)
      throws IOException {
    int port = cluster.address(cluster.node(node)).proxyPort();
    try (RedisClient client =
        new RedisClient(
            cluster.client(cluster.node(node)).at("127.0.0.1", port).withTimeout(PATIENCE))) {
      return client.call(words);
    }
  }
}
