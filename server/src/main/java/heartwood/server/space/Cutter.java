package heartwood.server.space;

import heartwood.server.space.HistoryPieces.Piece;

/**
 * Finds the shortest cut of history that lets the state fit. Valid within one measurement.
 *
 * <p>A deleted value counts with the most that it can take, also while it is being freed. If that
 * was too much, a later cut goes on.
 *
 * @param dueBytes the size of the state with some of its pending writes
 * @param leastBytes the written bytes that every cut leaves
 * @param toleratedBytes an excess that is not worth a large piece
 */
record Cutter(Measurement now, long dueBytes, long leastBytes, long toleratedBytes) {
  /** A cut that frees less than a page is not worth an entry. */
  private static final int LEAST_CUT_BYTES = 4096;

  /**
   * @param revision the horizon after the cut; 0 for no cut
   * @param bytes the most that it frees
   */
  record Cut(long revision, long bytes) {
    static final Cut NONE = new Cut(0, 0);

    Cut deeper(Cut other) {
      return other.revision > revision ? other : this;
    }
  }

  /**
   * @param pinned the highest horizon that the pins allow
   */
  Cut toFit(long ceilingBytes, long pinned) {
    Measurement.History history = now.history();
    long hiddenBytes =
        (HistoryFit.EXPANSION - 1) * (history.passedGarbageBytes() + history.sweptBytes());
    long wantedBytes = dueBytes - hiddenBytes - ceilingBytes;
    if (wantedBytes <= 0 || pinned <= history.horizon()) {
      return Cut.NONE;
    }
    // A large piece goes only for an excess that the pages show.
    long certainBytes = now.usedBytes() - hiddenBytes - ceilingBytes - toleratedBytes;
    long last = Math.min(pinned, history.pieces().revisionKeeping(leastBytes));
    HistoryPieces.Oldest oldest = history.pieces().oldest(wantedBytes);
    boolean isAtEnd = oldest.isAll();
    Cut cut = Cut.NONE;
    for (Piece piece : oldest.pieces()) {
      long bytes = piece.bytes() * (piece.isGarbage() ? HistoryFit.EXPANSION : 1);
      boolean isLarge = cut.bytes + bytes > wantedBytes + 2 * toleratedBytes;
      if (piece.revision() > last) {
        isAtEnd = true;
        break;
      } else if (piece.revision() > cut.revision
          && (cut.bytes >= wantedBytes || (isLarge && cut.bytes >= certainBytes))) {
        isAtEnd = false;
        break;
      }
      cut = new Cut(piece.revision(), cut.bytes + bytes);
    }
    if (cut.bytes < wantedBytes && isAtEnd && last == pinned) {
      return new Cut(pinned, cut.bytes); // Only a hold that the horizon has reached can end.
    }
    return cut.bytes < Math.min(wantedBytes, LEAST_CUT_BYTES) ? Cut.NONE : cut;
  }
}
