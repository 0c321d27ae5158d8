package heartwood.tools.cluster;

import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.config.TlsMode;
import heartwood.tools.client.ConnectOptions;
import heartwood.tools.client.DefaultPorts;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code heartwood cluster}: runs the nodes of a cluster as processes of this machine, in one
 * directory.
 */
@Command(
    name = "cluster",
    description = "Runs a cluster on this machine, one process per node.",
    mixinStandardHelpOptions = true,
    footer = {
      "The password and the TLS files come from node.conf, unless options name others.",
      "",
      "Ports of node N with base port B: B+N for clients that follow redirects, B+100+N for other clients, B+200+N for peers, B+300+N for the dashboard, B+400+N for clients that ask a Redis Sentinel."
    })
@Page(
    examples = {"heartwood cluster start --dir cluster", "heartwood cluster kill --dir cluster 2"})
public final class ClusterCommand implements Runnable {
  private static final int DEFAULT_NODES = 3;
  private static final String NODE = "The node's number, such as 2 for n2.";

  @Spec private @Nullable CommandSpec spec;

  /** The options that select a cluster. */
  static final class Place {
    @Option(
        names = "--dir",
        paramLabel = "DIR",
        required = true,
        description = "The cluster's directory.")
    private Path directory = Path.of("");

    @Mixin private ConnectOptions connect = new ConnectOptions();

    ProcessCluster cluster() {
      return new ProcessCluster(files());
    }

    ClusterFiles files() {
      return ClusterFiles.open(directory).with(connect);
    }
  }

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(
          spec.commandLine(), "missing subcommand (start, stop, status, …)");
    }
  }

  @Command(
      name = "start",
      description =
          "Starts all stopped nodes, and returns when there is a leader that serves clients. With --tls, all ports require TLS from then on, and the CA is DIR/tls/ca.crt.",
      mixinStandardHelpOptions = true)
  @Page(
      examples = {
        "heartwood cluster start --dir cluster",
        "heartwood cluster start --dir cluster --nodes 5 --tls"
      })
  int start(
      @Mixin Place place,
      @Option(
              names = "--nodes",
              paramLabel = "N",
              description = "Number of nodes of a new cluster. Default: 3.")
          @Nullable Integer nodes,
      @Option(
              names = "--base-port",
              paramLabel = "PORT",
              description = "Base of the port numbers of a new cluster. Default: 7000.")
          @Nullable Integer basePort,
      @Option(
              names = "--dev",
              description =
                  "Let the dashboard inject faults: kill, pause, restart, partition or slow down"
                      + " nodes. Applies until the next start.")
          boolean isDev,
      @Option(
              names = "--warm-up-seconds",
              paramLabel = "N",
              description =
                  "Warm up the JIT compiler first, so that the first clients get"
                      + " nearly full speed. Three nodes on two cores need about 40. Applies to this"
                      + " start only, unless CONFIG REWRITE saves it.")
          @Nullable Integer warmUpSeconds) {
    ClusterFiles files =
        ClusterFiles.exists(place.directory)
            ? known(place, nodes, basePort)
            : fresh(
                place,
                nodes == null ? DEFAULT_NODES : nodes,
                basePort == null ? DefaultPorts.BASE : basePort);
    if (place.connect.isTls() && !place.connect.hasTlsDetails()) {
      ClusterTls.turnOn(files);
    }
    files.setDev(isDev);
    boolean isNew = !files.isFormed();
    ProcessCluster cluster = new ProcessCluster(files, warmUpSeconds);
    MemberStatus elected = cluster.start();
    MemberStatus leader = isNew ? cluster.settle(elected) : elected;
    List<String> ports =
        files.members().stream().map(member -> String.valueOf(member.redirectPort())).toList();
    List<String> proxyPorts =
        files.members().stream().map(member -> String.valueOf(member.proxyPort())).toList();
    files.plainAddresses().lines().forEach(Stdio.out()::println);
    Stdio.out()
        .printf(
            "%d nodes are running on 127.0.0.1, ports %s (redirect: redis-cli -c) and %s (proxy). The"
                + " leader is %s.%n",
            files.nodes().size(), // Scripts wait for these words, also with one node.
            String.join(", ", ports),
            String.join(", ", proxyPorts),
            leader.address());
    ServerConfig first = files.config(files.nodes().get(0));
    if (TlsMode.of(first, TlsDirectives.CLIENTS) == TlsMode.REQUIRE) {
      Stdio.out().println("Clients need: --tls --cacert " + first.get(TlsDirectives.CA_CERT_FILE));
    }
    String scheme = TlsMode.of(first, TlsDirectives.ADMIN) == TlsMode.REQUIRE ? "https" : "http";
    files.adminAddresses().stream()
        .findFirst()
        .ifPresent(address -> Stdio.out().println("Dashboard: " + scheme + "://" + address + "/"));
    return ExitCode.OK;
  }

  private static ClusterFiles fresh(Place place, int nodes, int basePort) {
    ClusterFiles.requireFreePorts(nodes, basePort);
    return ClusterFiles.create(place.directory, nodes, basePort);
  }

  /** Opens an existing cluster. Its files determine the number of nodes and the ports. */
  private static ClusterFiles known(
      Place place, @Nullable Integer nodes, @Nullable Integer basePort) {
    ClusterFiles files = place.files();
    MemberAddress first = files.members().get(0);
    int presentBase = first.redirectPort() - first.id();
    boolean isSame =
        (nodes == null || nodes == files.members().size())
            && (basePort == null || basePort == presentBase);
    if (!isSame) {
      throw Failure.usage(
          files.directory()
              + " already has a cluster of "
              + files.members().size()
              + " nodes with base port "
              + presentBase
              + ". Omit --nodes and --base-port to start it.");
    }
    return files;
  }

  @Command(
      name = "stop",
      description = "Stops all nodes. Their data stays for the next heartwood cluster start.",
      mixinStandardHelpOptions = true)
  @Page(examples = "heartwood cluster stop --dir cluster")
  int stop(@Mixin Place place) {
    Stdio.out().println(stoppedText(place.cluster().stop()));
    return ExitCode.OK;
  }

  static String stoppedText(int count) {
    return switch (count) {
      case 0 -> "no node was running.";
      case 1 -> "1 node stopped.";
      default -> count + " nodes stopped.";
    };
  }

  @Command(
      name = "status",
      description = "Shows the nodes, one per line. Exits with 3 if the cluster is unhealthy.",
      mixinStandardHelpOptions = true)
  @Page(examples = "heartwood cluster status --dir cluster")
  int status(@Mixin Place place, @Mixin StatusOptions options) {
    return StatusCommand.show(place.files(), options);
  }

  @Command(
      name = "kill",
      description =
          "Kills a node with SIGKILL, as in a crash. heartwood cluster restart starts it again.",
      mixinStandardHelpOptions = true)
  @Page(examples = "heartwood cluster kill --dir cluster 2")
  int kill(@Mixin Place place, @Parameters(paramLabel = "N", description = NODE) int node) {
    place.cluster().kill(node);
    return said(node, "was killed");
  }

  @Command(
      name = "restart",
      description = "Restarts a node, and returns when it has found the leader.",
      mixinStandardHelpOptions = true)
  @Page(examples = "heartwood cluster restart --dir cluster 2")
  int restart(@Mixin Place place, @Parameters(paramLabel = "N", description = NODE) int node) {
    place.cluster().restart(node);
    return said(node, "is running again");
  }

  @Command(
      name = "pause",
      description = "Pauses a node with SIGSTOP. It keeps its memory and its connections.",
      mixinStandardHelpOptions = true)
  @Page(examples = "heartwood cluster pause --dir cluster 2")
  int pause(@Mixin Place place, @Parameters(paramLabel = "N", description = NODE) int node) {
    place.cluster().pause(node);
    return said(node, "is paused");
  }

  @Command(
      name = "resume",
      description = "Resumes a node after heartwood cluster pause.",
      mixinStandardHelpOptions = true)
  @Page(examples = "heartwood cluster resume --dir cluster 2")
  int resume(@Mixin Place place, @Parameters(paramLabel = "N", description = NODE) int node) {
    place.cluster().resume(node);
    return said(node, "was resumed");
  }

  @Command(
      name = "add",
      description = "Adds a node to the cluster, and returns when it is a voter and has the data.",
      mixinStandardHelpOptions = true)
  @Page(examples = "heartwood cluster add --dir cluster")
  int add(@Mixin Place place) {
    return said(place.cluster().add(), "was added and is a voter. It has the data");
  }

  @Command(
      name = "remove",
      description =
          "Removes a node from the cluster and stops it. Its files are kept in another directory.",
      mixinStandardHelpOptions = true)
  @Page(examples = "heartwood cluster remove --dir cluster 2")
  int remove(@Mixin Place place, @Parameters(paramLabel = "N", description = NODE) int node) {
    place.cluster().remove(node);
    return said(node, "was removed from the cluster and stopped");
  }

  private static int said(int node, String what) {
    Stdio.out().println("node " + node + " " + what + ".");
    return ExitCode.OK;
  }
}
