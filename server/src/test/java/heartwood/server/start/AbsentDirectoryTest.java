package heartwood.server.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.net.socket.LoopbackPorts;
import heartwood.storage.Directories;
import heartwood.testsupport.Await;
import heartwood.testsupport.LogLines;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts while its directory is away, as before a late mount. */
class AbsentDirectoryTest {
  private final Path directory;
  private final Path away;
  private final NodeIdentity identity;

  AbsentDirectoryTest(@TempDir Path parent) throws ConfigException {
    directory = parent.resolve("data");
    away = parent.resolve("away");
    NodeData data = NodeData.open(config(""));
    identity = data.identity();
    append(data);
    data.close();
    Directories.rename(directory, away);
  }

  @Test
  void singleNodeThatExpectsItsClusterFoundsNoOther() throws ConfigException {
    ServerConfig config = config("--cluster-expect-id " + ClusterIds.text(identity.clusterId()));

    assertThatThrownBy(() -> NodeData.open(config).close()).hasMessageContaining("holds no data");
  }

  @Test
  void nodeThatWaitsForItsPeersOpensTheDirectoryThatReturns() throws Exception {
    try (ServerSocket peer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String self = "127.0.0.1:" + LoopbackPorts.reserve();
      ServerConfig config =
          config(
              "--admin-port 0 --cluster-self "
                  + self
                  + " --cluster-peers "
                  + self
                  + " 127.0.0.1:"
                  + peer.getLocalPort());
      FutureTask<NodeData> start = new FutureTask<>(() -> FirstStart.createData(config));
      new Thread(start).start();
      try {
        peer.setSoTimeout(60_000);
        peer.accept().close();

        Directories.rename(away, directory);

        requireOldData(start.get(60, TimeUnit.SECONDS));
      } finally {
        start.cancel(true);
      }
    }
  }

  @Test
  @Tag("long")
  void peersThatAreAllEmptyAfterTheDeadlineFoundOnlyAsTheyAdvise() throws Exception {
    List<String> peers =
        Stream.generate(() -> "127.0.0.1:" + LoopbackPorts.reserve()).limit(2).toList();
    String advised;
    try (LogLines log = new LogLines(FirstStart.class).withInfo()) {
      Supplier<List<String>> refusals =
          () -> log.all().stream().filter(line -> line.contains("restore a backup")).toList();
      List<FutureTask<NodeData>> starts = new ArrayList<>();
      List<Thread> threads = start(peers, "2020-01-01T12:00:00Z", starts);
      try {
        String refusal = Await.value("both refusals", refusals, all -> all.size() > 1).get(0);
        advised = refusal.replaceFirst(".* to (\\S+) on all nodes.*", "$1");
        assertThat(starts).noneMatch(FutureTask::isDone);
      } finally {
        for (Thread thread : threads) {
          thread.interrupt();
          thread.join();
        }
      }
    }

    List<FutureTask<NodeData>> starts = new ArrayList<>();
    start(peers.subList(0, 1), advised, starts);
    starts.get(0).get(60, TimeUnit.SECONDS).close();
  }

  /** Starts an empty node for each peer, and adds its result to a list. */
  private List<Thread> start(List<String> peers, String deadline, List<FutureTask<NodeData>> starts)
      throws ConfigException {
    List<Thread> threads = new ArrayList<>();
    for (String self : peers) {
      ServerConfig config =
          config(
              "--admin-port 0 --dir %s-%d --cluster-found-before %s --cluster-self %s --cluster-peers %s"
                  .formatted(directory, threads.size(), deadline, self, String.join(" ", peers)));
      FutureTask<NodeData> start = new FutureTask<>(() -> FirstStart.createData(config));
      starts.add(start);
      threads.add(new Thread(start));
    }
    threads.forEach(Thread::start);
    return threads;
  }

  @Test
  void creationLeavesADirectoryThatHasJustReturned() throws ConfigException {
    Directories.rename(away, directory);

    assertThatThrownBy(() -> NodeData.create(config(""), identity, Configuration.NONE))
        .hasMessageContaining("already exists");

    requireOldData(NodeData.open(config("")));
  }

  @Test
  void newNodeStopsBeforeItOverwritesTheJournalThatReturns() throws ConfigException {
    NodeData empty = NodeData.open(config(""));
    Directories.rename(directory, directory.resolveSibling("hidden"));
    Directories.rename(away, directory);

    try {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 100; i++) {
                  append(empty);
                }
              })
          .hasStackTraceContaining("was replaced");
    } finally {
      empty.close();
    }

    requireOldData(NodeData.open(config("")));
  }

  private void requireOldData(NodeData data) {
    data.close();
    assertThat(data.identity()).isEqualTo(identity);
    assertThat(data.configuration().voters()).hasSize(1);
    assertThat(data.log().lastIndex()).isEqualTo(1);
  }

  private static void append(NodeData data) {
    LogEntry entry = new LogEntry(data.log().lastIndex() + 1, 1, EntryKind.NOOP, new byte[200_000]);
    data.log().write(new LogBatch(List.of(entry), new HardState(1, null, 0)));
  }

  private ServerConfig config(String flags) throws ConfigException {
    return ConfigReader.read(
        List.of(("--cluster-id test --dir " + directory + " " + flags).split(" ")));
  }
}
