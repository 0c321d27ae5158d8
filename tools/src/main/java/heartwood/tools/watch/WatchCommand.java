package heartwood.tools.watch;

import heartwood.tools.client.TargetOptions;
import heartwood.tools.cluster.AdminPorts;
import heartwood.tools.cluster.ClusterFiles;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Terminals;
import heartwood.tools.help.Page;
import heartwood.tools.status.ClusterReports;
import heartwood.tools.status.StatusSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood watch}: the nodes, their logs and events, live. */
@Command(
    name = "watch",
    description =
        "Shows the nodes of a cluster, their logs and the newest events, live. If the output is not"
            + " a terminal, it prints one frame, as with --once.",
    footer = {"", "-p also takes admin ports. Its default is 7301, as in heartwood demo."})
@Page(examples = {"heartwood watch", "heartwood watch -p 6379 --once"})
public final class WatchCommand implements Callable<Integer> {
  private static final int WIDTH = 100;
  private static final int HEIGHT = 30;
  private static final long JSON_MILLIS = 1000;

  /**
   * No later frame corrects a single one, so it waits as long as {@code heartwood status} does. The
   * first report of a node that is busy with its start can take over a second.
   */
  private static final Duration SINGLE_FRAME_TIMEOUT = Duration.ofSeconds(5);

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description = "The admin-token. Default: the environment variable HEARTWOOD_ADMIN_TOKEN.")
  private @Nullable String token;

  @Option(
      names = "--once",
      description = "Print one frame. Exits with 3 if the cluster needs attention.")
  private boolean isOnce;

  @Option(names = "--json", description = "Print a line of JSON a second; with --once only one.")
  private boolean isJson;

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Override
  public Integer call() throws IOException {
    StatusSource source = source();
    if (isJson && !isOnce) {
      return streamJson(source);
    }
    if (isJson || isOnce || !Terminals.isOutput() || !Terminals.isInput()) {
      ClusterReports sight = source.waiting(SINGLE_FRAME_TIMEOUT).look();
      if (isJson) {
        Stdio.out().println(sight.json());
      } else {
        new Frame(ZoneId.systemDefault()).lines(sight, WIDTH, HEIGHT).forEach(Stdio.out()::println);
      }
      return sight.isHealthy() ? ExitCode.OK : ExitCode.UNHEALTHY;
    }
    new Screen(source).run();
    return ExitCode.OK;
  }

  /** Runs until the output is closed or this process is stopped. */
  private static int streamJson(StatusSource source) {
    while (!Stdio.out().checkError()) {
      Stdio.out().println(source.look().json());
      try {
        Thread.sleep(JSON_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return ExitCode.FAILED;
      }
    }
    return ExitCode.OK;
  }

  private StatusSource source() {
    Path directory = connect.localFolder();
    if (directory == null) {
      return AdminPorts.of(connect, token());
    }
    ClusterFiles files = ClusterFiles.open(directory).with(connect.ignoringPorts());
    if (files.adminAddresses().isEmpty()) {
      throw Failure.failed(
          "the nodes in " + directory + " have no admin-port. Set one in each node.conf.");
    }
    return AdminPorts.of(files, token());
  }

  private String token() {
    return token == null ? StatusSource.environmentToken() : token;
  }
}
