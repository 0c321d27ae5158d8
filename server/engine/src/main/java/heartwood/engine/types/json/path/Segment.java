package heartwood.engine.types.json.path;

import java.util.List;

/** One step of a path, which selects values from the value before it. Immutable. */
sealed interface Segment {
  /** {@code .a} or {@code ['a','b']}. */
  record Names(List<byte[]> names) implements Segment {}

  /** {@code [0,-1]}. */
  record Indexes(List<Long> indexes) implements Segment {}

  /** {@code [start:end:step]}. The step is above 0. */
  record Slice(long start, long end, long step) implements Segment {}

  /** {@code *}. */
  record Wildcard() implements Segment {}

  /** {@code ..}: the value and all values in it. A segment of another kind follows. */
  record Descent() implements Segment {}

  /** {@code [?condition]}: tests the children of a container. */
  record Filter(Condition condition) implements Segment {}
}
