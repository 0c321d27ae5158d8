package heartwood.server.space;

import heartwood.engine.history.UndoHold;
import java.util.List;
import java.util.Locale;

/**
 * What a node reports about its space. Each string is one of the constants below. Immutable.
 *
 * @param limitedBy what limits history
 * @param capacityBytes the disk space that the current data and the reserves leave for history
 * @param reclaimableBytes the history that would be dropped to make room for new writes
 * @param heldBy what will keep history beyond that capacity, once half of it is used; else empty
 * @param storedBytes the space that history takes now
 * @param keptInQuotaBy what keeps history from being dropped for max-data-bytes; else empty
 * @param holds the pins of unfinished undos, the oldest moment first
 */
public record SpaceStatus(
    String limitedBy,
    long capacityBytes,
    long reclaimableBytes,
    String heldBy,
    long storedBytes,
    String keptInQuotaBy,
    List<UndoHold> holds,
    Shortage shortage) {
  public static final String RETENTION = "history-retention";
  public static final String MAX_BYTES = "history-max-bytes";
  public static final String DISK = "disk";
  public static final String PIN = "pin";
  public static final String QUOTA = "max-data-bytes";

  public static final SpaceStatus UNKNOWN =
      new SpaceStatus(RETENTION, 0, 0, "", 0, "", List.of(), Shortage.NONE);

  /**
   * What a node does as space gets shorter, in that order. The manual's page on limits has a table.
   */
  public enum Step {
    NONE,
    SHRINK_CACHE,
    DROP_HISTORY,
    EMPTY_CACHE,
    REFUSE_CACHE_WRITES,
    REFUSE_WRITES;

    /** The name in INFO. */
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * The last step that a lack of space has made necessary.
   *
   * @param cause {@link #DISK} or {@link #QUOTA}; empty if space is not short
   */
  public record Shortage(Step step, String cause) {
    public static final Shortage NONE = new Shortage(Step.NONE, "");

    static Shortage of(Step step, boolean isOfDisk) {
      return new Shortage(step, isOfDisk ? DISK : QUOTA);
    }
  }
}
