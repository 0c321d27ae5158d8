package heartwood.engine.keyspace;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The current time for a command, and the expiry times that its answer depends on. If one of these
 * has passed since the stamp, a read must wait until the log's time has moved past it. Confined to
 * the thread of its keyspace.
 */
public final class CommandClock {
  private long expiredUntilMillis;
  private long clockMillis;
  private long soonestExpiryMet = Long.MAX_VALUE;
  private boolean hasToldTime;
  private ClockOffset offset = ClockOffset.NONE;

  void begin(CommandContext context) {
    expiredUntilMillis = context.stampMillis();
    clockMillis = context.clockMillis();
    soonestExpiryMet = Long.MAX_VALUE;
    hasToldTime = false;
  }

  /** Converts between log time and the dates of clients. */
  public ClockOffset offset() {
    return offset;
  }

  void setOffset(ClockOffset ofState) {
    offset = ofState;
  }

  /** Keys and fields with an expiry up to this time are gone: the stamp, or 0 for an importer. */
  public long expiredUntilMillis() {
    return expiredUntilMillis;
  }

  /** No expiry is due until the next begin: see {@link ImportMode}. */
  void suspendExpiry() {
    expiredUntilMillis = 0;
  }

  /** Reads what is stored, including the fields that have expired. */
  public <T extends @Nullable Object> T withoutExpiry(Supplier<T> read) {
    long millis = expiredUntilMillis;
    suspendExpiry();
    try {
      return read.get();
    } finally {
      expiredUntilMillis = millis;
    }
  }

  /** Whether an expiry has passed. {@link KeyEntry#NO_EXPIRY} never has. */
  public boolean isDue(long expiry) {
    return expiry != KeyEntry.NO_EXPIRY && expiry <= expiredUntilMillis;
  }

  /** Notes that the answer may change when the stamp reaches a time. */
  public void dependOn(long millis) {
    if (millis < soonestExpiryMet) {
      soonestExpiryMet = millis;
    }
  }

  /**
   * The earliest expiry after the stamp that the command's answer depended on, or the greatest
   * long. A reader whose clock has passed it must first move the stamp.
   */
  public long soonestExpiryMet() {
    return soonestExpiryMet;
  }

  /** The remaining milliseconds of a visible key or field, at least 1. */
  public long millisUntil(long expiryMillis) {
    hasToldTime = true;
    return Math.max(1, expiryMillis - clockMillis);
  }

  /** The time from which relative times such as "5 minutes ago" are counted. */
  public long nowMillis() {
    hasToldTime = true;
    return clockMillis;
  }

  /**
   * Whether the command has called {@link #millisUntil} or {@link #nowMillis}. Then its answer
   * contains a time relative to now, and the stamp must be recent.
   */
  public boolean hasToldTime() {
    return hasToldTime;
  }
}
