package heartwood.server.replication.apply;

import heartwood.server.space.Decision;
import heartwood.server.space.Measurement;
import heartwood.server.space.SpaceStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a lack of space, because a node without an admin port shows no warnings. Confined to the
 * apply thread.
 */
final class SpaceLog {
  private static final Logger logger = LoggerFactory.getLogger(SpaceLog.class);

  private static final long PAUSE_NANOS = TimeUnit.DAYS.toNanos(1);

  private final Map<String, Long> loggedNanos = new HashMap<>();
  private boolean wasOverQuota;

  /**
   * @param spanBytes the written bytes that history spans
   */
  void follow(Measurement now, Decision decision, long spanBytes) {
    boolean isOver = decision.isOverQuota(now.quotaBytes());
    long quotaBytes = now.quotaBytes() == Measurement.NO_QUOTA ? 0 : now.quotaBytes();
    if (isOver && !wasOverQuota) {
      logger.warn(
          "data quota exceeded dataBytes={} maxDataBytes={}", decision.dataBytes(), quotaBytes);
    } else if (wasOverQuota && !isOver) {
      logger.info(
          "data is within its quota again dataBytes={} maxDataBytes={}",
          decision.dataBytes(),
          quotaBytes);
    }
    wasOverQuota = isOver;
    maybeLogHistory(decision.status(), spanBytes, now.nowNanos());
  }

  private void maybeLogHistory(SpaceStatus status, long spanBytes, long nowNanos) {
    boolean isHeld = !status.heldBy().isEmpty();
    String cause = isHeld ? status.heldBy() : status.limitedBy();
    Long lastNanos = loggedNanos.get(cause);
    if (!(isHeld || cause.equals(SpaceStatus.DISK) || cause.equals(SpaceStatus.QUOTA))
        || (lastNanos != null && nowNanos - lastNanos < PAUSE_NANOS)) {
      return;
    }
    loggedNanos.put(cause, nowNanos);
    if (isHeld) {
      logger.warn(
          "history cannot give way and may fill the disk, writes would then be refused heldBy={} capacityBytes={}",
          cause,
          status.capacityBytes());
    } else if (cause.equals(SpaceStatus.QUOTA)) {
      logger.info("old history gives way to fit max-data-bytes spanBytes={}", spanBytes);
    } else {
      logger.info("old history gives way to fit the fullest disk spanBytes={}", spanBytes);
    }
  }
}
