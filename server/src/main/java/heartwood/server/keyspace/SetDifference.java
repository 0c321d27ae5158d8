package heartwood.server.keyspace;

import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Finds the members of one set or sorted set that other sets have too, for SDIFF and ZDIFF.
 * Confined to the thread of its keyspace, valid within one command. The command may write between
 * two calls.
 *
 * <p>All sets store their members in the order of the same hash. So the small sets are merged with
 * the first one: each waits in a priority queue until the walk reaches its next member. Members are
 * looked up in the large sets. A set then costs at most a few reads for each of its own members,
 * and no member is held in memory.
 */
public final class SetDifference {
  /** A seek costs about as much as this many lookups. */
  private static final int LOOKUPS_A_SEEK = 4;

  /** A small set, and a hash. The set has no member between the walk's position and that hash. */
  private record Next(KeyEntry set, long hash) {}

  private final Keyspace keyspace;
  private final long firstSize;
  private final List<KeyEntry> others;
  private final List<KeyEntry> large = new ArrayList<>();
  private final PriorityQueue<Next> small =
      new PriorityQueue<>((left, right) -> Long.compareUnsigned(left.hash, right.hash));

  /**
   * @param sets sets, sorted sets or absent keys; the others are subtracted from the first
   */
  public SetDifference(Keyspace keyspace, List<KeyEntry> sets) {
    this.keyspace = keyspace;
    this.firstSize = sets.get(0).size();
    this.others = sets.subList(1, sets.size());
    for (KeyEntry other : others) {
      if (other.exists() && other.size() * LOOKUPS_A_SEEK >= firstSize) {
        large.add(other);
      } else if (other.exists()) {
        small.add(new Next(other, 0));
      }
    }
  }

  /** About how many rows the subtraction reads, including those of the first set. */
  public long rows() {
    if (keyspace.rules() < 3) {
      return firstSize * (1 + others.size()); // Scripts pay for this number on every node.
    }
    return firstSize
        + others.stream()
            .mapToLong(each -> Math.min(firstSize, each.size() * LOOKUPS_A_SEEK))
            .sum();
  }

  /** Whether another set has a member. The members must come in the order of their rows. */
  public boolean removes(byte[] member) {
    for (KeyEntry each : large) {
      if (contains(each, member)) {
        return true;
      }
    }
    return !small.isEmpty() && isInSmallSet(member);
  }

  private boolean isInSmallSet(byte[] member) {
    long hash = hashOf(ByteBuffer.wrap(rawKey(small.element().set, member)));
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
    byte[] from = KeyLayout.memberPosition(set.objectId(), kindOf(set), hash);
    byte[] end = KeyLayout.after(KeyLayout.elementPosition(set.objectId(), kindOf(set)));
    try (Cursor cursor = keyspace.reads().scan(from, end)) {
      if (cursor.next()) {
        small.add(new Next(set, hashOf(cursor.key())));
      }
    }
  }

  private boolean contains(KeyEntry set, byte[] member) {
    return keyspace.reads().get(rawKey(set, member)) != null;
  }

  private byte[] rawKey(KeyEntry set, byte[] member) {
    return keyspace.state().layout().memberKey(set.objectId(), kindOf(set), member);
  }

  private static long hashOf(ByteBuffer rawKey) {
    return rawKey.getLong(rawKey.position() + KeyLayout.ELEMENT_HEAD);
  }

  private static byte kindOf(KeyEntry set) {
    return set.type() == KeyType.SET ? KeyLayout.SET_MEMBER : KeyLayout.SORTED_SET_MEMBER;
  }
}
