package heartwood.storage.version;

import heartwood.storage.Past;
import heartwood.storage.RowKinds;
import heartwood.storage.Sender;
import heartwood.storage.history.ChangeList;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the changes in a range of revisions: first those in the tables, then those in the
 * overlays. Confined to the thread of its layers.
 */
final class ListedChanges implements Past.Changes {
  private final Layers layers;
  private final UnaryOperator<ByteBuffer> expander;
  private final long after;
  private final long to;

  /** Null if the tables have no more changes in the range. */
  private ChangeList.@Nullable Reader tables;

  private @Nullable Overlay overlay;

  /** The position in the overlay's list of changes. */
  private int at;

  private boolean isClosed;

  ListedChanges(Layers layers, ChangeList changeList, RowKinds kinds, long after, long to) {
    this.layers = layers;
    this.expander = kinds.expander(this::storedValue);
    this.after = after;
    this.to = to;
    if (after < layers.tablesRevision()) {
      tables = changeList.reader(layers.reader(), after, layers.tablesRevision());
    } else {
      enterOverlays();
    }
    layers.cursorOpened();
  }

  /**
   * A key's current stored value, or null. It counts no visit: that would make a read's cost depend
   * on this node's checkpoints.
   */
  private @Nullable ByteBuffer storedValue(byte[] key) {
    ByteBuffer row = layers.currentRow(key);
    return row == null ? null : CurrentRow.value(row);
  }

  @Override
  public long skip(long count) {
    if (tables != null) {
      return tables.skip(count);
    }
    if (overlay == null || count == 0) {
      return 0;
    }
    if (overlay != layers.active() && at + 1 == layers.log(overlay).changeCount()) {
      enter(layers.active());
    }
    long skipped = Math.min(count, layers.log(overlay).firstChangeAfter(after + 1) - (at + 1L));
    at += (int) skipped;
    return skipped;
  }

  @Override
  public boolean next() {
    layers.visit();
    ChangeList.Reader inTables = tables;
    if (inTables != null) {
      if (inTables.next()) {
        return inTables.revision() <= to;
      }
      inTables.close();
      tables = null;
      enterOverlays();
    }
    while (overlay != null) {
      at++;
      OverlayLog log = layers.log(overlay);
      if (at < log.changeCount()) {
        return log.changeRevision(at) <= to;
      }
      enter(overlay == layers.active() ? null : layers.active());
    }
    return false;
  }

  private void enterOverlays() {
    Overlay sealed = layers.sealed();
    enter(sealed == null ? layers.active() : sealed);
  }

  /** Positions the iterator before the first change that has not been returned yet. */
  private void enter(@Nullable Overlay next) {
    overlay = next;
    if (next != null) {
      at = layers.log(next).firstChangeAfter(Math.max(after, layers.tablesRevision())) - 1;
    }
  }

  private Overlay requireOverlay() {
    Overlay present = overlay;
    if (present == null) {
      throw new IllegalStateException("the walk is not positioned on a change");
    }
    return present;
  }

  @Override
  public long revision() {
    return tables != null ? tables.revision() : layers.log(requireOverlay()).changeRevision(at);
  }

  @Override
  public int operation() {
    return tables != null ? tables.operation() : layers.log(requireOverlay()).changeOperation(at);
  }

  @Override
  public int author() {
    return tables != null ? tables.author() : layers.log(requireOverlay()).changeAuthor(at);
  }

  @Override
  public Sender sender() {
    return tables != null ? tables.sender() : layers.log(requireOverlay()).changeSender(at);
  }

  @Override
  public ByteBuffer key() {
    if (tables != null) {
      return expander.apply(tables.key());
    }
    Overlay present = requireOverlay();
    return present.key(layers.log(present).changeRow(at));
  }

  @Override
  public ByteBuffer listedKey() {
    return tables != null ? tables.key() : key();
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      if (tables != null) {
        tables.close();
        tables = null;
      }
      overlay = null;
      layers.cursorClosed();
    }
  }
}
