package heartwood.server.admin.status;

import heartwood.raft.log.LogStore;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.replication.EntryFormat;
import heartwood.server.report.Incidents;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says from when to when a node was down before this start. A stop leaves an event with its time. A
 * crash leaves none, and an idle node writes nothing, so a crash is only known to follow the node's
 * last entry, event or sample. Immutable.
 *
 * @param fromMillis the stop, or else the last sign of life; 0 if there is none
 * @param isExact whether that is the time of a stop
 */
public record Downtime(long fromMillis, boolean isExact) {
  private static final Logger logger = LoggerFactory.getLogger(Downtime.class);

  /** Elections and changes of members add entries without a time. */
  private static final int MAX_ENTRIES_READ = 8;

  /** Adds what the log knows. Must be called before it gets a new entry. Blocks. */
  Downtime orLastEntry(LogStore log, long nowMillis) {
    // Without a sign of life, this is a first start. An import or a restore has written the log.
    long stampMillis = isExact || fromMillis == 0 ? 0 : lastStampMillis(log);
    // Log time may be ahead of this node's clock.
    return stampMillis > fromMillis && stampMillis <= nowMillis
        ? new Downtime(stampMillis, false)
        : this;
  }

  /** The time of the last entry that has one; 0 if none is found. Blocks. */
  public static long lastStampMillis(LogStore log) {
    long beforeIndex = Math.max(log.baseIndex(), log.lastIndex() - MAX_ENTRIES_READ);
    try {
      for (long index = log.lastIndex(); index > beforeIndex; index--) {
        LogEntry entry = log.read(index, index, 0).get(0);
        if (entry.kind() == EntryKind.COMMANDS
            && entry.payload().length >= EntryFormat.HEADER_BYTES) {
          return EntryFormat.stampMillis(entry.payload());
        }
      }
    } catch (RuntimeException e) { // Raft finds the damage too, and reports it.
      logger.debug("cannot read the time of the last entry", e);
    }
    return 0;
  }

  /** Called when the node opens its ports. */
  void report(String node, boolean hasCrashed, long nowMillis, RecentEvents events) {
    String afterCrash = node + " started after a crash, a kill or a power loss";
    if (fromMillis == 0 || fromMillis > nowMillis) { // Then the clock was set back.
      if (hasCrashed) {
        events.add("crash", afterCrash);
      }
      return;
    }
    String from = Incidents.timeOf(fromMillis);
    String to = Incidents.timeOf(nowMillis);
    long millis = nowMillis - fromMillis;
    logger.info(
        "node was down node={} from={} to={} durationMs={} exact={}",
        node,
        from,
        to,
        millis,
        isExact);
    String down =
        (isExact ? "was down from %s to %s (%s)" : "was down from %s or later to %s (at most %s)")
            .formatted(from, to, span(millis));
    if (!hasCrashed) {
      events.add("down", node + " " + down);
      return;
    }
    if (!isExact) {
      events.addEarlier(
          fromMillis,
          "crash",
          "%s crashed, was killed or lost power between its last sign of life at %s and %s"
              .formatted(node, from, to));
    }
    events.add("crash", afterCrash + ". It " + down);
  }

  /** A bound is rounded up. */
  private String span(long millis) {
    long minutes = TimeUnit.MILLISECONDS.toMinutes(isExact ? millis : millis + 59_999);
    return minutes <= 5
        ? String.format(Locale.ROOT, "%.1f s", millis / 1000.0)
        : minutes < 60 ? minutes + " min" : minutes / 60 + " h " + minutes % 60 + " min";
  }
}
