package heartwood.engine.types.zset;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.BulkRemoval;
import heartwood.engine.keyspace.collection.MemberScan;
import heartwood.engine.keyspace.collection.MemberValue;
import heartwood.engine.keyspace.collection.PackedLayout;
import heartwood.engine.keyspace.collection.SizeSample;
import heartwood.engine.version.Feature;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set. A small one is packed ({@link PackedLayout}), with its members in their order. Any
 * other has a row with the score of each member, in the order of the members' hashes, and the rows
 * of {@link ScoreTree}. Confined to the thread of its keyspace, valid within one command.
 *
 * <pre>
 *   member row   03 │ object id 8 │ 06 │ hash 8 │ member …   →
 *
 *   offset  bytes
 *   0       1      format 1 (high four bits) │ flags (low four bits): 2 full member,
 *                  4 {@link PackedLayout#IS_CARRIED}
 *   1       8      score: a double
 *           rest   the full member, when the raw key holds only its hash
 * </pre>
 *
 * <p>A score is never NaN, and -0 is stored as 0.
 */
public final class SortedSetValue extends MemberValue<Consumer<ScoredMember>> {
  static final byte MEMBER_KIND = 6;
  private static final int FORMAT = 1 << 4;
  private static final int HAS_FULL_MEMBER = 2;
  private static final int HEAD_BYTES = 9;

  /** Redis' zset-max-listpack-entries and zset-max-listpack-value. */
  private static final int MAX_LISTPACK_ENTRIES = 128;

  private static final int MAX_LISTPACK_BYTES = 64;

  /** The order of the members. */
  public static final Comparator<ScoredMember> ORDER =
      Comparator.<ScoredMember>comparingDouble(each -> each.score() + 0.0) // -0.0 becomes 0.0
          .thenComparing(ScoredMember::member, Arrays::compareUnsigned);

  private final ScoreTree order;

  /** A member's row key and score. Valid until the next write of the revision. */
  private record Lookup(byte[] member, byte[] rawKey, @Nullable Double score, long writeCount) {}

  /** Commands read a score before they write one. This saves the second hash and search. */
  private @Nullable Lookup lastLookup;

  private SortedSetValue(Keyspace keyspace, KeyEntry entry) {
    super(keyspace, entry, MEMBER_KIND);
    this.order = new ScoreTree(keyspace, entry);
  }

  /** The sorted set under a key, or an empty handle; throws WRONGTYPE. */
  public static SortedSetValue open(Keyspace keyspace, byte[] key) {
    return open(keyspace, keyspace.find(key));
  }

  public static SortedSetValue open(Keyspace keyspace, KeyEntry entry) {
    entry.requireTypeOrAbsent(SortedSetType.SORTED_SET);
    return new SortedSetValue(keyspace, entry);
  }

  /** An empty sorted set. Its first member replaces the key's old value, whatever its type. */
  public static SortedSetValue over(Keyspace keyspace, KeyEntry entry) {
    entry.setAbsent();
    return new SortedSetValue(keyspace, entry);
  }

  /** The score of a member, or null if it does not exist. */
  public @Nullable Double score(byte[] member) {
    if (entry.isPacked()) {
      PackedElements members = entry.packed();
      int position = members.find(member);
      return position == PackedElements.NONE ? null : members.doubleValue(position);
    }
    return entry.exists() ? lookUp(member).score() : null;
  }

  private Lookup lookUp(byte[] member) {
    Lookup last = lastLookup;
    long writeCount = keyspace.writer().rows().writeCount();
    if (last == null || last.writeCount() != writeCount || !Arrays.equals(last.member(), member)) {
      byte[] rawKey = rawKey(member);
      last = new Lookup(member, rawKey, score(rawKey, member), writeCount);
      lastLookup = last;
    }
    return last;
  }

  private @Nullable Double score(byte[] rawKey, byte[] member) {
    Row row = keyspace.reads().get(rawKey);
    if (row == null) {
      return null;
    }
    if (isHashed(rawKey.length)
        && !Arrays.equals(memberOf(ByteBuffer.wrap(rawKey), row.value()), member)) {
      throw new IllegalStateException("two members with the same SHA-256 prefix");
    }
    return scoreOf(row.value());
  }

  /** Adds a member or changes its score. Writes nothing if it has this score already. */
  public void put(byte[] member, double newScore) {
    if (!entry.exists()) {
      packed.create(SortedSetType.SORTED_SET);
    }
    double score = newScore + 0.0; // -0.0 becomes 0.0
    if (entry.isPacked()) {
      if (tryPutPacked(member, score)) {
        return;
      }
      unpack();
    }
    Lookup found = lookUp(member);
    byte[] rawKey = found.rawKey();
    Double stored = found.score();
    if (stored != null && stored == score) {
      return;
    }
    ScoredMember scored = new ScoredMember(member, score);
    keyspace.writer().touch(entry);
    keyspace.writer().putElement(entry, rawKey, encode(rawKey, member, score));
    if (stored != null) {
      order.move(new ScoredMember(member, stored), scored);
      return;
    }
    if (entry.size() == 0) {
      order.create(scored);
    } else {
      order.add(scored);
    }
    countNew(member);
  }

  /** Returns false, without a change, if the member does not fit. */
  private boolean tryPutPacked(byte[] member, double score) {
    PackedElements members = entry.packed();
    int stored = members.find(member);
    if (stored == PackedElements.NONE) {
      if (!members.fits(size(), stored, member.length, Double.BYTES)) {
        return false;
      }
    } else if (members.doubleValue(stored) == score) {
      return true;
    } else {
      packed.cut(stored, members.next(stored), 1);
      members = entry.packed();
    }
    ScorePoint point = ScorePoint.ofMember(score, member, false);
    int at = members.first();
    while (at < members.end() && point.isAfter(members, at)) {
      at = members.next(at);
    }
    packed.insert(at, member, ByteBuffer.allocate(Double.BYTES).putDouble(score).array());
    return true;
  }

  private void unpack() {
    PackedElements members = packed.unpack();
    if (members.first() < members.end()) {
      ScoreTreeBuilder builder = new ScoreTreeBuilder(order);
      for (int at = members.first(); at < members.end(); at = members.next(at)) {
        append(memberAt(members, at), packed.flagsOf(members, at), builder);
      }
      builder.finish();
    }
  }

  private void countNew(byte[] member) {
    entry.setSize(entry.size() + 1);
    if (entry.size() > MAX_LISTPACK_ENTRIES || member.length > MAX_LISTPACK_BYTES) {
      entry.setLarge(true);
    }
  }

  /** Creates the sorted set, which must not exist, from one or more different members. */
  public void create(List<ScoredMember> members) {
    if (!keyspace.has(Feature.BULK_SORTED_SETS) || fitsPacked(members)) {
      members.forEach(each -> put(each.member(), each.score()));
      return;
    }
    List<ScoredMember> sorted = new ArrayList<>(members);
    sorted.sort(ORDER);
    entry.setObject(SortedSetType.SORTED_SET, keyspace.writer().rows().newObjectId());
    keyspace.writer().touch(entry);
    ScoreTreeBuilder builder = new ScoreTreeBuilder(order);
    sorted.forEach(each -> append(new ScoredMember(each.member(), each.score() + 0.0), 0, builder));
    builder.finish();
  }

  private static boolean fitsPacked(List<ScoredMember> members) {
    return members.size() <= PackedElements.MAX_ELEMENTS
        && members.stream().mapToLong(each -> each.member().length + Double.BYTES).sum()
            <= PackedElements.MAX_CONTENT_BYTES;
  }

  private void append(ScoredMember last, int flags, ScoreTreeBuilder builder) {
    byte[] rawKey = rawKey(last.member());
    byte[] row = encode(rawKey, last.member(), last.score());
    row[0] |= (byte) flags;
    keyspace.writer().putElement(entry, rawKey, row);
    builder.add(last);
    countNew(last.member());
  }

  /**
   * Removes a member, and deletes the key if that was its last member. Returns whether the member
   * existed.
   */
  public boolean remove(byte[] member) {
    if (entry.isPacked()) {
      return packed.remove(member);
    }
    Double stored = score(member);
    if (stored == null) {
      return false;
    }
    keyspace.writer().touch(entry);
    keyspace.writer().deleteExistingElement(entry, rawKey(member));
    order.remove(new ScoredMember(member, stored));
    entry.setSize(entry.size() - 1);
    if (entry.size() == 0) {
      keyspace.writer().removeEmptied(entry);
    }
    return true;
  }

  /**
   * Removes the members with the ranks {@code from <= rank < to}, and deletes the key if none
   * remain. The cost is that of the removed members or of the remaining ones, whichever are fewer.
   * Needs cluster version 3.
   */
  public void removeRanks(long from, long to) {
    long removed = to - from;
    long kept = size() - removed;
    keyspace.budget().willVisit(Math.min(kept, removed));
    if (kept == 0) {
      keyspace.writer().remove(entry);
      return;
    }
    if (entry.isPacked()) {
      PackedElements members = entry.packed();
      int[] positions = members.positions(size());
      packed.cut(
          positions[(int) from], to == size() ? members.end() : positions[(int) to], removed);
      return;
    }
    keyspace.writer().touch(entry);
    if (BulkRemoval.hasFewerElements(kept, removed)
        && BulkRemoval.hasFewerBytes(bytesWithout(from, to), removed)) {
      moveToNewObjectWithout(from, to);
      return;
    }
    order.removeRanks(
        from, to, each -> keyspace.writer().deleteExistingElement(entry, rawKey(each.member())));
    entry.setSize(kept);
  }

  /** A member is stored twice: in its own row and in the order. */
  private long bytesWithout(long from, long to) {
    long[] bytes = {0};
    order.forEach(0, from, false, each -> bytes[0] += 2L * each.member().length);
    order.forEach(to, size() - to, false, each -> bytes[0] += 2L * each.member().length);
    return bytes[0];
  }

  private void moveToNewObjectWithout(long from, long to) {
    long size = size();
    ScoreTree old = order.renew();
    entry.setSize(0);
    ScoreTreeBuilder builder = new ScoreTreeBuilder(order);
    old.forEach(0, from, false, each -> append(each, 0, builder));
    old.forEach(to, size - to, false, each -> append(each, 0, builder));
    builder.finish();
  }

  // The order.

  /** Finds the place of a name among the members. */
  @FunctionalInterface
  public interface NameRanks {
    /** The number of members before a name, or up to and including it. */
    long of(byte[] name, boolean isIncluded);
  }

  /**
   * The ranks of names, which must rise with the scores. Below cluster version 3, only the members
   * with the lowest score are searched. The set must exist, and must not be written meanwhile.
   */
  public NameRanks nameRanks() {
    if (entry.isPacked()) {
      PackedElements members = entry.packed();
      return (name, isIncluded) -> {
        Predicate<byte[]> isBefore = before(name, isIncluded);
        return countLeading(members, at -> isBefore.test(members.name(at)));
      };
    }
    double lowest = scoreAtEnd(false);
    if (!keyspace.has(Feature.MIXED_SCORE_RANGES) || lowest == scoreAtEnd(true)) {
      return (name, isIncluded) -> order.rank(ScorePoint.ofMember(lowest, name, isIncluded));
    }
    return (name, isIncluded) -> order.rankByName(before(name, isIncluded));
  }

  private static Predicate<byte[]> before(byte[] name, boolean isIncluded) {
    return member -> Arrays.compareUnsigned(member, name) < (isIncluded ? 1 : 0);
  }

  private double scoreAtEnd(boolean isHighest) {
    double[] score = new double[1];
    order.forEach(0, 1, isHighest, first -> score[0] = first.score());
    return score[0];
  }

  /** The number of members before a point. */
  public long rank(ScorePoint point) {
    if (entry.isPacked()) {
      PackedElements members = entry.packed();
      return countLeading(members, at -> point.isAfter(members, at));
    }
    return entry.exists() ? order.rank(point) : 0;
  }

  /** The number of members before the first one whose position fails a test. */
  private static long countLeading(PackedElements members, IntPredicate test) {
    long count = 0;
    for (int at = members.first(); at < members.end() && test.test(at); at = members.next(at)) {
      count++;
    }
    return count;
  }

  /**
   * Visits members in their order, or in reverse.
   *
   * @param passed the number of members to skip, from the end where the walk begins
   * @param count the most members to visit
   */
  public void forEach(long passed, long count, boolean isReverse, Consumer<ScoredMember> visitor) {
    long members = Math.min(count, size() - passed);
    if (members <= 0) {
      return;
    }
    keyspace.budget().willVisit(members);
    if (!entry.isPacked()) {
      order.forEach(passed, members, isReverse, visitor);
      return;
    }
    PackedElements elements = entry.packed();
    int[] positions = elements.positions(size());
    for (int i = (int) passed; i < passed + members; i++) {
      visitor.accept(memberAt(elements, positions[isReverse ? positions.length - 1 - i : i]));
    }
  }

  // Members without an order.

  /** Visits all members in no particular order. */
  @Override
  public void forEach(Consumer<ScoredMember> visitor) {
    if (entry.isPacked()) {
      forEach(0, size(), false, visitor);
    } else if (entry.exists()) {
      keyspace.budget().willVisit(entry.size());
      scan().all(each(visitor));
    }
  }

  @Override
  protected void forEachAsListpack(Consumer<ScoredMember> visitor) {
    forEach(0, size(), false, visitor);
  }

  @Override
  public long estimatedBytes(long samples) {
    SizeSample sample = new SizeSample(2 * SizeSample.ENTRY_BYTES);
    page(0, Math.min(samples, size()), each -> sample.add(each.member().length));
    return sample.scaledTo(size());
  }

  @Override
  public String encoding() {
    return entry.isLarge() ? "skiplist" : "listpack";
  }

  @Override
  protected IntConsumer eachPacked(Consumer<ScoredMember> visitor) {
    PackedElements members = entry.packed();
    return position -> visitor.accept(memberAt(members, position));
  }

  private static ScoredMember memberAt(PackedElements members, int position) {
    return new ScoredMember(members.name(position), members.doubleValue(position));
  }

  @Override
  protected MemberScan.Visitor each(Consumer<ScoredMember> visitor) {
    return (rawKey, row) -> visitor.accept(new ScoredMember(memberOf(rawKey, row), scoreOf(row)));
  }

  private static byte[] encode(byte[] rawKey, byte[] member, double score) {
    boolean isHashed = isHashed(rawKey.length);
    byte[] row = new byte[HEAD_BYTES + (isHashed ? member.length : 0)];
    row[0] = (byte) (FORMAT | (isHashed ? HAS_FULL_MEMBER : 0));
    KeyLayout.putLong(row, 1, Double.doubleToLongBits(score));
    if (isHashed) {
      System.arraycopy(member, 0, row, HEAD_BYTES, member.length);
    }
    return row;
  }

  /** A view of the score in a member's row. */
  static ByteBuffer scoreIn(ByteBuffer row) {
    return row.slice(row.position() + 1, Double.BYTES);
  }

  /** The score in a member's row. */
  public static double scoreOf(ByteBuffer row) {
    return row.getDouble(row.position() + 1);
  }

  static byte[] memberOf(ByteBuffer rawKey, ByteBuffer row) {
    return isHashed(rawKey.remaining())
        ? KeyLayout.bytes(row.slice(row.position() + HEAD_BYTES, row.remaining() - HEAD_BYTES))
        : KeyLayout.tail(rawKey, KeyLayout.MEMBER_HEAD);
  }
}
