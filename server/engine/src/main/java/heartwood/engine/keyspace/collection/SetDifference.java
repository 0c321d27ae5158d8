package heartwood.engine.keyspace.collection;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Finds the members of one set or sorted set that other sets have too, for SDIFF and ZDIFF.
 * Confined to the thread of its keyspace, valid within one command. The command may write between
 * two calls.
 *
 * <p>All sets in rows store their members in the order of the same hash. So the small sets are
 * merged with the first one: each waits in a priority queue until the walk reaches its next member.
 * Members are looked up in the large sets. A set then costs at most a few reads for each of its own
 * members, and no member of a row is held in memory.
 *
 * <p>Packed sets are in memory already, so the members of the small ones go into one hash table. If
 * the first set has an order of its own, it is small, and nothing is merged with it.
 */
public final class SetDifference {
  /** A seek costs about as much as this many lookups. */
  private static final int LOOKUPS_A_SEEK = 4;

  /** The memory of a member in the hash table, besides its bytes. */
  private static final int MEMBER_BYTES = 112;

  /** A small set, and a hash. The set has no member between the walk's position and that hash. */
  private record Next(KeyEntry set, long hash) {}

  private final Keyspace keyspace;
  private final long firstSize;
  private final List<KeyEntry> others;
  private final List<KeyEntry> large = new ArrayList<>();

  /** Small packed sets whose members are not in {@link #packedMembers} yet. */
  private final List<KeyEntry> packed = new ArrayList<>();

  private final Set<ByteBuffer> packedMembers = new HashSet<>();
  private long rows;
  private final PriorityQueue<Next> small =
      new PriorityQueue<>((left, right) -> Long.compareUnsigned(left.hash, right.hash));

  /**
   * @param sets opened sets, sorted sets or absent keys; the others are subtracted from the first
   */
  public SetDifference(Keyspace keyspace, List<KeyEntry> sets) {
    this.keyspace = keyspace;
    this.firstSize = sets.get(0).size();
    this.others = sets.subList(1, sets.size());
    KeyEntry first = sets.get(0);
    boolean canMerge = !first.exists() || typeOf(first).isListedByHash(keyspace, first);
    for (KeyEntry other : others) {
      if (other.exists()) {
        rows += add(other, canMerge);
      }
    }
  }

  /** Chooses how a set is searched. Returns about how many rows that reads. */
  private long add(KeyEntry other, boolean canMerge) {
    long mergedRows = other.size() * LOOKUPS_A_SEEK;
    if (mergedRows >= firstSize || !(canMerge || other.isPacked())) {
      large.add(other);
      return firstSize;
    }
    if (other.isPacked()) {
      packed.add(other);
    } else {
      small.add(new Next(other, 0));
    }
    return mergedRows;
  }

  /** About how many rows the subtraction reads, including those of the first set. */
  public long rows() {
    if (!keyspace.has(Feature.CHEAP_SET_ALGEBRA)) {
      return firstSize * (1 + others.size()); // Scripts pay for this number on every node.
    }
    return firstSize + rows;
  }

  /** Lets the walk over the first set skip the members of one large set, which is faster. */
  public void joinWith(MemberValue<?> first) {
    if (!large.isEmpty() && first.tryJoin(large.get(0), false) != null) {
      large.remove(0);
    }
  }

  /**
   * Whether another set has a member. The members must come in the order of a walk over the first
   * set.
   */
  public boolean removes(byte[] member) {
    for (KeyEntry each : large) {
      if (contains(each, member)) {
        return true;
      }
    }
    return isInPackedSet(member) || (!small.isEmpty() && isInSmallSet(member));
  }

  private boolean isInPackedSet(byte[] member) {
    for (KeyEntry set : packed) {
      PackedElements members = set.packed();
      for (int at = members.first(); at < members.end(); at = members.next(at)) {
        byte[] name = members.name(at);
        keyspace.meter().collect((long) MEMBER_BYTES + name.length);
        packedMembers.add(ByteBuffer.wrap(name));
      }
    }
    packed.clear();
    return !packedMembers.isEmpty() && packedMembers.contains(ByteBuffer.wrap(member));
  }

  private boolean isInSmallSet(byte[] member) {
    long hash = MemberJoin.hashOf(ByteBuffer.wrap(rawKey(small.element().set, member)));
    while (!small.isEmpty() && Long.compareUnsigned(small.element().hash, hash) < 0) {
      seek(small.remove().set, hash);
    }
    if (small.isEmpty() || small.element().hash != hash) {
      return false;
    }
    // Only a collision of hashes needs more than the first lookup.
    return contains(small.element().set, member)
        || small.stream().anyMatch(each -> contains(each.set, member));
  }

  /** Queues a set under its first hash from the given one on, if it has one. */
  private void seek(KeyEntry set, long hash) {
    byte[] from = KeyLayout.numberedKey(set.objectId(), kindOf(set), hash);
    byte[] end = KeyLayout.after(KeyLayout.elementPosition(set.objectId(), kindOf(set)));
    try (Cursor cursor = keyspace.reads().scan(from, end)) {
      if (cursor.next()) {
        small.add(new Next(set, MemberJoin.hashOf(cursor.key())));
      }
    }
  }

  private boolean contains(KeyEntry set, byte[] member) {
    return set.isPacked()
        ? set.packed().find(member) != PackedElements.NONE
        : keyspace.reads().get(rawKey(set, member)) != null;
  }

  private byte[] rawKey(KeyEntry set, byte[] member) {
    return keyspace.layout().memberKey(set.objectId(), kindOf(set), member);
  }

  private static byte kindOf(KeyEntry set) {
    return typeOf(set).memberKind();
  }

  private static MemberType typeOf(KeyEntry set) {
    return (MemberType) set.requireType();
  }
}
