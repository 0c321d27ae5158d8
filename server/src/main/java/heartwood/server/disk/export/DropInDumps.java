package heartwood.server.disk.export;

import static heartwood.server.report.NodeReport.Warning.Severity.NOTICE;
import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Moment;
import heartwood.engine.command.script.ScriptThread;
import heartwood.resp.Request;
import heartwood.server.command.Exports;
import heartwood.server.config.DumpSettings;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.LiveConfig;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.StateFiles;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.StandingWarnings;
import heartwood.server.space.DiskSample;
import heartwood.server.space.StateSpace;
import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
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
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a drop-in's dump and append-only file as current as Redis' settings ask. One thread does
 * all work on the files. Thread-safe.
 */
public final class DropInDumps implements Exports, AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(DropInDumps.class);

  /** The logger that says at a stop whether the files are current. No {@code loglevel} hides it. */
  public static final String VERDICT_LOGGER = "heartwood.server.disk.export.verdict";

  private static final Logger verdict = LoggerFactory.getLogger(VERDICT_LOGGER);

  private static final String COSTLY = "DumpsCostly";
  private static final String FAILED = "DumpFailed";
  private static final String NOT_LOADED = "DumpNotLoaded";
  private static final String LOAD_WAITING = "LoadWaiting";
  private static final String TOO_NEW = "DumpTooNew";
  private static final Request CURRENT = Request.ofCurrent(new Moment.Resolved(0, 0), true);
  private static final int TICKS_PER_CHECK = 10;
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

  private final NodeExports exports;
  private final ReplicatedKeyspace state;
  private final LiveConfig config;
  private final Clock clock;
  private final StandingWarnings warnings;
  private final BooleanSupplier isAlone;
  private final LongSupplier lastLogIndex;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(work -> new ScriptThread(work, "save"));

  // Confined to the thread, once it is open.
  /** For each exported file or folder, the last log entry that it is known to include. */
  private final Map<Path, Long> exportedIndexes = new HashMap<>();

  private final ExportRate rate = new ExportRate();
  private final CacheOmission cache;

  /** The end of the log at the start. The age of the data is unknown until that is applied. */
  private long startIndex;

  private boolean mayDumpBeOlder;
  private @Nullable Path warnedOf;

  // Guarded by this.
  private final List<Job> jobs = new ArrayList<>();
  private final SaveSchedule dumps = new SaveSchedule(monotonicMillis());
  private final SaveSchedule rewrites = new SaveSchedule(monotonicMillis());
  private long lastSaveMillis;
  private long tickCount;
  private boolean wasAppendOnly;
  private boolean wasBackingUp;
  private boolean isStopping;
  private boolean isLooking;

  public DropInDumps(
      NodeExports exports,
      LiveConfig config,
      Clock clock,
      StandingWarnings warnings,
      BooleanSupplier isAlone,
      LongSupplier lastLogIndex) {
    this.exports = exports;
    this.state = exports.parts.state();
    this.config = config;
    this.clock = clock;
    this.warnings = warnings;
    this.cache = new CacheOmission(state.cache()::status, warnings);
    this.isAlone = isAlone;
    this.lastLogIndex = lastLogIndex;
  }

  /** To be called before the node applies an entry. Blocks. */
  public synchronized void open() {
    long modifiedMillis = DumpRecord.modifiedMillis(settings().rdbFile());
    lastSaveMillis = modifiedMillis == 0 ? clock.millis() : modifiedMillis;
    wasAppendOnly = settings().isAppendOnly();
    config.onChange(changed -> onConfigChange());
    long revision = state.applied().present().revision();
    startIndex = lastLogIndex.getAsLong();
    try {
      DumpFiles files = new DumpFiles(settings());
      if (files.record.revision == DumpRecord.IMPORTED) {
        files.record.revision = revision;
      }
      if (files.record.revision != revision) {
        long changes = Math.max(1, revision - files.record.revision);
        boolean isLoaded = files.record.revision == DumpRecord.LOADED;
        dumps.assumeChanges(changes, isLoaded);
        rewrites.assumeChanges(changes, isLoaded);
      }
      mayDumpBeOlder =
          modifiedMillis > 0 && (files.record.revision != revision || !hasApplied(startIndex));
      files.deleteDrafts();
      files.record.noteMode(settings().rdbFile());
      files.record.prune();
      files.record.write();
    } catch (IOException | UncheckedIOException e) { // A full disk must not stop the start.
      logger.warn("record of dumps is not updated reason=\"{}\"", FileFault.describe(e));
    }
    lookForPutBack();
  }

  private boolean hasApplied(long index) {
    return state.store().applied().index() >= index;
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
    if (dumps.isDue(settings(), counts(), monotonicMillis())) {
      var unused = submit(new Job(Cause.SAVE_POINT, true, wasAppendOnly), CURRENT);
    } else if (rewrites.isDue(settings().forAppendOnlyFile(), counts(), monotonicMillis())) {
      var unused = submit(new Job(Cause.SAVE_POINT, false, true), CURRENT);
    } else if (tickCount++ % TICKS_PER_CHECK == 0) {
      isLooking = true;
      thread.execute(this::lookForPutBack);
    }
  }

  private SaveSchedule.Counts counts() {
    return new SaveSchedule.Counts(
        state.statistics().changeCount(), state.statistics().flushAllCount());
  }

  private void lookForPutBack() {
    noteWritten(0);
    warnOfWaitingLoad();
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
      if (hasApplied(startIndex)) {
        adviseOnLoad(files, found);
      }
    } catch (IOException | UncheckedIOException e) {
      warnedOf = null;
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

  private void warnOfWaitingLoad() {
    Path load = NodeFile.LOAD.in(settings().directory());
    if (!Files.exists(load)) {
      warnings.remove(LOAD_WAITING);
    } else if (ListenAddress.isStandalone(config.current()) && isAlone.getAsBoolean()) {
      warnings.put(
          LOAD_WAITING,
          WARNING,
          "The next start, also after a crash, replaces all keys with those in " + load + ".",
          "To load it, restart the node now. To keep the node's data, move the file away.");
    } else {
      warnings.put(
          LOAD_WAITING,
          WARNING,
          "The next start will fail, because only a single node can load " + load + ".",
          "Move the file away. To restore a dump, see heartwood restore --help.");
    }
  }

  /**
   * Warns of a dump that the node has not loaded. Only a single node does, because only it can load
   * one.
   */
  private void adviseOnLoad(DumpFiles files, List<Path> found) throws IOException {
    long dataMillis = state.applied().present().stampMillis();
    Path best = found.isEmpty() || !isAlone.getAsBoolean() ? null : found.get(0);
    if (best == null) {
      warnings.remove(NOT_LOADED);
    } else if (!best.equals(warnedOf)) {
      warnings.put(
          NOT_LOADED,
          WARNING,
          "The node has not loaded a file that was put into its directory. It is kept as %s. %s"
              .formatted(best, DumpFiles.ages(best, dataMillis)),
          "To replace the node's data with it, rename it to %s and restart. Otherwise move it away."
              .formatted(DumpFiles.LOAD));
    }
    warnedOf = best;
    long dumpRevision = files.record.revision;
    boolean isOlder = dumpRevision >= 0 && dumpRevision < state.applied().present().revision();
    if (mayDumpBeOlder && isOlder && isAlone.getAsBoolean()) { // It may be a restored backup.
      logger.warn(
          "dump is older than the data and not loaded, to restore it name it LOAD and restart file=\"{}\" ages=\"{}\"",
          settings().rdbFile(),
          DumpFiles.ages(settings().rdbFile(), dataMillis));
    }
    mayDumpBeOlder = false;
  }

  private void noteWritten(long periodicBytes) {
    if (rate.isHighAfter(periodicBytes, monotonicMillis())) {
      warnings.put(
          COSTLY,
          NOTICE,
          "The periodic exports for Redis write about %s GB a day or more, because each has all data."
              .formatted(ExportRate.MANY_GIGABYTES),
          "The node is durable without them. Unless a backup needs their files, "
              + (settings().isAppendOnly() ? "remove appendonly yes." : "set fewer save points."));
    } else {
      warnings.remove(COSTLY);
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

  /** Writes each of the node's own exports again, so that they lose the erased values. */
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
    // A node alone has all acknowledged writes in its log, but may still be replaying it.
    boolean hasAllWrites = isAlone.getAsBoolean();
    long index =
        Math.max(state.store().applied().index(), hasAllWrites ? lastLogIndex.getAsLong() : 0);
    // Docker kills after ten seconds, which should cost only the export.
    long deadline = monotonicMillis() + CHECKPOINT_MILLIS;
    while (state.durableIndex() < index
        && monotonicMillis() < deadline
        && !hasFailed.getAsBoolean()) {
      if (!state.store().isCheckpointPending()) {
        state.requestDurable();
      }
      LockSupport.parkNanos(MILLISECONDS.toNanos(5));
    }
    hasAllWrites &= hasApplied(index);
    long dataMillis = state.applied().present().stampMillis();
    logger.info("saving the data for Redis before the stop");
    Job job = new Job(Cause.STOP, writesDump, settings().isAppendOnly());
    job.skipsCurrent = !options.contains("save");
    CompletableFuture<Void> result = submit(job, CURRENT);
    while (!result.isDone() && !hasFailed.getAsBoolean()) {
      LockSupport.parkNanos(MILLISECONDS.toNanos(5));
    }
    if (!result.isDone() || result.isCompletedExceptionally()) {
      verdict.error("files for Redis are outdated, only Heartwood has all data");
      return false;
    } else if (hasAllWrites) {
      verdict.info("files for Redis are current");
    } else {
      verdict.warn(
          "files for Redis may lack acknowledged writes that this node has not applied dataTime={}",
          Instant.ofEpochMilli(dataMillis));
    }
    return true;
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
      files.record.noteMode(settings.rdbFile());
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
    Request wanted = request.comingFrom(files.chooseOrigin(job.cause == Cause.SAVE));
    if (!state.applied().isBorn()) {
      throw new CommandException("ERR this node has no data yet");
    } else if (job.cause != Cause.ERASE) {
      files.record.beforeExport(state.applied().incarnation(), revision);
    }
    Path partial = settings.directory().resolve(NodeExports.PARTIAL_FILE);
    try (FileChannel file = PrivateFiles.open(partial, CREATE, READ, WRITE, TRUNCATE_EXISTING)) {
      Path firstPlace = places.get(0);
      CacheOmission.Written first =
          cache.write(
              wanted,
              isAutomatic(request),
              freeBytesFor(job),
              each -> {
                Staging staging = staging(job, each, files, firstPlace);
                return new CacheOmission.Written(
                    staging.writeTo(partial, file.truncate(0)), staging.revision());
              });
      if (job.cause != Cause.STOP) {
        // After a kill, StoppedExport needs a checkpoint with this revision.
        state.requestDurable();
      }
      for (Path place : places) {
        NodeExports.Work publish =
            () -> {
              if (!place.equals(places.get(0))) {
                copy(staging(job, wanted, files, place), file, partial, place, places.get(0));
              }
              files.publish(partial, place);
              if (job.writesDump && place.equals(settings.rdbFile())) {
                files.record.revision = first.revision();
                files.record.write();
              }
              exportedIndexes.put(place, index);
              noteWritten(job.cause == Cause.SAVE_POINT ? file.size() : 0);
              logger.info(
                  "data saved file={} keys={} bytes={}",
                  place.getFileName(),
                  first.keyCount(),
                  file.size());
            };
        if (job.cause == Cause.SAVE && place.equals(files.appendOnlyPlace())) {
          job.appendOnlyError = exports.errorOf("rewrite", publish); // SAVE succeeds without it.
        } else {
          publish.run();
        }
      }
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /**
   * The space that an export may take. One that fills the disk would evict keys and drop history.
   * So while clients write, it must fit below the size at which that begins.
   */
  private long freeBytesFor(Job job) {
    StateFiles files = exports.parts.files();
    StateSpace space = exports.disk.sample().forState(files.tableBytes(), StateSpace.NO_COPY);
    return space == null || job.cause == Cause.STOP
        ? exports.disk.disk().freeBytes()
        : Math.min(exports.disk.disk().headroomBytes(), space.targetBytes() - files.dataBytes());
  }

  /** Whether no command has asked for this export. A command brings its own request. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isAutomatic(Request request) {
    return request == CURRENT;
  }

  private Staging staging(Job job, Request request, DumpFiles files, Path place)
      throws IOException {
    LongUnaryOperator keptBytes = exports.parts.keptBytes();
    if (job.cause == Cause.STOP) {
      long replacedBytes = files.replacedBytes(place);
      keptBytes = bytes -> exports.disk.sample().keptByLastExport(bytes, replacedBytes);
    } else if (job.cause == Cause.SAVE_POINT) {
      DiskSample start = exports.disk.sample();
      long liveBytes = exports.parts.files().dataBytes() - state.spaceLimiter().share().bytes();
      long wholeBytes = files.neededBytes(Math.max(0, liveBytes) + start.unwrittenBytes());
      // The state's size says nothing about an export without the cache, so its own size counts.
      LongUnaryOperator needed = request.hasCache() ? bytes -> wholeBytes : files::neededBytes;
      keptBytes =
          bytes ->
              exports.disk.sample().keptByPeriodicExport(bytes, start, needed.applyAsLong(bytes));
    }
    return new Staging(
        exports.parts.with(() -> job.isCancelled, keptBytes), request, progress -> {});
  }

  /**
   * Copies an export for a further place. If a second RDB dump does not fit, it becomes a hard link
   * to the first. An append-only file must not, because Redis would append to both.
   */
  private void copy(Staging staging, FileChannel export, Path partial, Path place, Path first)
      throws IOException {
    try {
      staging.copy(export, partial);
    } catch (CommandException full) {
      if (!first.equals(settings().rdbFile()) || !place.endsWith(NodeExports.FILE)) {
        throw full;
      }
      Files.deleteIfExists(partial);
      Files.createLink(partial, first);
    }
  }

  /**
   * The files and folders that a job writes, in order. Except for SAVE, the one that Redis would
   * load comes first, in case the node is killed.
   */
  private static List<Path> placesFor(Job job, DumpSettings settings, DumpFiles files)
      throws IOException {
    List<Path> places = new ArrayList<>(job.cause == Cause.ERASE ? files.ownPlaces() : List.of());
    if (job.writesAppendOnly && job.cause != Cause.SAVE) {
      places.add(files.appendOnlyPlace());
    }
    if (job.writesDump) {
      places.add(settings.rdbFile());
    }
    if (job.cause == Cause.SAVE) {
      places.add(settings.directory().resolve(NodeExports.FILE));
      places.addAll(job.writesAppendOnly ? List.of(files.appendOnlyPlace()) : List.of());
    }
    return places.stream().distinct().toList();
  }

  private synchronized void onEnded(Job job, SaveSchedule.Counts before, @Nullable String error) {
    jobs.remove(job);
    if (job.isCancelled) {
      return;
    }
    if (job.writesAppendOnly) {
      String failure = error != null ? error : job.appendOnlyError;
      rewrites.onEnded(before, failure, job.beganMillis, monotonicMillis());
    }
    if (job.writesDump) {
      dumps.onEnded(before, error, job.beganMillis, monotonicMillis());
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
    fields.put("rdb_changes_since_last_save", dumps.changes(counts()));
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
