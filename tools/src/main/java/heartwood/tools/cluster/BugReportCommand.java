package heartwood.tools.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.resp.Reply;
import heartwood.server.BuildInfo;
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
import heartwood.tools.status.StatusSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code heartwood bug-report}: one text file about all nodes. Confined to the main thread. */
@Command(
    name = "bug-report",
    description = "Collects a bug report from all nodes that answer.",
    footer = {
      "",
      "It has versions, status, settings, metrics, events, slow commands and thread stacks, and no passwords, keys, values or scripts."
    })
public final class BugReportCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(
      names = "--to",
      paramLabel = "FILE",
      description = "The file, or - for standard output. Default: heartwood-report.txt.")
  private Path file = Path.of("heartwood-report.txt");

  @Option(names = "--force", description = "Replace an existing file.")
  private boolean mayReplace;

  @Spec private @Nullable CommandSpec spec;

  private final StringBuilder report = new StringBuilder();
  private final List<String> missing = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    List<ClientOptions> seeds = connect.all();
    ToolRights.BUG_REPORT.require(seeds);
    boolean isPiped = file.toString().equals("-");
    try (Output output = isPiped ? OutputFile.standard() : OutputFile.create(file, mayReplace)) {
      add(
          "bug report",
          "Collected by Heartwood " + BuildInfo.CURRENT.version() + " at " + Instant.now());
      AllNodes.find(seeds).forEach(this::collect);
      add("missing", missing.isEmpty() ? "nothing" : String.join("\n", missing));
      output.stream().write(report.toString().getBytes(UTF_8));
      output.commit();
    }
    PrintWriter err = requireNonNull(spec).commandLine().getErr();
    err.println(
        "Wrote "
            + (isPiped ? "the report" : file)
            + ". It names hosts, paths, users and clients, so read it before you share it.");
    missing.forEach(what -> err.println("Missing: " + what));
    err.flush();
    return ExitCode.OK;
  }

  private void collect(String name, AllNodes.Node node) {
    try (RedisClient client = node.logIn(TIMEOUT)) {
      add(name + " threads", client.call("RAFT", "REPORT", "THREADS"), Words::text);
      add(
          name + " info",
          client.call("INFO", "everything"),
          reply -> Redaction.text(Words.text(reply)));
      add(name + " settings", client.call("CONFIG", "GET", "*"), Redaction::settings);
      add(name + " slow commands", client.call("SLOWLOG", "GET", "1000"), Redaction::slowCommands);
      addPage(name, client, "status", "/v1/status");
      addPage(name, client, "metrics", "/metrics");
      addPage(name, client, "days", "/v1/days");
    } catch (IOException e) {
      missing.add(name + ": " + FileFault.describe(e));
    }
  }

  /** A node of an earlier release has these parts only on its admin port. */
  private void addPage(String name, RedisClient client, String part, String path)
      throws IOException {
    Reply reply = client.call("RAFT", "REPORT", part);
    String address =
        Words.error(reply) == null ? null : MemberStatus.adminAddress(client.options());
    if (address == null) {
      add(name + " " + part, reply, text -> Redaction.text(Words.text(text)));
      return;
    }
    try {
      StatusSource admin =
          AdminPorts.source(List.of(), client.options(), connect, StatusSource.environmentToken());
      add(name + " " + part, Redaction.text(admin.get(address, path)));
    } catch (IOException e) {
      missing.add(name + " " + part + ": admin port " + address + ": " + e.getMessage());
    }
  }

  private void add(String title, Reply reply, Function<Reply, String> redaction) {
    String error = Words.error(reply);
    if (error == null) {
      add(title, redaction.apply(reply));
    } else {
      missing.add(
          title
              + ": "
              + (error.startsWith("ERR unknown") ? "its release lacks RAFT REPORT" : error));
    }
  }

  private void add(String title, String text) {
    report.append("==== ").append(title).append('\n').append(text.strip()).append("\n\n");
  }
}
