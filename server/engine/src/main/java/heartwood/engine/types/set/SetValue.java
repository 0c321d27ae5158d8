package heartwood.engine.types.set;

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
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * A set. A small one is packed ({@link PackedLayout}): in ascending order while it has only had
 * integers, and then in the order of insertion. Any other has one row per member under an object
 * id, in the order of the members' hashes. Confined to the thread of its keyspace, valid within one
 * command.
 *
 * <pre>
 *   member row   03 │ object id 8 │ 05 │ hash 8 │ member …   →
 *
 *   offset  bytes
 *   0       1      format 1 (high four bits) │ flags (low four bits): 2 full member,
 *                  4 {@link PackedLayout#IS_CARRIED}
 *           rest   the full member, when the raw key holds only its hash
 * </pre>
 *
 * <p>The metadata row of a set in rows has a payload of 0, 1 or 5 bytes. The first is also the byte
 * of details in a packed set:
 *
 * <pre>
 *   0       1      1 if the set ever had a member that is no integer, for OBJECT ENCODING
 *   1       4      below cluster version 3: members removed since the set got its object id
 * </pre>
 *
 * <p>A removed member leaves a tombstone, which the store's cursor skips. Below cluster version 3
 * the set avoids tombstones itself, and replayed entries must do the same: a set that has lost many
 * more members than it still holds is rewritten under a new object id.
 *
 * <p>Because of that order, two sets intersect by a merge join.
 */
public final class SetValue extends MemberValue<Consumer<byte[]>> {
  static final byte MEMBER_KIND = 5;
  private static final int FORMAT = 1 << 4;
  private static final int HAS_FULL_MEMBER = 2;
  private static final int DETAILS_BYTES = 5;

  /** A set moves to a new object id only after more removals than this. */
  private static final int MAX_REMOVED = 100;

  /** A move also requires more than this many removals per remaining member. */
  private static final int MAX_REMOVED_A_MEMBER = 4;

  /** Redis' set-max-listpack-entries and set-max-listpack-value. */
  private static final int MAX_LISTPACK_ENTRIES = 128;

  private static final int MAX_LISTPACK_BYTES = 64;

  private static final byte[] NO_VALUE = {};
  private static final int PAGE_ROWS = 512;

  /** The first page is short, because a walk may end early. */
  private static final int FIRST_PAGE_ROWS = 32;

  /** The members of a page are copied, so a page is also limited in bytes. */
  private static final int PAGE_BYTES = 128 << 10;

  private SetValue(Keyspace keyspace, KeyEntry entry) {
    super(keyspace, entry, MEMBER_KIND);
    entry.detach(); // A walk reads the details, and the command may have written by then.
  }

  /** The set under a key, or an empty handle; throws WRONGTYPE. */
  public static SetValue open(Keyspace keyspace, byte[] key) {
    return open(keyspace, keyspace.find(key));
  }

  public static SetValue open(Keyspace keyspace, KeyEntry entry) {
    entry.requireTypeOrAbsent(SetType.SET);
    return new SetValue(keyspace, entry);
  }

  /** An empty set. Its first member replaces the key's old value, whatever its type. */
  public static SetValue over(Keyspace keyspace, KeyEntry entry) {
    entry.setAbsent();
    return new SetValue(keyspace, entry);
  }

  public boolean contains(byte[] member) {
    if (entry.isPacked()) {
      return entry.packed().find(member) != PackedElements.NONE;
    }
    return entry.exists() && isStored(rawKey(member), member);
  }

  /** Adds a member and returns whether it is new. Writes nothing if it is not. */
  public boolean add(byte[] member) {
    if (!entry.exists()) {
      packed.create(SetType.SET);
    }
    if (entry.isPacked()) {
      if (contains(member)) {
        return false;
      }
      if (entry.packed().fits(size(), PackedElements.NONE, member.length, 0)) {
        addPacked(member);
        return true;
      }
      unpack();
    }
    return addRow(member, 0);
  }

  private void addPacked(byte[] member) {
    if (!hasText() && !IntegerMembers.isInteger(member)) {
      entry.packed().withDetails((byte) 1).storeIn(entry);
    }
    PackedElements members = entry.packed();
    int at = hasText() ? members.end() : members.first();
    while (at < members.end() && IntegerMembers.compare(members.name(at), member) < 0) {
      at = members.next(at);
    }
    packed.insert(at, member, NO_VALUE);
  }

  private void unpack() {
    boolean hadText = hasText();
    PackedElements members = packed.unpack();
    setDetails(hadText, 0);
    for (int at = members.first(); at < members.end(); at = members.next(at)) {
      addRow(members.name(at), packed.flagsOf(members, at));
    }
  }

  private boolean addRow(byte[] member, int flags) {
    byte[] rawKey = rawKey(member);
    if (isStored(rawKey, member)) {
      return false;
    }
    keyspace.writer().touch(entry);
    entry.setSize(entry.size() + 1);
    chooseEncoding(member);
    byte[] row = encode(rawKey, member);
    row[0] |= (byte) flags;
    keyspace.writer().putElement(entry, rawKey, row);
    return true;
  }

  private void chooseEncoding(byte[] member) {
    if (!hasText() && !IntegerMembers.isInteger(member)) {
      setDetails(true, removedCount());
    }
    int maxEntries = hasText() ? MAX_LISTPACK_ENTRIES : IntegerMembers.MAX_COUNT;
    if (entry.size() > maxEntries || member.length > MAX_LISTPACK_BYTES) {
      entry.setLarge(true);
    }
  }

  /**
   * Removes a member, and deletes the key if that was its last member. Returns whether the member
   * existed.
   */
  public boolean remove(byte[] member) {
    if (entry.isPacked()) {
      return packed.remove(member);
    }
    if (!contains(member)) {
      return false;
    }
    keyspace.writer().touch(entry);
    keyspace.writer().deleteExistingElement(entry, rawKey(member));
    entry.setSize(entry.size() - 1);
    if (entry.size() == 0) {
      keyspace.writer().removeEmptied(entry);
      return true;
    }
    int removed = keyspace.has(Feature.SETS_STAY_IN_PLACE) ? 0 : removedCount() + 1;
    if (removed > MAX_REMOVED && removed > MAX_REMOVED_A_MEMBER * entry.size()) {
      moveToNewObject();
      removed = 0;
    }
    setDetails(hasText(), removed);
    return true;
  }

  private void moveToNewObject() {
    List<byte[]> members = new ArrayList<>();
    scan().all(each(members::add));
    entry.setObjectId(keyspace.writer().rows().newObjectId());
    for (byte[] member : members) {
      byte[] rawKey = rawKey(member);
      keyspace.writer().putElement(entry, rawKey, encode(rawKey, member));
    }
    keyspace.writer().save(entry); // Queues the old rows for the sweep right away.
    keyspace.writer().touch(entry);
  }

  /**
   * Removes the members that {@link #randomDistinct} drew, but not all members. If they are most of
   * a large set, copies the others to a new object.
   */
  public void removeDrawn(List<byte[]> drawn) {
    long kept = size() - drawn.size();
    if (!keyspace.has(Feature.BULK_REMOVAL)
        || !BulkRemoval.hasFewerElements(kept, drawn.size())
        || !BulkRemoval.hasFewerBytes(bytesWithout(drawn), drawn.size())) {
      drawn.forEach(this::remove);
      return;
    }
    MemberScan old = scan();
    keyspace.writer().touch(entry);
    entry.setObjectId(keyspace.writer().rows().newObjectId());
    entry.setSize(kept);
    int[] next = {0}; // A draw of so many members lists them in the order of their rows.
    walk(
        old,
        member -> {
          if (next[0] < drawn.size() && Arrays.equals(member, drawn.get(next[0]))) {
            next[0]++;
          } else {
            byte[] rawKey = rawKey(member);
            keyspace.writer().putElement(entry, rawKey, encode(rawKey, member));
          }
          return true;
        });
    if (next[0] != drawn.size()) {
      throw new IllegalStateException("drawn members are not in the order of their rows");
    }
  }

  private long bytesWithout(List<byte[]> drawn) {
    long[] bytes = {-drawn.stream().mapToLong(member -> member.length).sum()};
    scan().all(each(member -> bytes[0] += member.length));
    return bytes[0];
  }

  private boolean hasText() {
    return entry.payloadLength() > 0 && entry.payloadByte(0) == 1;
  }

  private int removedCount() {
    ByteBuffer details = entry.payload();
    return details.remaining() < DETAILS_BYTES ? 0 : details.getInt(details.position() + 1);
  }

  private void setDetails(boolean hasText, int removed) {
    byte[] details = new byte[DETAILS_BYTES];
    details[0] = (byte) (hasText ? 1 : 0);
    KeyLayout.putInt(details, 1, removed);
    entry.setPayload(details, 0, removed > 0 ? DETAILS_BYTES : hasText ? 1 : 0);
  }

  /**
   * Visits the members until the visitor returns false. The visitor may write other keys, and this
   * one too if it was opened again.
   */
  public void walk(Predicate<byte[]> visitor) {
    if (isListedByHash()) {
      walk(scan(), visitor);
      return;
    }
    for (byte[] member : orderedMembers()) {
      if (!visitor.test(member)) {
        return;
      }
    }
  }

  /** A small set has Redis' order. */
  @Override
  public boolean isListedByHash() {
    return entry.hasElementRows()
        && (!keyspace.has(Feature.SET_ORDER) || entry.isLarge() || hasText());
  }

  /** The members of a packed set, or of a set of integers that Redis would keep in order. */
  private List<byte[]> orderedMembers() {
    List<byte[]> members = new ArrayList<>((int) size());
    if (entry.isPacked()) {
      PackedElements elements = entry.packed();
      for (int at = elements.first(); at < elements.end(); at = elements.next(at)) {
        members.add(elements.name(at));
      }
    } else if (entry.exists()) {
      scan().all(each(members::add));
      members.sort(IntegerMembers::compare);
    }
    return members;
  }

  private static void walk(MemberScan scan, Predicate<byte[]> visitor) {
    List<byte[]> members = new ArrayList<>();
    long cursor = 0;
    do {
      members.clear();
      cursor =
          scan.page(
              cursor,
              cursor == 0 ? FIRST_PAGE_ROWS : PAGE_ROWS,
              PAGE_BYTES,
              (rawKey, row) -> members.add(memberOf(rawKey, row)));
      for (byte[] member : members) {
        if (!visitor.test(member)) {
          return;
        }
      }
    } while (cursor != 0);
  }

  @Override
  public void forEach(Consumer<byte[]> visitor) {
    keyspace.budget().willVisit(entry.size());
    if (isListedByHash()) {
      scan().all(each(visitor));
    } else {
      orderedMembers().forEach(visitor);
    }
  }

  @Override
  public void randomDistinct(long count, Consumer<byte[]> visitor) {
    if (count == size() && !isListedByHash()) {
      forEach(visitor);
    } else {
      super.randomDistinct(count, visitor);
    }
  }

  @Override
  public long estimatedBytes(long samples) {
    SizeSample sample = new SizeSample(SizeSample.ENTRY_BYTES);
    page(0, Math.min(samples, size()), member -> sample.add(member.length));
    return sample.scaledTo(size());
  }

  @Override
  public String encoding() {
    if (entry.isLarge()) {
      return "hashtable";
    }
    return hasText() ? "listpack" : "intset";
  }

  @Override
  protected IntConsumer eachPacked(Consumer<byte[]> visitor) {
    PackedElements members = entry.packed();
    return position -> visitor.accept(members.name(position));
  }

  @Override
  protected MemberScan.Visitor each(Consumer<byte[]> visitor) {
    return (rawKey, row) -> visitor.accept(memberOf(rawKey, row));
  }

  private boolean isStored(byte[] rawKey, byte[] member) {
    Row row = keyspace.reads().get(rawKey);
    if (row == null) {
      return false;
    }
    if (isHashed(rawKey.length)
        && !Arrays.equals(memberOf(ByteBuffer.wrap(rawKey), row.value()), member)) {
      throw new IllegalStateException("two members with the same SHA-256 prefix");
    }
    return true;
  }

  private static byte[] encode(byte[] rawKey, byte[] member) {
    if (!isHashed(rawKey.length)) {
      return new byte[] {FORMAT};
    }
    byte[] row = new byte[1 + member.length];
    row[0] = FORMAT | HAS_FULL_MEMBER;
    System.arraycopy(member, 0, row, 1, member.length);
    return row;
  }

  static byte[] memberOf(ByteBuffer rawKey, ByteBuffer row) {
    return isHashed(rawKey.remaining())
        ? KeyLayout.bytes(row.slice(row.position() + 1, row.remaining() - 1))
        : KeyLayout.tail(rawKey, KeyLayout.MEMBER_HEAD);
  }
}
