package heartwood.tools.backup;

import heartwood.server.command.Timeline;
import heartwood.storage.FileFault;
import heartwood.tools.backup.NodeSource.Refusal;
import heartwood.tools.console.DurationText;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code heartwood archive}: saves a cluster's log continuously, with base backups. */
@Command(
    name = "archive",
    description =
        "Saves the log of a running cluster continuously, so that any moment can be restored.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "It runs until it is stopped, and continues where it left off. See heartwood restore --at."
    })
public final class ArchiveCommand implements Callable<Integer> {
  /** Each attempt lets a node copy its whole state. */
  private static final long BASE_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  @Spec private @Nullable CommandSpec spec;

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

  @Option(names = "--once", description = "Bring the archive up to date, and exit.")
  private boolean isOnce;

  @Mixin private SourceOptions source = new SourceOptions();
  @Mixin private S3Options s3 = new S3Options();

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
    try (Storage storage = s3.storage(target);
        Archiver archiver = new Archiver(source.nodes(), storage, settings, this::print)) {
      archiver.saveLog(); // A failure of the first round is probably a wrong option.
      if (!isOnce) {
        follow(archiver);
      } else if (archiver.isBaseDue()) {
        archiver.saveBase();
      }
      return ExitCode.OK;
    } catch (Refusal e) {
      throw Nodes.failure(e, "");
    }
  }

  /** Runs rounds until the process or the thread is interrupted. */
  private void follow(Archiver archiver) throws InterruptedException {
    FutureTask<Void> base = null;
    boolean isFailing = false;
    for (long began = System.nanoTime(); ; ) {
      if (base != null && base.isDone()) {
        requireEnded(base);
        base = null;
      }
      if (base == null && !isFailing && archiver.isBaseDue()) {
        base = beginBase(archiver);
      }
      TimeUnit.NANOSECONDS.sleep(began + interval.toNanos() - System.nanoTime());
      began = System.nanoTime();
      try {
        archiver.saveLog();
        if (isFailing) {
          print("the archive is up to date again");
        }
        isFailing = false;
      } catch (IOException | UncheckedIOException | Failure e) {
        print("cannot save the log, will retry: " + FileFault.told(e));
        isFailing = true;
      }
    }
  }

  private FutureTask<Void> beginBase(Archiver archiver) {
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              try {
                archiver.saveBase();
              } catch (IOException | UncheckedIOException | Failure e) {
                print("cannot make a base backup, will retry in a minute: " + FileFault.told(e));
                TimeUnit.NANOSECONDS.sleep(BASE_RETRY_NANOS);
              }
              return null;
            });
    Thread thread = new Thread(task, "base-backup");
    thread.setDaemon(true);
    thread.start();
    return task;
  }

  private static void requireEnded(FutureTask<Void> base) throws InterruptedException {
    try {
      base.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the base backup has failed", e);
    }
  }

  private void print(String event) {
    Objects.requireNonNull(spec)
        .commandLine()
        .getOut()
        .println(Timeline.iso(System.currentTimeMillis()) + " " + event);
  }
}
