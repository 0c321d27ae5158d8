package heartwood.tools.backup;

import heartwood.engine.command.Timeline;
import heartwood.server.disk.backup.Backups.Point;
import heartwood.tools.backup.NodeSource.Refusal;
import heartwood.tools.client.ToolRights;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Output;
import heartwood.tools.console.OutputFile;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood backup}: saves a running cluster's data in one file. */
@Command(
    name = "backup",
    description = "Saves the data and history of a running cluster in one file.",
    footer = {"", "Check the file with heartwood verify, and use it with heartwood restore."})
@Page(
    examples = {
      "heartwood backup -p 6379 --to monday.backup",
      "heartwood backup -p 6379 --to s3://backups/monday.backup"
    },
    groups = "The file: --to --force")
public final class BackupCommand implements Callable<Integer> {

  @Option(
      names = "--to",
      required = true,
      paramLabel = "TARGET",
      description = "A file, - for standard output, or s3://BUCKET/KEY.")
  private String target = "";

  @Option(names = "--force", description = "Replace an existing file.")
  private boolean mayReplace;

  @Option(
      names = "--stale",
      description = "Accept a node that cannot reach a majority. Recent writes may be missing.")
  private boolean mayBeStale;

  @Mixin private SourceOptions source = new SourceOptions();
  @Mixin private S3Options s3 = new S3Options();

  @Override
  public Integer call() throws IOException {
    Throttle throttle = new Throttle(source.bytesPerSecond());
    Nodes nodes = source.nodes(ToolRights.BACKUP);
    boolean isPiped = target.equals("-");
    try (Storage storage = s3.storage(target);
        Output output = isPiped ? OutputFile.standard() : storage.create("", mayReplace);
        NodeSource node = nodes.connect(mayBeStale)) {
      Manifest manifest = node.prepareBackup(mayBeStale);
      node.warnOfImport(Stdio.errWriter());
      long bytes = node.save(manifest, output, throttle, entries -> {});
      Point end = manifest.end();
      (isPiped ? Stdio.errWriter() : Stdio.outWriter())
          .printf(
              "saved @%d (%s) from %s to %s: %s%n",
              end.revision(),
              Timeline.iso(end.completeMillis()),
              node.options().address(),
              isPiped ? "standard output" : target,
              Progress.bytesText(bytes));
      report(node);
      return ExitCode.OK;
    } catch (Refusal e) {
      boolean lacksMajority = e.code().equals("CLUSTERDOWN");
      throw Nodes.failure(e, lacksMajority ? ". To save what this node has, use --stale." : "");
    }
  }

  /** A stale backup does not count for the metric, because its data may be old. */
  private void report(NodeSource node) {
    try {
      if (!mayBeStale) {
        node.reportBackup();
      }
    } catch (Refusal e) {
      Stdio.errWriter()
          .println(
              "heartwood: the backup is complete, but the metric does not show it: "
                  + e.getMessage());
    }
  }
}
