package heartwood.engine.types.stream;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one stream, without those that it has unlinked: entries up to {@link
 * StreamHead#lastUnlinked}, and rows with the number of no group. A cursor seeks past such a range.
 * Confined to the thread of its view, valid while the stream does not change.
 *
 * <p>In the history, only some nodes may still have unlinked rows. So this counts no steps for
 * them.
 */
final class LinkedRows implements ReadTxn {
  private record Range(byte[] from, byte[] to) {}

  private final ReadTxn view;
  private final long objectId;
  private final StreamId lastUnlinked;

  /**
   * The numbers that existing groups use in the keys of their rows; null until they are first
   * needed.
   */
  private @Nullable Set<Long> numbers;

  private LinkedRows(ReadTxn view, long objectId, StreamId lastUnlinked) {
    this.view = view;
    this.objectId = objectId;
    this.lastUnlinked = lastUnlinked;
  }

  static ReadTxn of(ReadTxn view, long objectId, StreamHead head) {
    return head.hasUnlinkedRows ? new LinkedRows(view, objectId, head.lastUnlinked) : view;
  }

  @Override
  public @Nullable Row get(byte[] key) {
    return unlinkedAround(ByteBuffer.wrap(key)) == null ? view.get(key) : null;
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return new LinkedCursor(new Range(from, to), false);
  }

  @Override
  public Cursor scanReverse(byte[] from, byte[] to) {
    return new LinkedCursor(new Range(from, to), true);
  }

  /** The unlinked range that contains a raw key, or null if that row is linked. */
  private @Nullable Range unlinkedAround(ByteBuffer rawKey) {
    byte kind = StreamLayout.kindOf(rawKey);
    if (kind == StreamLayout.ENTRY && !StreamLayout.idOf(rawKey).isAfter(lastUnlinked)) {
      return new Range(
          KeyLayout.elementPosition(objectId, kind),
          KeyLayout.after(StreamLayout.entryKey(objectId, lastUnlinked)));
    }
    if (!StreamLayout.hasGroupNumber(kind)) {
      return null;
    }
    long number = rawKey.getLong(rawKey.position() + KeyLayout.ELEMENT_HEAD);
    if (numbers().contains(number)) {
      return null;
    }
    byte[] prefix = KeyLayout.numberedKey(objectId, kind, number);
    return new Range(prefix, KeyLayout.after(prefix));
  }

  private Set<Long> numbers() {
    if (numbers == null) {
      numbers = new HashSet<>();
      byte[] begin = KeyLayout.elementPosition(objectId, StreamLayout.GROUP);
      try (Cursor groups = view.scan(begin, KeyLayout.after(begin))) {
        while (groups.next()) {
          numbers.addAll(StreamGroup.numbersIn(groups.value()));
        }
      }
    }
    return numbers;
  }

  private final class LinkedCursor implements Cursor {
    private final Range bounds;
    private final boolean isReverse;
    private Cursor rows;

    LinkedCursor(Range bounds, boolean isReverse) {
      this.bounds = bounds;
      this.isReverse = isReverse;
      rows = open(bounds);
    }

    private Cursor open(Range range) {
      return isReverse ? view.scanReverse(range.from, range.to) : view.scan(range.from, range.to);
    }

    @Override
    public boolean next() {
      while (rows.next()) {
        Range unlinked = unlinkedAround(rows.key());
        if (unlinked == null) {
          return true;
        }
        Range rest =
            isReverse ? new Range(bounds.from, unlinked.from) : new Range(unlinked.to, bounds.to);
        if (Arrays.compareUnsigned(rest.from, rest.to) >= 0) {
          return false;
        }
        rows.close();
        rows = open(rest);
      }
      return false;
    }

    @Override
    public ByteBuffer key() {
      return rows.key();
    }

    @Override
    public ByteBuffer value() {
      return rows.value();
    }

    @Override
    public long born() {
      return rows.born();
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
