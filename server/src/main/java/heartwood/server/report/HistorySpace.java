package heartwood.server.report;

import heartwood.server.history.UndoHold;
import java.util.List;

/**
 * What limits history, and how it fits on this node's disk. Immutable.
 *
 * @param capacityBytes the disk space that the current data and the reserves leave for history
 * @param reclaimableBytes the history that would give way to new writes
 * @param heldBy what will keep history beyond that capacity, once half of it is used; else empty
 * @param storedBytes what history takes now
 * @param keptInQuotaBy what keeps history from giving way to max-data-bytes; else empty
 * @param holds those of unfinished undos, the oldest moment first
 */
public record HistorySpace(
    String limitedBy,
    long capacityBytes,
    long reclaimableBytes,
    String heldBy,
    long storedBytes,
    String keptInQuotaBy,
    List<UndoHold> holds) {
  public static final String RETENTION = "history-retention";
  public static final String MAX_BYTES = "history-max-bytes";
  public static final String DISK = "disk";
  public static final String PIN = "pin";
  public static final String QUOTA = "max-data-bytes";

  public static final HistorySpace UNKNOWN =
      new HistorySpace(RETENTION, 0, 0, "", 0, "", List.of());

  /** The same, but none of the history would give way. */
  public HistorySpace withNothingReclaimable() {
    return new HistorySpace(limitedBy, capacityBytes, 0, heldBy, storedBytes, keptInQuotaBy, holds);
  }

  /**
   * How much history a node can keep. It gossips this.
   *
   * @param spanBytes in written bytes; above 0
   * @param writtenBytes all that the node had applied when it measured
   * @param isBlockedByHold whether its disk is full, and only an undo's hold keeps it so
   */
  public record Offer(long spanBytes, long writtenBytes, boolean isBlockedByHold) {
    public Offer(long spanBytes, long writtenBytes) {
      this(spanBytes, writtenBytes, false);
    }

    public Offer blockedByHold() {
      return new Offer(spanBytes, writtenBytes, true);
    }
  }
}
