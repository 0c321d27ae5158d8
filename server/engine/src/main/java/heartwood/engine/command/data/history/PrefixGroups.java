package heartwood.engine.command.data.history;

import heartwood.engine.keyspace.usage.UsageScan.Usage;
import heartwood.engine.keyspace.usage.Uuids;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Divides keys into groups by prefix. Each key is in one group, so a client can add up the groups
 * of many pages. Confined to one command.
 *
 * <p>This walks the radix tree of the names. A prefix ends after a separator, where an id begins,
 * or with the name of a large key. A small branch stays in the group above it. Keys that are named
 * by a UUID share no prefix, so the small ones form a group of their own.
 */
final class PrefixGroups {
  private static final int MAX_NAME_BYTES = 200;
  private static final int MAX_DEPTH = 8;
  private static final String SEPARATORS = ":/.|#_- ";

  /** A branch is small if it has at most 1/PARTS of all bytes and at most 1/PARTS of all keys. */
  private static final int PARTS = 500;

  /**
   * An id begins at a position where the names of a branch have at least this many different bytes.
   */
  private static final int ID_BRANCHES = 8;

  /**
   * A number of at least this many digits counts as an id too. {@link #ID_BRANCHES} would miss ids
   * of a fixed width, because their first digits have few values.
   */
  private static final int ID_DIGITS = 3;

  private final List<Usage> keys = new ArrayList<>();
  private final List<Usage> groups = new ArrayList<>();
  private final List<Usage> uuidKeys = new ArrayList<>();
  private final Usage total = new Usage(new byte[0]);

  void add(Usage key) {
    if (key.name.length > MAX_NAME_BYTES) {
      key.name = Arrays.copyOf(key.name, MAX_NAME_BYTES);
    }
    (Uuids.isUuid(key.name) ? uuidKeys : keys).add(key);
    total.add(key);
  }

  /**
   * Returns the groups in the order of their prefixes, followed by the groups of keys that are
   * named by a UUID. Call it once.
   */
  List<Usage> finish() {
    if (!keys.isEmpty()) {
      keys.sort((one, other) -> Arrays.compareUnsigned(one.name, other.name));
      divide(keys, 0, false, newGroup(total.name, 0), 0);
    }
    groupUuids();
    return groups;
  }

  private void groupUuids() {
    Usage small = new Usage(total.name);
    small.kind = Usage.Kind.UUIDS;
    for (Usage key : uuidKeys) {
      if (key.allBytes() * PARTS > total.allBytes()) {
        key.kind = Usage.Kind.KEY;
        groups.add(key);
      } else {
        small.add(key);
      }
    }
    if (small.allBytes() > 0 || small.allKeys() > 0) {
      groups.add(small);
    }
  }

  /**
   * Adds the keys of a branch, sorted by name, to new groups or to the group above.
   *
   * @param from how many bytes these names share with their siblings
   * @param isInId whether the next byte may be part of an id
   */
  private void divide(List<Usage> branch, int from, boolean isInId, Usage above, int depthAbove) {
    byte[] name = branch.get(0).name;
    Usage sum = new Usage(name);
    branch.forEach(sum::add);
    if (sum.allBytes() * PARTS <= total.allBytes() && sum.allKeys() * PARTS <= total.allKeys()) {
      above.add(sum);
      return;
    }
    int mismatch = Arrays.mismatch(name, branch.get(branch.size() - 1).name);
    int shared = mismatch < 0 ? name.length : mismatch;
    List<List<Usage>> children = mismatch < 0 ? List.of() : split(branch, shared);
    int stem = shared;
    while (stem > from && isDigit(name[stem - 1])) {
      stem--;
    }
    boolean beginsId = children.size() >= ID_BRANCHES || differInNumber(children, stem, shared);
    Usage group = above;
    int depth = depthAbove;
    for (int length = from + 1; length <= shared && depth < MAX_DEPTH; length++) {
      boolean isStem = beginsId && length == stem && (!isInId || length > from + 1);
      if (isStem || SEPARATORS.indexOf(name[length - 1]) >= 0) {
        group = newGroup(name, length);
        depth++;
      }
    }
    if (children.isEmpty()) {
      Usage key = newGroup(name, shared);
      key.kind = shared < MAX_NAME_BYTES ? Usage.Kind.KEY : Usage.Kind.PREFIX;
      key.add(sum);
    }
    boolean continuesId = isInId && shared <= from + 1 && depth == depthAbove;
    for (List<Usage> child : children) {
      divide(child, shared, beginsId || continuesId, group, depth);
    }
  }

  private static boolean differInNumber(List<List<Usage>> children, int stem, int shared) {
    for (List<Usage> child : children) {
      for (int offset = shared; offset < Math.max(shared + 1, stem + ID_DIGITS); offset++) {
        if (!isDigit(byteAt(child.get(0), offset))) {
          return false;
        }
      }
    }
    return !children.isEmpty();
  }

  private static boolean isDigit(int character) {
    return character >= '0' && character <= '9';
  }

  private static List<List<Usage>> split(List<Usage> sorted, int offset) {
    List<List<Usage>> parts = new ArrayList<>();
    int first = 0;
    for (int i = 1; i <= sorted.size(); i++) {
      if (i == sorted.size()
          || byteAt(sorted.get(i), offset) != byteAt(sorted.get(first), offset)) {
        parts.add(sorted.subList(first, i));
        first = i;
      }
    }
    return parts;
  }

  private static int byteAt(Usage key, int offset) {
    return offset < key.name.length ? key.name[offset] & 0xff : -1;
  }

  private Usage newGroup(byte[] name, int length) {
    Usage group = new Usage(Arrays.copyOf(name, length));
    groups.add(group);
    return group;
  }
}
