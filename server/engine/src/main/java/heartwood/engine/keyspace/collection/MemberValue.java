package heartwood.engine.keyspace.collection;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Value;
import heartwood.engine.version.Feature;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What the handles of hashes, sets and sorted sets share. The members are packed ({@link
 * PackedLayout}), or have one row each in the order of their hashes ({@link MemberScan}). Confined
 * to the thread of its keyspace, valid within one command.
 *
 * @param <V> receives the members of a walk
 */
public abstract class MemberValue<V> implements Value {
  protected final Keyspace keyspace;
  protected final KeyEntry entry;
  protected final PackedLayout packed;
  private final byte kind;
  private @Nullable MemberJoin join;

  /**
   * @param kind the kind of the members' rows
   */
  protected MemberValue(Keyspace keyspace, KeyEntry entry, byte kind) {
    this.keyspace = keyspace;
    this.entry = entry;
    this.kind = kind;
    this.packed = new PackedLayout(keyspace, entry);
  }

  /** Visits all members. */
  public abstract void forEach(V visitor);

  /** Makes a visitor take the positions of packed members. */
  protected abstract IntConsumer eachPacked(V visitor);

  /** Makes a visitor take rows. */
  protected abstract MemberScan.Visitor each(V visitor);

  public final boolean exists() {
    return entry.exists();
  }

  /** The key that holds the value. */
  public final KeyEntry entry() {
    return entry;
  }

  /** The number of members. */
  public long size() {
    return entry.size();
  }

  /** Whether {@link #forEach} lists the members in the order of their rows. */
  public boolean isListedByHash() {
    return entry.hasElementRows();
  }

  /**
   * Makes the walks of this handle visit only the members that another set has, or only the others.
   * Returns null, and changes nothing, unless both sets have rows and this one is listed by them.
   */
  public final @Nullable MemberJoin tryJoin(KeyEntry other, boolean keepsShared) {
    if (!isListedByHash() || !other.hasElementRows()) {
      return null;
    }
    join = new MemberJoin(keyspace, size(), other, keepsShared);
    return join;
  }

  /** A page of a scan: visits at least {@code count} members and returns the next cursor or 0. */
  public final long page(long cursor, long count, V visitor) {
    if (!isListedByHash()) {
      forEach(visitor); // One page, so no cursor outlives the order.
      return 0;
    }
    keyspace.budget().willVisit(Math.min(count, entry.size()));
    return scan().page(cursor, count, each(visitor));
  }

  /**
   * A {@link #page} for a client. Redis returns a listpack in one page, whatever the cursor and the
   * count, and some applications rely on that.
   */
  public final long scanPage(long cursor, long count, V visitor) {
    if (entry.isLarge() || !keyspace.has(Feature.SMALL_SCANS)) {
      return page(cursor, count, visitor);
    }
    forEachAsListpack(visitor);
    return 0;
  }

  /** Visits all members of a small value, in Redis' order if the value knows it. */
  protected void forEachAsListpack(V visitor) {
    forEach(visitor);
  }

  /** Visits {@code count} different members drawn at random. Invariant: count <= size. */
  public void randomDistinct(long count, V visitor) {
    if (entry.isPacked()) {
      packed.randomDistinct(count, eachPacked(visitor));
    } else {
      scan().randomDistinct(count, size(), each(visitor));
    }
  }

  /** Visits {@code count} random members. A member may be drawn more than once. */
  public final void randomRepeated(long count, V visitor) {
    if (entry.isPacked()) {
      packed.randomRepeated(count, eachPacked(visitor));
    } else {
      scan().randomRepeated(count, size(), each(visitor));
    }
  }

  protected MemberScan scan() {
    return new MemberScan(keyspace, entry.objectId(), kind, MemberScan.EVERY).joined(join);
  }

  protected final byte[] rawKey(byte[] member) {
    return keyspace.layout().memberKey(entry.objectId(), kind, member);
  }

  /** Whether a raw key of this length holds only the hash of its member. */
  protected static boolean isHashed(int rawLength) {
    return KeyLayout.isHashed(rawLength, KeyLayout.MEMBER_HEAD);
  }
}
