package heartwood.storage.version;

import heartwood.storage.Cursor;
import heartwood.storage.KeySpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Merges several layers into one scan. If several layers have the same key, the uppermost layer's
 * row counts; if that is a deletion, the key is skipped. Confined to one thread.
 */
final class MergeCursor implements Cursor {
  /*
   * A run of tombstones costs O(log n), in either direction. There are two kinds of tombstone:
   *
   * 1. No lower layer is on its key, as when a row came and went between two checkpoints. The
   *    layer's index skips to its next live row, but not beyond the next key of the lower layers,
   *    which a later tombstone may shadow.
   * 2. It shadows a lower row. The first scan passes such rows one by one, and records a long run in
   *    the layer's ShadowedRanges. Later scans move the lower layers past that range with a seek.
   *    The tombstones in the range are then of the first kind. So these steps are taken once for
   *    each deletion, not once for each scan.
   *
   * A layer's run may continue over any key that is not live below the layer. It ends when the scan
   * returns a row, or when a higher layer makes it pass rows that the layer has not looked at.
   *
   * A short scan typically meets one long run, as at the head of a queue. A long one meets many
   * short runs, as among the keys of a cache. So after each row, it first tries a few single steps.
   */

  /** A layer prefetches only after this many moves, because most scans end sooner. */
  private static final int MOVES_BEFORE_PREFETCH = 4;

  /** Up to this many rows, single steps are cheaper than a skip. */
  private static final int FEW_ROWS = 16;

  /** Up to this many adjacent tombstones, single steps are cheaper than a search for their end. */
  private static final int FEW_TOMBSTONES = 6;

  /** A shorter skip has cost more than reading its rows in a batch. */
  private static final int MIN_SKIPPED_ROWS = 8;

  /** The layers that still have rows, from the uppermost down. */
  private final List<Layer> layers = new ArrayList<>(4);

  private final byte[] from;
  private final byte[] to;

  /** The bound that the scan moves towards; null if there is none. */
  private final @Nullable KeySpan end;

  private final boolean isForward;
  private final Runnable onTombstone;
  private final LongConsumer onClose;
  private boolean isStarted;

  /** A scan that calls {@link #reuseBuffers} is taken to be long. */
  private boolean isLongScan;

  private @Nullable Layer top;
  private long steps;

  /** A layer and its present key, which is kept because asking the source again is expensive. */
  private static final class Layer {
    final RowSource source;
    final KeySpan key = new KeySpan();
    int movesUntilPrefetch = MOVES_BEFORE_PREFETCH;
    int movesUntilSkip;
    int shortSkips;

    /** Null until a tombstone of the layer shadows a lower row. */
    @Nullable TombstoneRun run;

    Layer(RowSource source) {
      this.source = source;
    }
  }

  /**
   * @param from the lowest key, included; empty: no bound
   * @param to the highest key, excluded; empty: no bound
   * @param sources from the uppermost down; closed with this
   * @param onTombstone runs before a tombstone or a run of them is passed, and may throw
   * @param onClose gets the number of times that a layer was moved
   */
  MergeCursor(
      List<RowSource> sources,
      byte[] from,
      byte[] to,
      boolean isForward,
      Runnable onTombstone,
      LongConsumer onClose) {
    sources.forEach(source -> layers.add(new Layer(source)));
    this.from = from;
    this.to = to;
    byte[] last = isForward ? to : from;
    this.end = last.length == 0 ? null : new KeySpan(last);

    this.isForward = isForward;
    this.onTombstone = onTombstone;
    this.onClose = onClose;
  }

  @Override
  public boolean next() {
    int singleStepsLeft = isLongScan ? FEW_TOMBSTONES : 0;
    if (!isStarted) {
      isStarted = true;
      for (int i = layers.size() - 1; i >= 0; i--) {
        RowSource source = layers.get(i).source;
        stand(i, isForward ? source.seek(from) : source.seekBefore(to));
      }
    } else if (layers.size() == 1) {
      move(0);
    } else if (top != null) {
      pass(top);
    }
    for (; ; ) {
      top = first(0);
      if (top == null) {
        return false;
      }
      if (!top.source.isVisible()) {
        move(layers.indexOf(top)); // Then the layers below decide about the key.
      } else if (top.source instanceof IndexCursor cursor && cursor.isDeletion()) {
        onTombstone.run();
        if (singleStepsLeft > 0) {
          singleStepsLeft--;
          pass(top); // No run is open, because returning a row ends them all.
        } else {
          passTombstone(top, cursor);
        }
      } else {
        finishRuns(0);
        return true;
      }
    }
  }

  @Override
  public boolean advance(int rows) {
    int left = rows;
    while (isForward && left > FEW_ROWS) {
      if (!next()) {
        return false;
      }
      left--;
      left -= maybeSkip(onRow(), left);
    }
    return step(left);
  }

  /** Lets the top layer skip the rows before the next key of any other. Returns their number. */
  private int maybeSkip(Layer layer, int maxRows) {
    if (layer.movesUntilSkip-- > 0) {
      return 0;
    }
    KeySpan limit = end;
    for (Layer other : layers) {
      if (other != layer && (limit == null || isBefore(other.key, limit))) {
        limit = other.key;
      }
    }
    int rows = layer.source.skip(maxRows, limit);
    stand(layers.indexOf(layer), true);
    // One skip may be short because its page ends. Several mean large rows or interleaved layers.
    layer.shortSkips = rows < MIN_SKIPPED_ROWS ? layer.shortSkips + 1 : 0;
    layer.movesUntilSkip = FEW_ROWS * (layer.shortSkips - 1) * layer.shortSkips;
    layer.movesUntilPrefetch = MOVES_BEFORE_PREFETCH;
    return rows;
  }

  private boolean step(int rows) {
    layers.forEach(layer -> layer.movesUntilPrefetch += rows);
    int left = rows;
    for (;
        left > 0 && (top == null || layers.size() > 1 || !top.source.hasOnlyLiveRows());
        left--) {
      if (!next()) {
        return false;
      }
    }
    if (left == 0) {
      return true;
    }
    RowSource only = layers.get(0).source;
    while (left > 0 && (isForward ? only.next() : only.previous())) {
      left--;
    }
    top = stand(0, left == 0) ? top : null;
    return top != null;
  }

  private void passTombstone(Layer layer, IndexCursor cursor) {
    int at = layers.indexOf(layer);
    Layer below = first(at + 1);
    if (below == null || below.key.compareWith(layer.key) != 0) {
      stand(at, cursor.skipTombstones(below == null ? null : below.key.copy(), isForward));
      return;
    }
    finishRuns(at + 1);
    if (layer.run == null) {
      layer.run = cursor.newRun();
    }
    KeySpan farthest = new KeySpan(bytesOf(layer.run.extend(cursor.key(), isForward)));
    for (int i = layers.size() - 1; i > at; i--) {
      movePast(i, farthest);
    }
    move(at);
  }

  /** Moves a layer to its first row beyond a key, unless it is there already. */
  private void movePast(int at, KeySpan key) {
    Layer layer = layers.get(at);
    boolean isOn = true;
    if (isBefore(layer.key, key)) {
      byte[] bytes = key.copy();
      isOn = stand(at, isForward ? layer.source.seek(bytes) : layer.source.seekBefore(bytes));
    }
    while (isOn && layer.key.compareWith(key) == 0) {
      isOn = move(at);
    }
  }

  /** Ends the runs of tombstones of a layer and of those below it. */
  private void finishRuns(int uppermost) {
    for (int i = uppermost; i < layers.size(); i++) {
      finishRun(layers.get(i));
    }
  }

  private void finishRun(Layer layer) {
    if (layer.run != null) {
      layer.run.finish(isForward);
    }
  }

  /**
   * The layer whose row comes next, from the given layer down. Among equal keys it is the highest.
   */
  private @Nullable Layer first(int uppermost) {
    Layer best = null;
    for (int i = uppermost; i < layers.size(); i++) {
      Layer layer = layers.get(i);
      if (best == null || isBefore(layer.key, best.key)) {
        best = layer;
      }
    }
    return best;
  }

  /** Whether the scan reaches one key before another. */
  private boolean isBefore(KeySpan key, KeySpan other) {
    int order = key.compareWith(other);
    return isForward ? order < 0 : order > 0;
  }

  /**
   * Moves all layers past the present key. A run may have the key again, in a later version: that
   * happens while a checkpoint is in the tables but the sealed overlay is still in use.
   */
  private void pass(Layer passed) {
    KeySpan key = passed.key;
    // The key becomes invalid when its own source moves, so that source moves last.
    for (int i = layers.size() - 1; i >= 0; i--) {
      Layer layer = layers.get(i);
      boolean isOn = layer != passed;
      while (isOn && layer.key.compareWith(key) == 0) {
        isOn = move(i);
      }
    }
    move(layers.indexOf(passed));
  }

  private boolean move(int at) {
    Layer layer = layers.get(at);
    RowSource source = layer.source;
    if (isForward && --layer.movesUntilPrefetch == 0) {
      layer.movesUntilPrefetch = source.prefetch();
    }
    return stand(at, isForward ? source.next() : source.previous());
  }

  /** Returns whether the layer has a row within the bounds. If not, closes it. */
  private boolean stand(int at, boolean isOnRow) {
    steps++;
    Layer layer = layers.get(at);
    if (isOnRow) {
      layer.source.pointAtKey(layer.key);
      if (end == null || (layer.key.compareWith(end) < 0) == isForward) {
        return true;
      }
    }
    finishRun(layer);
    layers.remove(at);
    layer.source.close();
    return false;
  }

  static byte[] bytesOf(ByteBuffer key) {
    byte[] bytes = new byte[key.remaining()];
    key.get(key.position(), bytes);
    return bytes;
  }

  /** Compares keys as unsigned bytes. */
  static int compare(ByteBuffer a, ByteBuffer b) {
    int at = a.mismatch(b);
    if (at < 0) {
      return 0;
    }
    if (at >= a.remaining() || at >= b.remaining()) {
      return a.remaining() - b.remaining();
    }
    return (a.get(a.position() + at) & 0xff) - (b.get(b.position() + at) & 0xff);
  }

  @Override
  public ByteBuffer key() {
    return onRow().source.key();
  }

  @Override
  public void reuseBuffers() {
    isLongScan = true;
    layers.forEach(layer -> layer.source.reuseBuffers());
  }

  @Override
  public ByteBuffer value() {
    return onRow().source.value();
  }

  @Override
  public long born() {
    return onRow().source.born();
  }

  private Layer onRow() {
    if (top == null) {
      throw new IllegalStateException("the cursor is not positioned on a row");
    }
    return top;
  }

  @Override
  public void close() {
    layers.forEach(layer -> layer.source.close());
    layers.clear();
    onClose.accept(steps);
  }
}
