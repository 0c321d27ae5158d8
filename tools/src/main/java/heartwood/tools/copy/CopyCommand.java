package heartwood.tools.copy;

import heartwood.storage.Hash64;
import heartwood.tools.client.MomentOption;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Plural;
import heartwood.tools.console.Questions;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import heartwood.tools.importing.SourceOptions;
import heartwood.tools.importing.SourceUrl;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code heartwood copy}: checks its options, previews, asks, and copies. */
@Command(
    name = "copy",
    description = "Copies chosen keys from a Redis or Heartwood into a cluster that keeps serving.",
    customSynopsis = "heartwood copy SOURCE --match PATTERN [OPTIONS]",
    footer = {
      "It shows what it would write, and asks. If it is interrupted, repeat the same command. It prints the command that takes the copy back.",
      "To copy from a backup or an archive, first serve that with heartwood sandbox.",
      "The exit code is 1 if the source has no such key, or if a key could not be copied. It is 4 if neither side has a listed key."
    })
@Page(
    examples = {
      "heartwood copy redis://127.0.0.1:6400 --match 'order:*' -p 6379",
      "heartwood copy redis://10.0.0.9:6379 --keys lost.txt --at -2h --replace -p 6379"
    },
    groups = {
      "Which keys: --match --keys --db --at --escaped",
      "The run: --replace --dry-run --yes",
      "Connecting to the source: --source-cacert --source-cert --source-key --source-sni --source-master --sentinel-user --sentinel-pass"
    })
public final class CopyCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SOURCE",
      description =
          "redis://[[USER]:PASSWORD@]HOST[:PORT], with rediss:// for TLS, or unix:///PATH. The password may also be in "
              + SourceUrl.PASSWORD_VARIABLE
              + ".")
  private String url = "";

  @Mixin private KeyChoice keys = new KeyChoice();

  @Option(
      names = "--at",
      paramLabel = "MOMENT",
      description =
          "The keys as of a moment, such as -2h, @48213 or now. Only for a Heartwood source. Default: each key as it is when it is read.")
  private @Nullable String at;

  @Option(
      names = "--replace",
      description =
          "Also overwrite the keys that the cluster has. Default: only create missing ones.")
  private boolean replaces;

  @Option(names = "--dry-run", description = "Show the preview, and write nothing.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Mixin private SourceOptions sourceOptions = new SourceOptions();
  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Override
  public Integer call() throws IOException {
    requireValid();
    keys.readFile();
    ToolRights.COPY.in(keys.database()).require(connect.all());
    PrintWriter out = Stdio.outWriter();
    try (Source source = Source.connect(url, sourceOptions, keys.database());
        Target target = Target.connect(connect.all(), keys.database(), nameOfRun(source));
        Plan plan = new Plan()) {
      Journal journal = Journal.open(target, source.origin(), at);
      if (at != null) {
        out.println("The source's keys are those of " + source.freezeAt(journal.moment()) + ".");
        source.warningOfLackingHistory().ifPresent(out::println);
      }
      Preview preview = new Preview(source, target, journal, replaces);
      preview.run(keys, plan);
      preview.print(out);
      preview.requirePossible();
      if (isDryRun) {
        out.println("This was a dry run, so nothing was written.");
        return preview.exitCode();
      } else if (plan.keyCount() == 0 && !journal.isResumed()) {
        out.println("There is nothing to copy.");
        return preview.exitCode();
      } else if (plan.keyCount() > 0 && !isConfirmed && !confirm(plan, target, out)) {
        out.println("Nothing was written. To copy without this question, add --yes.");
        return ExitCode.FAILED;
      }
      int exitCode = copy(new Copier(source, target, journal, replaces), plan, out);
      return exitCode == ExitCode.OK ? preview.exitCode() : exitCode;
    } finally {
      out.flush();
    }
  }

  private void requireValid() {
    keys.requireValid();
    if (!url.contains("://") || url.startsWith("s3://")) {
      throw Failure.usage(
          "SOURCE must be a running server, such as redis://HOST:PORT. For a backup, an archive or a dump, first run: heartwood sandbox FILE");
    } else if (keys.readsStandardInput() && !isDryRun && !isConfirmed) {
      throw Failure.usage("--keys - needs --yes or --dry-run, because no answer can be read");
    } else if (at != null) {
      MomentOption.requirePlausible("--at", at);
    }
    connect.requireNamed();
  }

  /** The same command gets the same name, and so finds the journal of its interrupted run. */
  private String nameOfRun(Source source) {
    byte[] options = Words.word(source.name() + " " + at + " " + replaces);
    return HexFormat.of().toHexDigits(Hash64.hash(keys.hash(), options)).substring(4);
  }

  private static boolean confirm(Plan plan, Target target, PrintWriter out) throws IOException {
    String keys = Plural.of(plan.keyCount(), "key");
    return new Questions(out).confirm("Write " + keys + " to " + target + "?");
  }

  private int copy(Copier copier, Plan plan, PrintWriter out) throws IOException {
    String undo = "heartwood rewind " + connect.arguments() + copier.begin();
    out.printf(
        "%nIf this is interrupted, repeat the command. To take it back instead:%n  %s%n%n", undo);
    out.flush();
    Outcome outcome = copier.run(plan);
    outcome.print(out);
    out.printf("To undo this copy:%n  %s%s%n", undo, copier.undoOptionsOfEnd());
    return outcome.hasFailures() ? ExitCode.FAILED : ExitCode.OK;
  }
}
