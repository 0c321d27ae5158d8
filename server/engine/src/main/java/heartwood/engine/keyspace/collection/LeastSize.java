package heartwood.engine.keyspace.collection;

import java.util.Arrays;

/** How many members a combination of sets has at least, by the sizes of the sets. Stateless. */
public final class LeastSize {
  private LeastSize() {}

  public static long ofUnion(long[] sizes) {
    return Arrays.stream(sizes).max().orElse(0);
  }

  public static long ofIntersection(long[] sizes) {
    return sizes.length == 1 ? sizes[0] : 0;
  }

  public static long ofDifference(long[] sizes) {
    return Math.max(0, sizes[0] - Arrays.stream(sizes).skip(1).sum());
  }
}
