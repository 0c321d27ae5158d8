package heartwood.server.report;

import heartwood.server.command.Caller;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.spec.CommandFlag;
import heartwood.server.report.Incidents.Sender;
import heartwood.server.report.LatencyEvents.Event;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports long or many slow commands, a slow fsync or checkpoint, and a pause of the raft loop. For
 * each cause, the first stall of a minute is reported at once, because a crash may follow. So is
 * one that is twice as long as the last reported one. The others are summed up at the minute's end.
 * Thread-safe.
 */
final class Stalls {
  private static final Logger logger = LoggerFactory.getLogger(Stalls.class);

  /** A shorter command does not count. */
  static final long SLOW_NANOS = 10_000_000;

  private static final long STALL_MILLIS = 500;

  /** Slow commands are a stall once they have taken a tenth of a minute. */
  private static final long STALL_TOTAL_MILLIS = 6000;

  /** A command is reported before its end after so long, because an operator may kill the node. */
  private static final long RUNNING_MILLIS = 3000;

  private static final Sender NO_CLIENT = new Sender("", "", "");

  /** A call that has not ended. */
  static final class Running {
    private final CommandSpec command;
    private final Caller caller;

    /** When a tick first saw it; 0 before. */
    private long seenMillis;

    private boolean isReported;

    Running(CommandSpec command, Caller caller) {
      this.command = command;
      this.caller = caller;
    }
  }

  private enum Cause {
    COMMAND,
    /** Not a stall, because other commands go on. It has its own period, so it hides no stall. */
    BACKGROUND_COMMAND,
    LOG_FSYNC,
    CHECKPOINT,
    RAFT_LOOP_STALL
  }

  private record Stall(long millis, String what, Sender sender) {}

  /** The minute of one cause. The count, total and longest are of what is not reported yet. */
  private static final class Period {
    long beginMillis;
    long lastEndMillis;
    long reportedMillis;
    long count;
    long totalMillis;
    @Nullable Stall longest;
  }

  private final Incidents incidents;
  private final Map<Cause, Period> periods = new EnumMap<>(Cause.class);

  private Supplier<@Nullable Running> running = () -> null;
  private long lastRunningMillis;

  Stalls(Incidents incidents) {
    this.incidents = incidents;
  }

  synchronized void watch(Supplier<@Nullable Running> ofApplyThread) {
    running = ofApplyThread;
  }

  /** Reports the apply thread's command if several calls have found it, at most once a minute. */
  synchronized void maybeReportRunning() {
    Running call = running.get();
    if (call == null || call.isReported) {
      return;
    }
    long now = incidents.nowMillis();
    if (call.seenMillis == 0) {
      call.seenMillis = now;
    }
    long millis = now - call.seenMillis;
    if (millis < RUNNING_MILLIS || !incidents.hasEnded(lastRunningMillis)) {
      return;
    }
    call.isReported = true;
    lastRunningMillis = now;
    String name = AuditLog.nameOf(call.command);
    Sender sender = Sender.of(call.caller);
    logger.warn(
        "stall node={} cause={} durationMs={} command=\"{}\" client={} name=\"{}\" user={}",
        incidents.node(),
        "running-command",
        millis,
        name,
        sender.address(),
        sender.name(),
        sender.user());
    incidents.add(
        "stall",
        String.format(
            Locale.ROOT,
            "stalled: %s was still running after %,d ms (%s)",
            name,
            millis,
            sender.describe()));
  }

  void onCheckpointWait(long nanos) {
    if (nanos >= STALL_MILLIS * 1_000_000) {
      add(Cause.CHECKPOINT, new Stall(nanos / 1_000_000, "a wait for a checkpoint", NO_CLIENT));
    }
  }

  /**
   * @param isInBackground whether it ran on a reader thread or in slices
   */
  void onSlowCommand(CommandSpec command, Caller caller, long nanos, boolean isInBackground) {
    // EXEC has this flag too, but it may consist of very many quick commands.
    if (!command.has(CommandFlag.SKIP_SLOWLOG) || command.carried() != null) {
      add(
          isInBackground ? Cause.BACKGROUND_COMMAND : Cause.COMMAND,
          new Stall(nanos / 1_000_000, AuditLog.nameOf(command), Sender.of(caller)));
    }
  }

  /** A slow commit or apply is not reported, because it mostly follows from the other causes. */
  void onDuration(Event event, long nanos) {
    long millis = nanos / 1_000_000;
    if (millis >= STALL_MILLIS && event == Event.LOG_FSYNC) {
      add(Cause.LOG_FSYNC, new Stall(millis, "a write to its disk", NO_CLIENT));
    } else if (millis >= STALL_MILLIS && event == Event.RAFT_LOOP_STALL) {
      add(Cause.RAFT_LOOP_STALL, new Stall(millis, "a pause of its main thread", NO_CLIENT));
    }
  }

  private synchronized void add(Cause cause, Stall stall) {
    tick();
    long now = incidents.nowMillis();
    Period period = periods.get(cause);
    if (period == null) {
      period = new Period();
      period.beginMillis = now;
      periods.put(cause, period);
    }
    period.count++;
    // Durations overlap, for example those of EXEC and its commands.
    period.totalMillis += Math.min(stall.millis, Math.abs(now - period.lastEndMillis));
    period.lastEndMillis = now;
    if (period.longest == null || stall.millis > period.longest.millis) {
      period.longest = stall;
    }
    if (period.reportedMillis == 0
        || stall.millis >= Math.max(STALL_MILLIS, 2 * period.reportedMillis)) {
      maybeReport(cause, period);
    }
  }

  synchronized void tick() {
    if (periods.isEmpty()) {
      return;
    }
    for (Cause cause : Cause.values()) {
      Period period = periods.get(cause);
      if (period != null && incidents.hasEnded(period.beginMillis)) {
        maybeReport(cause, period);
        periods.remove(cause);
      }
    }
  }

  private void maybeReport(Cause cause, Period period) {
    Stall longest = period.longest;
    if (longest == null
        || (longest.millis < STALL_MILLIS && period.totalMillis < STALL_TOTAL_MILLIS)) {
      return;
    }
    boolean isStall = cause != Cause.BACKGROUND_COMMAND;
    boolean isCommand = cause == Cause.COMMAND || !isStall;
    long totalMillis = Math.max(period.totalMillis, longest.millis);
    Object[] fields = {
      incidents.node(),
      cause.name().toLowerCase(Locale.ROOT).replace('_', '-'),
      longest.millis,
      isCommand ? longest.what : null,
      isCommand ? longest.sender.address() : null,
      isCommand ? longest.sender.name() : null,
      isCommand ? longest.sender.user() : null,
      period.count,
      totalMillis
    };
    String text;
    if (isStall) {
      logger.warn(
          "stall node={} cause={} durationMs={} command=\"{}\" client={} name=\"{}\" user={} count={} totalMs={}",
          fields);
      text = String.format(Locale.ROOT, "stalled: %s took %,d ms", longest.what, longest.millis);
    } else {
      logger.warn(
          "long command node={} cause={} durationMs={} command=\"{}\" client={} name=\"{}\" user={} count={} totalMs={}",
          fields);
      text =
          String.format(
              Locale.ROOT, "ran %s for %,d ms beside other commands", longest.what, longest.millis);
    }
    if (isCommand) {
      text += " (" + longest.sender.describe() + ")";
    }
    if (totalMillis - longest.millis >= STALL_MILLIS) {
      text +=
          String.format(
              Locale.ROOT,
              ", the longest of %,d that took %,d ms of the last minute",
              period.count,
              totalMillis);
    }
    incidents.add(isStall ? "stall" : "slow", text);
    period.reportedMillis = longest.millis;
    period.count = 0;
    period.totalMillis = 0;
    period.longest = null;
  }
}
