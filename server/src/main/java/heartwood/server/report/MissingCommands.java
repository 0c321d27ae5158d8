package heartwood.server.report;

import heartwood.engine.command.Caller;
import heartwood.server.report.Incidents.Sender;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the calls of commands that Redis or Valkey has, and this server lacks. A burst of calls
 * is one report, and later calls of that command get one report an hour. Thread-safe.
 */
final class MissingCommands {
  private static final Logger logger = LoggerFactory.getLogger(MissingCommands.class);

  /** A burst ends after such a pause. */
  private static final long PAUSE_MILLIS = 1000;

  private static final long MAX_BURST_MILLIS = 10_000;
  private static final long REPEAT_MILLIS = 3_600_000;

  /** Further commands keep their counts, and wait for the next minute. */
  private static final int MAX_REPORTS_A_MINUTE = 10;

  /** The calls of one command since its last report. */
  private static final class Calls {
    /** Null if there was no call. */
    @Nullable Sender first;

    long count;
    long firstMillis;
    long lastMillis;
    boolean isReported;
    long reportedMillis;
  }

  private final Incidents incidents;

  /** Invariant: the keys are {@link MissingNames}, which bounds the size. */
  private final Map<String, Calls> commands = new LinkedHashMap<>();

  private long minuteMillis;
  private int minuteCount;

  MissingCommands(Incidents incidents) {
    this.incidents = incidents;
  }

  /**
   * @param name from {@link MissingNames#of}
   * @param client has logged in
   */
  synchronized void add(String name, long count, Caller client) {
    Calls calls = commands.computeIfAbsent(name, absent -> new Calls());
    calls.lastMillis = incidents.nowMillis();
    if (calls.first == null) {
      calls.first = Sender.of(client);
      calls.firstMillis = calls.lastMillis;
    }
    calls.count += count;
  }

  synchronized void tick() {
    if (minuteCount == 0 || incidents.hasEnded(minuteMillis)) {
      minuteMillis = incidents.nowMillis();
      minuteCount = 0;
    }
    commands.forEach(
        (name, calls) -> {
          Sender first = calls.first;
          if (first != null && minuteCount < MAX_REPORTS_A_MINUTE && isDue(calls)) {
            minuteCount++;
            report(name, calls, first);
          }
        });
  }

  private boolean isDue(Calls calls) {
    return (!calls.isReported || incidents.hasEnded(calls.reportedMillis, REPEAT_MILLIS))
        && (incidents.hasEnded(calls.lastMillis, PAUSE_MILLIS)
            || incidents.hasEnded(calls.firstMillis, MAX_BURST_MILLIS));
  }

  private void report(String name, Calls calls, Sender first) {
    logger.warn(
        "missing command node={} command=\"{}\" count={} client={} name=\"{}\" user={}",
        incidents.node(),
        name,
        calls.count,
        first.address(),
        first.name(),
        first.user());
    incidents.add(
        "missing",
        String.format(
            Locale.ROOT,
            "refused %,d %s%s of %s, which Heartwood lacks (%s)",
            calls.count,
            calls.isReported ? "more " : "",
            calls.count == 1 ? "call" : "calls",
            name,
            first.describe()));
    calls.first = null;
    calls.count = 0;
    calls.isReported = true;
    calls.reportedMillis = incidents.nowMillis();
  }
}
