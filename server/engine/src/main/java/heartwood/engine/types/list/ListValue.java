package heartwood.engine.types.list;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Value;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.ValueComparison.Result;
import heartwood.engine.keyspace.collection.BulkRemoval;
import heartwood.engine.keyspace.collection.ElementRun;
import heartwood.engine.keyspace.collection.SizeSample;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * A list. The elements near both ends are in the metadata row, all others in rows under an object
 * id: see {@link ListRoot} and {@link ListTree}. Confined to the thread of its keyspace, valid
 * within one command.
 *
 * <p>What each operation costs: a push or a pop writes the metadata row, and one more row for about
 * every 128 bytes. Reading, replacing and inserting at an index takes a number of rows that grows
 * with the logarithm of the size.
 */
public final class ListValue implements Value {
  /** Redis keeps a list of up to this many bytes in one listpack: list-max-listpack-size -2. */
  private static final int MAX_LISTPACK_BYTES = 8192;

  /** The overhead of a listpack: its header, and the typical extra bytes per element. */
  private static final int LISTPACK_HEAD_BYTES = 7;

  private static final int LISTPACK_ELEMENT_BYTES = 2;

  /** The most non-empty elements that normally fit in a row. Used for estimates. */
  private static final int ELEMENTS_A_ROW = 64;

  /** In the steps of {@code ReadBudget}. A change needs a cluster version. */
  private static final int STEPS_A_COMPARISON = 30;

  /** What comparing an element costs in addition to its bytes. One row holds many of them. */
  private static final int COMPARED_ELEMENT_BYTES = 8;

  @FunctionalInterface
  private interface Visitor {
    /** Returns whether to continue a scan, or to keep the element in a copy. */
    boolean element(long index, ByteBuffer element);
  }

  private final Keyspace keyspace;
  private final KeyEntry entry;
  private ListTree tree;

  private ListValue(Keyspace keyspace, KeyEntry entry) {
    this.keyspace = keyspace;
    this.entry = entry;
    if (entry.exists()) {
      byte[] root = KeyLayout.bytes(entry.payload()); // It is used after writes.
      entry.setPayload(root, 0, root.length);
      tree = new ListTree(keyspace, entry, new ListRoot(root));
    } else {
      tree = new ListTree(keyspace, entry, new ListRoot());
    }
  }

  /** The list under a key, or an empty handle; throws WRONGTYPE. */
  public static ListValue open(Keyspace keyspace, byte[] key) {
    return open(keyspace, keyspace.find(key));
  }

  public static ListValue open(Keyspace keyspace, KeyEntry entry) {
    entry.requireTypeOrAbsent(ListType.LIST);
    return new ListValue(keyspace, entry);
  }

  /** An empty list. Its first element replaces the key's old value, whatever its type. */
  public static ListValue over(Keyspace keyspace, KeyEntry entry) {
    entry.setAbsent();
    return new ListValue(keyspace, entry);
  }

  public boolean exists() {
    return entry.exists();
  }

  public KeyEntry entry() {
    return entry;
  }

  public long size() {
    return entry.size();
  }

  // Reading. Views of elements are valid until the next write.

  ListWalk walk() {
    return new ListWalk(tree);
  }

  /** The element at an index, which must exist. */
  public ByteBuffer get(long index) {
    ListWalk walk = new ListWalk(tree);
    walk.moveTo(index);
    return walk.get(index);
  }

  /** The element at an end of a list that exists. */
  ByteBuffer outermost(ListEnd end) {
    return tree.outermost(end);
  }

  /** Visits the elements {@code from <= index < to}. */
  public void forEach(long from, long to, Consumer<ByteBuffer> visitor) {
    forEachRun(from, to, run -> run.forEach(visitor));
  }

  /** Replies with each of the elements {@code from <= index < to}. */
  void reply(long from, long to, ReplySink reply) {
    forEachRun(from, to, run -> run.reply(reply));
  }

  private void forEachRun(long from, long to, Consumer<ElementRun> visitor) {
    keyspace.budget().willVisit((to - from) / ELEMENTS_A_ROW);
    ListWalk walk = new ListWalk(tree);
    for (long i = from; i < to; i = walk.to()) {
      walk.moveTo(i);
      visitor.accept(walk.elements(i, to));
    }
  }

  /** Visits up to {@code max} elements, beginning at an end. */
  public void scan(ListEnd end, long max, Consumer<ByteBuffer> visitor) {
    scan(
        end,
        max,
        (index, element) -> {
          visitor.accept(element);
          return true;
        });
  }

  private void scan(ListEnd end, long max, Visitor visitor) {
    ListWalk walk = new ListWalk(tree);
    long size = size();
    for (long i = 0; i < Math.min(max, size); i++) {
      long index = end == ListEnd.LEFT ? i : size - 1 - i;
      walk.moveTo(index);
      if (!visitor.element(index, walk.get(index))) {
        return;
      }
    }
  }

  /**
   * Finds elements that are equal to a value.
   *
   * @param end where to begin
   * @param max how many elements to compare at most
   * @param visitor gets the index of each, and returns whether to continue
   */
  public void search(ListEnd end, long max, ByteBuffer value, LongPredicate visitor) {
    int bits = ListFilter.bitsOf(value);
    ListWalk walk = new ListWalk(tree);
    long size = size();
    long passed = 0;
    while (passed < Math.min(max, size)) {
      long index = end == ListEnd.LEFT ? passed : size - 1 - passed;
      walk.moveTo(index);
      if (!walk.mayContain(bits)) {
        passed = end == ListEnd.LEFT ? walk.to() : size - walk.from();
        continue;
      }
      chargeComparisons(1);
      if (walk.get(index).equals(value) && !visitor.test(index)) {
        return;
      }
      passed++;
    }
  }

  /**
   * Ends a dry run that passes too many elements. Those that a filter rules out are not charged.
   */
  private void requireShortSearch(long elementCount) {
    if (keyspace.command().isDryRun()) {
      keyspace.budget().requireShort(elementCount * STEPS_A_COMPARISON / ReadBudget.STEPS_A_ROW);
    }
  }

  private void chargeComparisons(int count) {
    if (keyspace.has(Feature.CHARGED_COMPUTING)) {
      keyspace.budget().onComputing((long) STEPS_A_COMPARISON * count);
    }
  }

  /** The index of the first element that is equal to a value, or -1. */
  public long indexOf(ByteBuffer value) {
    long[] found = {-1};
    search(
        ListEnd.LEFT,
        Long.MAX_VALUE,
        value,
        index -> {
          found[0] = index;
          return false;
        });
    return found[0];
  }

  /**
   * Compares by index, because the same elements may be in other rows. The position is an index.
   */
  static Result compare(ValueComparison values) {
    long size = values.is().size();
    if (size != values.was().size()) {
      return Result.DIFFERENT;
    }
    ListWalk left = new ListWalk(open(values.keyspace(), values.is()).tree);
    ListWalk right = new ListWalk(open(values.then(), values.was()).tree);
    byte[] from = values.position();
    for (long i = from.length == 0 ? 0 : ByteBuffer.wrap(from).getLong(); i < size; i++) {
      left.moveTo(i);
      ByteBuffer element = left.get(i);
      if (!values.slice().tryTake(COMPARED_ELEMENT_BYTES + (long) element.remaining())) {
        return values.unfinishedAt(ByteBuffer.allocate(Long.BYTES).putLong(i).array());
      }
      right.moveTo(i);
      if (!element.equals(right.get(i))) {
        return Result.DIFFERENT;
      }
    }
    return Result.SAME;
  }

  @Override
  public long estimatedBytes(long samples) {
    SizeSample sample = new SizeSample(2);
    forEach(0, Math.min(samples, size()), element -> sample.add(element.remaining()));
    return sample.scaledTo(size());
  }

  @Override
  public String encoding() {
    long[] bytes = {LISTPACK_HEAD_BYTES + size() * LISTPACK_ELEMENT_BYTES};
    if (bytes[0] <= MAX_LISTPACK_BYTES) {
      scan(
          ListEnd.LEFT,
          Long.MAX_VALUE,
          (index, element) -> {
            bytes[0] += element.remaining();
            return bytes[0] <= MAX_LISTPACK_BYTES;
          });
    }
    return bytes[0] <= MAX_LISTPACK_BYTES ? "listpack" : "quicklist";
  }

  // Writing.

  /** Adds elements at an end, one after the other. */
  public void push(ListEnd end, List<ByteBuffer> elements) {
    if (!entry.exists()) {
      entry.setObject(ListType.LIST, keyspace.writer().rows().newObjectId());
      tree = new ListTree(keyspace, entry, new ListRoot());
    }
    keyspace.writer().touch(entry);
    tree.push(end, elements);
    ListDiff.mark(keyspace, entry, end == ListEnd.LEFT ? 0 : size(), 0, elements.size());
    save(size() + elements.size());
  }

  /** Removes {@code count} elements from one end. The list must have at least that many. */
  public void drop(ListEnd end, long count) {
    if (end == ListEnd.LEFT) {
      keep(count, size());
    } else {
      keep(0, size() - count);
    }
  }

  /** Keeps only the elements {@code from <= index < to}. Deletes the key if none remain. */
  public void keep(long from, long to) {
    long size = size();
    long kept = to - from;
    long removed = size - kept;
    if (removed == 0) {
      return;
    }
    if (BulkRemoval.hasFewerElements(kept, removed)
        && (!keyspace.has(Feature.BULK_REMOVAL) || isCopySmaller(bytesOf(from, to), removed))) {
      moveToNewObject(from, to, kept, (index, element) -> true);
      return;
    }
    keyspace.writer().touch(entry);
    tree.drop(ListEnd.LEFT, from);
    tree.drop(ListEnd.RIGHT, size - to);
    ListDiff.mark(keyspace, entry, to, size - to, 0);
    ListDiff.mark(keyspace, entry, 0, from, 0);
    save(kept);
  }

  private long bytesOf(long from, long to) {
    long[] bytes = {0};
    forEach(from, to, element -> bytes[0] += element.remaining());
    return bytes[0];
  }

  /** Removed elements share their rows, unless they are long. */
  private static boolean isCopySmaller(long keptBytes, long removed) {
    return BulkRemoval.hasFewerBytes(keptBytes, removed / 4);
  }

  /**
   * Copies elements of a range to a new object, and leaves the old rows to the sweep.
   *
   * @param count how many elements of the range {@code isKept} accepts
   */
  private void moveToNewObject(long from, long to, long count, Visitor isKept) {
    if (count == 0) {
      keyspace.writer().remove(entry);
      return;
    }
    ListWalk walk = new ListWalk(tree);
    keyspace.writer().touch(entry);
    entry.setObjectId(keyspace.writer().rows().newObjectId());
    tree = new ListTree(keyspace, entry, new ListRoot());
    for (long i = from; i < to; i = walk.to()) {
      walk.moveTo(i);
      ElementRun kept = walk.elements(i, to);
      long index = i;
      for (ByteBuffer element : kept.copy().views()) {
        if (isKept.element(index++, element)) {
          tree.push(ListEnd.RIGHT, List.of(element));
        }
      }
    }
    save(count);
  }

  void clearRemains() {
    tree.clearRemains();
  }

  /** Moves the element at one end to an end of the same list. */
  public void rotate(ListEnd from, ListEnd to) {
    byte[] element = KeyLayout.bytes(outermost(from));
    keyspace.writer().touch(entry);
    tree.drop(from, 1);
    tree.push(to, List.of(ByteBuffer.wrap(element)));
    ListDiff.mark(keyspace, entry, from == ListEnd.LEFT ? 0 : size() - 1, 1, 0);
    ListDiff.mark(keyspace, entry, to == ListEnd.LEFT ? 0 : size() - 1, 0, 1);
    save(size());
  }

  /** Replaces the element at an index, which must exist. */
  public void set(long index, ByteBuffer element) {
    change(index, (elements, position) -> elements.set(position, element));
    ListDiff.mark(keyspace, entry, index, 1, 1);
    save(size());
  }

  /** Inserts an element before or after the one at an index, which must exist. */
  public void insert(long index, boolean isAfter, ByteBuffer element) {
    change(index, (elements, position) -> elements.add(position + (isAfter ? 1 : 0), element));
    ListDiff.mark(keyspace, entry, index + (isAfter ? 1 : 0), 0, 1);
    save(size() + 1);
  }

  @FunctionalInterface
  private interface Change {
    void apply(List<ByteBuffer> elements, int position);
  }

  private void change(long index, Change change) {
    keyspace.writer().touch(entry);
    ListWalk walk = new ListWalk(tree);
    walk.moveTo(index);
    List<ByteBuffer> elements = walk.elements().views();
    change.apply(elements, (int) (index - walk.from()));
    tree.replace(walk, elements);
  }

  /**
   * Removes elements that are equal to a value, and deletes the key if none remain.
   *
   * @param end where to begin
   * @param max how many to remove at most
   * @return how many were removed
   */
  public long remove(ListEnd end, long max, ByteBuffer value) {
    if (!keyspace.has(Feature.BULK_REMOVAL) || Math.min(max, size()) <= BulkRemoval.MANY_ELEMENTS) {
      return removeInPlace(end, end == ListEnd.LEFT ? 0 : size() - 1, max, value);
    }
    requireShortSearch(size());
    LongSummaryStatistics matches = new LongSummaryStatistics();
    search(
        end,
        Long.MAX_VALUE,
        value,
        index -> {
          matches.accept(index);
          return matches.getCount() < max;
        });
    long count = matches.getCount();
    long lowest = matches.getMin();
    long highest = matches.getMax();
    if (!BulkRemoval.hasFewerElements(size() - count, count)
        || !isCopySmaller(bytesOf(0, size()) - count * value.remaining(), count)) {
      return removeInPlace(end, end == ListEnd.LEFT ? lowest : highest, count, value);
    }
    moveToNewObject(
        0,
        size(),
        size() - count,
        (index, element) -> index < lowest || index > highest || !element.equals(value));
    return count;
  }

  /** Rewrites the chunks that have the value, beginning with the chunk of the given index. */
  private long removeInPlace(ListEnd end, long firstIndex, long max, ByteBuffer value) {
    int bits = ListFilter.bitsOf(value);
    long removed = 0;
    long size = size();
    long next = firstIndex;
    ListWalk walk = new ListWalk(tree);
    while (removed < max && next >= 0 && next < size) {
      requireShortSearch(Math.abs(next - firstIndex));
      walk.moveTo(next);
      long from = walk.from();
      List<ByteBuffer> present = walk.mayContain(bits) ? walk.elements().views() : List.of();
      chargeComparisons(present.size());
      if (!present.contains(value)) {
        next = end == ListEnd.LEFT ? walk.to() : from - 1;
        continue;
      }
      List<ByteBuffer> rest = without(present, value, end, max - removed);
      next = end == ListEnd.LEFT ? from + rest.size() : from - 1;
      keyspace.writer().touch(entry);
      tree.replace(walk, rest);
      ListDiff.mark(keyspace, entry, from, present.size(), rest.size());
      walk = new ListWalk(tree);
      removed += present.size() - rest.size();
      size -= present.size() - rest.size();
    }
    if (removed > 0) {
      save(size);
    }
    return removed;
  }

  private static List<ByteBuffer> without(
      List<ByteBuffer> elements, ByteBuffer value, ListEnd end, long max) {
    List<ByteBuffer> rest = new ArrayList<>();
    long removed = 0;
    for (int i = 0; i < elements.size(); i++) {
      ByteBuffer element = elements.get(end == ListEnd.LEFT ? i : elements.size() - 1 - i);
      if (removed < max && element.equals(value)) {
        removed++;
      } else {
        end.other().add(rest, element);
      }
    }
    return rest;
  }

  /** Stores the changed root in the entry, so that it is written with the metadata row. */
  private void save(long size) {
    if (size == 0) {
      keyspace.writer().removeEmptied(entry);
      return;
    }
    entry.setSize(size);
    tree.root().saveIn(entry);
  }
}
