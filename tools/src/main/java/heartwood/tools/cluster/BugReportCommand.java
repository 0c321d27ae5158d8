package heartwood.tools.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.Reply;
import heartwood.server.report.BuildInfo;
import heartwood.server.report.NodeReport;
import heartwood.storage.FileFault;
import heartwood.tools.client.AllNodes;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Output;
import heartwood.tools.console.OutputFile;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import heartwood.tools.status.ClusterReports;
import heartwood.tools.status.ClusterReports.NodeSight;
import heartwood.tools.status.StatusSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood bug-report}: one text file about all nodes. Confined to the main thread. */
@Command(
    name = "bug-report",
    description = "Collects a bug report from all nodes that answer.",
    footer = {
      "",
      "It has versions, status, settings, metrics, events, slow commands and thread stacks, and no passwords, keys, values or scripts."
    })
@Page(examples = "heartwood bug-report -p 6379 --to report.txt")
public final class BugReportCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int SUMMARY_EVENTS = 30;

  private record Part(String title, String request, Function<Reply, String> redaction) {}

  private static final List<Part> PARTS =
      List.of(
          new Part("threads", "RAFT REPORT threads", Words::text),
          new Part("info", "INFO everything", Redaction::page),
          new Part("settings", "CONFIG GET *", Redaction::settings),
          new Part("slow commands", "SLOWLOG GET 1000", Redaction::slowCommands),
          new Part("status", "RAFT REPORT status", Redaction::page),
          new Part("metrics", "RAFT REPORT metrics", Redaction::page),
          new Part("days", "RAFT REPORT days", Redaction::page));

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(
      names = "--to",
      paramLabel = "FILE",
      description = "The file, or - for standard output. Default: heartwood-report.txt.")
  private Path file = Path.of("heartwood-report.txt");

  @Option(names = "--force", description = "Replace an existing file.")
  private boolean mayReplace;

  /** The redacted text of each part, by its node and title. */
  private final Map<String, String> texts = new LinkedHashMap<>();

  private final List<String> missing = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    List<ClientOptions> seeds = connect.all();
    ToolRights.BUG_REPORT.require(seeds);
    boolean isPiped = file.toString().equals("-");
    try (Output output =
        isPiped ? OutputFile.standardReport() : OutputFile.createReport(file, mayReplace)) {
      add(
          "bug report",
          "Collected by Heartwood " + BuildInfo.CURRENT.version() + " at " + Instant.now());
      add("summary", ""); // Keeps its place at the top.
      Map<String, AllNodes.Node> nodes = AllNodes.find(seeds);
      nodes.forEach(this::collect);
      add("summary", summary(nodes.values()));
      add("missing", missing.isEmpty() ? "nothing" : String.join("\n", missing));
      for (Map.Entry<String, String> part : texts.entrySet()) {
        output.stream()
            .write(("==== " + part.getKey() + "\n" + part.getValue() + "\n\n").getBytes(UTF_8));
      }
      output.commit();
    }
    PrintWriter err = Stdio.errWriter();
    err.println(
        "Wrote "
            + (isPiped ? "the report" : file)
            + ". It names hosts, paths, users and clients, so read it before you share it.");
    missing.forEach(what -> err.println("Missing: " + what));
    err.flush();
    return ExitCode.OK;
  }

  /** Uses only the redacted parts. */
  private String summary(Collection<AllNodes.Node> nodes) {
    List<String> lines = new ArrayList<>();
    List<NodeSight> sights = new ArrayList<>();
    for (AllNodes.Node node : nodes) {
      NodeSight sight =
          StatusSource.parse(
              node.host(), node.name(), texts.getOrDefault(node.name() + " status", ""));
      sights.add(sight);
      NodeReport report = sight.report();
      lines.add(
          node.name()
              + " on "
              + node.host()
              + ": "
              + (report == null
                  ? "no status."
                  : "%s, version %s. %s"
                      .formatted(report.raft().role(), report.version(), report.health().title())));
    }
    ClusterReports reports = new ClusterReports(0, sights);
    lines.addAll(reports.warningLines());
    lines.addAll(reports.crashLines());
    missing.forEach(what -> lines.add("Missing: " + what));
    lines.add("\nThe newest events:");
    reports.events().stream()
        .limit(SUMMARY_EVENTS)
        .forEach(event -> lines.add(Instant.ofEpochMilli(event.atMillis()) + " " + event.text()));
    return String.join("\n", lines);
  }

  /** Each part has its own connection, so that one that hangs does not cost the others. */
  private void collect(String name, AllNodes.Node node) {
    for (Part part : PARTS) {
      try (RedisClient client = node.logIn(TIMEOUT)) {
        collect(name + " " + part.title(), part, client);
      } catch (IOException e) {
        missing.add(name + ", from its " + part.title() + " on: " + FileFault.describe(e));
        return;
      }
    }
  }

  private void collect(String title, Part part, RedisClient client) {
    Reply reply;
    try {
      reply = client.call(part.request().split(" ", -1));
    } catch (IOException e) {
      missing.add(title + ": " + FileFault.describe(e));
      return;
    }
    String error = Words.error(reply);
    if (error == null) {
      add(title, part.redaction().apply(reply));
    } else {
      missing.add(title + ": " + error);
    }
  }

  private void add(String title, String text) {
    texts.put(title, text.strip());
  }
}
