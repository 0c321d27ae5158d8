package heartwood.server.report;

import heartwood.engine.command.Caller;
import heartwood.server.report.Incidents.Sender;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.server.report.RunningCommand.Code;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a command that keeps the apply thread from all others, while it still runs. The watchdog
 * cannot, because all nodes run the command and none is slower than its peers. Thread-safe.
 *
 * <p>A client that retries such a command causes one blockage, not many short ones. So a blockage
 * ends only when two ticks in a row have not found the command of the tick before. Many clients can
 * also block a node with commands of a second or two. That is a <i>series</i>: each tick finds a
 * command, and every few ticks one of them lasts from a tick to the next.
 */
public final class Blockage {
  private static final Logger logger = LoggerFactory.getLogger(Blockage.class);

  /** Counted from the first tick that has found the command. */
  private static final long BLOCKED_MILLIS = 3000;

  /** A series needs this many long commands, with at most this much time between them. */
  private static final int SERIES_COUNT = 3;

  private static final long SERIES_GAP_MILLIS = 5000;

  private static final String REMEDY =
      " cannot be killed, and a restart runs it again. Stop its client, and see 'Blocked' in docs/operate/on-call.md.";

  private final Incidents incidents;
  private Supplier<@Nullable RunningCommand> running = () -> null;
  private StandingWarnings warnings = new StandingWarnings("");

  /** What the last tick found, when a tick first found it, and the last script found in it. */
  private @Nullable RunningCommand seen;

  private long seenMillis;
  private Code seenCode = RunningCommand.NO_CODE;

  /** When the present blockage began; 0 without one. */
  private long beginMillis;

  private long lastBlockedMillis;
  private boolean wasFree;

  /** The long commands of the present series, and when a tick last found one. */
  private int seriesCount;

  private long seriesMillis;

  /** Whether the present blockage has had a log line and an event, which come once a minute. */
  private boolean isReported;

  private @Nullable RunningCommand reported;
  private long reportedMillis;

  /** The command that the standing warning names. */
  private @Nullable RunningCommand warned;

  Blockage(Incidents incidents) {
    this.incidents = incidents;
  }

  synchronized void watch(Supplier<@Nullable RunningCommand> ofApplyThread) {
    running = ofApplyThread;
  }

  public synchronized void warnIn(StandingWarnings standing) {
    warnings = standing;
  }

  /** For how long commands have blocked the node; 0 if they do not. */
  public synchronized long millis() {
    return beginMillis == 0 ? 0 : Math.max(1, lastBlockedMillis - beginMillis);
  }

  /** The script of a client's EVAL or FCALL that is ending on the apply thread. */
  synchronized Code codeOf(Caller client, boolean isInBackground) {
    RunningCommand call = running.get();
    return call != null && client.equals(call.caller) && call.isTrial == isInBackground
        ? call.code
        : RunningCommand.NO_CODE;
  }

  /** Must be called once a second. */
  synchronized void tick() {
    RunningCommand call = running.get();
    long now = incidents.nowMillis();
    boolean isSame = call != null && call.equals(seen);
    if (call == null || now - seriesMillis > SERIES_GAP_MILLIS) {
      seriesCount = 0;
    }
    if (isSame) {
      seriesCount += wasFree ? 1 : 0;
      seriesMillis = now;
    }
    boolean isSeries = seriesCount >= SERIES_COUNT;
    if (!isSame) {
      seen = call;
      seenMillis = now;
      seenCode = RunningCommand.NO_CODE;
      if (wasFree && !isSeries) {
        end();
      }
    }
    wasFree = !isSame;
    if (call != null && call.isInCode) {
      seenCode = call.code;
    }
    if (call != null
        && isSame
        && (beginMillis != 0 || isSeries || now - seenMillis >= BLOCKED_MILLIS)) {
      onBlocked(call, now);
    }
  }

  private void onBlocked(RunningCommand call, long now) {
    if (beginMillis == 0) {
      beginMillis = seenMillis;
    }
    lastBlockedMillis = now;
    String name = AuditLog.nameOf(call.command);
    Sender sender = call.caller == null ? null : Sender.of(call.caller);
    String origin = seenCode.describe() + (sender == null ? "" : " (" + sender.describe() + ")");
    if (!call.equals(warned)) {
      warned = call;
      String text =
          "%s is blocked since %s by %s%s. Other commands wait."
              .formatted(incidents.node(), Incidents.timeOf(beginMillis), name, origin);
      boolean mayBecomeTrial = call.command.isWrite() && !call.isFinal;
      warnings.put(
          Warning.NODE_BLOCKED,
          Severity.CRITICAL,
          text,
          (mayBecomeTrial ? "Unless it becomes a trial, it" : "It") + REMEDY);
    }
    if (call.equals(reported) || !incidents.hasEnded(reportedMillis)) {
      return;
    }
    reported = call;
    reportedMillis = now;
    isReported = true;
    logger.warn(
        "stall node={} cause={} durationMs={} command=\"{}\" client={} name=\"{}\" user={} script={} function={}",
        incidents.node(),
        "running-command",
        now - seenMillis,
        name,
        sender == null ? null : sender.address(),
        sender == null ? null : sender.name(),
        sender == null ? null : sender.user(),
        seenCode.script(),
        seenCode.function());
    incidents.add(
        "stall",
        String.format(
            Locale.ROOT,
            "stalled: %s was still running after %,d ms%s",
            name,
            now - seenMillis,
            origin));
  }

  private void end() {
    if (beginMillis == 0) {
      return;
    }
    warnings.remove(Warning.NODE_BLOCKED);
    logger.info("node no longer blocked node={} durationMs={}", incidents.node(), millis());
    if (isReported) {
      incidents.add(
          "stall",
          "was blocked from %s to %s"
              .formatted(Incidents.timeOf(beginMillis), Incidents.timeOf(lastBlockedMillis)));
    }
    beginMillis = 0;
    isReported = false;
    reported = null;
    warned = null;
  }
}
