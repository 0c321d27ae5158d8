package heartwood.tools.cluster;

import static heartwood.tools.console.Progress.bytesText;

import heartwood.server.disk.directory.StateDefrag;
import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.TrialNotice;
import heartwood.tools.client.Words;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood defrag}: runs RAFT DEFRAG on one member after another. */
@Command(
    name = "defrag",
    description =
        "Gives the free space in a node's state file back to the disk. The node serves meanwhile.")
@Page(examples = "heartwood defrag -p 6379 --cluster")
public final class DefragCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Option(
      names = "--cluster",
      description =
          "All members, one at a time, the leader last. The cluster must be healthy. This is the default for a folder without an address.")
  private boolean isWholeCluster;

  @Option(
      names = "--shorten-history",
      description =
          "If a disk has no space for a copy of its node's data, drop the oldest history of all keys, on all nodes, until it has.")
  private boolean shortensHistory;

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Override
  public Integer call() {
    Path directory = connect.localFolder();
    List<ClientOptions> targets =
        directory == null
            ? connect.seeds()
            : ClusterFiles.open(directory).with(connect.ignoringPorts()).clients();
    (shortensHistory ? ToolRights.DEFRAG.and(ToolRights.SHORTEN) : ToolRights.DEFRAG)
        .require(targets);
    boolean isFolder = directory != null || (connect.isNamed() && !connect.hasAddress());
    if (!isFolder && !isWholeCluster) {
      targets.forEach(this::defragment);
      return ExitCode.OK;
    }
    List<MemberStatus> members =
        awaitHealth(targets).members().stream()
            .sorted(Comparator.comparing(MemberStatus::isLeader))
            .toList();
    for (MemberStatus member : members) {
      awaitHealth(targets);
      defragment(targets.get(0).at(member.host(), member.port()));
    }
    return ExitCode.OK;
  }

  /** Waits until all members reply and know a leader. One of them may only be slow. */
  private static ClusterStatus awaitHealth(List<ClientOptions> targets) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      ClusterStatus status = ClusterStatus.ask(targets, Map.of()).requireLogin();
      if (status.areMembersWorking()) {
        return status;
      }
      if (System.nanoTime() - deadline > 0) {
        throw Failure.unhealthy(status.sentence());
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private void defragment(ClientOptions node) {
    try (RedisClient client = new RedisClient(node.withTimeout(PATIENCE))) {
      Words.requireNoError(
          shortensHistory
              ? client.call("RAFT", "DEFRAG", "SHORTEN")
              : client.call("RAFT", "DEFRAG"));
      Map<String, String> info = awaitEnd(client);
      if (!"ok".equals(info.get("defrag_last_status"))) {
        String error = node.address() + ": " + info.get("defrag_last_error");
        String options = " " + connect.arguments() + (isWholeCluster ? " --cluster" : "");
        throw Failure.failed(error.endsWith(StateDefrag.SHORTEN) ? error + options : error);
      }
      Stdio.outWriter()
          .printf(
              "%s: freed %s, the state takes %s%n",
              node.address(),
              bytesText(MemberStatus.number(info, "defrag_last_freed_bytes")),
              bytesText(MemberStatus.number(info, "state_bytes")))
          .flush();
    } catch (IOException e) {
      throw Failure.failed(node.address() + ": " + FileFault.describe(e));
    }
  }

  /** Shows the progress, and returns the fields of INFO at the end. */
  private static Map<String, String> awaitEnd(RedisClient client) throws IOException {
    Map<String, String> info = info(client);
    String process = info.get("run_id");
    long totalBytes = MemberStatus.number(info, "data_bytes");
    TrialNotice notice = new TrialNotice(client, Stdio.errWriter());
    try (Progress progress = Progress.begin(client.options().address(), totalBytes)) {
      for (long shown = 0; MemberStatus.isTrue(info.getOrDefault("defrag_in_progress", "")); ) {
        long doneBytes = totalBytes * MemberStatus.number(info, "defrag_current_perc") / 100;
        progress.add(doneBytes - shown);
        shown = doneBytes;
        notice.maybePrint();
        LockSupport.parkNanos(POLL.toNanos());
        info = info(client);
      }
    }
    if (!Objects.equals(process, info.get("run_id"))) {
      throw new IOException("the node has restarted");
    }
    return info;
  }

  private static Map<String, String> info(RedisClient client) throws IOException {
    return Words.infoFields(
        Words.requireNoError(client.call("INFO", "server", "persistence", "history")));
  }
}
