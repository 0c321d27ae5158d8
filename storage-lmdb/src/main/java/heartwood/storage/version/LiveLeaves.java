package heartwood.storage.version;

import java.util.Arrays;

/**
 * Finds the next leaf of an {@link OrderedIndex} that may have a live row at a revision, in O(log
 * n). Leaves are named by their position in the index's directory. Follows the thread rule of its
 * index: a reader on another thread may get a wrong result or an index out of bounds, and tries
 * again.
 */
final class LiveLeaves {
  /*
   * Each leaf has a number: the last revision at which it may have had a live row. A tree of maxima
   * over these numbers finds the next one that is high enough.
   *
   *   tree                  max
   *                   max         max
   *   groups       max   max   max   -1        at most 64 neighbouring leaves each
   *   lastLive     |....|....|......|
   *
   * A new leaf shifts all later ones, so a tree directly over the leaves would have to be rebuilt at
   * each split. A group keeps its leaves when they shift. So the tree is rebuilt only when a group
   * splits, which happens once in about a thousand inserts of rows.
   */
  static final int NO_LEAF = -1;

  /** The number of a leaf that never had a live row. */
  static final long NEVER = -1;

  private static final int GROUP_LEAVES = 64;

  /** By position: the last revision at which the leaf may have had a live row. */
  private long[] lastLive = new long[ArrayGrowth.FIRST_LENGTH];

  /** The position of each group's first leaf, followed by the number of leaves. */
  private int[] groupStarts = new int[ArrayGrowth.FIRST_LENGTH];

  private int groupCount;

  /** Node 1 is the root, and node n has the children 2n and 2n + 1. The second half are groups. */
  private long[] tree = new long[2];

  LiveLeaves() {
    clear();
  }

  /** Leaves one leaf without rows. */
  void clear() {
    lastLive[0] = NEVER;
    groupStarts[0] = 0;
    groupStarts[1] = 1;
    groupCount = 1;
    Arrays.fill(tree, NEVER);
  }

  /** Sets the last revision at which a leaf may have had a live row. */
  void set(int position, long revision) {
    if (lastLive[position] == revision) {
      return;
    }
    lastLive[position] = revision;
    int group = groupOf(position);
    int node = tree.length / 2 + group;
    tree[node] = revision >= tree[node] ? revision : maxOf(group);
    for (node /= 2; node > 0; node /= 2) {
      tree[node] = Math.max(tree[2 * node], tree[2 * node + 1]);
    }
  }

  /** Adds a leaf after the given one, with the same revision. */
  void split(int position) {
    int leafCount = groupStarts[groupCount];
    if (leafCount == lastLive.length) {
      lastLive = Arrays.copyOf(lastLive, ArrayGrowth.lengthFor(leafCount));
    }
    System.arraycopy(lastLive, position, lastLive, position + 1, leafCount - position);
    int group = groupOf(position);
    for (int later = group + 1; later <= groupCount; later++) {
      groupStarts[later]++;
    }
    if (groupStarts[group + 1] - groupStarts[group] > GROUP_LEAVES) {
      splitGroup(group);
    }
  }

  private void splitGroup(int group) {
    if (groupCount + 1 == groupStarts.length) {
      groupStarts = Arrays.copyOf(groupStarts, ArrayGrowth.lengthFor(groupCount + 1));
    }
    System.arraycopy(groupStarts, group + 1, groupStarts, group + 2, groupCount - group);
    groupStarts[group + 1] = groupStarts[group] + GROUP_LEAVES / 2;
    groupCount++;
    if (groupCount > tree.length / 2) {
      tree = new long[2 * tree.length];
    }
    int firstGroup = tree.length / 2;
    for (int each = 0; each < firstGroup; each++) {
      tree[firstGroup + each] = each < groupCount ? maxOf(each) : NEVER;
    }
    for (int node = firstGroup - 1; node > 0; node--) {
      tree[node] = Math.max(tree[2 * node], tree[2 * node + 1]);
    }
  }

  private long maxOf(int group) {
    long max = NEVER;
    for (int i = groupStarts[group]; i < groupStarts[group + 1] && max != Long.MAX_VALUE; i++) {
      max = Math.max(max, lastLive[i]);
    }
    return max;
  }

  private int groupOf(int position) {
    int found = Arrays.binarySearch(groupStarts, 0, groupCount, position);
    return found >= 0 ? found : -found - 2;
  }

  /**
   * The nearest leaf after or before a position that may have a live row at a revision, or {@link
   * #NO_LEAF}.
   */
  int next(int position, long revision, boolean isForward) {
    int step = isForward ? 1 : -1;
    int group = groupOf(position);
    int found = search(group, position + step, step, revision);
    if (found != NO_LEAF) {
      return found;
    }
    group = nextGroup(group, revision, isForward);
    if (group == NO_LEAF) {
      return NO_LEAF;
    }
    return search(
        group, isForward ? groupStarts[group] : groupStarts[group + 1] - 1, step, revision);
  }

  private int search(int group, int from, int step, long revision) {
    int start = groupStarts[group];
    int end = groupStarts[group + 1];
    for (int i = from; i >= start && i < end; i += step) {
      if (lastLive[i] >= revision) {
        return i;
      }
    }
    return NO_LEAF;
  }

  /** Climbs until a sibling in the direction of the scan is high enough, then descends into it. */
  private int nextGroup(int group, long revision, boolean isForward) {
    long[] nodes = tree;
    int firstGroup = nodes.length / 2;
    int nearSide = isForward ? 0 : 1;
    int node = firstGroup + group;
    while (node > 1 && ((node & 1) != nearSide || nodes[node ^ 1] < revision)) {
      node /= 2;
    }
    if (node <= 1) {
      return NO_LEAF;
    }
    node ^= 1;
    while (node < firstGroup) {
      int near = 2 * node + nearSide;
      node = nodes[near] >= revision ? near : near ^ 1;
    }
    return node - firstGroup;
  }

  long bytes() {
    return 8L * (lastLive.length + tree.length) + 4L * groupStarts.length;
  }
}
