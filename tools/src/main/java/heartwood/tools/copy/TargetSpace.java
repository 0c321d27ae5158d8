package heartwood.tools.copy;

import static heartwood.tools.client.Words.infoNumber;

import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import java.util.Map;

/**
 * Refuses a copy that does not fit. It would stop halfway, and the cluster would then refuse its
 * applications' writes too. Stateless.
 */
final class TargetSpace {
  /** Rows that share a page leave about a third of it empty. */
  private static final double PAGE_EXPANSION = 1.5;

  private static final long MB = 1 << 20;

  private TargetSpace() {}

  /**
   * @param valueBytes the source's estimate of the keys. Replaced values stay in the history, so
   *     they free nothing
   */
  static void require(Target target, long valueBytes) {
    long neededBytes = (long) (valueBytes * PAGE_EXPANSION);
    Map<String, String> info = target.info("history");
    long quotaBytes = infoNumber(info, "max_data_bytes");
    long dataBytes = infoNumber(info, "data_bytes");
    long cacheBytes = evictableBytes(target.info("cache"));
    long yieldingBytes =
        cacheBytes + (isHistoryKept(target) ? 0 : infoNumber(info, "history_bytes"));
    long keptBytes = Math.max(0, dataBytes - yieldingBytes);
    if (quotaBytes > 0 && keptBytes + neededBytes > quotaBytes) {
      long advisedMegabytes = (dataBytes + 2 * neededBytes) / MB + 1;
      throw shortage(
          neededBytes,
          "max-data-bytes",
          quotaBytes - keptBytes,
          "Raise it first: CONFIG SET max-data-bytes " + advisedMegabytes + "mb");
    }
    // That capacity is what data may take from history. It is 0 until the node has measured it.
    long capacityBytes = infoNumber(info, "history_capacity_bytes");
    boolean isFull = "disk".equals(info.get("space_limited_by"));
    long freeBytes =
        capacityBytes > 0 || isFull ? capacityBytes : infoNumber(info, "disk_free_bytes");
    if (neededBytes > freeBytes + cacheBytes && (freeBytes > 0 || isFull)) {
      throw shortage(
          neededBytes,
          "the disk of " + target,
          freeBytes + cacheBytes,
          "Enlarge the disks first, or copy fewer keys.");
    }
  }

  /** What the cache gives up before a write is refused. Without a limit, it evicts nothing. */
  private static long evictableBytes(Map<String, String> cache) {
    double share =
        (double) infoNumber(cache, "cache_evictable_keys")
            / Math.max(1, infoNumber(cache, "cache_used_keys"));
    return infoNumber(cache, "cache_max_bytes") == 0
        ? 0
        : (long) (share * infoNumber(cache, "cache_used_bytes"));
  }

  /** Whether a pin or an explicit size stops history from giving way to the quota. */
  private static boolean isHistoryKept(Target target) {
    return !(target.call("TIMELINE", "INFO") instanceof Reply.Array info)
        || Words.number(Words.field(info, "pins")) > 0
        || Words.number(Words.field(info, "history-max-bytes"))
            != HistorySettings.DEFAULT.maxBytes();
  }

  private static Failure shortage(long neededBytes, String limit, long freeBytes, String remedy) {
    return Failure.failed(
        "the copy does not fit, so nothing was written. It needs about %s, and %s leaves %s. %s"
            .formatted(
                Progress.bytesText(neededBytes),
                limit,
                Progress.bytesText(Math.max(0, freeBytes)),
                remedy));
  }
}
