package heartwood.server.space;

import heartwood.server.space.HistoryPieces.Piece;

/**
 * Finds the smallest cut that lets the state fit. A cut drops all history before a revision, and
 * frees it in pieces, such as one large deleted value. Valid within one measurement.
 *
 * <p>A deleted value counts with the most space that it can take, even while it is being freed. If
 * that estimate was too high, a later cut drops more.
 *
 * @param dueBytes the size of the state, with some of the writes since the last checkpoint
 * @param leastBytes every cut keeps the history of at least this many written bytes
 * @param toleratedBytes an excess up to this size is not worth dropping a large piece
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
   * The cut that brings the state down to a size, as far as the pins allow.
   *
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
    // A large piece is dropped only for an excess that the pages show, without the pending writes.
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
      // Cut right up to the pin, because an undo's hold can be ended only once the horizon has
      // reached it.
      return new Cut(pinned, cut.bytes);
    }
    return cut.bytes < Math.min(wantedBytes, LEAST_CUT_BYTES) ? Cut.NONE : cut;
  }
}
