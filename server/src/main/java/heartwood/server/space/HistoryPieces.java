package heartwood.server.space;

import java.util.List;

/**
 * Where the space of a history lies. Written bytes do not show that: a deletion writes little, but
 * holds all that it has deleted. Valid within one {@link Measurement}.
 */
public interface HistoryPieces {
  /**
   * Space that is freed as a whole, when the horizon reaches a revision.
   *
   * @param isGarbage whether it is a deleted value, whose size is only the least that it takes
   */
  record Piece(long revision, long bytes, boolean isGarbage) {}

  /**
   * @param pieces in the order of their revisions, which are above the horizon
   * @param isAll whether history has no later piece
   */
  record Oldest(List<Piece> pieces, boolean isAll) {}

  /** The oldest pieces. They take at least so many bytes, unless that needs too many of them. */
  Oldest oldest(long bytes);

  /** The written bytes after a revision that is at least the horizon. */
  long spanAfter(long revision);

  /** The horizon that would keep about so many written bytes. */
  long revisionKeeping(long spanBytes);
}
