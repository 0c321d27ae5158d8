package heartwood.tools.cluster;

import heartwood.server.cluster.founding.Split;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Deployment;
import heartwood.server.disk.recovery.OtherPeers;
import heartwood.server.report.MassDeletion;
import heartwood.server.report.OpenFlush;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.DefaultPorts;
import heartwood.tools.client.PlainAddresses;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code heartwood status}: one line per member. */
@Command(
    name = "status",
    description =
        "Shows the members of a cluster, one per line. Exits with 3 if the cluster is unhealthy.",
    footer = {"", "Without an address it tries 6379, and then the ports of heartwood cluster."})
@Page(
    examples = {
      "heartwood status",
      "heartwood status -h db1.example.org -p 6379 --user admin --askpass"
    })
public final class StatusCommand implements Callable<Integer> {
  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Mixin private StatusOptions options = new StatusOptions();

  private final List<Integer> usualPorts;

  public StatusCommand() {
    this(usualPorts(DefaultPorts.ofProcess()));
  }

  /**
   * @param usualPorts the ports to try if no address is given
   */
  StatusCommand(List<Integer> usualPorts) {
    this.usualPorts = usualPorts;
  }

  /** First the port of a single node, then those of a local cluster. */
  private static List<Integer> usualPorts(DefaultPorts defaults) {
    List<Integer> ports = new ArrayList<>(defaults.server());
    for (int number = 1; number <= DefaultPorts.MAX_NODES; number++) {
      ports.add(defaults.localBase() + number);
    }
    return ports;
  }

  @Override
  public Integer call() {
    Path directory = connect.localFolder();
    if (directory != null) {
      return show(ClusterFiles.open(directory).with(connect.ignoringPorts()), options);
    }
    Survey survey = AdminPorts.survey(connect, options.timeout());
    if (connect.isNamed()) {
      // A folder may still have a node that has left the cluster.
      List<ClientOptions> seeds =
          connect.hasAddress() ? connect.allSeeds() : survey.present(connect.allSeeds());
      return show(survey, survey.status(seeds, Map.of()), seeds, connect.words(), options);
    }
    ClusterStatus status = found(survey);
    List<ClientOptions> members =
        status.members().stream()
            .map(each -> connect.withoutAddress().to(each.host(), each.port()))
            .toList();
    return show(survey, status, members, connect.wordsFor(members), options);
  }

  /** The status from the first usual port at which a node replies. */
  private ClusterStatus found(Survey survey) {
    List<ClientOptions> targets =
        usualPorts.stream().map(port -> connect.withoutAddress().to("127.0.0.1", port)).toList();
    List<ClusterStatus> silent = new ArrayList<>();
    for (ClientOptions target : targets) {
      // The later ports may be those of other programs, so they get the login only if needed.
      if (!survey.answersSoon(target)) {
        survey.start(targets);
      }
      ClusterStatus status = survey.status(List.of(target), Map.of());
      if (status.hasReachableMember()) {
        return status;
      }
      silent.add(status);
    }
    ClusterStatus best =
        silent.stream().filter(ClusterStatus::isLocked).findFirst().orElse(silent.get(0));
    if (best.isLocked() || options.isJson()) {
      return best;
    }
    String held = heldNodeWarning();
    if (!held.isEmpty()) {
      throw Failure.unhealthy("this node accepts no clients.\n" + held);
    }
    throw Failure.unhealthy(
        "no node replies at the default ports of this machine ("
            + usualPorts.get(0)
            + ", "
            + usualPorts.get(1)
            + " …). Use --dir DIR or -p [HOST:]PORT to name one, or --cluster-dir DIR for the folder of heartwood init."
            + (Deployment.CURRENT == Deployment.IMAGE
                ? " If this container's node is still starting, its log says what it is doing."
                : ""));
  }

  /**
   * Why the node that the HEARTWOOD_ variables describe, as in its container, keeps its client
   * ports closed. Empty unless a rival is the reason.
   */
  private static String heldNodeWarning() {
    try {
      Split split = OtherPeers.splitOf(ConfigReader.read(List.of(), System.getenv(), remark -> {}));
      return split == null ? "" : "Warning: " + split.text() + " " + split.remedy();
    } catch (ConfigException e) {
      return ""; // The variables describe no node.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  static int show(ClusterFiles files, StatusOptions options) {
    Survey survey = AdminPorts.survey(files, options.timeout());
    ClusterStatus status = survey.status(files.clients(), files.numbers());
    List<String> connection = List.of("--dir", files.directory().toString());
    return show(survey, status, files.clients(), connection, options);
  }

  private static int show(
      Survey survey,
      ClusterStatus status,
      List<ClientOptions> nodes,
      List<String> connection,
      StatusOptions options) {
    PlainAddresses plain = survey.plainAddresses(status.reachable(nodes));
    boolean needsHistory =
        !options.isJson() || status.reports().main() == null || DeletionLines.areReported(status);
    List<Map<String, String>> histories = needsHistory ? survey.histories(nodes) : List.of();
    List<OpenFlush> flushes = FlushLines.find(status, histories);
    List<MassDeletion> deletions = DeletionLines.find(histories);
    boolean hasCache =
        new CacheSummary(histories).figures() != null
            || status.reports().reports().stream().anyMatch(report -> report.cache() != null);
    CacheSummary cache =
        new CacheSummary(hasCache ? survey.histories(status.reachable(nodes)) : List.of());
    List<ClientOptions> asked =
        status.reachable(nodes).stream().map(node -> node.withTimeout(options.timeout())).toList();
    String arguments = connection.stream().map(ShellWord::of).collect(Collectors.joining(" "));
    if (options.isJson()) {
      Stdio.out()
          .println(
              status.json(
                  plain,
                  flushes,
                  DeletionLines.json(deletions, asked, connection),
                  cache.figures()));
    } else {
      plain.lines().forEach(Stdio.out()::println);
      Stdio.out().print(status.table());
      Stdio.out().println(status.sentence());
      if (!status.advice().isEmpty()) {
        Stdio.out().println(status.advice());
      }
      if (status.isHealthy()) {
        HistoryLines.reach(histories).ifPresent(Stdio.out()::println);
      }
      cache.lines().forEach(Stdio.out()::println);
      HistoryLines.shortage(histories).ifPresent(Stdio.out()::println);
      status.reports().warningLines().forEach(Stdio.out()::println);
      if (status.reports().warnings().stream()
          .anyMatch(each -> each.name().equals("HistoryShort"))) {
        HistoryLines.writers(histories).ifPresent(Stdio.out()::println);
      }
      status.infoWarnings().stream()
          .map(each -> "Warning: " + each.text())
          .distinct()
          .forEach(Stdio.out()::println);
      status
          .releaseWarnings()
          .forEach(each -> Stdio.out().println("Warning: " + each.text() + " " + each.remedy()));
      cache.keyLines().forEach(Stdio.out()::println);
      PatternLines.ask(status, status.reachable(nodes), options.timeout())
          .forEach(Stdio.out()::println);
      if (!status.hasReachableMember()) {
        heldNodeWarning().lines().forEach(Stdio.out()::println);
      }
      status.unknownWarningLines().forEach(Stdio.out()::println);
      if (status.hasNoAdminPort()) {
        Stdio.out().println(AdminPorts.HINT);
      }
      status.reports().crashLines().forEach(Stdio.out()::println);
      FlushLines.of(flushes, asked, arguments).forEach(Stdio.out()::println);
      DeletionLines.of(deletions, asked, arguments).forEach(Stdio.out()::println);
    }
    if (status.isLocked()) {
      return ExitCode.FAILED; // The health is unknown.
    }
    return status.isHealthy() ? ExitCode.OK : ExitCode.UNHEALTHY;
  }
}
