package heartwood.tools.backup;

import heartwood.engine.command.Timeline;
import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import heartwood.tools.backup.NodeSource.Refusal;
import heartwood.tools.client.RejectedException;
import heartwood.tools.client.ToolRights;
import heartwood.tools.console.DurationText;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood archive}: saves a cluster's log continuously, with base backups. */
@Command(
    name = "archive",
    description =
        "Saves the log of a running cluster continuously, so that any moment can be restored.",
    footer = {
      "",
      "It runs until it is stopped, and continues where it left off. See heartwood restore --at."
    })
@Page(
    examples = {
      "heartwood archive -p 6379 --to /backups/heartwood",
      "heartwood archive -p 6379 --to s3://backups/heartwood --keep 30d"
    },
    groups = {
      "The archive: --to --keep --once",
      "How often and how fast: --interval --base-interval --check-interval --rate"
    })
public final class ArchiveCommand implements Callable<Integer> {
  /** Each attempt lets a node copy its whole state. */
  private static final long TASK_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Work beside the rounds of the log. */
  private interface Work {
    void run() throws IOException;
  }

  @Option(
      names = "--to",
      required = true,
      paramLabel = "TARGET",
      description = "A folder, or s3://BUCKET/PREFIX.")
  private String target = "";

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How often to save the log. Default: 5s.")
  private Duration interval = Duration.ofSeconds(5);

  @Option(
      names = "--base-interval",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How often to make a base backup. Default: 1d.")
  private Duration baseInterval = Duration.ofDays(1);

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How far back moments stay restorable. Older files are deleted. Default: 7d.")
  private Duration retention = Duration.ofDays(7);

  @Option(
      names = "--login-retry-time",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Exit when a node or S3 has rejected the login for this long. Default: 1m.")
  private Duration loginRetryTime = Duration.ofMinutes(1);

  @Option(names = "--once", description = "Bring the archive up to date, and exit.")
  private boolean isOnce;

  @Option(
      names = "--check-interval",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "How often to list the archive, to find files that have disappeared or changed their size. Default: 5m.")
  private Duration checkInterval = Duration.ofMinutes(5);

  @Mixin private SourceOptions source = new SourceOptions();
  @Mixin private S3Options s3 = new S3Options();

  /** When a login was first rejected since the last successful round; null if none was. */
  private @Nullable Long rejectedNanos;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (target.equals("-") || interval.isZero()) {
      throw Failure.usage(
          interval.isZero()
              ? "--interval must be above 0"
              : "--to '-' (expected: a folder, or s3://BUCKET/PREFIX)");
    }
    Archiver.Settings settings =
        new Archiver.Settings(baseInterval, retention, source.bytesPerSecond());
    Nodes nodes = source.nodes(ToolRights.ARCHIVE);
    try (Storage storage = s3.storage(target);
        Archiver archiver = new Archiver(nodes, storage, settings, this::print)) {
      archiver.saveLog(); // A failure of the first round is probably a wrong option.
      if (!isOnce) {
        follow(archiver, nodes);
        return ExitCode.OK;
      }
      archiver.checkFiles();
      return archiver.isBaseDue() && !archiver.saveBase() ? ExitCode.FAILED : ExitCode.OK;
    } catch (Refusal e) {
      throw Nodes.failure(e, "");
    }
  }

  /** Runs rounds until the process or the thread is interrupted, or logins keep failing. */
  private void follow(Archiver archiver, Nodes nodes) throws InterruptedException {
    FutureTask<Boolean> task = null;
    long checkedNanos = System.nanoTime() - checkInterval.toNanos(); // The first check is due.
    boolean isFailing = false;
    for (long began = System.nanoTime(); ; ) {
      if (task != null && task.isDone()) {
        if (!hasSucceeded(task)) {
          archiver.close(); // The old connection would hide that new ones are rejected.
        }
        task = null;
      } else if (task == null && !isFailing && archiver.isBaseDue()) {
        task = begin("make a base backup", archiver::saveBase);
      } else if (task == null && !isFailing && began - checkedNanos >= checkInterval.toNanos()) {
        checkedNanos = began;
        task = begin("list the archive", archiver::checkFiles);
      }
      TimeUnit.NANOSECONDS.sleep(began + interval.toNanos() - System.nanoTime());
      began = System.nanoTime();
      try {
        archiver.saveLog();
        if (isFailing) {
          print("the archive is up to date again");
        }
        isFailing = false;
        rejectedNanos = null;
      } catch (IOException | UncheckedIOException | Failure e) {
        failIfLockedOut(e);
        print("cannot save the log, will retry: " + FileFault.describe(e));
        isFailing = true;
        renewTls(nodes);
      }
    }
  }

  /** Only a restart reads new passwords and keys, and only an exit alerts a supervisor. */
  private void failIfLockedOut(Exception failure) {
    if (failure instanceof Refusal refusal
        ? refusal.isRejection()
        : RejectedException.isCauseOf(failure)) {
      long now = System.nanoTime();
      rejectedNanos = Objects.requireNonNullElse(rejectedNanos, now);
      if (now - rejectedNanos >= loginRetryTime.toNanos()) {
        throw Failure.failed("cannot log in any more: " + FileFault.describe(failure));
      }
    }
  }

  private void renewTls(Nodes nodes) {
    try {
      nodes.renewTls(source.nodes(ToolRights.ARCHIVE));
    } catch (Failure e) {
      print("keeping the old certificates: " + e.getMessage());
    }
  }

  private FutureTask<Boolean> begin(String what, Work work) {
    FutureTask<Boolean> task =
        new FutureTask<>(
            () -> {
              try {
                work.run();
                return true;
              } catch (IOException | UncheckedIOException | Failure e) {
                print("cannot " + what + ", will retry: " + FileFault.describe(e));
                TimeUnit.NANOSECONDS.sleep(TASK_RETRY_NANOS);
                return false;
              }
            });
    Daemons.start("archive-task", task);
    return task;
  }

  private static boolean hasSucceeded(FutureTask<Boolean> task) throws InterruptedException {
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("a task of the archiver has failed", e);
    }
  }

  private void print(String event) {
    Stdio.outWriter().println(Timeline.iso(System.currentTimeMillis()) + " " + event);
  }
}
