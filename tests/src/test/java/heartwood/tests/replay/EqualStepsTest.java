package heartwood.tests.replay;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandAction.OnKeyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.message.LogEntry;
import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.clock.AdjustableClock;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.server.replication.apply.Replay;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
import heartwood.testsupport.Unchecked;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RespConnection;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The steps of commands decide where the log is cut, so all nodes must count the same. A digest
 * would show a difference only in the rare entry that is near its budget.
 */
@Tag("slow")
@Tag("long")
class EqualStepsTest {
  private static final int PIPELINE = Integer.getInteger("steps.pipeline", 200);

  private final Path directory;
  private final AdjustableClock clock = new AdjustableClock();

  /** The leader's total steps after each pipeline, with the pipeline's commands. */
  private final Map<Long, String> leaderTotals = new LinkedHashMap<>();

  private final List<List<String>> pipeline = new ArrayList<>();

  EqualStepsTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void leaderFollowerAndRestartedNodeCountTheSameSteps() throws Exception {
    lead();

    Set<Long> totals = new HashSet<>();
    int cutCount = 0;
    try (LmdbLogStore log =
            LmdbLogStore.open(
                directory.resolve("leader/log"), NodeData.logOptions(ServerConfig.defaults()));
        VersionedStore inOverlay = open("follower")) {
      Replay follower = Replayer.replayOn(inOverlay);
      for (long index = 1; index <= log.lastIndex(); index++) {
        LogEntry entry = log.read(index, index, Integer.MAX_VALUE).get(0);
        long before = totalSteps(follower, "state");
        follower.apply(entry, Long.MAX_VALUE);
        long after = totalSteps(follower, "state");
        requireSameAfterRestart(entry, after - before, inOverlay.digest());
        totals.add(after);
        cutCount += follower.isCut() ? 1 : 0;
      }
    }

    leaderTotals.forEach((total, sent) -> assertThat(totals.contains(total)).as(sent).isTrue());
    assertThat(cutCount).isPositive();
  }

  /** This node has no caches, and all earlier entries are in its file, as after a snapshot. */
  private void requireSameAfterRestart(LogEntry entry, long steps, long digest) throws IOException {
    try (VersionedStore store = open("restarted")) {
      Replay restarted = Replayer.replayOn(store);
      restarted.apply(entry, Long.MAX_VALUE);
      assertThat(totalSteps(restarted, "state")).as("steps of %s", entry).isEqualTo(steps);
      assertThat(store.digest()).as("digest after %s", entry).isEqualTo(digest);
      store.checkpoint();
      while (store.maybeMerge()) {
        store.refresh();
      }
    }
  }

  private VersionedStore open(String name) throws IOException {
    Path folder = Files.createDirectories(directory.resolve(name));
    return VersionedStore.openStepped(
        LmdbTables.open(folder, LmdbOptions.forState()),
        KeyspaceLifecycle.rowKinds(),
        1L << 30,
        () -> Long.MAX_VALUE);
  }

  private static long totalSteps(Object owner, String stateField) {
    return FieldSupport.extraction()
        .fieldValue(stateField + ".commandApplier.totalSteps", Long.class, owner);
  }

  private void lead() throws Exception {
    List<String> flags = new ArrayList<>(List.of(SteadyFlags.with("--port", "0")));
    flags.addAll(List.of("--dir", directory.resolve("leader").toString(), "--disk-min-free", "0"));
    flags.addAll(List.of("--aclfile", Files.createFile(directory.resolve("acl")).toString()));
    flags.addAll(List.of("--cluster-allow-cross-slot", "yes", "--command-budget", "32mb"));
    flags.addAll(List.of("--notify-keyspace-events", "KEA"));
    try (ServerNode node = ServerNode.start(ConfigReader.read(flags), null, clock);
        RespConnection client = connect(node);
        RespConnection blocked = connect(node);
        RespConnection subscriber = connect(node);
        RespConnection monitor = connect(node)) {
      awaitInfo(client, "raft_cluster_version:" + ClusterVersion.LATEST);
      listen(subscriber, "HELLO 3", "CLIENT TRACKING ON BCAST");
      subscriber.send(bytes(List.of("PSUBSCRIBE", "*")));
      listen(monitor, "MONITOR");
      listen(blocked, "HELLO 3");
      for (List<String> command : Workload.ofSteps()) {
        if (pipeline.size() == PIPELINE
            || command.contains("$REVISION")
            || command.get(0).matches("ADVANCE|BLOCKED")) {
          flush(client, node);
        }
        switch (command.get(0)) {
          case "ADVANCE" ->
              clock.advance(Duration.ofMillis(Math.min(60_000, Long.parseLong(command.get(1)))));
          case "BLOCKED" -> {
            blocked.send(bytes(command.subList(1, command.size())));
            awaitInfo(client, "blocked_clients:1");
          }
          default -> pipeline.add(withRevision(command, client));
        }
      }
      flush(client, node);
      requireAllCommands(info(client));
    }
  }

  private static List<String> withRevision(List<String> command, RespConnection client)
      throws IOException {
    if (!command.contains("$REVISION")) {
      return command;
    }
    Reply now = Replied.elements(call(client, "TIMELINE NOW")).get(0);
    String revision = Long.toString(Replied.number(now));
    return command.stream().map(word -> word.replace("$REVISION", revision)).toList();
  }

  private static void awaitInfo(RespConnection client, String line) {
    Await.until(line, () -> info(client).contains(line));
  }

  private static String info(RespConnection client) {
    return Unchecked.get(() -> Replied.text(call(client, "INFO everything")));
  }

  private static void requireAllCommands(String statistics) {
    assertThat(ReplayCommands.table().all())
        .filteredOn(command -> command.action() instanceof OnKeyspace)
        .filteredOn(command -> !statistics.contains("cmdstat_" + command.name() + ":"))
        .as("commands to add to steps.txt")
        .isEmpty();
  }

  private void flush(RespConnection client, ServerNode node) throws Exception {
    List<List<byte[]>> requests = pipeline.stream().map(EqualStepsTest::bytes).toList();
    inBackground(
        () -> {
          client.sendAll(requests);
          return requests;
        });
    for (int i = 0; i < requests.size(); i++) {
      nextReply(client);
    }
    leaderTotals.putIfAbsent(
        totalSteps(node, "core.engine.state"),
        pipeline.stream()
            .map(words -> Recording.shortened(String.join(" ", words)))
            .toList()
            .toString());
    pipeline.clear();
  }

  /** Sends commands, and then discards all input until the connection is closed. */
  private static void listen(RespConnection connection, String... commands) throws IOException {
    for (String command : commands) {
      assertThat(call(connection, command)).isNotInstanceOf(Reply.SimpleError.class);
    }
    inBackground(() -> connection.rawInput().transferTo(OutputStream.nullOutputStream()));
  }

  private static void inBackground(Callable<Object> work) {
    new Thread(new FutureTask<>(work)).start();
  }

  private static RespConnection connect(ServerNode node) throws IOException {
    return RespConnection.open(ClientOptions.of("127.0.0.1", node.port()).withTimeout(BOUND));
  }

  private static Reply call(RespConnection connection, String command) throws IOException {
    connection.send(bytes(List.of(command.split(" ", -1))));
    return nextReply(connection);
  }

  private static Reply nextReply(RespConnection connection) throws IOException {
    Reply reply = connection.read();
    return reply instanceof Reply.Push ? nextReply(connection) : reply;
  }

  private static List<byte[]> bytes(List<String> words) {
    return words.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
  }
}
