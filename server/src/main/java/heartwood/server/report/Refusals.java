package heartwood.server.report;

import heartwood.engine.command.Caller;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the beginning and the end of a period with one kind of {@link Refusal}. A period ends
 * after a minute without one. A probe with a wrong password may keep it open for good, so a minute
 * with far more refusals than any before is reported too. Thread-safe.
 */
public final class Refusals {
  private static final Logger logger = LoggerFactory.getLogger(Refusals.class);

  private static final int SURGE_FACTOR = 10;

  private static final Map<String, Refusal> OF_WRITES =
      Stream.of(Refusal.values())
          .filter(Refusal::isOfWrites)
          .collect(Collectors.toUnmodifiableMap(Refusal::name, kind -> kind));

  private static final class Period {
    @Nullable String firstAddress;
    long beginMillis;
    long lastMillis;
    long count;
    long minuteMillis;
    long minuteCount;

    /** The count of the first minute, or of the last one that had a surge. 0 in the first. */
    long usualCount;
  }

  private final Incidents incidents;
  private final Map<Refusal, Period> periods = new EnumMap<>(Refusal.class);

  Refusals(Incidents incidents) {
    this.incidents = incidents;
  }

  /** A write has failed with this first word. A mistake of the client is ignored. */
  void onWriteError(String error) {
    Refusal kind = OF_WRITES.get(error);
    if (kind != null) {
      add(kind, null, null, "");
    }
  }

  /** For a client that has logged in. */
  public void add(Refusal kind, Caller client) {
    add(kind, client.address(), client.user(), client.name());
  }

  /**
   * @param user must exist, because a mistyped login may have the password in its place
   * @param name from CLIENT SETNAME, or empty
   */
  public synchronized void add(
      Refusal kind, @Nullable String address, @Nullable String user, String name) {
    long now = incidents.nowMillis();
    Period period = periods.get(kind);
    boolean isFirst = period == null || maybeEnd(kind, period);
    if (period == null || isFirst) {
      period = new Period();
      period.firstAddress = address;
      period.beginMillis = now;
      period.minuteMillis = now;
      periods.put(kind, period);
    } else if (incidents.hasEnded(period.minuteMillis)) {
      if (period.usualCount == 0 || period.minuteCount >= SURGE_FACTOR * period.usualCount) {
        period.usualCount = period.minuteCount;
      }
      period.minuteMillis = now;
      period.minuteCount = 0;
    }
    period.lastMillis = now;
    period.count++;
    if (++period.minuteCount == SURGE_FACTOR * period.usualCount || isFirst) {
      report(kind, isFirst, address, user == null ? null : Incidents.shown(user), name);
    }
  }

  private void report(
      Refusal kind, boolean isFirst, @Nullable String address, @Nullable String user, String name) {
    String node = incidents.node();
    String shownName = Incidents.shown(name);
    Object[] fields = {node, causeOf(kind), address, shownName, user, kind.reason};
    if (kind.isOfWrites()) {
      logger.warn("refusing writes node={} error={} reason=\"{}\"", node, kind, kind.reason);
    } else if (kind.isDrop()) {
      logger.warn(
          "dropping clients node={} cause={} client={} name=\"{}\" user={} reason=\"{}\"", fields);
    } else {
      logger.warn(
          "refusing clients node={} cause={} client={} name=\"{}\" user={} reason=\"{}\"", fields);
    }
    incidents.add(
        "refused",
        "began to %s %s%ss %s: %s%s"
            .formatted(
                kind.isDrop() ? "drop" : "refuse",
                isFirst ? "" : "far more ",
                kind.noun,
                kind.label,
                kind.reason,
                address == null
                    ? ""
                    : " (" + new Incidents.Sender(user, address, shownName).describe() + ")"));
  }

  /** The host and port of the client that began the current period; null if there is none. */
  public synchronized @Nullable String firstAddress(Refusal kind) {
    Period period = periods.get(kind);
    return period == null ? null : period.firstAddress;
  }

  synchronized void tick() {
    periods.entrySet().removeIf(each -> maybeEnd(each.getKey(), each.getValue()));
  }

  private boolean maybeEnd(Refusal kind, Period period) {
    if (!incidents.hasEnded(period.lastMillis)) {
      return false;
    }
    long millis = Math.max(0, period.lastMillis - period.beginMillis);
    Object[] fields = {
      incidents.node(), kind.isOfWrites() ? kind : causeOf(kind), period.count, millis
    };
    if (kind.isOfWrites()) {
      logger.warn("refused writes node={} error={} count={} durationMs={}", fields);
    } else if (kind.isDrop()) {
      logger.warn("dropped clients node={} cause={} count={} durationMs={}", fields);
    } else {
      logger.warn("refused clients node={} cause={} count={} durationMs={}", fields);
    }
    incidents.add(
        "refused",
        String.format(
            Locale.ROOT,
            "%s %,d %s%s %s within %,d s, and none since",
            kind.isDrop() ? "dropped" : "refused",
            period.count,
            kind.noun,
            period.count == 1 ? "" : "s",
            kind.label,
            millis / 1000 + 1));
    return true;
  }

  private static String causeOf(Refusal kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
