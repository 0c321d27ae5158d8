package heartwood.engine.types.list;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.ElementRun;
import heartwood.engine.version.Feature;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The elements of one list: its {@link ListRoot} and the rows below its object. Writes the rows at
 * once; the caller writes the root. Confined to the thread of its keyspace, valid within one
 * command.
 *
 * <pre>
 *   03 │ object id 8 │ 04 │ row number 8   →   11 │ elements, see ElementRun     a chunk
 *                                          →   12 │ parts, see ListPart            a branch
 *                                          →   13 │ n 1 │ n parts │ n filters 4   a branch of chunks
 * </pre>
 *
 * <p>From cluster version 3 on, a branch of chunks has a {@link ListFilter} for each. The root has
 * no filters, because each push and pop writes it.
 *
 * <p>A push adds to the elements at one end of the root. When they exceed {@link #MAX_CHUNK_BYTES}
 * they become a chunk, and when a level of an end has more than {@link #MAX_PARTS} parts, these
 * become a branch. So a push writes no row that was written before. A pop opens the nearest branch,
 * which puts its parts into the root, and then counts how much of a chunk is used up. It deletes a
 * row that has nothing left, but never writes one.
 *
 * <p>A change in the middle replaces one chunk, and the counts in the branches above it. Neighbours
 * are never joined, so the height reflects the list's greatest length since it was last empty.
 *
 * <p>Invariant: each row below the object belongs to exactly one part. So a list that becomes empty
 * has deleted all its rows.
 */
final class ListTree {
  private static final int MAX_CHARGED_BYTES = 4096;

  /** The kind of its rows, whose raw key is {@code 03 │ object id 8 │ 04 │ row number 8}. */
  private static final byte ROW_KIND = 4;

  /**
   * The usual size limit of a chunk. A chunk exceeds it only if it has a single element, or after a
   * change in the middle.
   */
  static final int MAX_CHUNK_BYTES = 128;

  static final int MAX_PARTS = 16;

  private static final byte CHUNK = 0x11;
  private static final byte BRANCH = 0x12;
  private static final byte FILTERED_BRANCH = 0x13;

  private final Keyspace keyspace;
  private final KeyEntry entry;
  private final long objectId;
  private final ListRoot root;

  ListTree(Keyspace keyspace, KeyEntry entry, ListRoot root) {
    this.keyspace = keyspace;
    this.entry = entry;
    this.objectId = entry.objectId();
    this.root = root;
  }

  ListRoot root() {
    return root;
  }

  /** The number of elements in a row; 0 for a branch. */
  static int elementsIn(ByteBuffer row) {
    return row.get(row.position()) == CHUNK
        ? new ElementRun(row, row.position() + 1, row.limit()).count()
        : 0;
  }

  // Reading.

  /** The element at an end. The list must not be empty. */
  ByteBuffer outermost(ListEnd end) {
    Place place = nearest(end);
    ElementRun elements = root.elements(place.side);
    if (place.level > 0) {
      ListPart part = end.of(root.parts(place.side, place.level));
      for (int level = place.level; level > 1; level--) {
        part = end.of(readBranch(part));
      }
      elements = readChunk(part);
    }
    int index = end == ListEnd.LEFT ? 0 : elements.count() - 1;
    return elements.part(index, index + 1).get(0);
  }

  /** A level at one side of the root. Level 0 has the root's own elements. */
  private record Place(ListEnd side, int level) {}

  /** Where the root has the element at an end. */
  private Place nearest(ListEnd end) {
    if (!root.elements(end).isEmpty()) {
      return new Place(end, 0);
    }
    int height = root.height();
    for (int level = 1; level <= height; level++) {
      if (root.hasParts(end, level)) {
        return new Place(end, level);
      }
    }
    return new Place(end.other(), height);
  }

  ElementRun readChunk(ListPart part) {
    return readWholeChunk(part).part(part.skipped(), part.skipped() + (int) part.count());
  }

  /** With the elements that were popped from it. */
  private ElementRun readWholeChunk(ListPart part) {
    ByteBuffer value = read(part);
    requireKind(part, value.get(value.position()), CHUNK);
    return new ElementRun(value, value.position() + 1, value.limit());
  }

  List<ListPart> readBranch(ListPart part) {
    // Stored rows come in several kinds of buffer. With only one kind, the JIT inlines each read.
    ByteBuffer value = ByteBuffer.wrap(KeyLayout.bytes(read(part)));
    byte kind = value.get();
    if (kind != FILTERED_BRANCH) {
      requireKind(part, kind, BRANCH);
      return ListPart.getAll(value, Long.MAX_VALUE);
    }
    List<ListPart> chunks = ListPart.getAll(value, value.get());
    chunks.replaceAll(each -> each.withFilter(value.getInt()));
    return chunks;
  }

  private ByteBuffer read(ListPart part) {
    keyspace.budget().onRow();
    Row row = keyspace.reads().get(rawKey(part.row()));
    if (row == null) {
      throw new IllegalStateException("row " + part.row() + " of a list is missing");
    }
    if (keyspace.has(Feature.CHARGED_COMPUTING)) {
      // Its elements are decoded one by one. A very long row has only one.
      int maxBytes =
          keyspace.has(Feature.SCRIPT_STEP_SETTING) ? MAX_CHARGED_BYTES : Integer.MAX_VALUE;
      keyspace.budget().onComputing(Math.min(row.value().remaining(), maxBytes) / 2);
    }
    return row.value();
  }

  private static void requireKind(ListPart part, byte stored, byte kind) {
    if (stored != kind) {
      throw new IllegalStateException(
          "row " + part.row() + " of a list is of kind " + stored + " (expected: " + kind + ")");
    }
  }

  private byte[] rawKey(long row) {
    return KeyLayout.numberedKey(objectId, ROW_KIND, row);
  }

  // Changing the ends.

  void push(ListEnd end, List<ByteBuffer> elements) {
    for (int next = 0; next < elements.size(); ) {
      next = pushChunk(end, elements, next);
    }
  }

  /** Pushes one element, and those after it that fit into the same chunk. Returns the next one. */
  private int pushChunk(ListEnd end, List<ByteBuffer> elements, int from) {
    ElementRun present = root.elements(end);
    int length = ElementRun.encodedLength(elements.get(from).remaining());
    if (!present.isEmpty() && present.byteCount() + length > MAX_CHUNK_BYTES) {
      root.setElements(end, ElementRun.NONE);
      add(end, 1, writeChunk(root.newRow(), present));
      present = ElementRun.NONE;
    }
    int to = from + 1;
    for (; to < elements.size(); to++) {
      int next = ElementRun.encodedLength(elements.get(to).remaining());
      if (next > MAX_CHUNK_BYTES - present.byteCount() - length) {
        break;
      }
      length += next;
    }
    ElementRun more = present.plus(end == ListEnd.RIGHT, elements.subList(from, to), length);
    if (more.byteCount() > MAX_CHUNK_BYTES) {
      add(end, 1, writeChunk(root.newRow(), more));
    } else {
      root.setElements(end, more);
    }
    return to;
  }

  private void add(ListEnd end, int level, ListPart part) {
    root.level(end, level).add(part);
    maybeRaise(end, level);
  }

  /**
   * If a level has too many parts, moves those farthest from the end into a new branch. The rest
   * stay, so that a list that grows and shrinks at one end has short branches.
   */
  private void maybeRaise(ListEnd end, int level) {
    while (root.level(end, level).count() > MAX_PARTS) {
      List<ListPart> parts = root.parts(end, level);
      int from = end == ListEnd.LEFT ? parts.size() - MAX_PARTS : 0;
      List<ListPart> farthest = parts.subList(from, from + MAX_PARTS);
      ListPart branch = writeBranch(root.newRow(), farthest, level == 1);
      farthest.clear();
      add(end, level + 1, branch);
    }
  }

  /** Removes {@code count} elements from one end. The list must have at least that many. */
  void drop(ListEnd end, long count) {
    long rest = count;
    while (rest > 0) {
      Place place = nearest(end);
      rest -=
          place.level == 0
              ? dropElements(place.side, end, rest)
              : dropPart(root.parts(place.side, place.level), place.level, end, rest);
    }
  }

  /**
   * Drops up to {@code max} of the elements that the root holds at {@code near}, starting from the
   * side {@code end}.
   */
  private int dropElements(ListEnd near, ListEnd end, long max) {
    ElementRun present = root.elements(near);
    int presentCount = present.count();
    int count = (int) Math.min(max, presentCount);
    if (count == 0) {
      throw new IllegalStateException("more elements are dropped than the list has");
    }
    root.setElements(
        near,
        end == ListEnd.LEFT
            ? present.part(count, presentCount)
            : present.part(0, presentCount - count));
    return count;
  }

  /** Drops a part as a whole, opens a branch, or uses up some of a chunk. */
  private long dropPart(List<ListPart> parts, int level, ListEnd end, long max) {
    ListPart part = end.remove(parts);
    if (part.count() <= max) {
      deleteRows(part, level);
      return part.count();
    }
    if (level > 1) {
      root.parts(end, level - 1).addAll(readBranch(part));
      deleteRow(part);
      return 0;
    }
    int skipped = part.skipped() + (end == ListEnd.LEFT ? (int) max : 0);
    end.add(parts, new ListPart(part.row(), part.count() - max, skipped));
    return max;
  }

  private void deleteRows(ListPart part, int level) {
    if (level > 1) {
      for (ListPart below : readBranch(part)) {
        deleteRows(below, level - 1);
      }
    }
    deleteRow(part);
  }

  /** Empties the popped elements in chunks. Their number stays, so no branch changes. */
  void clearRemains() {
    for (int level = 1; level <= root.height(); level++) {
      for (ListEnd end : ListEnd.values()) {
        clearRemains(root.parts(end, level), level);
      }
    }
  }

  private void clearRemains(List<ListPart> parts, int level) {
    for (ListPart part : parts) {
      if (level > 1) {
        clearRemains(readBranch(part), level - 1);
        continue;
      }
      ElementRun stored = readWholeChunk(part);
      if (stored.count() > part.count()) {
        List<ByteBuffer> elements =
            new ArrayList<>(Collections.nCopies(part.skipped(), ByteBuffer.allocate(0)));
        elements.addAll(readChunk(part).views());
        ElementRun cleared = ElementRun.of(elements);
        if (cleared.byteCount() < stored.byteCount()) {
          keyspace.writer().refreshElement(entry, rawKey(part.row()), chunkRow(cleared));
        }
      }
    }
  }

  // Changing the middle.

  /**
   * Replaces the elements at a walk's current position. The walk must then begin again.
   *
   * @param elements the replacements; may be empty, and may contain views of the rows read so far
   */
  void replace(ListWalk walk, List<ByteBuffer> elements) {
    List<ElementRun> chunks = chunksOf(elements);
    if (walk.steps().isEmpty()) {
      replaceInRoot(walk.end(), chunks);
      return;
    }
    ListWalk.Step step = walk.steps().get(walk.steps().size() - 1);
    List<ListPart> changed = rewrite(step.part(), chunks, this::writeChunk);
    for (int i = walk.steps().size() - 1; i >= 0; i--) {
      step = walk.steps().get(i);
      if (changed.equals(List.of(step.part()))) {
        return;
      }
      step.replacePart(changed);
      if (i > 0) {
        ListPart branch = walk.steps().get(i - 1).part();
        boolean hasChunks = i == walk.steps().size() - 1;
        changed =
            rewrite(
                branch, groupsOf(step.parts()), (row, parts) -> writeBranch(row, parts, hasChunks));
      }
    }
    maybeRaise(walk.end(), walk.steps().size());
  }

  private void replaceInRoot(ListEnd end, List<ElementRun> chunks) {
    boolean isSmall =
        chunks.isEmpty() || (chunks.size() == 1 && chunks.get(0).byteCount() <= MAX_CHUNK_BYTES);
    if (isSmall) {
      root.setElements(end, chunks.isEmpty() ? ElementRun.NONE : chunks.get(0));
      return;
    }
    root.setElements(end, ElementRun.NONE);
    for (int i = 0; i < chunks.size(); i++) {
      ElementRun chunk = chunks.get(end == ListEnd.RIGHT ? i : chunks.size() - 1 - i);
      add(end, 1, writeChunk(root.newRow(), chunk));
    }
  }

  /** One chunk, or several if the elements have become too long for one. */
  private static List<ElementRun> chunksOf(List<ByteBuffer> elements) {
    ElementRun all = ElementRun.of(elements);
    if (all.isEmpty()) {
      return List.of();
    }
    if (all.byteCount() <= 2 * MAX_CHUNK_BYTES) {
      return List.of(all);
    }
    List<ElementRun> chunks = new ArrayList<>();
    int first = 0;
    int bytes = 0;
    for (int i = 0; i < elements.size(); i++) {
      int length = ElementRun.encodedLength(elements.get(i).remaining());
      if (i > first && bytes + length > MAX_CHUNK_BYTES) {
        chunks.add(all.part(first, i));
        first = i;
        bytes = 0;
      }
      bytes += length;
    }
    chunks.add(all.part(first, elements.size()));
    return chunks;
  }

  /** Groups the parts into one branch, or into two if there are too many. */
  private static List<List<ListPart>> groupsOf(List<ListPart> parts) {
    if (parts.isEmpty()) {
      return List.of();
    }
    int middle = parts.size() / 2;
    return parts.size() <= 2 * MAX_PARTS
        ? List.of(parts)
        : List.of(parts.subList(0, middle), parts.subList(middle, parts.size()));
  }

  /** Writes pieces in place of a part. The first of them takes the part's row. */
  private <T> List<ListPart> rewrite(ListPart part, List<T> pieces, Writer<T> writer) {
    if (pieces.isEmpty()) {
      deleteRow(part);
      return List.of();
    }
    List<ListPart> written = new ArrayList<>();
    for (T piece : pieces) {
      written.add(writer.write(written.isEmpty() ? part.row() : root.newRow(), piece));
    }
    return written;
  }

  // Rows.

  @FunctionalInterface
  private interface Writer<T> {
    ListPart write(long row, T content);
  }

  private ListPart writeChunk(long row, ElementRun elements) {
    keyspace.writer().putElement(entry, rawKey(row), chunkRow(elements));
    ListPart chunk = new ListPart(row, elements.count(), 0);
    return hasFilters() ? chunk.withFilter(ListFilter.of(elements)) : chunk;
  }

  private static byte[] chunkRow(ElementRun elements) {
    return elements.putInto(ByteBuffer.allocate(1 + elements.byteCount()).put(CHUNK)).array();
  }

  private boolean hasFilters() {
    return keyspace.has(Feature.LIST_FILTERS);
  }

  private int filterOf(ListPart chunk) {
    return chunk.filter() == ListFilter.UNKNOWN ? ListFilter.of(readChunk(chunk)) : chunk.filter();
  }

  private ListPart writeBranch(long row, List<ListPart> parts, boolean hasChunks) {
    ByteBuffer target =
        ByteBuffer.allocate(2 + parts.size() * (ListPart.MAX_BYTES + Integer.BYTES));
    if (hasChunks && hasFilters()) {
      ListPart.putAll(target.put(FILTERED_BRANCH).put((byte) parts.size()), parts);
      parts.forEach(each -> target.putInt(filterOf(each)));
    } else {
      ListPart.putAll(target.put(BRANCH), parts);
    }
    byte[] value = Arrays.copyOf(target.array(), target.position());
    keyspace.writer().putElement(entry, rawKey(row), value);
    return new ListPart(row, ListPart.count(parts), 0);
  }

  private void deleteRow(ListPart part) {
    keyspace.writer().deleteExistingElement(entry, rawKey(part.row()));
  }
}
