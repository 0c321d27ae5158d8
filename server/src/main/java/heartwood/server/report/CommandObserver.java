package heartwood.server.report;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.server.report.NodeStatistics.CommandStatistics;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one place that sees every command of a node, and feeds the statistics, the slow log, the
 * audit log, MONITOR, LATENCY and HOTKEYS. Thread-safe. A command takes some tens of nanoseconds,
 * and allocates nothing.
 *
 * <p>A node observes the commands that it runs for a client, including those inside scripts and
 * transactions (see {@link CallRecorder}). A follower also observes the commands that it forwards.
 * It does not observe entries that it only replicates. Every command is observed once, when it has
 * ended.
 */
public final class CommandObserver {
  /** Stands for the revision of a command that has none, or that another node has run. */
  static final long NO_REVISION = 0;

  /** Where a command came from. */
  enum CallSource {
    CLIENT,
    /** A client's read of the past, which MONITOR has shown with its moment. */
    HISTORY,
    TRANSACTION,
    SCRIPT,
    /** The follower's view of a client's command. */
    FORWARDED,
    FORWARDED_TRANSACTION;

    boolean isForwarded() {
      return this == FORWARDED || this == FORWARDED_TRANSACTION;
    }
  }

  private final CommandMeter executed = new CommandMeter();
  private final CommandMeter forwarded = new CommandMeter();
  private final ErrorCounts refusedProbes = new ErrorCounts();
  private final SlowLog slowLog;
  private final Monitors monitors;
  private final LatencyEvents latency;
  private final Incidents incidents;
  private final ClientTimes clientTimes;
  private final ErrorSources errorSources;
  private final DurationMeter reads = new DurationMeter();
  private final LongAdder oversizedCount = new LongAdder();
  private volatile @Nullable HotKeys hotKeys;

  public CommandObserver(SlowLog slowLog) {
    this.slowLog = slowLog;
    this.clientTimes = new ClientTimes(slowLog.clock());
    this.errorSources = new ErrorSources(slowLog.clock());
    this.monitors = new Monitors(slowLog.clock());
    this.incidents = new Incidents(slowLog.clock());
    this.latency = new LatencyEvents(slowLog.clock(), incidents.stalls);
  }

  /**
   * A client's command has ended on this node.
   *
   * @param error the first word of its error reply, see {@link ErrorCounts#wordOf}
   */
  public void ran(
      CommandSpec spec,
      Arguments args,
      Caller caller,
      int database,
      long nanos,
      @Nullable String error,
      int replyBytes) {
    observe(
        spec,
        args,
        caller,
        database,
        nanos,
        error,
        replyBytes,
        NO_REVISION,
        CallSource.CLIENT,
        false);
    if (error != null) {
      failed(spec, caller, error);
    }
  }

  /** A blocking command begins. MONITOR shows it now, because it may never end. */
  public void blocked(CommandSpec spec, Arguments args, Caller caller, int database) {
    if (monitors.isAny()) {
      monitors.show(spec, args, database, caller.address());
    }
  }

  /**
   * The leader has answered a command that this node forwarded. The reply tells which commands of a
   * transaction ran or failed. Only the leader observes the commands inside a script.
   *
   * <p>The command counts with no time. As in Redis, all reports are about the time of execution,
   * and this node has only waited.
   */
  public void forwarded(
      CommandSpec spec,
      Arguments args,
      Caller caller,
      int database,
      EncodedReply reply,
      int replyBytes) {
    CarriedCommands carried = spec.carried();
    if (carried != null && spec.isOnlyCarrier()) {
      carried.forEach(
          args, (inner, its, db) -> forwarded(inner, its, caller, db, reply, replyBytes));
      return;
    }
    if (carried != null && reply.isArray()) {
      Iterator<EncodedReply> replies = reply.elements().iterator();
      carried.forEach(
          args,
          (inner, its, db) ->
              observe(
                  inner,
                  its,
                  caller,
                  db,
                  0,
                  countError(inner, caller, replies.next()),
                  0,
                  NO_REVISION,
                  CallSource.FORWARDED_TRANSACTION,
                  false));
    }
    observe(
        spec,
        args,
        caller,
        database,
        0,
        countError(spec, caller, reply),
        replyBytes,
        NO_REVISION,
        CallSource.FORWARDED,
        false);
  }

  /** This follower has given up a command that no leader ran. {@link #forwarded} follows. */
  public void abandoned(CommandSpec spec) {
    if (spec.isWrite()) {
      incidents.refusals().onWriteError("CLUSTERDOWN");
    }
  }

  private @Nullable String countError(CommandSpec spec, Caller caller, EncodedReply ofLeader) {
    String message = ofLeader.error();
    String word = message == null ? null : ErrorCounts.wordOf(message);
    if (word != null) {
      forwarded.error(word);
      errorSources.add(word, spec.name(), caller, !isAboutLeadership(word));
    }
    return word;
  }

  /** Counts an error that this node has made, by its first word. */
  void failed(@Nullable CommandSpec spec, Caller caller, String word) {
    failedByName(spec == null ? "" : spec.name(), caller, word);
  }

  private void failedByName(String command, Caller caller, String word) {
    executed.error(word);
    if (!caller.isForwarded() || !isAboutLeadership(word)) {
      errorSources.add(word, command, caller, false);
    }
  }

  /**
   * Only a client's own node knows whether the client gets such an error. That node may send the
   * command to the next leader instead, and it makes the error itself if no leader answers.
   */
  private static boolean isAboutLeadership(String word) {
    return word.equals("CLUSTERDOWN") || word.equals("UNCERTAIN");
  }

  /**
   * Every command that has ended passes here. The caller counts its error reply.
   *
   * @param isInBackground whether it ran on a reader thread or in slices
   */
  void observe(
      CommandSpec spec,
      Arguments args,
      Caller caller,
      int database,
      long nanos,
      @Nullable String error,
      int replyBytes,
      long revision,
      CallSource source,
      boolean isInBackground) {
    (source.isForwarded() ? forwarded : executed).count(spec, nanos, error != null);
    slowLog.ran(spec, args, caller, nanos);
    latency.ran(spec, nanos);
    if (clientTimes.isCounting()
        && source != CallSource.SCRIPT
        && !source.isForwarded()
        && spec.carried() == null) {
      clientTimes.ran(caller, nanos);
    }
    HotKeys measurement = hotKeys;
    if (measurement != null && source != CallSource.SCRIPT && measurement.isActive()) {
      // A script's cost goes to its declared keys.
      measurement.ran(spec, args, nanos, replyBytes, source.isForwarded());
    }
    if (spec.isAudited() || error != null || nanos >= Stalls.SLOW_NANOS) {
      observeUnusual(spec, args, caller, nanos, error, revision, source, isInBackground);
    }
    if (monitors.isAny() && source != CallSource.HISTORY) {
      boolean isTopLevel = source == CallSource.CLIENT || source == CallSource.FORWARDED;
      if (!isTopLevel || !spec.mayWait(args)) { // Otherwise blocked() has shown it.
        monitors.show(spec, args, database, source == CallSource.SCRIPT ? "lua" : caller.address());
      }
    }
  }

  private void observeUnusual(
      CommandSpec spec,
      Arguments args,
      Caller caller,
      long nanos,
      @Nullable String error,
      long revision,
      CallSource source,
      boolean isInBackground) {
    boolean isAudited = spec.isAudited() && !incidents.audit.isRoutine(spec, args, caller, error);
    if (isAudited) {
      AuditLog.ran(spec, args, caller, error, revision);
    }
    if (source.isForwarded()) {
      return; // The leader reports it.
    }
    // A script can return any error.
    if (error != null && spec.isWrite() && !spec.has(CommandTrait.RUNS_SCRIPT)) {
      incidents.refusals().onWriteError(error);
    }
    if (isAudited && (error == null || error.equals("UNCERTAIN"))) {
      incidents.audit.maybeAddEvent(spec, args, caller);
    }
    if (nanos >= Stalls.SLOW_NANOS && source != CallSource.SCRIPT) {
      incidents.stalls.onSlowCommand(spec, caller, nanos, isInBackground);
    }
  }

  /**
   * A request was answered with an error, and did not run.
   *
   * @param spec its command; null if it is unknown
   */
  public void rejected(@Nullable CommandSpec spec, Caller caller, String message) {
    if (spec == null || spec.isWrite() || spec.name().equals("exec")) {
      incidents.refusals().onWriteError(ErrorCounts.wordOf(message));
    }
    returned(spec, caller, message);
  }

  /**
   * A request that no command takes was answered with an error.
   *
   * @param known its container, or the command that it calls on the ports for data
   */
  public void rejectedAsUnknown(
      Request request, @Nullable CommandSpec known, Caller caller, String message) {
    String word = ErrorCounts.wordOf(message);
    if (RoutineErrors.isProbe(request)) {
      refusedProbes.count(word);
    } else {
      failedByName(MissingNames.shown(request, known), caller, word);
    }
  }

  /** A request of a client that has logged in was refused as too large. */
  public void onOversized(Caller caller) {
    oversizedCount.increment();
    incidents.refusals().add(Refusal.TOO_LARGE, caller);
  }

  public long oversizedCount() {
    return oversizedCount.sum();
  }

  /** A client that has logged in has called a command that this server does not have. */
  public void unknown(Request request, Caller caller) {
    String name = MissingNames.of(request);
    if (name != null) {
      incidents.missing.add(name, 1, caller);
    }
  }

  /** Like {@link #rejected}, for a request that its node may send to the next leader. */
  public void returned(@Nullable CommandSpec spec, Caller caller, String message) {
    failed(spec, caller, ErrorCounts.wordOf(message));
    if (spec != null) {
      executed.rejected(spec);
    }
  }

  public Incidents incidents() {
    return incidents;
  }

  public LatencyEvents latency() {
    return latency;
  }

  /** The last measurement of HOTKEYS, or null. */
  public @Nullable HotKeys hotKeys() {
    return hotKeys;
  }

  public void hotKeys(@Nullable HotKeys measurement) {
    hotKeys = measurement;
  }

  public ClientTimes clientTimes() {
    return clientTimes;
  }

  public ErrorSources errorSources() {
    return errorSources;
  }

  /** The time from the arrival of reads to their replies. */
  public DurationMeter reads() {
    return reads;
  }

  public Monitors monitors() {
    return monitors;
  }

  /** The statistics of all observed commands, for INFO. */
  public List<CommandStatistics> statistics() {
    return CommandMeter.statisticsOf(List.of(executed, forwarded));
  }

  /** The counts of all observed errors, for INFO. */
  public Map<String, Long> errors() {
    Map<String, Long> all = new TreeMap<>(executed.errors());
    forwarded.errors().forEach((word, count) -> all.merge(word, count, Long::sum));
    refusedProbes.byWord().forEach((word, count) -> all.merge(word, count, Long::sum));
    return all;
  }

  /** The number of all observed errors but the {@link RoutineErrors}. */
  public long failureCount() {
    return Stream.of(executed, forwarded)
        .flatMap(meter -> meter.errors().entrySet().stream())
        .filter(each -> !RoutineErrors.WORDS.contains(each.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  public void reset() {
    executed.reset();
    forwarded.reset();
    refusedProbes.reset();
    errorSources.reset();
    oversizedCount.reset();
  }

  /**
   * Only the commands that this node has run or refused, so that sums over nodes are right. It has
   * no refused probes, which an alert could not tell from other errors.
   */
  public CommandMeter executed() {
    return executed;
  }

  public SlowLog slowLog() {
    return slowLog;
  }
}
