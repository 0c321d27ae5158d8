package heartwood.server.replication.apply;

import heartwood.engine.keyspace.GarbageSize;
import heartwood.server.space.HistoryPieces;
import heartwood.storage.Past;
import heartwood.storage.version.VersionedStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The pieces of a store's history: its runs, its deleted values, and its lists of changes. Confined
 * to the apply thread.
 *
 * @param keptBytes what the runs and the lists take after the horizon
 */
record StoredPieces(VersionedStore store, long keptBytes) implements HistoryPieces {
  /** The most deleted values whose sizes one call reads, which takes about ten milliseconds. */
  private static final int MAX_VALUES = 65_536;

  /**
   * The lists of changes are assumed to shrink evenly with the written bytes, and are divided into
   * this many pieces.
   */
  private static final int LIST_PIECES = 32;

  @Override
  public Oldest oldest(long bytes) {
    long horizon = store.horizon();
    List<Piece> pieces = new ArrayList<>();
    GarbageSize.Sum deleted =
        GarbageSize.sum(
            store.read(),
            horizon + 1,
            Long.MAX_VALUE,
            new GarbageSize.Bound(MAX_VALUES, bytes),
            (revision, size) -> pieces.add(new Piece(revision, size, true)));
    long last = deleted.isComplete() ? Long.MAX_VALUE : pieces.get(pieces.size() - 1).revision();
    long listBytes = keptBytes;
    for (Map.Entry<Long, Long> run : store.runBytes().entrySet()) {
      if (run.getKey() > horizon) {
        pieces.add(new Piece(run.getKey(), run.getValue(), false));
        listBytes -= run.getValue();
      }
    }
    long spanBytes = spanAfter(horizon);
    for (int i = 1; i <= LIST_PIECES && listBytes > 0; i++) {
      long revision = revisionKeeping(Math.max(1, spanBytes / LIST_PIECES * (LIST_PIECES - i)));
      pieces.add(new Piece(Math.max(horizon + 1, revision), listBytes / LIST_PIECES, false));
    }
    pieces.removeIf(piece -> piece.revision() > last);
    pieces.sort(Comparator.comparingLong(Piece::revision));
    return new Oldest(pieces, deleted.isComplete());
  }

  @Override
  public long spanAfter(long revision) {
    Past past = store.past();
    long last = store.applied().revision();
    return past.writtenBytes(last) - past.writtenBytes(Math.min(last, revision));
  }

  @Override
  public long revisionKeeping(long spanBytes) {
    return store.past().revisionKeeping(spanBytes);
  }
}
