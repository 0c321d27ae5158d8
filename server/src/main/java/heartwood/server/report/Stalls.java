package heartwood.server.report;

import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.server.report.Incidents.Sender;
import heartwood.server.report.LatencyEvents.Event;
import heartwood.server.report.RunningCommand.Code;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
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

  private static final Sender NO_CLIENT = new Sender("", "", "");

  private enum Cause {
    COMMAND,
    /** Not a stall, because other commands go on. It has its own period, so it hides no stall. */
    BACKGROUND_COMMAND,
    LOG_FSYNC,
    CHECKPOINT,
    RAFT_LOOP_STALL
  }

  private record Stall(long millis, String what, Sender sender, Code code) {
    Stall(long millis, String what) {
      this(millis, what, NO_CLIENT, RunningCommand.NO_CODE);
    }
  }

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

  Stalls(Incidents incidents) {
    this.incidents = incidents;
  }

  void onCheckpointWait(long nanos) {
    if (nanos >= STALL_MILLIS * 1_000_000) {
      add(Cause.CHECKPOINT, new Stall(nanos / 1_000_000, "a wait for a checkpoint"));
    }
  }

  /**
   * @param isInBackground whether it ran on a reader thread or in slices
   */
  void onSlowCommand(CommandSpec command, Caller caller, long nanos, boolean isInBackground) {
    if (isInBackground && PageRequests.areSentBy(caller)) {
      return;
    }
    // EXEC has this flag too, but it may consist of very many quick commands.
    if (!command.has(CommandFlag.SKIP_SLOWLOG) || command.carried() != null) {
      Code code =
          command.has(CommandTrait.RUNS_SCRIPT)
              ? incidents.blockage().codeOf(caller, isInBackground)
              : RunningCommand.NO_CODE;
      add(
          isInBackground ? Cause.BACKGROUND_COMMAND : Cause.COMMAND,
          new Stall(nanos / 1_000_000, AuditLog.nameOf(command), Sender.of(caller), code));
    }
  }

  /** A slow commit or apply is not reported, because it mostly follows from the other causes. */
  void onDuration(Event event, long nanos) {
    long millis = nanos / 1_000_000;
    if (millis >= STALL_MILLIS && event == Event.LOG_FSYNC) {
      add(Cause.LOG_FSYNC, new Stall(millis, "a write to its disk"));
    } else if (millis >= STALL_MILLIS && event == Event.RAFT_LOOP_STALL) {
      add(Cause.RAFT_LOOP_STALL, new Stall(millis, "a pause of its main thread"));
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
      totalMillis,
      longest.code.script(),
      longest.code.function()
    };
    String text;
    if (isStall) {
      logger.warn(
          "stall node={} cause={} durationMs={} command=\"{}\" client={} name=\"{}\" user={} count={} totalMs={} script={} function={}",
          fields);
      text = String.format(Locale.ROOT, "stalled: %s took %,d ms", longest.what, longest.millis);
    } else {
      logger.warn(
          "long command node={} cause={} durationMs={} command=\"{}\" client={} name=\"{}\" user={} count={} totalMs={} script={} function={}",
          fields);
      text =
          String.format(
              Locale.ROOT, "ran %s for %,d ms beside other commands", longest.what, longest.millis);
    }
    if (isCommand) {
      text += longest.code.describe() + " (" + longest.sender.describe() + ")";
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
