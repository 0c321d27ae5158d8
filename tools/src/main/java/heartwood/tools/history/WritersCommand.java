package heartwood.tools.history;

import heartwood.engine.history.writers.WriterSearch;
import heartwood.resp.Reply;
import heartwood.tools.client.MomentOption;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood writers}: who wrote what in an interval, with the undo of each unusual row. */
@Command(
    name = "writers",
    description = "Shows who wrote what. Unusual writes come first, each with its undo command.",
    footer = {
      "A moment is a time ago (-5m), a revision (@48213), a timestamp (2026-11-21T03:15:55Z) or the name of a pin (#before-deploy).",
      "Without an address, it uses the local cluster if nothing listens on 6379."
    })
@Page(
    examples = {"heartwood writers", "heartwood writers -p 6379 --since -3h --match 'product:*'"},
    groups = {"Which writes: --since --until --match --escaped", "The output: --count --json"})
public final class WritersCommand implements Callable<Integer> {
  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(
      names = "--since",
      paramLabel = "MOMENT",
      description =
          "The start of the interval, which is compared with an equally long time before it. Default: -1h.")
  private String since = "-1h";

  @Option(names = "--until", paramLabel = "MOMENT", description = "Its end. Default: now.")
  private String until = "now";

  @Option(
      names = "--match",
      paramLabel = "PATTERN",
      description = "Only keys with this pattern, in all databases.")
  private String pattern = "*";

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "The most rows with an undo, up to 32. Default: 8.")
  private int count = 8;

  @Option(names = "--json", description = "Print each row as a line of JSON.")
  private boolean isJson;

  @Mixin private Escapes escapes = new Escapes();

  @Override
  public Integer call() throws IOException {
    if (count < 1 || count > WriterSearch.MAX_ROWS) {
      throw Failure.usage("--count must be between 1 and " + WriterSearch.MAX_ROWS);
    }
    MomentOption.requirePlausible("--since", since);
    MomentOption.requirePlausible("--until", until);
    byte[] match = escapes.pattern(pattern);
    connect.fallBackToLocalCluster();
    ToolRights.WRITERS.require(connect.all());
    WriterList list;
    try (RetryingClient cluster = RetryingClient.connectToNode(connect.all())) {
      cluster.waitWhileAlive(RetryingClient.TIMEOUT);
      list = new WriterList(require(WriterList.ask(cluster, since, until, match, count)));
    }
    PrintWriter out = Stdio.outWriter();
    if (isJson) {
      for (WriterRow row : list.rows()) {
        out.println(JsonLine.of(row.json(connect.words())));
      }
    } else {
      out.print(WriterTable.of(list.rows(), "heartwood rewind " + connect.arguments()));
    }
    out.flush();
    String keys =
        pattern.equals("*") ? "" : escapes.option() + Selection.option("--match", pattern);
    list.notes("heartwood diff " + connect.arguments() + list.databaseOption() + keys)
        .forEach(Stdio.err()::println);
    return ExitCode.OK;
  }

  private static Reply require(Reply reply) {
    String error = String.valueOf(Words.error(reply));
    if (error.startsWith("ERR the first time is later")) {
      throw Failure.usage("--since is later than --until");
    } else if (error.startsWith("ERR the read took longer")) {
      throw Failure.failed(error.substring("ERR ".length()) + ". Give a shorter interval");
    }
    return RewindCommand.require(reply, "TIMELINE WRITERS");
  }
}
