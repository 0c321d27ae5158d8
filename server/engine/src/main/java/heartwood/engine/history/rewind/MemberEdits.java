package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A few changes to the members of a value, which one revision writes in place. Confined to the
 * thread of its keyspace, valid within one revision.
 */
public final class MemberEdits {
  /** With more bytes of edits, the key is copied in slices instead. */
  private static final int MAX_BYTES = 1 << 20;

  /** The edits of all keys of a revision may take a quarter of the command budget. */
  private static final int PARTS_OF_BUDGET = 4;

  private final Keyspace keyspace;
  private final MemberType type;
  private final List<Unit> written = new ArrayList<>();
  private final List<Unit> removed = new ArrayList<>();
  private long bytes;

  public MemberEdits(Keyspace keyspace, MemberType type) {
    this.keyspace = keyspace;
    this.type = type;
  }

  /**
   * The edits that turn the present value {@code is} into the old value {@code was}, apart from the
   * key's expiry. Null if the value must be copied instead.
   *
   * @param allowance limits the search in one revision
   */
  static @Nullable MemberEdits toOldValue(
      Keyspace keyspace, KeyEntry is, Keyspace then, KeyEntry was, Slice allowance) {
    if (allowance.isOverdrawn()
        || is.objectId() != was.objectId()
        || is.mayElementsExpire()
        || !(is.type() instanceof MemberType type)) {
      return null;
    }
    Set<byte[]> ids =
        ChangedMembers.find(
            keyspace,
            is,
            then.context().revision(),
            keyspace.history().lastRevision(),
            each -> true,
            allowance);
    if (ids == null) {
      return null;
    }
    MemberEdits edits = new MemberEdits(keyspace, type);
    Units older = new Units(keyspace, new KeyPast.Version(then, was), type);
    Units newer = new Units(keyspace, new KeyPast.Version(keyspace, is), type);
    for (byte[] id : ids) {
      if (!edits.tryAdd(newer.get(id, allowance), older.get(id, allowance))) {
        return null;
      }
    }
    return edits;
  }

  /**
   * Adds the edit that turns a member from {@code is} into {@code next}, where null means absent.
   * Returns false if the edits have become too large.
   */
  public boolean tryAdd(@Nullable Unit is, @Nullable Unit next) {
    Unit any = next != null ? next : is;
    if (any == null || Unit.isSame(is, next)) {
      return true;
    }
    (next != null ? written : removed).add(any);
    long more = any.name().length + any.content().stream().mapToLong(ByteBuffer::remaining).sum();
    bytes += more;
    RevisionMeter meter = keyspace.meter();
    if (bytes > MAX_BYTES
        || (meter.isOn() && meter.heldBytes() > meter.budgetBytes() / PARTS_OF_BUDGET)) {
      return false;
    }
    meter.collect(more);
    return true;
  }

  public boolean isEmpty() {
    return written.isEmpty() && removed.isEmpty();
  }

  /** Whether the edits would remove all members of a value that has this many. */
  public boolean wouldEmpty(long memberCount) {
    return written.isEmpty() && !removed.isEmpty() && removed.size() >= memberCount;
  }

  /** The removals come last, so that the key does not lose its expiry by running empty. */
  public void applyTo(KeyEntry entry) {
    written.forEach(unit -> type.putUnit(keyspace, entry, unit, keyspace, entry));
    removed.forEach(unit -> type.removeUnit(keyspace, entry, unit));
    keyspace.writer().flush();
  }
}
