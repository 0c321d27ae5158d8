package heartwood.server.report;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the beginning and the end of a period in which the node refuses correct writes. A period
 * ends after a minute without its error. Thread-safe.
 */
final class RefusedWrites {
  private static final Logger logger = LoggerFactory.getLogger(RefusedWrites.class);

  private static final Map<String, String> REASONS =
      Map.of(
          "MISCONF", "the disk is nearly full",
          "OOM", "max-data-bytes or another limit is reached",
          "CLUSTERDOWN", "there is no leader",
          "READONLY", "an import is running",
          "LOADING", "the node has no data yet");

  private record Period(String error, long beginMillis, long lastMillis, long count) {}

  private final Incidents incidents;
  private final Map<String, Period> periods = new HashMap<>();

  RefusedWrites(Incidents incidents) {
    this.incidents = incidents;
  }

  /** A write has failed with this first word. A mistake of the client is ignored. */
  void onError(String error) {
    String reason = REASONS.get(error);
    if (reason != null) {
      add(error, reason);
    }
  }

  private synchronized void add(String error, String reason) {
    long now = incidents.nowMillis();
    Period last = periods.get(error);
    if (last == null || maybeEnd(last)) {
      last = new Period(error, now, now, 0);
      logger.warn(
          "refusing writes node={} error={} reason=\"{}\"", incidents.node(), error, reason);
      incidents.add("refused", "began to refuse writes with " + error + ": " + reason);
    }
    periods.put(error, new Period(error, last.beginMillis, now, last.count + 1));
  }

  synchronized void tick() {
    periods.values().removeIf(this::maybeEnd);
  }

  private boolean maybeEnd(Period period) {
    if (!incidents.hasEnded(period.lastMillis)) {
      return false;
    }
    long millis = Math.max(0, period.lastMillis - period.beginMillis);
    logger.warn(
        "refused writes node={} error={} count={} durationMs={}",
        incidents.node(),
        period.error,
        period.count,
        millis);
    incidents.add(
        "refused",
        String.format(
            Locale.ROOT,
            "refused %,d %s with %s within %,d s, and none since",
            period.count,
            period.count == 1 ? "write" : "writes",
            period.error,
            millis / 1000 + 1));
    return true;
  }
}
