package heartwood.engine.types.list;

import heartwood.engine.keyspace.collection.ElementRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the elements of a list by their index, in any order. Neighbours are found without reading a
 * row again. Confined to the thread of its keyspace, valid until the next write.
 */
final class ListWalk {
  /**
   * One level of the path to a chunk: a sequence of parts, and the position of the part that
   * contains the chunk.
   */
  static final class Step {
    private final List<ListPart> parts;

    /** The index of the first element of the first part, and the one after the last. */
    private final long from;

    private final long to;

    private int position;

    /** The index of the first element of the part at the position. */
    private long partFrom;

    Step(List<ListPart> parts, long from) {
      this.parts = parts;
      this.from = from;
      this.to = from + ListPart.count(parts);
      this.partFrom = from;
    }

    boolean contains(long index) {
      return from <= index && index < to;
    }

    void moveTo(long index) {
      while (index < partFrom) {
        position--;
        partFrom -= part().count();
      }
      while (index >= partFrom + part().count()) {
        partFrom += part().count();
        position++;
      }
    }

    List<ListPart> parts() {
      return parts;
    }

    ListPart part() {
      return parts.get(position);
    }

    /** Replaces the current part with the given parts. */
    void replacePart(List<ListPart> others) {
      parts.remove(position);
      parts.addAll(position, others);
    }
  }

  private final ListTree tree;

  /** From the root down to the chunk; empty while the walk is on elements of the root. */
  private final List<Step> steps = new ArrayList<>();

  /** The end and level of the root at which the path begins. */
  private ListEnd end = ListEnd.LEFT;

  private int level;

  /** Null while the current chunk has not been read. */
  private @Nullable ElementRun elements = ElementRun.NONE;

  private long from;
  private long to;

  ListWalk(ListTree tree) {
    this.tree = tree;
  }

  /** Moves to the chunk or root elements that contain the index, which must exist. */
  void moveTo(long index) {
    if (from <= index && index < to) {
      return;
    }
    while (!steps.isEmpty() && !last().contains(index)) {
      steps.remove(steps.size() - 1);
    }
    if (steps.isEmpty() && enterRoot(index)) {
      return;
    }
    while (true) {
      Step step = last();
      step.moveTo(index);
      ListPart part = step.part();
      boolean isChunk = steps.size() == level;
      if (isChunk) {
        from = step.partFrom;
        to = from + part.count();
        elements = null;
        return;
      }
      steps.add(new Step(tree.readBranch(part), step.partFrom));
    }
  }

  /**
   * Moves to the root's own elements and returns true if they contain the index. Otherwise adds the
   * first step of the path.
   */
  private boolean enterRoot(long index) {
    ListRoot root = tree.root();
    int height = root.height();
    long next = 0;
    for (ListEnd side : ListEnd.values()) {
      boolean isLeft = side == ListEnd.LEFT;
      for (int i = 0; i <= height; i++) {
        int here = isLeft ? i : height - i;
        long count =
            here == 0 ? root.elements(side).count() : ListPart.count(root.parts(side, here));
        if (index < next + count) {
          end = side;
          level = here;
          if (here > 0) {
            steps.add(new Step(root.parts(side, here), next));
            return false;
          }
          elements = root.elements(side);
          from = next;
          to = next + count;
          return true;
        }
        next += count;
      }
    }
    throw new IllegalStateException("index " + index + " of a list with " + next + " elements");
  }

  private Step last() {
    return steps.get(steps.size() - 1);
  }

  /** A view of the element at an index that the walk has moved to. */
  ByteBuffer get(long index) {
    return elements().get((int) (index - from));
  }

  ElementRun elements() {
    if (elements == null) {
      elements = tree.readChunk(last().part());
    }
    return elements;
  }

  /** Those of {@link #elements()} with {@code first <= index < limit}. The first is among them. */
  ElementRun elements(long first, long limit) {
    return first == from && limit >= to
        ? elements()
        : elements().part((int) (first - from), (int) (Math.min(limit, to) - from));
  }

  /** Whether {@link #elements()} may have an element with these {@link ListFilter} bits. */
  boolean mayContain(int bits) {
    return steps.isEmpty() || ListFilter.passes(last().part().filter(), bits);
  }

  /** The list index of the first of {@link #elements()}. */
  long from() {
    return from;
  }

  /** The list index just after the last of {@link #elements()}. */
  long to() {
    return to;
  }

  List<Step> steps() {
    return Collections.unmodifiableList(steps);
  }

  /** The end of the root that holds the current elements, directly or through one of its parts. */
  ListEnd end() {
    return end;
  }
}
