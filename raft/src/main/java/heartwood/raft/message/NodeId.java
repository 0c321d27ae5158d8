package heartwood.raft.message;

import org.jspecify.annotations.Nullable;

/** A member's number in its cluster: positive and never reused. Immutable. */
public record NodeId(int number) implements Comparable<NodeId> {
  public NodeId {
    if (number < 1) {
      throw new IllegalArgumentException("node id: " + number + " (expected: 1 or more)");
    }
  }

  // Written out, because a record's own methods are slow until the JIT has compiled them.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeId id && id.number == number;
  }

  @Override
  public int hashCode() {
    return number;
  }

  @Override
  public int compareTo(NodeId other) {
    return Integer.compare(number, other.number);
  }

  @Override
  public String toString() {
    return "n" + number;
  }
}
