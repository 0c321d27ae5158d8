package heartwood.server.space;

import java.util.List;

/**
 * Tells how much disk space dropping the oldest history would free. Written bytes do not show that:
 * a deletion writes little, but keeps all that it has deleted. Valid within one {@link
 * Measurement}.
 */
public interface HistoryPieces {
  /**
   * Space that is freed as a whole, when the horizon reaches a revision.
   *
   * @param isGarbage whether it is a deleted value. Its size is then only a lower bound
   */
  record Piece(long revision, long bytes, boolean isGarbage) {}

  /**
   * @param pieces in the order of their revisions, which are above the horizon
   * @param isAll whether history has no later piece
   */
  record Oldest(List<Piece> pieces, boolean isAll) {}

  /**
   * The oldest pieces that together take at least this many bytes, or fewer if that needs too many.
   */
  Oldest oldest(long bytes);

  /**
   * The number of bytes that were written after a revision, which must not be below the horizon.
   */
  long spanAfter(long revision);

  /** The horizon that would keep the history of about this many written bytes. */
  long revisionKeeping(long spanBytes);
}
