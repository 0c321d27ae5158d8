package heartwood.engine.types.json.path;

import static java.util.Objects.requireNonNull;

import heartwood.engine.types.json.path.Segment.Descent;
import heartwood.engine.types.json.path.Segment.Filter;
import heartwood.engine.types.json.path.Segment.Indexes;
import heartwood.engine.types.json.path.Segment.Names;
import heartwood.engine.types.json.path.Segment.Slice;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * One evaluation of a path, depth first. Each level of its recursion is a level of the document, so
 * a long path does not deepen it.
 *
 * <p>The old filters, before cluster version 5, have three faults: a path with several matches
 * counts as missing, a filter also tests a scalar itself, and integers from 2^63 on are compared as
 * doubles. Old entries need these, and the same steps.
 */
final class Search {
  static final int STEPS_A_VALUE = 30;
  static final int ALL = Integer.MAX_VALUE;

  /** So many matches do not count as memory. */
  private static final int FREE_MATCHES = 2;

  private final JsonValue root;
  private final List<Segment> segments;
  private final int maxMatches;
  private final boolean hasOldFilters;
  private final JsonMeter meter;
  private final List<JsonValue> matches = new ArrayList<>();

  /** The memory of the matches, and of the operands of the filter that is being tested. */
  private long collectedBytes;

  Search(
      JsonValue root,
      List<Segment> segments,
      int maxMatches,
      boolean hasOldFilters,
      JsonMeter meter) {
    this.root = root;
    this.segments = segments;
    this.maxMatches = maxMatches;
    this.hasOldFilters = hasOldFilters;
    this.meter = meter;
  }

  boolean hasOldFilters() {
    return hasOldFilters;
  }

  JsonMeter meter() {
    return meter;
  }

  JsonValue root() {
    return root;
  }

  List<JsonValue> from(JsonValue start) {
    visit(start, 0);
    return matches;
  }

  /** The first matches of a path inside a filter. */
  List<JsonValue> operandValues(JsonValue start, List<Segment> path, int max) {
    Search inner = new Search(root, path, hasOldFilters ? 2 : max, hasOldFilters, meter);
    List<JsonValue> values = inner.from(start);
    collectedBytes += inner.collectedBytes;
    return hasOldFilters && values.size() > 1 ? List.of() : values;
  }

  /** Whether a value of an operand passes a test. The filter's own steps cover the first value. */
  <T> boolean any(List<T> values, Predicate<T> test) {
    for (int i = 0; i < values.size(); i++) {
      if (i > 0) {
        meter.steps(STEPS_A_VALUE);
      }
      if (test.test(values.get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Counts memory. What a filter collects is released after each value that it tests. */
  void collect(long bytes) {
    collectedBytes += bytes;
    meter.collect(bytes);
  }

  /** Applies the segments from a position on. Returns false once there are enough matches. */
  private boolean visit(JsonValue value, int position) {
    meter.steps(STEPS_A_VALUE);
    if (position == segments.size()) {
      return add(value);
    }
    if (!value.kind().isContainer()) {
      return !(hasOldFilters && passesOldFilters(value, position)) || add(value);
    }
    Segment segment = segments.get(position);
    if (segment instanceof Names names) {
      return value.kind() != JsonKind.OBJECT || visitMembers(value, names, position + 1);
    }
    if (segment instanceof Indexes indexes) {
      return value.kind() != JsonKind.ARRAY || visitElements(value, indexes, position + 1);
    }
    if (segment instanceof Slice slice) {
      return value.kind() != JsonKind.ARRAY || visitSlice(value, slice, position + 1);
    }
    boolean isDescent = segment instanceof Descent;
    if (isDescent && !visit(value, position + 1)) {
      return false;
    }
    for (JsonValue child : value.children()) {
      boolean isSelected = !(segment instanceof Filter filter) || holds(filter, child);
      if (isSelected && !visit(child, isDescent ? position : position + 1)) {
        return false;
      }
    }
    return true;
  }

  /** Whether the remaining segments select a scalar itself. */
  private boolean passesOldFilters(JsonValue scalar, int position) {
    for (int i = position; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (segment instanceof Filter filter
          ? !holds(filter, scalar)
          : !(segment instanceof Descent)) {
        return false;
      }
    }
    return true;
  }

  private boolean holds(Filter filter, JsonValue value) {
    meter.steps(STEPS_A_VALUE);
    long mark = collectedBytes;
    boolean holds = filter.condition().holds(value, this);
    if (collectedBytes > mark) {
      collect(mark - collectedBytes);
    }
    return holds;
  }

  private boolean visitMembers(JsonValue object, Names names, int next) {
    for (byte[] name : names.names()) {
      meter.steps((long) STEPS_A_VALUE + name.length);
      JsonValue member = object.member(name);
      if (member != null && !visit(member, next)) {
        return false;
      }
    }
    return true;
  }

  private boolean visitElements(JsonValue array, Indexes indexes, int next) {
    for (long index : indexes.indexes()) {
      meter.steps(STEPS_A_VALUE);
      int at = clamp(index, array.size());
      if (at < array.size() && !visit(array.child(at), next)) {
        return false;
      }
    }
    return true;
  }

  private boolean visitSlice(JsonValue array, Slice slice, int next) {
    int start = clamp(slice.start(), array.size());
    int end = clamp(slice.end(), array.size());
    if (start >= end) {
      return true;
    }
    for (JsonValue element : array.children(start)) {
      meter.steps(STEPS_A_VALUE);
      if (element.index() >= end) {
        break;
      }
      if ((element.index() - start) % slice.step() == 0 && !visit(element, next)) {
        return false;
      }
    }
    return true;
  }

  /** As in RedisJSON, an index before the first element means the first element. */
  private static int clamp(long index, int size) {
    return (int) (index < 0 ? Math.max(0, index + size) : Math.min(index, size));
  }

  private boolean add(JsonValue match) {
    if (matches.size() >= FREE_MATCHES) {
      collect((long) JsonValue.BYTES * (1 + newAncestors(match)));
    }
    matches.add(match);
    return matches.size() < maxMatches;
  }

  /** A match keeps the cursors above it alive. Counts those that the last match does not share. */
  private int newAncestors(JsonValue match) {
    JsonValue above = match.parent();
    JsonValue last = matches.get(matches.size() - 1);
    if (above == last.parent()) {
      return 0;
    }
    int lastDepth = last.depth();
    int depth = match.depth() - 1;
    meter.steps(2L * (lastDepth + depth));
    int count = 0;
    for (; above != null; above = above.parent(), depth--, count++) {
      for (; lastDepth > depth; lastDepth--) {
        last = requireNonNull(last.parent());
      }
      if (last == above) {
        break;
      }
    }
    return count;
  }
}
