package heartwood.engine.types.zset;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.zset.ScoreNode.Child;
import heartwood.engine.version.Feature;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The members of a sorted set in the order of their scores, and then of their bytes: a B+ tree in
 * rows, with counts to find ranks. Confined to the thread of its keyspace, valid within one
 * command.
 *
 * <pre>
 *   node     03 │ object id 8 │ 07 │ node id 8   →   see {@link ScoreNode}
 *   counts   03 │ object id 8 │ 0A │ node id 8   →   only for inner nodes
 * </pre>
 *
 * <p>The root is node 0. The metadata row has the next node id (8 bytes) as its payload, or nothing
 * if the root has always been the only node.
 */
final class ScoreTree {
  /** The kinds of its rows, whose raw key is {@code 03 │ object id 8 │ kind │ node 8}. */
  private static final byte NODE_KIND = 7;

  private static final byte COUNTS_KIND = 10;

  /*
   * Why not a row for each member, with the score in its key? Finding a rank would then mean
   * counting rows. Here each node knows how many members are below it.
   *
   * Each change keeps the old version of the rows that it writes, so rows that change often are
   * small: a leaf, and a row of counts for each level above it. A million members need three such
   * levels.
   *
   * A leaf that is full splits in the middle, or after its last member when a member is added at
   * the very end, so members that arrive in order fill their leaves. A node is deleted when it is
   * empty, and is never merged (Johnson and Shasha, "B-trees with inserts and deletes: why
   * free-at-empty is better than merge-at-half", 1993).
   */
  private static final int MAX_LEAF_BYTES = 512;
  static final int MAX_CHILDREN = 64;

  /**
   * The size at which an inner node splits. A limit is as long as the common prefix of two adjacent
   * members, so a node can be large even with few children.
   */
  private static final int MAX_INNER_BYTES = 16 << 10;

  private static final int MIN_CHILDREN = 4;

  static final long ROOT = 0;

  /** The overhead of a member in a leaf, in bytes. */
  private static final int MEMBER_BYTES = 9;

  private final Keyspace keyspace;
  private final KeyEntry entry;
  private final LongSupplier objectId;

  ScoreTree(Keyspace keyspace, KeyEntry entry) {
    this(keyspace, entry, entry::objectId);
  }

  private ScoreTree(Keyspace keyspace, KeyEntry entry, LongSupplier objectId) {
    this.keyspace = keyspace;
    this.entry = entry;
    this.objectId = objectId;
  }

  /** Gives the key a new object with an empty tree. Returns the old tree, for reading. */
  ScoreTree renew() {
    long oldId = entry.objectId();
    entry.setObjectId(keyspace.writer().rows().newObjectId());
    entry.setPayload(new byte[0], 0, 0);
    return new ScoreTree(keyspace, entry, () -> oldId);
  }

  // Writing. The caller must have touched the entry.

  /** Creates the tree of a new sorted set with its first member. */
  void create(ScoredMember first) {
    writeNode(new ScoreNode(ROOT, List.of(first), null));
  }

  void add(ScoredMember member) {
    Split split = add(ROOT, member, true);
    if (split != null) {
      ScoreNode former = read(ROOT);
      ScoreNode left = new ScoreNode(newId(), former.entries, former.children);
      ScoreNode right = split.right;
      write(left);
      write(
          new ScoreNode(
              ROOT,
              List.of(split.limit, split.limit), // The first limit is ignored.
              List.of(new Child(left.id, left.count()), new Child(right.id, right.count()))));
    }
  }

  /** A node that was split off, and its lower limit. */
  private record Split(ScoredMember limit, ScoreNode right) {}

  /**
   * Adds a member below a node.
   *
   * @param isLast whether the node is the last of its level
   */
  private @Nullable Split add(long id, ScoredMember member, boolean isLast) {
    ScoreRow row = node(id);
    if (!row.isInner()) {
      return addToLeaf(id, row, member, isLast);
    }
    ScoreRow.Step step = row.stepBefore(after(member));
    Split split = add(step.child(), member, isLast && step.isLast());
    if (split == null) {
      addToCount(id, step.at(), 1);
      return null;
    }
    ScoreNode node = read(id);
    List<Child> children = requireNonNull(node.children);
    long moved = split.right.count();
    children.set(step.at(), new Child(step.child(), children.get(step.at()).count() + 1 - moved));
    children.add(step.at() + 1, new Child(split.right.id, moved));
    node.entries.add(step.at() + 1, split.limit);
    return writeOrSplit(node, step.at() + 1, isLast);
  }

  private @Nullable Split addToLeaf(long id, ScoreRow leaf, ScoredMember member, boolean isLast) {
    byte[] grown = leaf.with(member);
    // A row is never shorter than the bytes that count for a split.
    if (grown.length <= MAX_LEAF_BYTES) {
      putNode(id, grown);
      return null;
    }
    int place = leaf.membersBefore(after(member));
    return writeOrSplit(ScoreNode.decode(id, ByteBuffer.wrap(grown), null), place, isLast);
  }

  /**
   * Writes a node that has grown. If it is too large, its last entries are split off into a new
   * node.
   */
  private @Nullable Split writeOrSplit(ScoreNode node, int grownAt, boolean isLast) {
    int size = node.entries.size();
    boolean isLeaf = node.children == null;
    if (!isTooLarge(isLeaf, size, bytes(node))) {
      write(node);
      return null;
    }
    // A backfill from newest to oldest grows one full node at its end, again and again.
    boolean isAppended =
        grownAt == size - 1 && (isLast || !keyspace.has(Feature.EVEN_SCORE_SPLITS));
    ScoreNode right = node.splitAt(isAppended ? size - 1 : size / 2, newId());
    write(node);
    write(right);
    ScoredMember first = right.entries.get(0);
    ScoredMember last = node.entries.get(node.entries.size() - 1);
    return new Split(isLeaf ? ScoreNode.limit(last, first) : first, right);
  }

  /** Whether a node with this many entries and bytes must split. */
  static boolean isTooLarge(boolean isLeaf, int size, long bytes) {
    return isLeaf
        ? size > 1 && bytes > MAX_LEAF_BYTES
        : size > MAX_CHILDREN || (size > MIN_CHILDREN && bytes > MAX_INNER_BYTES);
  }

  private static long bytes(ScoreNode node) {
    long bytes = 0;
    for (ScoredMember each : node.entries) {
      bytes += bytes(each);
    }
    return bytes;
  }

  static long bytes(ScoredMember entry) {
    return (long) MEMBER_BYTES + entry.member().length;
  }

  void remove(ScoredMember member) {
    remove(ROOT, member);
  }

  /**
   * Removes a member from a subtree, and deletes the node if it becomes empty. Returns whether the
   * node was deleted.
   */
  private boolean remove(long id, ScoredMember member) {
    ScoreRow row = node(id);
    if (!row.isInner()) {
      return putOrDeleteLeaf(id, row.without(member));
    }
    ScoreRow.Step step = row.stepBefore(after(member));
    if (!remove(step.child(), member)) {
      addToCount(id, step.at(), -1);
      return false;
    }
    ScoreNode node = read(id);
    requireNonNull(node.children).remove(step.at());
    node.entries.remove(step.at());
    return writeOrDelete(node);
  }

  /**
   * Removes the members with the ranks {@code from <= rank < to}, and writes each node once.
   *
   * @param visitor gets each of them, and may write
   */
  void removeRanks(long from, long to, Consumer<ScoredMember> visitor) {
    removeRanks(ROOT, from, to, visitor);
  }

  /** The ranks count within the node. Returns whether the node was deleted. */
  private boolean removeRanks(long id, long from, long to, Consumer<ScoredMember> visitor) {
    ScoreRow row = node(id);
    if (!row.isInner()) {
      byte[] rest = row.withoutRanks(from, to);
      row.members(from, to).forEach(visitor);
      return putOrDeleteLeaf(id, rest);
    }
    byte[] countBytes = KeyLayout.bytes(row(countsKey(id)));
    ScoreRow.Share share = new ScoreRow(ByteBuffer.wrap(countBytes)).shareOf(from, to);
    if (share != null) {
      // Only one child shrinks, as in most pops, so nothing else is decoded.
      removeRanks(row.childId(share.at()), from - share.before(), to - share.before(), visitor);
      byte[] fewer = ScoreRow.withMore(countBytes, share.at(), from - to);
      keyspace.writer().putElement(entry, countsKey(id), fewer);
      return false;
    }
    long[] children = row.childIds();
    long[] counts = ScoreNode.decodeCounts(ByteBuffer.wrap(countBytes));
    List<Integer> emptied = new ArrayList<>();
    long begin = 0;
    for (int i = 0; i < counts.length && begin < to; i++) {
      long first = Math.max(from - begin, 0);
      long end = Math.min(to - begin, counts[i]);
      begin += counts[i];
      if (first < end) {
        counts[i] -= end - first;
        if (removeRanks(children[i], first, end, visitor)) {
          emptied.add(i);
        }
      }
    }
    if (emptied.isEmpty()) {
      writeCounts(id, counts);
      return false;
    }
    ScoreNode node = ScoreNode.decode(id, row(nodeKey(id)), counts);
    int at = emptied.get(0); // The emptied children are adjacent.
    requireNonNull(node.children).subList(at, at + emptied.size()).clear();
    node.entries.subList(at, at + emptied.size()).clear();
    return writeOrDelete(node);
  }

  /** Returns whether the leaf was deleted. */
  private boolean putOrDeleteLeaf(long id, byte[] rest) {
    boolean isEmpty = rest.length == 1; // Only the format is left.
    if (isEmpty) {
      keyspace.writer().deleteElement(entry, nodeKey(id));
    } else {
      putNode(id, rest);
    }
    return isEmpty;
  }

  /**
   * Writes a node that has shrunk, or deletes it if it is empty. Returns whether it was deleted.
   */
  private boolean writeOrDelete(ScoreNode node) {
    if (node.entries.isEmpty()) {
      deleteRows(node);
      return true;
    }
    write(node.id == ROOT ? withoutOnlyChildren(node) : node);
    return false;
  }

  /** Replaces the root with its child for as long as it has only one. */
  private ScoreNode withoutOnlyChildren(ScoreNode root) {
    ScoreNode node = root;
    while (node.children != null && node.children.size() == 1) {
      ScoreNode only = read(node.children.get(0).id());
      deleteRows(only);
      deleteRows(node);
      node = new ScoreNode(ROOT, only.entries, only.children);
    }
    return node;
  }

  /** Changes a member's score. Writes one row if the member stays in its leaf. */
  void move(ScoredMember from, ScoredMember to) {
    boolean rises = from.score() < to.score();
    long id = ROOT;
    ScoreRow row = node(id);
    while (row.isInner()) {
      ScoreRow.Step lower = row.stepBefore(after(rises ? from : to));
      ScoreRow.Step higher = row.stepBefore(after(rises ? to : from), lower);
      ScoreRow.Step left = rises ? lower : higher;
      ScoreRow.Step entered = rises ? higher : lower;
      if (left.at() != entered.at()) {
        if (!keyspace.has(Feature.SHORT_SCORE_MOVES) || !tryMove(id, left, from, entered, to)) {
          remove(from);
          add(to);
        }
        return;
      }
      id = left.child();
      row = node(id);
    }
    putNode(id, new ScoreRow(ByteBuffer.wrap(row.without(from))).with(to));
  }

  /**
   * Moves a member between two children of a node, so the counts above that node stay as they are.
   * Returns false, without a change, if a leaf would become empty or may have to split.
   */
  private boolean tryMove(
      long id, ScoreRow.Step left, ScoredMember from, ScoreRow.Step entered, ScoredMember to) {
    Path source = new Path(left.child(), from);
    Path target = new Path(entered.child(), to);
    byte[] rest = source.leaf.without(from);
    byte[] grown = target.leaf.with(to);
    if (rest.length == 1 || grown.length > MAX_LEAF_BYTES) {
      return false;
    }
    source.write(rest, -1);
    target.write(grown, 1);
    byte[] counts = countsWithMore(id, left.at(), -1);
    keyspace.writer().putElement(entry, countsKey(id), ScoreRow.withMore(counts, entered.at(), 1));
    return true;
  }

  /** The way from a node down to the leaf of a member. */
  private final class Path {
    private final long top;
    private final List<ScoreRow.Step> steps = new ArrayList<>();
    final ScoreRow leaf;

    Path(long top, ScoredMember member) {
      this.top = top;
      ScoreRow row = node(top);
      while (row.isInner()) {
        ScoreRow.Step step = row.stepBefore(after(member));
        steps.add(step);
        row = node(step.child());
      }
      leaf = row;
    }

    /** Replaces the leaf by one that has gained or lost members. */
    void write(byte[] newLeaf, long members) {
      long id = top;
      for (ScoreRow.Step step : steps) {
        addToCount(id, step.at(), members);
        id = step.child();
      }
      putNode(id, newLeaf);
    }
  }

  private static ScorePoint after(ScoredMember member) {
    return ScorePoint.ofMember(member.score(), member.member(), true);
  }

  /** Computes all limits again. An old one may have the score and the name of a removed member. */
  void renewLimits() {
    renewLimits(ROOT);
  }

  /** The first and the last member below a node. */
  private record Ends(ScoredMember first, ScoredMember last) {}

  private Ends renewLimits(long id) {
    ScoreNode node = read(id);
    keyspace.budget().onRow();
    if (node.children == null) {
      return new Ends(node.entries.get(0), node.entries.get(node.entries.size() - 1));
    }
    byte[] stored = node.encode();
    Ends all = renewLimits(node.children.get(0).id());
    node.entries.set(0, new ScoredMember(new byte[0], 0)); // The first limit is ignored.
    for (int i = 1; i < node.children.size(); i++) {
      Ends next = renewLimits(node.children.get(i).id());
      node.entries.set(i, ScoreNode.limit(all.last, next.first));
      all = new Ends(all.first, next.last);
    }
    byte[] renewed = node.encode();
    if (!Arrays.equals(stored, renewed)) {
      keyspace.writer().refreshElement(entry, nodeKey(id), renewed);
    }
    return all;
  }

  // Reading.

  /** The number of members before a point. */
  long rank(ScorePoint point) {
    long rank = 0;
    long id = ROOT;
    ScoreRow row = node(id);
    while (row.isInner()) {
      ScoreRow.Step step = row.stepBefore(point);
      rank += countsRow(id).countBefore(step.at());
      id = step.child();
      row = node(id);
    }
    return rank + row.membersBefore(point);
  }

  /**
   * The number of members whose names pass a test, if those members come first. The limits of the
   * children do not say where a name is once the scores differ. So each level takes a binary search
   * among the first members of its children.
   */
  long rankByName(Predicate<byte[]> isBefore) {
    long rank = 0;
    long id = ROOT;
    ScoreRow row = node(id);
    while (row.isInner()) {
      long[] children = row.childIds();
      int at = lastThatBeginsBefore(children, isBefore);
      rank += countsRow(id).countBefore(at);
      id = children[at];
      row = node(id);
    }
    List<ScoredMember> members = ScoreNode.decode(id, row.bytes(), null).entries;
    return rank + members.stream().map(ScoredMember::member).takeWhile(isBefore).count();
  }

  /** The last child whose first member passes the test, or else the first child. */
  private int lastThatBeginsBefore(long[] children, Predicate<byte[]> isBefore) {
    int low = 0;
    int high = children.length - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (isBefore.test(firstName(children[middle]))) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private byte[] firstName(long id) {
    ScoreRow row = node(id);
    return row.isInner()
        ? firstName(row.childIds()[0])
        : ScoreNode.decode(id, row.bytes(), null).entries.get(0).member();
  }

  /** Skips {@code passed} members from one end, then visits up to {@code count} members. */
  void forEach(long passed, long count, boolean isReverse, Consumer<ScoredMember> visitor) {
    new Walk(passed, count, isReverse, visitor).visit(ROOT);
  }

  private final class Walk {
    private long passing;
    private long left;
    private final boolean isReverse;
    private final Consumer<ScoredMember> visitor;

    Walk(long passing, long left, boolean isReverse, Consumer<ScoredMember> visitor) {
      this.passing = passing;
      this.left = left;
      this.isReverse = isReverse;
      this.visitor = visitor;
    }

    void visit(long id) {
      ScoreRow row = node(id);
      if (row.isInner()) {
        visitInner(row, countsRow(id));
        return;
      }
      List<ScoredMember> members =
          isReverse ? row.members(0, Long.MAX_VALUE) : row.members(passing, passing + left);
      for (int i = isReverse ? (int) passing : 0; i < members.size() && left > 0; i++) {
        visitor.accept(members.get(isReverse ? members.size() - 1 - i : i));
        left--;
      }
      passing = 0;
    }

    private void visitInner(ScoreRow row, ScoreRow counts) {
      ScoreRow.Share share = isReverse ? null : counts.shareOf(passing, passing + left);
      if (share == null) {
        visitChildren(row.childIds(), ScoreNode.decodeCounts(counts.bytes()));
      } else {
        passing -= share.before();
        visit(row.childId(share.at()));
      }
    }

    private void visitChildren(long[] ids, long[] counts) {
      for (int i = 0; i < counts.length && left > 0; i++) {
        int at = isReverse ? counts.length - 1 - i : i;
        if (passing >= counts[at]) {
          passing -= counts[at];
        } else {
          visit(ids[at]);
        }
      }
    }
  }

  // Rows.

  private ScoreNode read(long id) {
    ScoreRow row = node(id);
    return ScoreNode.decode(id, row.bytes(), row.isInner() ? counts(id) : null);
  }

  private ScoreRow node(long id) {
    return new ScoreRow(row(nodeKey(id)));
  }

  private ScoreRow countsRow(long id) {
    return new ScoreRow(row(countsKey(id)));
  }

  private long[] counts(long id) {
    return ScoreNode.decodeCounts(row(countsKey(id)));
  }

  private ByteBuffer row(byte[] rawKey) {
    Row row = keyspace.reads().get(rawKey);
    if (row == null) {
      throw new IllegalStateException("a node of a sorted set is missing");
    }
    return row.value();
  }

  void write(ScoreNode node) {
    writeNode(node);
    if (node.children != null) {
      writeCounts(node.id, node.children.stream().mapToLong(Child::count).toArray());
    }
  }

  private void writeNode(ScoreNode node) {
    putNode(node.id, node.encode());
  }

  private void putNode(long id, byte[] row) {
    keyspace.writer().putElement(entry, nodeKey(id), row);
  }

  private void addToCount(long id, int child, long members) {
    keyspace.writer().putElement(entry, countsKey(id), countsWithMore(id, child, members));
  }

  private byte[] countsWithMore(long id, int child, long members) {
    return ScoreRow.withMore(KeyLayout.bytes(row(countsKey(id))), child, members);
  }

  private void writeCounts(long id, long[] counts) {
    keyspace.writer().putElement(entry, countsKey(id), ScoreNode.encodeCounts(counts));
  }

  private void deleteRows(ScoreNode node) {
    keyspace.writer().deleteElement(entry, nodeKey(node.id));
    if (node.children != null) {
      keyspace.writer().deleteElement(entry, countsKey(node.id));
    }
  }

  private byte[] nodeKey(long id) {
    return KeyLayout.numberedKey(objectId.getAsLong(), NODE_KIND, id);
  }

  private byte[] countsKey(long id) {
    return KeyLayout.numberedKey(objectId.getAsLong(), COUNTS_KIND, id);
  }

  long newId() {
    ByteBuffer payload = entry.payload();
    long id = payload.hasRemaining() ? payload.getLong(payload.position()) : ROOT + 1;
    byte[] next = new byte[8];
    KeyLayout.putLong(next, 0, id + 1);
    entry.setPayload(next, 0, next.length);
    return id;
  }
}
