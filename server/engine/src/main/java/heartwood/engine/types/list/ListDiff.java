package heartwood.engine.types.list;

import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.SequenceDiff;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares two lists. Equal elements do not show where a list was edited, so each edit leaves a
 * mark in the revision's footprint. Confined to the thread of its keyspace, valid within one
 * command.
 *
 * <pre>
 *   mark   varint index │ varint elements removed there │ varint elements inserted there
 * </pre>
 */
final class ListDiff implements SequenceDiff.Elements<ByteBuffer> {
  /** Longer than any list. */
  private static final long ENDLESS = 1L << 60;

  /** Successive elements that edits have only moved. */
  private record Kept(long oldFrom, long newFrom, long count) {}

  private final ListWalk older;
  private final ListWalk newer;
  private final DiffPage page;

  private ListDiff(ValuePair values, DiffPage page) {
    older = ListValue.open(values.before(), values.was()).walk();
    newer = ListValue.open(values.after(), values.is()).walk();
    this.page = page;
  }

  static void mark(Keyspace keyspace, KeyEntry entry, long index, long removed, long inserted) {
    if (removed + inserted > 0) {
      ByteBuffer mark = ByteBuffer.allocate(3 * Varint.MAX_BYTES);
      Varint.put(mark, index);
      Varint.put(mark, removed);
      Varint.put(mark, inserted);
      keyspace.writer().footprints().add(entry, mark.array(), 0, mark.position());
    }
  }

  static boolean diff(ValuePair values, DiffPage page) {
    List<Kept> kept =
        values.marks() == null
            ? List.of(new Kept(values.was().size(), values.is().size(), ENDLESS))
            : keptBy(values.marks());
    ListDiff elements = new ListDiff(values, page);
    return page.forEach(
        0,
        kept.size(),
        i -> {
          Kept left = i == 0 ? new Kept(0, 0, 0) : kept.get((int) i - 1);
          Kept right = kept.get((int) i);
          return new SequenceDiff(
                  left.oldFrom + left.count,
                  right.oldFrom,
                  left.newFrom + left.count,
                  right.newFrom)
              .diff(elements, page);
        });
  }

  /** What successive edits keep, in O(n log n). The last run goes on beyond the list's end. */
  private static List<Kept> keptBy(List<byte[]> marks) {
    if (marks.isEmpty()) {
      return List.of(new Kept(0, 0, ENDLESS));
    } else if (marks.size() > 1) {
      int half = marks.size() / 2;
      return keptByBoth(keptBy(marks.subList(0, half)), keptBy(marks.subList(half, marks.size())));
    }
    ByteBuffer mark = ByteBuffer.wrap(marks.get(0));
    long index = Varint.get(mark);
    long removed = Varint.get(mark);
    long inserted = Varint.get(mark);
    return List.of(new Kept(0, 0, index), new Kept(index + removed, index + inserted, ENDLESS));
  }

  /** Intersects the runs by their indexes after the first edits and before the second ones. */
  private static List<Kept> keptByBoth(List<Kept> first, List<Kept> second) {
    List<Kept> both = new ArrayList<>();
    for (int i = 0, j = 0; i < first.size() && j < second.size(); ) {
      Kept early = first.get(i);
      Kept late = second.get(j);
      long from = Math.max(early.newFrom, late.oldFrom);
      long to = Math.min(early.newFrom + early.count, late.oldFrom + late.count);
      if (from < to) {
        both.add(
            new Kept(
                early.oldFrom + from - early.newFrom,
                late.newFrom + from - late.oldFrom,
                to - from));
      }
      if (to == early.newFrom + early.count) {
        i++;
      } else {
        j++;
      }
    }
    return both;
  }

  @Override
  public ByteBuffer older(long index) {
    older.moveTo(index);
    return older.get(index);
  }

  @Override
  public ByteBuffer newer(long index) {
    newer.moveTo(index);
    return newer.get(index);
  }

  @Override
  public boolean isSame(ByteBuffer was, ByteBuffer is) {
    return was.equals(is);
  }

  @Override
  public boolean diff(long index, @Nullable ByteBuffer was, @Nullable ByteBuffer is) {
    page.spend(DiffPage.ROW_WORK / 2);
    return page.add("element", Change.text(index), was, is);
  }
}
