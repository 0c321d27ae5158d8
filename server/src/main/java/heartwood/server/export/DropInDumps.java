package heartwood.server.export;

import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import heartwood.rdb.RdbFormat;
import heartwood.server.command.CommandException;
import heartwood.server.command.Connection;
import heartwood.server.command.Moment;
import heartwood.server.command.script.ScriptThread;
import heartwood.server.config.DumpSettings;
import heartwood.server.config.LiveConfig;
import heartwood.server.local.Exports;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.StandingWarnings;
import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a drop-in's dump and append-only file as current as Redis' settings ask. One thread does
 * all work on the files. Thread-safe.
 */
public final class DropInDumps implements Exports, AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(DropInDumps.class);

  private static final String FAILED = "DumpFailed";
  private static final String NOT_LOADED = "DumpNotLoaded";
  private static final String TOO_NEW = "DumpTooNew";
  private static final Request CURRENT = Request.ofCurrent(new Moment.Resolved(0, 0), true);
  private static final int TICKS_A_LOOK = 10;
  private static final long CHECKPOINT_MILLIS = 30_000;

  private enum Cause {
    SAVE_POINT,
    SAVE,
    REWRITE,
    ERASE,
    STOP
  }

  private static final class Job {
    final Cause cause;
    final boolean writesDump;
    final boolean writesAppendOnly;
    final long beganMillis = monotonicMillis();
    volatile boolean isCancelled;
    boolean skipsCurrent;
    @Nullable String appendOnlyError;

    Job(Cause cause, boolean writesDump, boolean writesAppendOnly) {
      this.cause = cause;
      this.writesDump = writesDump;
      this.writesAppendOnly = writesAppendOnly;
    }
  }

  /** The exports to one kind of file. */
  private static final class Results {
    long count;
    long lastSeconds = -1;
    @Nullable String error;

    void add(long millis, @Nullable String lastError) {
      count += lastError == null ? 1 : 0;
      lastSeconds = millis / 1000;
      error = lastError;
    }
  }

  private final NodeExports exports;
  private final ReplicatedKeyspace state;
  private final LiveConfig config;
  private final Clock clock;
  private final StandingWarnings warnings;
  private final Consumer<Runnable> checkCurrentRows;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(work -> new ScriptThread(work, "save"));

  /** The last log entry that each place is known to have. Confined to {@link #thread}. */
  private final Map<Path, Long> exportedIndexes = new HashMap<>();

  // Guarded by this.
  private final List<Job> jobs = new ArrayList<>();
  private final Results dumps = new Results();
  private final Results rewrites = new Results();
  private final SaveSchedule schedule = new SaveSchedule(monotonicMillis());
  private final SaveSchedule rewriteSchedule = new SaveSchedule(monotonicMillis());
  private long lastSaveMillis;
  private long tickCount;
  private boolean wasAppendOnly;
  private boolean wasBackingUp;
  private boolean isStopping;
  private boolean isLooking;

  /**
   * @param checkCurrentRows throws if the table of current rows is damaged; runs its argument
   *     between its steps
   */
  public DropInDumps(
      NodeExports exports,
      LiveConfig config,
      Clock clock,
      StandingWarnings warnings,
      Consumer<Runnable> checkCurrentRows) {
    this.exports = exports;
    this.state = exports.parts.state();
    this.config = config;
    this.clock = clock;
    this.warnings = warnings;
    this.checkCurrentRows = checkCurrentRows;
  }

  /** To be called before the node applies an entry. Blocks. */
  public synchronized void open() {
    long modifiedMillis = DumpRecord.modifiedMillis(settings().rdbFile());
    lastSaveMillis = modifiedMillis == 0 ? clock.millis() : modifiedMillis;
    wasAppendOnly = settings().isAppendOnly();
    config.onChange(changed -> onConfigChange());
    long revision = state.applied().present().revision();
    try {
      DumpFiles files = new DumpFiles(settings());
      if (files.record.revision == DumpRecord.IMPORTED) {
        files.record.revision = revision;
      }
      if (files.record.revision != revision) {
        long changes = Math.max(1, revision - files.record.revision);
        boolean isLoaded = files.record.revision == DumpRecord.LOADED;
        schedule.assumeChanges(changes, isLoaded);
        rewriteSchedule.assumeChanges(changes, isLoaded);
        if (modifiedMillis > 0 && !isLoaded) { // It may have been put back with its old time.
          logger.warn(
              "dump is older than the data and not loaded, to restore it name it LOAD and restart file=\"{}\"",
              settings().rdbFile());
        }
      }
      files.deleteDrafts();
      files.keepDumpIfTouched(revision, false);
      files.record.prune();
      files.record.write();
    } catch (IOException | UncheckedIOException e) { // A full disk must not stop the start.
      logger.warn("record of dumps is not updated reason=\"{}\"", FileFault.describe(e));
    }
    lookForPutBack();
  }

  private DumpSettings settings() {
    return new DumpSettings(config.current());
  }

  private synchronized void onConfigChange() {
    // Redis' recipe for a backup sets this, waits until no rewrite runs, and copies the files.
    boolean isBackingUp = config.inert().get("auto-aof-rewrite-percentage").equals("0");
    boolean isWanted = !wasAppendOnly || (isBackingUp && !wasBackingUp);
    wasBackingUp = isBackingUp;
    if (settings().isAppendOnly() && isWanted && find(Cause.REWRITE) == null) {
      var unused = submit(new Job(Cause.REWRITE, false, true), CURRENT);
    }
    wasAppendOnly = settings().isAppendOnly();
  }

  /** To be called about once a second. Does not block. */
  public synchronized void tick() {
    if (isStopping || isLooking || !jobs.isEmpty()) {
      return;
    }
    if (schedule.isDue(settings(), counts(), monotonicMillis())) {
      var unused = submit(new Job(Cause.SAVE_POINT, true, wasAppendOnly), CURRENT);
    } else if (rewriteSchedule.isDue(settings().forAppendOnlyFile(), counts(), monotonicMillis())) {
      // The dump comes along, because its own save point would always fall into the pause.
      var unused = submit(new Job(Cause.SAVE_POINT, settings().hasSavePoints(), true), CURRENT);
    } else if (++tickCount % TICKS_A_LOOK == 0) {
      isLooking = true;
      thread.execute(this::lookForPutBack);
    }
  }

  private SaveSchedule.Counts counts() {
    return new SaveSchedule.Counts(
        state.statistics().changeCount(), state.statistics().flushAllCount());
  }

  private void lookForPutBack() {
    try {
      DumpFiles files = new DumpFiles(settings());
      List<Path> found = files.keepPutBack();
      if (files.hasTooNewExport()) {
        warnings.put(
            TOO_NEW,
            WARNING,
            "The files for Redis need a newer server than the one that this volume came from.",
            "To go back, use a newer server, or remove what the old one lacks, such as functions or expiring fields. For streams, SHUTDOWN SAVE is enough.");
      } else {
        warnings.remove(TOO_NEW);
      }
      if (found.isEmpty()) {
        warnings.remove(NOT_LOADED);
      } else {
        warnings.put(
            NOT_LOADED,
            WARNING,
            "The node has not loaded a file that was put into its directory. It is kept as %s."
                .formatted(found.get(0)),
            "To replace the node's data with it, rename it to %s and restart. Otherwise move it away."
                .formatted(DumpFiles.LOAD));
      }
    } catch (IOException | UncheckedIOException e) {
      warnings.put(
          NOT_LOADED,
          WARNING,
          "The node cannot read or keep a dump: " + FileFault.describe(e) + ".",
          "Give the file to the node's user, or move it away.");
    } finally {
      synchronized (this) {
        isLooking = false;
      }
    }
  }

  @Override
  public synchronized CompletableFuture<Void> save(Request request) {
    if (find(Cause.SAVE) != null) {
      throw new CommandException(NodeExports.ALREADY_SAVING);
    }
    return submit(new Job(Cause.SAVE, true, wasAppendOnly), request);
  }

  @Override
  public synchronized void rewriteAppendOnly(Request request) {
    if (find(Cause.REWRITE) != null) {
      throw new CommandException("ERR Background append only file rewriting already in progress");
    }
    var unused = submit(new Job(Cause.REWRITE, false, true), request);
  }

  /** Writes each of the node's own files again, so that it loses what was erased. */
  public CompletableFuture<Void> rewriteAll() {
    return submit(new Job(Cause.ERASE, false, false), CURRENT);
  }

  /**
   * Writes what Redis would have after a SHUTDOWN with these options. To be called when clients can
   * no longer write. Blocks. Returns false if the export has failed.
   */
  public boolean beforeStop(Set<String> options, BooleanSupplier hasFailed) {
    boolean writesDump =
        options.contains("save") || (settings().hasSavePoints() && !options.contains("nosave"));
    cancelAll();
    if ((!writesDump && !settings().isAppendOnly()) || !state.applied().isBorn()) {
      return true;
    }
    // Docker kills after ten seconds, which should cost only the export.
    long index = state.store().applied().index();
    long deadline = monotonicMillis() + CHECKPOINT_MILLIS;
    while (state.durableIndex() < index
        && monotonicMillis() < deadline
        && !hasFailed.getAsBoolean()) {
      if (!state.store().isCheckpointPending()) {
        state.requestDurable();
      }
      LockSupport.parkNanos(MILLISECONDS.toNanos(5));
    }
    logger.info("saving the data for Redis before the stop");
    Job job = new Job(Cause.STOP, writesDump, settings().isAppendOnly());
    job.skipsCurrent = !options.contains("save");
    CompletableFuture<Void> result = submit(job, CURRENT);
    while (!result.isDone() && !hasFailed.getAsBoolean()) {
      LockSupport.parkNanos(MILLISECONDS.toNanos(5));
    }
    if (result.isDone() && !result.isCompletedExceptionally()) {
      logger.info("files for Redis are current");
      return true;
    }
    logger.error("files for Redis are outdated, only Heartwood has all data");
    return false;
  }

  private synchronized void cancelAll() {
    isStopping = true;
    jobs.forEach(job -> job.isCancelled = true);
  }

  private synchronized @Nullable Job find(Cause cause) {
    return jobs.stream().filter(job -> job.cause == cause).findAny().orElse(null);
  }

  private synchronized CompletableFuture<Void> submit(Job job, Request request) {
    if (isStopping && job.cause != Cause.STOP) {
      return CompletableFuture.failedFuture(new CommandException(Staging.STOPPING));
    }
    Job periodic = find(Cause.SAVE_POINT);
    if (periodic != null && job.writesDump) {
      periodic.isCancelled = true; // Its end would change LASTSAVE, which the client may poll.
    }
    jobs.add(job);
    return CompletableFuture.runAsync(() -> run(job, request), thread);
  }

  private void run(Job job, Request request) {
    SaveSchedule.Counts before = counts();
    String error = exports.errorOf("save", () -> write(job, request));
    lookForPutBack();
    onEnded(job, before, error);
    if (error != null) {
      throw new CommandException(error);
    }
  }

  private void write(Job job, Request request) throws IOException, InterruptedException {
    DumpSettings settings = settings();
    DumpFiles files = new DumpFiles(settings);
    long index = state.store().applied().index();
    long revision = state.applied().present().revision();
    if (job.cause == Cause.STOP) {
      files.keepDumpIfTouched(revision, false);
      job.skipsCurrent &= !files.hasTooNewExport(); // SAVE does not write streams for Redis 6.
    }
    List<Path> places = new ArrayList<>();
    for (Path place : placesFor(job, settings, files)) {
      if (!job.skipsCurrent
          || exportedIndexes.getOrDefault(place, -1L) != index
          || !files.isIntact(place)) {
        places.add(place);
      }
    }
    if (places.isEmpty()) {
      return;
    }
    Staging.Parts parts =
        exports.parts.with(
            () -> job.isCancelled,
            job.cause == Cause.SAVE ? exports.parts.checkState() : checkCurrentRows);
    RdbFormat origin = files.chooseOrigin(job.cause == Cause.SAVE);
    Staging staging = new Staging(parts, request.comingFrom(origin), progress -> {});
    if (!state.applied().isBorn()) {
      throw new CommandException("ERR this node has no data yet");
    } else if (job.cause != Cause.ERASE) {
      files.record.beforeExport(state.applied().incarnation(), revision);
    }
    Path partial = settings.directory().resolve(NodeExports.PARTIAL_FILE);
    try (FileChannel file = PrivateFiles.open(partial, CREATE, READ, WRITE, TRUNCATE_EXISTING)) {
      long keyCount = staging.writeTo(file);
      if (places.contains(settings.rdbFile())) {
        files.keepDumpIfTouched(state.applied().present().revision(), true);
      }
      boolean links = false;
      try {
        staging.requireSpace(file.size(), (places.size() - 1) * file.size());
      } catch (CommandException full) {
        if (job.cause != Cause.SAVE) {
          files.publish(partial, List.of(places.get(0)), false);
          throw full;
        }
        links = true;
        Collections.reverse(places); // The dump comes last, because each rename changes its ctime.
      }
      files.publish(partial, places, links);
      if (job.writesDump) {
        files.record.revision = revision;
        files.record.write();
      }
      if (job.cause == Cause.SAVE && job.writesAppendOnly) {
        job.appendOnlyError =
            exports.errorOf(
                "rewrite",
                () -> {
                  staging.requireSpace(file.size(), file.size());
                  try (FileChannel copy =
                      PrivateFiles.open(partial, CREATE, WRITE, TRUNCATE_EXISTING)) {
                    Channels.newInputStream(file.position(0))
                        .transferTo(Channels.newOutputStream(copy));
                  }
                  files.publish(partial, List.of(files.appendOnlyPlace()), false);
                  places.add(files.appendOnlyPlace());
                });
      }
      for (Path place : places) {
        exportedIndexes.put(place, index);
        logger.info(
            "data saved file={} keys={} bytes={}", place.getFileName(), keyCount, file.size());
      }
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /** The file that Redis would load comes first, in case the node is killed. */
  private static List<Path> placesFor(Job job, DumpSettings settings, DumpFiles files)
      throws IOException {
    List<Path> places = new ArrayList<>(job.cause == Cause.ERASE ? files.ownPlaces() : List.of());
    if (job.writesAppendOnly && job.cause != Cause.SAVE) { // SAVE succeeds without that copy.
      places.add(files.appendOnlyPlace());
    }
    if (job.writesDump) {
      places.add(settings.rdbFile());
    }
    if (job.cause == Cause.SAVE) {
      places.add(settings.directory().resolve(NodeExports.FILE));
    }
    return places.stream().distinct().toList();
  }

  private synchronized void onEnded(Job job, SaveSchedule.Counts before, @Nullable String error) {
    jobs.remove(job);
    if (job.isCancelled) {
      return;
    }
    long millis = monotonicMillis() - job.beganMillis;
    if (job.writesAppendOnly) {
      rewrites.add(millis, error != null ? error : job.appendOnlyError);
      rewriteSchedule.onEnded(
          rewrites.error == null ? before : null, job.beganMillis, monotonicMillis());
    }
    if (job.writesDump) {
      dumps.add(millis, error);
      schedule.onEnded(error == null ? before : null, job.beganMillis, monotonicMillis());
      lastSaveMillis = error == null ? clock.millis() : lastSaveMillis;
    }
    String standing = dumps.error != null ? dumps.error : rewrites.error;
    if (standing == null) {
      warnings.remove(FAILED);
    } else {
      warnings.put(
          FAILED,
          WARNING,
          "The files for Redis are outdated, because an export has failed: " + standing + ".",
          "The node's own data is not affected. Remove the cause, and run "
              + (dumps.error != null ? "SAVE." : "BGREWRITEAOF."));
    }
  }

  @Override
  public synchronized Map<String, Object> infoFields() {
    Job saving = jobs.stream().filter(job -> job.writesDump).findFirst().orElse(null);
    Job rewriting = jobs.stream().filter(job -> job.writesAppendOnly).findFirst().orElse(null);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("rdb_changes_since_last_save", schedule.changes(counts()));
    fields.put("rdb_bgsave_in_progress", saving == null ? 0 : 1);
    fields.put("rdb_last_bgsave_time_sec", dumps.lastSeconds);
    fields.put("rdb_current_bgsave_time_sec", secondsOf(saving));
    fields.put("rdb_saves", dumps.count);
    fields.put("aof_enabled", wasAppendOnly ? 1 : 0);
    fields.put("aof_rewrite_in_progress", rewriting == null ? 0 : 1);
    fields.put("aof_last_rewrite_time_sec", rewrites.lastSeconds);
    fields.put("aof_current_rewrite_time_sec", secondsOf(rewriting));
    fields.put("aof_last_bgrewrite_status", rewrites.error == null ? "ok" : "err");
    fields.put("aof_rewrites", rewrites.count);
    return fields;
  }

  private static long secondsOf(@Nullable Job job) {
    return job == null ? -1 : (monotonicMillis() - job.beganMillis) / 1000;
  }

  private static long monotonicMillis() {
    return System.nanoTime() / 1_000_000;
  }

  @Override
  public void send(Request request, Connection connection, boolean reportsProgress) {
    exports.send(request, connection, reportsProgress);
  }

  @Override
  public synchronized boolean isSaving() {
    return !jobs.isEmpty();
  }

  @Override
  public synchronized boolean hasLastSaveFailed() {
    return dumps.error != null;
  }

  @Override
  public synchronized long lastSaveMillis(long lastCheckpointMillis) {
    return lastSaveMillis;
  }

  /** Ends the exports, and blocks until their thread has ended. */
  @Override
  public void close() {
    cancelAll();
    thread.shutdown();
    Daemons.awaitEnd(thread, Integer.MAX_VALUE);
  }
}
